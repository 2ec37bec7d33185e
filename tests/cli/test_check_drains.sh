#!/bin/sh
# `check` and a dry run fail if the guard is certain to refuse a node, and both name the cause.
. tests/cli/paper_check.sh

# refused DRY-RUN-CODE PATTERN [OPTION]...
refused() {
    refused_code=$1 refused_pattern=$2
    shift 2
    check 1 "$@"
    has_logged "^error: .*cannot be drained: $refused_pattern"
    start --what-if "$@"
    exits "$refused_code"
    has_logged "^n[0-9n, ]*: $refused_pattern"
}

echo "a healthy pair"
cluster 2 "$(primitive web)" "$(location web n1 10)"
check 0
has_not_logged .
start --what-if
exits 0
has_logged '^n1  *would be updated$'
has_not_logged "[Cc]anceled\|holds the cluster's lock"
start --what-if --format json
exits 0
has_logged '"Node":"n1","Status":"Canceled"'

echo "the other node is unhealthy"
property node-health-strategy migrate-on-red
attribute n2 '#health-disk' red
refused 1 'no other node can run web; n2 is unhealthy (#health-disk=red); repair that first'
check 0 --exclude n1
check 0 --may-stop web

echo "a rule bans what the service needs"
cluster 2 "$(primitive web)$(clone disk)" "<rsc_colocation id='c' rsc='web' with-rsc='disk-clone' score='INFINITY'/>
    <rsc_location id='l' rsc='disk-clone'><rule id='linked' score='-INFINITY'>
    <expression id='e' attribute='pingd' operation='eq' value='0'/></rule></rsc_location>"
attribute n2 pingd 0
check 1
has_logged 'disk: rule linked bans it from n2 (pingd=0)'

echo "the last good node"
cluster 2 "$(primitive web)" "$(location web n2 10)"
break_on web n2
refused 1 'no other node can run web; it has failed on n2 (".*"); repair that first'
has_not_logged 'may.stop'

echo "a minimum"
cluster 3 "$(clone etcd)$(primitive web)"
check 0 --min-instances etcd=majority,web=majority
check 1 --min-instances web=2
has_logged 'min_instances: "web" has a single instance'
start --min-instances web=2
exits 64
check 1 --min-instances ETCD=3
has_logged 'etcd needs 3 instances (--min-instances), but would have 2; add an instance, or .* --may-stop etcd'
check 1 --min-instances ectd=2
has_logged 'min_instances.*ectd'
start --min-instances ectd=2
exits 64
break_on etcd n3
refused 1 'etcd needs 2 .* but would have 1; it has failed on n3 (".*"); repair that first' --min-instances etcd=majority
has_logged 'note: the service etcd is degraded: its start has failed on n3'

echo "a further node waits for a clone's majority"
cluster 5 "$(clone etcd Dummy clone-max=3)" "$(location etcd-clone n4 -INFINITY)$(location etcd-clone n5 -INFINITY)"
echo "until [ -e '$tmp/go' ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n1,n2 --max-parallel-nodes 2
await logged 'etcd would have only 1 of its 3 instances ready.*--min-instances etcd=NUMBER'
kill "$coordinator"
touch "$tmp/go"
exits 3

echo "a replica without a score, of a database that is not found"
cluster 2 "$(clone db pgsqlms promotable=true)"
score db n1 10
check 2
has_logged '^warning: n1: will wait before its drain: no other instance of db .*drain-waits'
has_logged '^warning: the replicas of db are not measured .*unmeasured'
has_not_logged elects-late

echo "a missing voter"
cluster 3 "$(primitive web)"
: >"$paper/n3/sessions"
dies n3
refused 1 'the cluster would lose quorum .*; first bring back n3' --exclude n3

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
refused 1 'the cluster would lose quorum .*two_node: 1'

echo "a QDevice that votes on only one node"
filter_tool corosync-cmapctl 's/two_node (u8) = 1/device.model (str) = net\nquorum.device.votes (u32) = 1/'
with_device='s/: 2$/: 3/; s/Nodes: 3/Nodes: 2/; s/ID: 3/ID: 2/; s/Quorum: 1/Quorum: 2/; s/2Node Quorate/Quorate Qdevice/
    s/ n[12]$/ A,V,NMW&/; s/n2$/&\n0 1 Qdevice/'
filter_tool corosync-quorumtool "$with_device"
check 0
filter_tool corosync-quorumtool "$with_device; s/A,V,NMW n2/NR n2/"
refused 1 'the cluster would lose quorum .*first repair the QDevice'
has_logged 'note: n2: the QDevice does not vote'
coordinate root@n1 --what-if --cau-plugin-name exec --cau-plugin-arguments Command=/bin/true
exits 1
has_logged '^Quorum  *has no spare vote, so'

finish "check and the dry run agree with the guard"
