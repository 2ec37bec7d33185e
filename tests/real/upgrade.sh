#!/bin/bash
# upgrade.sh - three nodes go from Debian 12 and Pacemaker 2.1 to Debian 13 and Pacemaker 3.0, one after the other, by
# the plug-in release-upgrade. The nodes have no way out, so Debian's packages are downloaded here and copied to them.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"
command -v apt-ftparchive >/dev/null || skip "needs apt-ftparchive (Debian: apt-utils)"
bed_up "$real/three.json" --suite bookworm

mirror=$work/mirror
download_packages node1 trixie dist-upgrade
mkdir "$mirror"
mv "$work/apt/archives" "$mirror/trixie"
(cd "$mirror" && apt-ftparchive packages trixie >trixie/Packages)
for node in "${nodes[@]}"; do
    tar -C "$work" -c mirror | on "$node" tar -C /var/tmp -x
    on "$node" sh -e <<'END'
echo "deb [trusted=yes] file:/var/tmp/mirror bookworm/" >/etc/apt/sources.list
cp /usr/bin/systemctl /root # the testbed's own, which systemd's package replaces
echo 'DPkg::Post-Invoke {"cp /root/systemctl /usr/bin";};' >/etc/apt/apt.conf.d/init
END
done
# Under systemd, Pacemaker's package stops it for minutes, and starts it again only if it is enabled. So it is on node1,
# where it is not; on node2 the daemons restart at the end, and on node3 the old ones go on until the restart.
on node1 systemctl disable corosync pacemaker
on node1 sh -c 'cat >/etc/apt/apt.conf.d/restart' <<<'DPkg::Pre-Invoke {"systemctl stop pacemaker; sleep 120";};'
on node2 sh -c 'cat >/etc/apt/apt.conf.d/restart' <<<'DPkg::Post-Invoke {"systemctl stop corosync; systemctl start pacemaker";};'

places | grep -v romoted >"$work/places"
mark
expect_exit 0 run testbed --force --out "$work/run" --os-rolling-upgrade \
    --update-cluster-functional-level --max-failed-nodes 0 --max-retries-per-node 0 --cau-plugin-name release-upgrade \
    --cau-plugin-arguments 'Release=trixie;AllowRemove=true'
for node in "${nodes[@]}"; do
    on "$node" grep -qx VERSION_CODENAME=trixie /etc/os-release || fail "$node does not run Debian 13"
done
cib crm_config | grep 'name="dc-version" value="3[.]' >/dev/null || fail "the cluster does not run Pacemaker 3"
on node1 cibadmin -Q | grep 'validate-with="pacemaker-4' >/dev/null || fail "the cluster's level was not raised"
places | grep -v romoted | diff "$work/places" - || fail "roles are not back where they were"
awk -F, 'NR > 1 && ($5 != 1 || $6 > 1) { exit 1 }' "$work/run/votes.csv" || fail "quorum was lost, or two nodes were out"
check_booted 1
check_at_rest
say "$(jq -r '.ClusterResult | "\(.Status) after \(.RunDuration), \(.NodeResults[0].InstallResults | length) packages a node"' \
    "$work/run/report.json")"
