#!/bin/sh
# undo_zypper.sh - rollbacks and approved versions (undo_cases.sh) with zypper.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
manager=zypper repository_name=updates
make_rpm_root "$here/undo_zypper.sh" suse

mark_automatic() { printf '%s\n' "$@" >"$root/var/lib/zypp/AutoInstalled"; }
automatic() { grep -v '^#' "$root/var/lib/zypp/AutoInstalled"; }

cases_of_partial_undo
cases_of_merged_undo
cases_of_selection
cases_of_undo true
cases_of_approval
cases_of_rpm_undo

given unmarked
build unmarked 2
publish
while_unreadable "$root/var/lib/zypp/AutoInstalled" stage 7
fails "unreadable automatic marks fail an update before the drain" "cannot read .*AutoInstalled"
upgrade 7
while_unreadable "$root/var/lib/zypp/AutoInstalled" backward Scan 7
fails "and a rollback" "cannot read .*AutoInstalled"
[ "$failed" = 0 ]
