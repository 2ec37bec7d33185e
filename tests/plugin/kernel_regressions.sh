#!/bin/sh
# Short histories of kernels.sh: those that once did harm, and two seeds. plugin.kernel_histories has more.
set -eu
while read -r history; do
    # shellcheck disable=SC2086 # a list of words
    "$(dirname "$0")/kernels.sh" $history </dev/null
done <<'END'
rhel good rollback keep good query good pin good stuck
debian good query
oracle fails retry
suse killed good good forget rollback
suse pin good boot retry reboot
ubuntu bare good silent
5..5 4
3..3 4
END
