#!/bin/sh
# A run waits until a node can do what it could before its update, and no longer [SPEC 9.11].
. tests/cli/paper.sh

set_pingd() { # NODE VALUE
    crm_attribute --node "$1" --lifetime reboot --name pingd --update "$2"
    converge
}

echo "the ping attribute comes late, and a successor goes on waiting for it"
cluster 2 "$(primitive app)$(clone ping ping)" "<rsc_location id='online' rsc='app'><rule id='r' score='-INFINITY'>
    <expression id='e' attribute='pingd' operation='ne' value='1'/></rule></rsc_location>"
set_pingd n2 1
set_pingd n1 1
echo "[ \$1 = n2 ] || crm_attribute --node n1 --lifetime reboot --name pingd --update 0" >"$paper/installer"
start --node-order n1,n2
await logged 'n1 .* app (pingd .* 1 .* 0)'
kill -KILL "$coordinator"
wait "$coordinator" || :
start --node-order n1,n2 --take-over --out "$tmp/successor"
await grep -qs '"Node":"n1".*"CannotHost"' "$tmp/successor/records.ndjson"
await logged '^[0-9:]*  n1 .* app '
updated n1
set_pingd n1 1
exits 0
updated 'n1 n2'

echo "old faults are only reported, and a new one is measured until it is repaired"
cluster 2 "$(primitive web)$(primitive nas)" "$(location web n2 10)
    <rsc_location id='blind' rsc='nas' node='n1' score='-INFINITY' resource-discovery='never'/>"
echo 'exit 1' >"$paper/n1/fence"
echo "echo \$OCF_RESOURCE_INSTANCE >>$tmp/probed; exit 0" >"$paper/n1/probe"
echo n2 >"$paper/qdevice"
touch "$paper/n1/inactive-corosync-qdevice"
echo "touch $paper/n1/inactive-dlm" >"$paper/installer"
start --nodes n1
await logged 'n1 .* dlm$'
rm "$paper/n1/inactive-dlm"
exits 0
expect_log_wording '^At risk.* power, web '
want "only web may be probed: $(cat "$tmp/probed")" [ "$(sort -u "$tmp/probed")" = web ]

finish "a run waits for what was good before"
