#!/bin/sh
# test_audit_apt.sh - security marks and audits (audit_cases.sh) with apt, and how it reads changelogs.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/audit_cases.sh"
make_deb_root "$here/test_audit_apt.sh"
release=debian:12 ecosystem=Debian:12
rm -f "$root"/etc/dpkg/dpkg.cfg.d/* # a container's may exclude the documentation

# entry SOURCE VERSION TEXT
entry() {
    printf '%s (%s) stable; urgency=high\n\n  * %s\n\n -- Test <test@example.invalid>  Mon, 05 Jan 2026 10:00:00 +0000\n\n' "$@"
}

build_fix() {
    earlier=$(cat "$BOX/changelog-$1" 2>/dev/null || :)
    { entry "$1" "$2-1" "Fix $3." && echo "$earlier"; } >"$BOX/changelog-$1"
    changelog=$(cat "$BOX/changelog-$1") fix=yes build "$1" "$2"
}
install_version() { inside dpkg -i "/srv/main-security/$1_$2-1_all.deb" >/dev/null 2>&1; }
installed_version() { inside dpkg-query -W -f '${Version}' "$1"; }

cases_of_audit
cases_of_selection

build_fix plain 4 CVE-2026-1004
install_version plain 4
audit --cve CVE-2026-1004 plain Fixed
check "the oldest entry that names a CVE has the fix" '.[0].Clusters[0].Nodes[0].Packages[0].FixedVersion == "3-1"'

check "and is quoted" '.[0].Clusters[0].Nodes[0].Packages[0].Evidence | contains("* Fix CVE-2026-1004.")'

truncate -s 30 "$root/usr/share/doc/plain/changelog.Debian.gz"
audit --cve CVE-2026-1002 web Fixed
check "a damaged changelog is named, and hides no other" '.[0].Clusters[0].Nodes[0].Caveats | test("doc/plain/")'

inside apt-mark hold libssl >/dev/null
caucus report audit local --cve CVE-2026-1002 --format json
check "a changelog does not clear a node that holds back an unread update" '.[0].Clusters[0].Nodes[0].State == "Unknown"'
refuses 'holds back' scan local --package libssl
inside apt-mark unhold libssl >/dev/null

download_web() {
    publish
    inside sh -c 'apt-get -qq update && apt-get -qq --download-only install web' >/dev/null
}
changelog=$(entry web 3.1-1 'CVE-2026-1002.diff: upstreamed' && cat "$BOX/changelog-web") fix=yes build web 3.1
download_web
audit --cve CVE-2026-1002 web Fixed
build_fix web 4 CVE-2026-1002
download_web
audit --cve CVE-2026-1002 web Unknown
selects web --cve CVE-2026-1002

changelog=$(entry web 5-1 "$(printf 'Revert these patches:\n    - for a flaw that has the number\n      CVE-2026-1002')" &&
    cat "$BOX/changelog-web") fix=yes build web 5
install_version web 5
audit --cve CVE-2026-1002 web Unknown
check "a nested item is quoted with its heading" '.[0].Clusters[0].Nodes[0].Packages[0].Evidence | test("Revert.*a flaw.*1002")'

changelog=$(entry suite 2-1 CVE-2026-2000) package main client 2-1 'Source: suite'
changelog=$(entry linux 6.1.2-1 CVE-2026-3000) package main linux-libc-dev 6.1.2-1 'Source: linux'
package main server 1-1 'Source: suite'
package main linux-image-6.1.0-1-amd64 6.1.0-1 'Source: linux-signed (6.1.0+1)'
package main linux-image-6.1.0-2-amd64 6.1.1-1 'Source: linux-signed (6.1.1+1)'
inside sh -c 'dpkg -i /srv/main/client_* /srv/main/server_* /srv/main/linux-*' >/dev/null
packages_are='.[0].Clusters[0].Nodes[0] | .State == "Missing" and (.Packages | map([.PackageName, .State])) =='
caucus report audit local --cve CVE-2026-2000 --format json
check "a package lacks the fix that another of its source has" "$packages_are"' [["client", "Fixed"], ["server", "Missing"]]'
caucus report audit local --cve CVE-2026-3000 --format json
check "so does the newest kernel" "$packages_are"' [["linux-image-6.1.0-2-amd64", "Missing"], ["linux-libc-dev", "Fixed"]]'

refuses 'linux-image-6.1.0-2-amd64.*no repository offers' scan local --cve CVE-2026-3000

package main linux-image-generic 6.1.1.1-1 'Source: linux-meta'
by_hand linux-image-generic 6.1.1.1
package main linux-image-generic 6.1.2.1-1 'Source: linux-meta'
publish
selects linux-image-generic --package linux --skip-update-checks
caucus scan local --exclude-package linux --skip-update-checks
holds "Ubuntu's kernel is excluded with its metapackage" eval '! grep linux-image "$said"'
inside dpkg -r linux-image-generic >/dev/null

package main linux-image-amd64 6.1.1-1 'Source: linux-signed (6.1.1+1)'
by_hand linux-image-amd64 6.1.1
package main linux-image-6.1.0-3-amd64 6.1.2-1 'Source: linux-signed (6.1.2+1)'
package main linux-image-amd64 6.1.2-1 'Source: linux-signed (6.1.2+1)' 'Depends: linux-image-6.1.0-3-amd64'
publish
selects 'linux-image-6.1.0-3-amd64 linux-image-amd64' --cve CVE-2026-3000 --skip-update-checks
holds "and nothing is said to be left out" eval '! grep -e blocked -e "no repository offers" "$BOX/errors"'

package main linux-image-6.12.9+bpo-amd64 6.12.9-1 'Source: linux-signed (6.12.9+1)'
by_hand linux-image-6.12.9+bpo-amd64 6.12.9
inside dpkg -r linux-image-amd64 >/dev/null
caucus report audit local --cve CVE-2026-3000 --format json
check "the headers do not clear a kernel of another series" '.[0].Clusters[0].Nodes[0].State == "Unknown"'

sed -i 's/^Date: .*/Date: Mon, 05 Jan 2026 10:00:00 UTC/' "$root"/srv/main*/Release
rm "$root"/var/lib/apt/lists/*Release
caucus scan local --skip-update-checks
holds "a scan shows the age of an old mirror" grep 'index is [0-9]* days old' "$BOX/errors"

rm "$root"/var/lib/apt/lists/*_Packages*
audit --package client client Unknown

truncate -s '<300' "$root/srv/node/var/lib/caucus/runs/$january"/*
holds "a damaged run does not count as read" eval 'caucus report audit local --package tls | wc -l; grep damaged "$said"'

# A metapackage has no changelog, and its new kernel has another name. The versions are not those of the source.
withdraw
package main meta 1:5-1 'Source: signed (5+1)'
inside dpkg -i /srv/main/meta_5-1_all.deb >/dev/null
changelog=$(entry signed 7+1 'CVE-2026-7000, CVE-2026-12' && entry core 6-1 '(CVE-2026-6000)' && entry core 5-1 CVE-2026-5000) \
    package main image-7 7-1 'Source: signed (7+1)'
package main meta 1:7-1 'Source: signed (7+1)' 'Depends: image-7'
publish
cves='[.[].update | select(.) | .advisories] == ["CVE-2026-6000 CVE-2026-7000", "CVE-2026-6000 CVE-2026-7000"]'
apt Scan
apt Stage --update meta=1:7-1 --update image-7=7-1
check "the packages of one source share the new entries of its changelog" "$cves"
apt Scan
check "a scan reads the packages that are downloaded already" "$cves"
[ "$failed" = 0 ]
