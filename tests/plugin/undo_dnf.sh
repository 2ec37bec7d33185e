#!/bin/sh
# undo_dnf.sh - rollbacks and approved versions (undo_cases.sh) with dnf.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
manager=dnf repository_name=updates
make_rpm_root "$here/undo_dnf.sh" rhel

mark_automatic() { inside dnf -q --disablerepo='*' mark remove "$@"; }
automatic() { inside dnf -q repoquery --installed --qf '%{name} %{reason}' | sed -n 's/ dependency//p'; }

cases_of_partial_undo
cases_of_merged_undo
cases_of_selection
cases_of_undo true
cases_of_approval
cases_of_rpm_undo
[ "$failed" = 0 ]
