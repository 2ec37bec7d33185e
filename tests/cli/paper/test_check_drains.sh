#!/bin/sh
# `check` and a dry run fail if the guard is certain to refuse a node, and both name the cause.
. tests/cli/paper_check.sh

mask_wording 's/^[0-9:]{8} +//; s/\("[^"]*"\)/("REASON")/' # the reasons are Pacemaker's

# drain_is_refused FACT [OPTION]...: by `check` and by a dry run.
drain_is_refused() {
    fact=$1
    shift
    check 1 "$@"
    expect_wording "$tmp/log" "^error: .*$fact.*\[drains\]"
    start --what-if "$@"
    exits 1
    expect_wording "$tmp/log" "^n[0-9n, ]*: .*$fact"
}

echo "a healthy pair"
delayed_pair "$(primitive web)" "$(location web n1 10)"
check 0
has_not_logged .
start --what-if
exits 0
expect_wording "$tmp/log" '^n1  '
has_not_logged "[Cc]anceled\|^[0-9:]\{8\} .* [0-9a-f-]\{36\}\b"
start --what-if --format json
exits 0
has_logged '"Node":"n1","Status":"Canceled"'

echo "the other node is unhealthy"
property node-health-strategy migrate-on-red
attribute n2 '#health-disk' red
drain_is_refused 'web.*n2.*#health-disk=red'
check 0 --exclude n1
check 0 --may-stop web

echo "a rule bans what the service needs"
cluster 2 "$(primitive web)$(clone disk)" "<rsc_colocation id='c' rsc='web' with-rsc='disk-clone' score='INFINITY'/>
    <rsc_location id='l' rsc='disk-clone'><rule id='linked' score='-INFINITY'>
    <expression id='e' attribute='pingd' operation='eq' value='0'/></rule></rsc_location>"
attribute n2 pingd 0
check 1
expect_wording "$tmp/log" 'disk.*linked.*n2.*pingd=0'

echo "the last good node"
cluster 2 "$(primitive web)" "$(location web n2 10)"
break_on web n2
drain_is_refused 'web.*n2 (".*")'
has_not_logged 'may.stop'

echo "a minimum"
cluster 3 "$(clone etcd)$(primitive web)"
check 0 --min-instances etcd=majority,web=majority
check 1 --min-instances web=2
expect_wording "$tmp/log" 'min_instances: "web"'
start --min-instances web=2
exits 64
check 1 --min-instances ETCD=3
expect_wording "$tmp/log" 'etcd.* 3 .*--min-instances.* 2.*--may-stop etcd'
check 1 --min-instances ectd=2
has_logged 'min_instances.*ectd'
start --min-instances ectd=2
exits 64
break_on etcd n3
drain_is_refused 'etcd.* 2 .* 1.*n3 (".*")' --min-instances etcd=majority
expect_wording "$tmp/log" 'note: .*etcd.*start.*n3'

echo "a further node waits for a clone's majority"
cluster 5 "$(clone etcd Dummy clone-max=3)" "$(location etcd-clone n4 -INFINITY)$(location etcd-clone n5 -INFINITY)"
echo "until [ -e '$tmp/go' ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n1,n2 --max-parallel-nodes 2
await logged 'etcd.* 1 .* 3 .*--min-instances etcd=NUMBER'
kill "$coordinator"
touch "$tmp/go"
exits 3

echo "a replica without a score, of a database that is not found"
cluster 2 "$(clone db pgsqlms promotable=true)"
score db n1 10
check 1
expect_wording "$tmp/log" '^error: db.*unprotected'
check 2 --may-lose-writes db
expect_wording "$tmp/log" '^warning: n1: .*db.*drain-waits'
expect_wording "$tmp/log" '^warning: .*db.*unmeasured'
has_not_logged elects-late

echo "a missing voter"
cluster 3 "$(primitive web)"
: >"$paper/n3/sessions"
dies n3
drain_is_refused 'quorum.*n3' --exclude n3

echo "a dry run that fails for another reason has no forecast"
cluster 2 "$(primitive web)"
property maintenance-mode true
coordinate root@n1 --what-if --cau-plugin-name exec --cau-plugin-arguments Command=/bin/true
exits 4
has_not_logged '^Forecast\|^Downtime'

echo "a pair without two_node"
cluster 2 "$(primitive web)"
property no-quorum-policy ignore
filter_tool corosync-cmapctl 's/two_node (u8) = 1/expected_votes (u32) = 2/'
filter_tool corosync-quorumtool 's/Quorum: 1/Quorum: 2/; s/2Node //'
drain_is_refused 'quorum.*two_node: 1'

echo "a QDevice that votes on only one node"
filter_tool corosync-cmapctl 's/two_node (u8) = 1/device.model (str) = net\nquorum.device.votes (u32) = 1/'
with_device='s/: 2$/: 3/; s/Nodes: 3/Nodes: 2/; s/ID: 3/ID: 2/; s/Quorum: 1/Quorum: 2/; s/2Node Quorate/Quorate Qdevice/
    s/ n[12]$/ A,V,NMW&/; s/n2$/&\n0 1 Qdevice/'
filter_tool corosync-quorumtool "$with_device"
check 0
filter_tool corosync-quorumtool "$with_device; s/A,V,NMW n2/NR n2/"
drain_is_refused 'quorum.*QDevice'
expect_wording "$tmp/log" 'note: n2: .*QDevice'
coordinate root@n1 --what-if --cau-plugin-name exec --cau-plugin-arguments Command=/bin/true
exits 1
expect_wording "$tmp/log" '^Quorum '

finish "check and the dry run agree with the guard"
