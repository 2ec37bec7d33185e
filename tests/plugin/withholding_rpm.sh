#!/bin/sh
# withholding_rpm.sh - the cases of withholding_cases.sh, with dnf and zypper.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ -z "${manager-}" ]; then
    manager=dnf family=rhel "$0"
    manager=zypper family=suse exec "$0"
fi
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/withholding_cases.sh"
make_rpm_root "$here/withholding_rpm.sh" "${family:?}"

withholding_cases 'app >= 2'
[ "$failed" = 0 ]
