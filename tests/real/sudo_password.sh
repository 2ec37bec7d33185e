#!/bin/bash
# A hardened cluster: root may not log in, and the account's only way to root is sudo with its password. pam_faillock
# counts the failures. A wrong password fails once in the whole cluster. With the right one, check, plan, run, a takeover
# and a rollback work, across restarts, and the password is in no file, argument or environment on either side.
# shellcheck disable=SC2016 # the nodes' shells expand these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
# shellcheck source=tests/real/shop.sh
. "$real/shop.sh"

grep -qx "VERSION_CODENAME=${CAUCUS_TESTBED_SUITE:-bookworm}" /etc/os-release ||
    skip "the nodes get sudo from this machine's apt, which is for another release"
(cd "$work" && apt-get -qq download sudo 2>/dev/null) || skip "sudo cannot be downloaded"

# The password is in this shell's memory only, and leaves it through pipes.
password="pw $(od -An -N12 -tx1 /dev/urandom | tr -d ' ')"
secret() { printf '%s\n' "$password"; }
login=(--credential admin --sudo-password-from fd:5)
with_password() { expect_exit "$@" "${login[@]}" 5< <(secret); } # EXIT-CODE ARGUMENT...

publish() { # VERSION
    build_package shop "$1"
    [ "$1" = 1 ] || { # it asks for a restart
        echo 'touch /run/reboot-required' >>"$work/tree/DEBIAN/postinst"
        dpkg-deb --root-owner-group -Znone -b "$work/tree" "$work/repo" >/dev/null
    }
    publish_packages
}

shop_bed_up apt
publish 1
start_shop
kill "$client" # it runs on a node that restarts
publish 2
for node in "${nodes[@]}"; do
    on "$node" sh -c 'cat >/tmp/sudo.deb' <"$(echo "$work"/sudo_*.deb)"
    on "$node" sh -e >"$work/setup" 2>&1 <<'END' || fail "$node cannot be set up: $(cat "$work/setup")"
dpkg -i /tmp/sudo.deb
useradd --create-home --groups sudo admin
install -D -m 644 /root/.ssh/authorized_keys /home/admin/.ssh/authorized_keys
echo 'Defaults timestamp_timeout=0, log_input, log_output, !compress_io, logfile=/var/log/sudo.log' >/etc/sudoers.d/site
mkdir /var/lib/faillock
sed -i 's|^@include common-auth|auth sufficient pam_unix.so\nauth required pam_faillock.so authfail dir=/var/lib/faillock|' /etc/pam.d/sudo
sed -i 's/^PermitRootLogin .*/PermitRootLogin no/' /etc/ssh/sshd_config
kill -HUP "$(cat /run/sshd.pid)"
END
    printf 'admin:%s\n' "$password" | on "$node" chpasswd
done

check_failures() { # COUNT: in the whole cluster, since the last call
    local node count=0
    for node in "${nodes[@]}"; do
        count=$((count + $(on "$node" faillock --dir /var/lib/faillock --user admin | grep -c ' V$' || :)))
        on "$node" faillock --dir /var/lib/faillock --user admin --reset
    done
    [ "$count" = "$1" ] || fail "$count authentications have failed, not $1: $(cat "$work/stderr")"
}

# Reads the text from standard input. Prints the files under the arguments, and the processes, that contain it.
search='IFS= read -r text
    printf "%s\n" "$text" | grep -rlsaF -D skip -f - "$@" /proc/[0-9]*/cmdline /proc/[0-9]*/environ; true'
search_everywhere() {
    local node
    secret | sh -c "$search" - "$work" --exclude-dir=bed
    for node in "${nodes[@]}"; do
        secret | on "$node" sh -c "$search" - /etc /home /root /run /tmp /var /dev/shm
    done
}
check_secrecy() {
    local found
    found=$(search_everywhere)
    [ -z "$found" ] || fail "the password is in $found"
}

secret | on node2 sh -c 'cat >/var/tmp/planted'
[ "$(search_everywhere)" = /var/tmp/planted ] || fail "the search does not find a planted password"
on node2 rm /var/tmp/planted

expect_exit 69 status testbed --credential root
expect_exit 69 status testbed --credential admin
expect_named --sudo-password-from
check_failures 0
for command in check plan 'run --force'; do
    # shellcheck disable=SC2086 # a command and its option
    expect_exit 65 $command testbed --credential admin --sudo-password-from 'command:echo wrong'
    check_failures 1
done
for node in node2 node3; do echo admin:different | on $node chpasswd; done
with_password 65 run testbed --force
check_failures 1
for node in node2 node3; do printf 'admin:%s\n' "$password" | on $node chpasswd; done
say "a wrong password has failed once in the whole cluster"

with_password 0 check testbed
with_password 0 plan testbed --node-order node1,node2,node3 --out "$work/plan"
grep -q 'run --plan .*--sudo-password-from terminal' "$work/plan/index.html" ||
    fail "the plan's command lacks the password's source"

# The coordinator is killed during the second node's installation, after the first node has restarted.
mark
on node2 touch /run/hold
"$caucus" run --plan "$work/plan" --force "${login[@]}" 5< <(secret) >"$work/killed" 2>&1 </dev/null &
pid=$!
started+=("$pid")
is_installing() {
    alive "$pid" || fail "the run has ended early: $(cat "$work/killed")"
    on node2 test -e /run/held
}
until_true 600 "node2 must begin to install" is_installing
check_secrecy
kill -KILL "$pid"
on node2 rm /run/hold
CAUCUS_RUNS=$work/elsewhere with_password 0 run testbed --force --take-over
[ "$(versions_of shop)" = '2 2 2' ] || fail "after the takeover, the versions are $(versions_of shop)"
check_booted 1

with_password 0 rollback testbed --force --no-forecast --nodes node1
[ "$(versions_of shop)" = '1 2 2' ] || fail "after the rollback, the versions are $(versions_of shop)"
with_password 0 lock show testbed --quiet
until_true 120 "the end of the helpers" no_helpers
check_failures 0
check_secrecy
say "check, plan, run, a takeover and a rollback work with a password, which is found nowhere"
