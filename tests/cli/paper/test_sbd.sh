#!/bin/sh
# Runs on a paper cluster whose SBD disk is a file (SPEC 9.15). No sbd runs here; see tests/vm/sbd.sh.
. tests/cli/paper.sh

cluster 3 "$(primitive web)"
for node in n1 n2 n3; do
    mkdir -p "$paper/$node/etc/default"
    echo 'SBD_DEVICE="/disk"' >"$paper/$node/etc/default/sbd"
    echo SBD_SBD_ >"$paper/$node/disk"
done

echo "a capture has the delay of sbd's start, if sbd is in use"
echo SBD_DELAY_START=216 >>"$paper/n2/etc/default/sbd"
ends 0 capture root@n1
is .cluster.start_delay null
crm_attribute --type crm_config --name have-watchdog --update true
ends 0 capture root@n1
is .cluster.start_delay '"216000ms"'

echo "a node outside the run loses its disk, and regains it"
echo "[ \$1 != n1 ] || mv $paper/n3/disk $paper/n3/gone" >"$paper/installer"
start --nodes n1,n2 --node-order n1,n2
await logged 'n3.* 0 .* 1 SBD'
await logged '^[0-9:]*  n2 .*SBD'
never standby@n2
mv "$paper/n3/gone" "$paper/n3/disk"
exits 0
updated "n1 n2"
finish "no node is drained while an SBD disk is lost"
