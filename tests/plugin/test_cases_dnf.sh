#!/bin/sh
# test_cases_dnf.sh - the cases of all package managers (cases.sh), of those for rpm (rpm_cases.sh), and dnf's own.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/uses_cases.sh"
. "$here/rpm_cases.sh"
manager=dnf
make_rpm_root "$here/test_cases_dnf.sh" rhel

hold() { echo "excludepkgs=$1" >>"$root/etc/dnf/dnf.conf"; }

common_cases
rpm_cases

given modular vendor
header='Vendor: Another' build vendor 2
for stream in 2 3; do
    header="ModularityLabel: db:$stream:1:a" build modular $stream
    cat <<END
---
document: modulemd
version: 2
data: {name: db, stream: "$stream", version: 1, context: a, arch: noarch, summary: db, description: db,
       license: {module: [none]}, artifacts: {rpms: ["modular-0:$stream-1.noarch"]}}
END
done >"$root/srv/updates/modules.yaml"
publish
inside dnf -q -y module enable db:2 >/dev/null 2>&1
ask Scan
offers "another vendor's version, and only the enabled stream of a module" "modular=2 vendor=2"
update modular=2
succeeds "a module's package is installed"

withdraw
for each in 1 2; do header='Provides: built-in' conffile=same place=opt/pair$each build pair $each; done
how=-i by_hand pair 1 pair 2
publish
printf '#!/bin/sh\nexec /usr/bin/dnf --setopt=installonlypkgs=built-in "$@"\n' | install /dev/stdin "$root/usr/sbin/dnf"
ask Scan Query=pair
check "versions that only dnf knows to coexist need no repair" "$result == \"ok\" and all(.[]; .update.name != \"pair.noarch\")"
rm "$root/usr/sbin/dnf"

cases_of_essentials
ask Scan Repositories=updates
check "a run may be limited to other repositories" "$result == \"ok\" and all(.[]; .note != \"source\")"

mv "$root/usr/bin/dnf" "$root/usr/bin/dnf4"
touch "$root/usr/bin/dnf5"
ln -s dnf5 "$root/usr/bin/dnf"
ask Scan
fails "dnf 5 is refused" "dnf 4 only"

cases_of_uses
[ "$failed" = 0 ]
