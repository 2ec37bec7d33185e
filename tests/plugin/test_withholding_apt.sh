#!/bin/sh
# test_withholding_apt.sh - the cases of withholding_cases.sh, with apt.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/withholding_cases.sh"
make_deb_root "$here/test_withholding_apt.sh"

withholding_cases 'app (>= 2)'
[ "$failed" = 0 ]
