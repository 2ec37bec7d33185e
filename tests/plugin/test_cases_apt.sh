#!/bin/sh
# test_cases_apt.sh - the cases of all package managers (cases.sh), with apt.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/uses_cases.sh"
make_deb_root "$here/test_cases_apt.sh"

common_cases
cases_of_uses
cases_of_essentials
[ "$failed" = 0 ]
