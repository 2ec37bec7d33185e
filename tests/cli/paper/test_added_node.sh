#!/bin/sh
# A run warns once about a node that is added to the cluster after it began.
. tests/cli/paper_check.sh

cluster 3 "$(primitive web)"
echo "touch $tmp/installing; until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
start --nodes n1,n2 --node-order n1,n2
await [ -e "$tmp/installing" ]
has_not_logged 'was added'
cibadmin --create --scope nodes --xml-text "<node id='4' uname='n4'/>"
converge
await logged 'warning: n4 was added to the cluster'
touch "$tmp/go"
exits 0
updated 'n1 n2'
want "one warning is wanted: $(cat "$tmp/log")" [ "$(grep -c 'was added' "$tmp/log")" = 1 ]

finish "an added node is reported"
