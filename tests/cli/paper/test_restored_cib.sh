#!/bin/sh
# A configuration that was restored from a backup, or tidied by hand, has a lower lock number than the nodes remember.
. tests/cli/paper.sh

# updates_after_change EPOCH: the next run must update both nodes, under that lock number.
updates_after_change() {
    : >"$paper/updated"
    coordinate root@n1 --force --progress --no-forecast --node-order n1,n2 --cau-plugin-name exec \
        --cau-plugin-arguments "Id=update$1;Command=$paper/bin/update"
    exits 0
    updated "n1 n2"
    ends 0 lock show root@n1 --format json
    is .Epoch "$1"
}

cluster 2 "$(primitive web)"
cibadmin --query --scope configuration >"$tmp/backup.xml"
updates_after_change 1

echo "a restored backup, and a number that only the second node remembers"
cibadmin --replace --scope configuration --xml-file "$tmp/backup.xml"
printf '%032x:%016x' 1 7 >"$paper/n2/run/caucus/epoch"
updates_after_change 8

echo "the lock is deleted, and the other entries stay"
cibadmin --delete --xml-text '<nvpair id="caucus-lock-value"/>'
updates_after_change 9

finish "a run claims a higher lock number than any node has seen"
