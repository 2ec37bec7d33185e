#!/bin/sh
# test_audit_dnf.sh - security marks and audits (audit_cases.sh) with dnf.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/audit_cases.sh"
manager=dnf release=rhel:9.4 ecosystem='Red Hat:enterprise_linux:9::baseos'
make_rpm_root "$here/test_audit_dnf.sh" rhel

build_fix() { fix=important cve=$3 build "$1" "$2"; }
install_version() { inside rpm -U --oldpackage "/srv/updates/$1-$2-1.noarch.rpm" 2>/dev/null; }
installed_version() { inside rpm -q --qf '%{VERSION}-%{RELEASE}' "$1"; }

cases_of_audit
cases_of_selection

echo 'exclude=tls*' >>"$root/etc/dnf/dnf.conf"
rm -r "$root"/srv/node/var/lib/caucus/runs # they know the fix too
audit --cve CVE-2026-1003 tls Missing
refuses 'holds back' scan local --cve CVE-2026-1003
ask Scan Advisory=CVE-2026-1003
check "a CVE is not taken for an advisory that has no packages" '.[-1] | .result == "failed" and (.text | test("--cve"))'

rm -r "$root/var/cache/caucus/dnf"
caucus report audit local --package plain --format json
check "without an index, no version counts as the newest" '.[0].Clusters[0].Nodes[0].State == "Unknown"'
[ "$failed" = 0 ]
