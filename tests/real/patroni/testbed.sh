#!/bin/bash
# testbed.sh [SUITE] - `caucus testbed up --patroni`: its layouts, its stand-in for systemd, a bad update and a crash.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/units.sh"
suite=${1:-bookworm}

refuses() { # MESSAGE FLAG...
    local code=0
    CAUCUS_TESTBED=$work/bed "$caucus" testbed up --owner $$ "${@:2}" 2>"$work/refusal" || code=$?
    [ $code = 64 ] && grep -q -e "$1" "$work/refusal" || fail "up ${*:2}: exit code $code, $(cat "$work/refusal")"
}
etcd_members() { on "$1" etcdctl member list | awk -F ', ' '{ print $3 }' | sort | xargs; }
has_failed() { [ "$(on "$1" systemctl is-active patroni)" = failed ]; }

refuses 'need --patroni' --nodes 3 --etcd-hosts 1
refuses 'instead of a SCENARIO' --patroni "$real/three.json"
refuses 'do not work with' --patroni --nodes 3 --bare
refuses 'bookworm or trixie' --patroni --nodes 3 --suite bullseye
refuses 'at least 2 nodes' --patroni --nodes 1 --synchronous on

say "two copies, and a third member of etcd"
patroni_up --suite "$suite" --nodes 2 --etcd-hosts 1 --bad-update
expect node1 primary
expect 'etcd1 node1 node2' etcd_members etcd1
expect streaming sql 'select state from pg_stat_replication'
expect '' on node1 sh -c 'command -v corosync pacemakerd'
expect '' on etcd1 sh -c 'command -v patroni'
start_client
check_units node2

say "a bad update keeps Patroni from starting until the old version is back"
on node2 sh -c 'apt-get -qq update && apt-get -qq install tb-app' >/dev/null 2>&1
on node2 systemctl restart patroni
until_true 30 "Patroni does not fail" has_failed node2
expect degraded on node2 systemctl is-system-running
on node2 sh -c 'echo 1.0 >/usr/share/tb-app/version && systemctl reset-failed patroni && systemctl start patroni'
await_streaming
stop_client
[ "$lost" = 0 ] && [ "$acknowledged" -gt 0 ] || fail "the work on a replica has cost writes"

say "the client counts the writes that an outdated copy lacks"
start_client
on node2 systemctl stop patroni
until_true 30 "the client cannot write" wrote_more_than $(($(writes) + 10))
"$caucus" testbed fault node1 crash
on node2 systemctl start patroni
stop_client
expect node2 primary
[ "$lost" -ge 10 ] && [ "${pauses[-1]%.*}" -ge 15 ] || fail "the client has missed the loss or the pause"
"$caucus" testbed heal node1
await_streaming
bed_down

say "strict synchronous mode, with etcd on hosts of its own"
patroni_up --suite "$suite" --nodes 2 --etcd-hosts 3 --synchronous strict
expect 'etcd1 etcd2 etcd3' etcd_members etcd1
expect inactive on node1 systemctl is-active etcd
expect sync sql 'select sync_state from pg_stat_replication'
on node2 systemctl stop patroni
sleep 12 # Patroni would now have given up its synchronous standby
[ -n "$(sql 'show synchronous_standby_names')" ] || fail "the mode is not strict"
say passed
