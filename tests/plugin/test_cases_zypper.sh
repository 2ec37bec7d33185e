#!/bin/sh
# test_cases_zypper.sh - the cases of all package managers (cases.sh), of those for rpm (rpm_cases.sh), and zypper's own.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/rpm_cases.sh"
manager=zypper
make_rpm_root "$here/test_cases_zypper.sh" suse

hold() { inside zypper addlock "$1" >/dev/null; }

common_cases
rpm_cases

given first second
posttrans=true build first 2
needs='first = 2' preinst=false build second 2
publish
ask Scan
update first=2 second=2
says "a package whose last script zypper has skipped is unfinished" first=2 '.outcome == "Failed"'
update first=2
succeeds "and can be repaired"

given hinted vendor
header='Vendor: Another' build vendor 2
header='Provides: installhint(reboot-needed)' build hinted 2
publish
ask Scan
notes "another vendor's version is kept back" kept ": vendor$"
rm -f "$root/run/reboot-needed"
update hinted=2
notes "zypper is asked about a restart" restart needs-rebooting
says "and is heeded" hinted=2 .restart

cases_of_essentials
rm "$root"/etc/yum.repos.d/*
ask Scan
fails "a node without repositories gets a remedy" "no repository .*subscription"
[ "$failed" = 0 ]
