#!/bin/sh
# test_changed_agents_dnf.sh - with rpm and dnf, a changed agent is saved and restored.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
manager=dnf
make_rpm_root "$here/test_changed_agents_dnf.sh" rhel

cases_of_changed_agents true 70
[ "$failed" = 0 ]
