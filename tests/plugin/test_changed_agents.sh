#!/bin/sh
# test_changed_agents.sh - with apt, a changed agent is saved and restored, also if its package has to be rebuilt.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
make_deb_root "$here/test_changed_agents.sh"

cases_of_changed_agents true 70
cases_of_changed_agents withdraw 80

place=usr/lib/ocf/resource.d/kept build kept 1
by_hand kept 1
echo mine >"$root/usr/lib/ocf/resource.d/kept/version"
place=usr/lib/ocf/resource.d/kept build kept 2
publish
stage 90
mount -t tmpfs -o ro tmpfs "$(store 90)"
forward Install 90
fails "nothing is installed without a copy" "kept/version could not be saved"
holds "so the change is still there" grep -x mine "$root/usr/lib/ocf/resource.d/kept/version"
[ "$failed" = 0 ]
