#!/bin/bash
# boot_files.sh - real Corosync judges the rule boot-files. A node whose corosync.conf has lost its quorum section is not
# restarted, and no update is blamed. If the file is damaged during the restart, the node is reported as up, not as down.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

conf=/etc/corosync/corosync.conf damage='/^quorum/,/^}/d'
jq '.updates |= map(select(.id == "kernel"))' "$real/three.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
findings() { # NODES
    "$caucus" check testbed --format json >"$work/check" 2>"$work/notes" || true
    check_json "$work/check" "[.Findings[] | select(.Rule == \"boot-files\").Node] == $1"
}

say "changes that only the running Corosync has are no findings, and a reload ends one"
on node1 corosync-quorumtool -e 3
on node1 corosync-cmapctl -s quorum.cancel_wait_for_all u8 1
findings '[]'
for node in "${nodes[@]}"; do on "$node" sed -i 's/^quorum {/&\n  wait_for_all: 1/' $conf; done
findings '["node1", "node2", "node3"]'
on node1 corosync-cfgtool -R >/dev/null
findings '[]'

say "a damaged file keeps its node from being restarted"
on node1 cp $conf /root/sound
on node1 sed -i "$damage" $conf
findings '["node1"]'
before=$(boot_of node1)
run_start damaged --max-retries-per-node 0
check_exit damaged 2
[ "$(boot_of node1)" = "$before" ] || fail "node1 was restarted"
check_json "$work/damaged/run/report.json" '.ClusterResult | any(.Items[]; .Id == "UpdateUnlikely") and
    all(.NodeResults[]; .Conditions == null) and
    [.NodeResults[] | .ErrorRecordData.FullyQualifiedErrorId] == ["WouldNotReturn", null, null]'

say "a node that boots with that file is up, but not in the cluster"
on node1 cp /root/sound $conf
printf '#!/bin/sh\nsed -i "%s" %s\n' "$damage" $conf | on node1 install /dev/stdin /etc/testbed-first-boot
run_start outside --max-retries-per-node 0 --max-lost-nodes 0 --reboot-timeout-minutes 45s
check_exit outside 1
check_json "$work/outside/run/report.json" '.ClusterResult | .FirstCause.FullyQualifiedErrorId == "NotRejoined" and
    ([.Items[].Id] | index("Rejoin") and (index("BringBack") | not))'
say "all well"
