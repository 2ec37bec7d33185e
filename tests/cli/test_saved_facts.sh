#!/bin/sh
# What a saved configuration tells about guests' memory, HANA's primary, clients and failures reaches the answers.
. tests/golden/rig.sh
. tests/cli/capture/services.sh
cd "$tmp" || exit 1
printed() { want "'$1' must be printed: $(cat out)" grep -q -e "$1" out; }
attribute() { CIB_file=cib.xml crm_attribute "$@"; }
plan() { ends 0 plan cib.xml --skip fencing --runs 10 --jobs 1 "$@"; }

# hosts NODES CAPACITY: with four guests that need 24 each
hosts() {
    backup "$1" "$(for vm in 1 2 3 4; do resource "vm$vm" heartbeat:VirtualDomain "$(pairs utilization "u$vm" hv_memory=24)"; done)" >cib.xml
    for host in $1; do attribute --utilization --node "$host" --name hv_memory --update "$2"; done
}

# overloaded NODES [OPTION]...
overloaded() {
    nodes=$1
    shift
    "$CAUCUS" check cib.xml --format json "$@" >out 2>err || :
    is '[.Findings[] | select(.Rule == "guest-memory" and .Severity == "Warning").Node]' "$nodes"
}

echo "guests that do not fit"
hosts 'a b' 95
overloaded '["a","b"]'
plan --nodes a
printed '^Memory  *a: .* b, .*96 of 95'
attribute --utilization --node b --name hv_memory --update 96
overloaded '["b"]'
attribute --utilization --node a --name hv_memory --delete
overloaded '[]'
hosts 'a b c' 72
overloaded '[]'
overloaded '[null]' --max-parallel-nodes 2

# hana [PROPERTY=VALUE]...: a pair with the sites A and B
hana() {
    backup 'a b' "$(database suse:SAPHanaController SID=T01)" "$with_primary" | sed 's/timeout="100s"/timeout="1h"/' >cib.xml
    attribute --node a --name hana_t01_site --update A
    attribute --node b --name hana_t01_site --update B
    for property; do attribute --type crm_config --name "hana_t01_${property%=*}" --update "${property#*=}"; done
}
primary_is() {
    ends 0 capture --cib cib.xml
    is '[.roles[] | select(.promoted).node]' "[\"$1\"]"
}

echo "HANA's primary"
hana site_srHook_A=SFAIL site_srHook_B=PRIM
primary_is b
is '.roles[] | select(.service == "db" and .node == "a").score < 0' true
hana glob_prim=A site_srHook_B=PRIM
primary_is a
attribute --node a --name lpa_t01_lpt --update 30
attribute --node b --name lpa_t01_lpt --update 1700000000
primary_is b
hana site_srHook_A=PRIM site_srHook_B=PRIM
ends 0 capture --cib cib.xml
expect_json_wording '.note | scan("replicas: [^;.\n]*")'
hana glob_prim=B
plan --exclude b

echo "a full screen still has the order, and bounds the run if it bounds a longer downtime"
CIB_file=cib.xml crm_resource --resource db --set-parameter AUTOMATED_REGISTER --parameter-value true
# shellcheck disable=SC2046 # one word each
plan $(seq -f '--require=out<=%g' 2 7)
printed '^Order  *a, b$'
expect_wording out '^\(Worst case\)\? [^0-9]*not yet timed'
expect_wording out '^Page  *[^ ]* [^ ]' # with what did not fit
expect_wording out '^Ready: .* [0-9][0-9ms]*, .* 1h'

echo "meta-attributes"
with() { resource "$1" "heartbeat:$2" "$(id=$1 && shift 2 && pairs meta_attributes "m-$id" "$@")"; }
backup 'a b' "<group id=\"g\">$(with fs Filesystem migration-threshold=5)$(with nfs nfsserver migration-threshold=2 failure-timeout=1min)</group>
    $(with off nfsserver caucus-client-recovery=0s migration-threshold=INFINITY)$(with own Dummy caucus-client-recovery=2m)
    $(with typo nfsserver caucus-client-recovery=short)" >cib.xml
attribute --type crm_config --name have-watchdog --update true
ends 0 capture --cib cib.xml
is '[.roles[] | [.name, .client_recovery, .migration_threshold, .failure_timeout]]' \
    '[["g","90000ms",2,"60000ms"],["off","0ms",null,null],["own","120000ms",null,null],["typo","90000ms",null,null]]'
is '.note | [test("typo"), test("SBD_DELAY_START")]' '[true,true]'
finish "the facts of a saved configuration are used"
