#!/bin/sh
# test_audit_zypper.sh - security marks and audits (audit_cases.sh) with zypper.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/audit_cases.sh"
manager=zypper release=sles:15.7 ecosystem='SUSE:Linux Enterprise Server 15 SP7'
make_rpm_root "$here/test_audit_zypper.sh" suse

build_fix() { fix=important cve=$3 build "$1" "$2"; }
install_version() { inside rpm -U --oldpackage "/srv/updates/$1-$2-1.noarch.rpm" 2>/dev/null; }
installed_version() { inside rpm -q --qf '%{VERSION}-%{RELEASE}' "$1"; }

cases_of_audit
cases_of_selection
[ "$failed" = 0 ]
