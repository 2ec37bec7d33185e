#!/bin/bash
# commands.sh [RACES] - the commands around a run on Patroni: refusals, the lock, pause and stop, a restored etcd, and
# the removal.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
races=${1:-50}
key=/service/testbed/caucus

expect_answer() { # CODE PATTERN ARGUMENT...: of `caucus ARGUMENT...`
    local code=0
    "$caucus" "${@:3}" >"$work/answer" 2>&1 </dev/null || code=$?
    [ $code = "$1" ] && grep -q -e "$2" "$work/answer" || fail "caucus ${*:3}: exit code $code, $(cat "$work/answer")"
    expect_no_pacemaker "$work/answer"
}
ctl() { on node1 patronictl -c /etc/patroni/config.yml "$@" >/dev/null; }
with_line() { # TEXT COMMAND...: while node1's configuration ends with TEXT
    on node1 sh -c 'cp -p /etc/patroni/config.yml /root/saved && echo "$0" >>/etc/patroni/config.yml' "$1"
    "${@:2}"
    on node1 cp -p /root/saved /etc/patroni/config.yml
}

patroni_up --nodes 2 --etcd-hosts 1
before=$(fingerprint)
for node in node1 etcd1; do jq --arg node $node '.contacts = [$node]' "$work/bed/cluster.json" >"$work/bed/$node.json"; done
jq 'del(.name)' "$work/bed/node1.json" >"$work/bed/alone1.json"
jq 'del(.name)' "$work/bed/etcd1.json" >"$work/bed/alone2.json"

say "what is refused"
expect_answer 0 'etcd1 *online' status "$work/bed/node1.json"
expect_answer 69 'name a node that runs Patroni' status "$work/bed/etcd1.json"
expect_answer 4 'but Patroni runs on node1' run "$work/bed/alone1.json" --backend local --force
expect_answer 4 'but etcd runs on etcd1' run "$work/bed/alone2.json" --backend local --force
expect_answer 4 'cannot have the self-updating role' role add testbed --schedule 'daily 03:00'
expect_answer 4 force_pause_no_drain run testbed --force --force-pause-no-drain
with_line 'consul: {host: localhost}' expect_answer 4 'its state in Consul' status "$work/bed/node1.json"
with_line 'citus: {group: 0, database: citus}' expect_answer 4 Citus status "$work/bed/node1.json"
with_line 'password: [the-secret' expect_answer 69 'not valid YAML$' status "$work/bed/node1.json"
ctl pause
expect_answer 4 'Patroni is paused' run testbed --force
ctl edit-config --force --set standby_cluster.host=192.0.2.1
expect_answer 4 'standby cluster' run testbed --force
ctl edit-config --force --set standby_cluster=null
ctl resume

say "$races races for the lock"
for ((n = 1; n <= races; n++)); do
    rm -f "$work"/won.*
    racers=()
    for node in node1 node2; do
        jq --arg node $node '.contacts = [$node]' "$work/bed/cluster.json" >"$work/bed/$node.json"
        # The winner keeps the lock until the loser has given up.
        # shellcheck disable=SC2016 # its own shell expands that
        "$caucus" lock take "$work/bed/$node.json" --backend patroni -- \
            sh -c 'touch "$0/won.$1"; until [ -e "$0/won.end" ]; do sleep 0.1; done' "$work" $node 2>"$work/race" &
        racers+=($!)
        started+=($!)
    done
    until_true 120 "race $n: nobody has lost" eval '! alive "${racers[0]}" || ! alive "${racers[1]}"'
    touch "$work/won.end"
    run_wait "${racers[0]}"
    codes=$code
    run_wait "${racers[1]}"
    [[ "$codes $code" =~ ^(0\ 75|75\ 0)$ && $(echo "$work"/won.node*) != *' '* ]] ||
        fail "race $n: the exit codes are $codes and $code: $(cat "$work/race")"
done

say "pause, stop, and a restored etcd"
start_client
run_start a --exclude etcd1
until_true 180 "node2 is not drained" is_drained node2
expect_answer 0 paused pause testbed
expect_answer 0 'Run .*paused' status testbed
expect_answer 0 stopping stop testbed
check_exit a 3
check_messages a
expect_answer 0 excluded run testbed --suspend-node etcd1
expect_answer 0 'etcd1 .*excluded from runs' status testbed
on node1 etcdctl del $key >/dev/null # as after the restoration of an early snapshot
run_start b
check_exit b 0
expect_no_loss
expect_versions 2.0 2.0
[ "$(version_on etcd1)" = 2.0 ] || fail "etcd1 is not updated"
expect_answer 0 Succeeded report show testbed
expect_as_before

say "recovery and removal"
expect_answer 0 '' recover testbed --force
expect_answer 0 'was removed' remove testbed --force --delete-history --delete-old-packages
[ -z "$(on node1 etcdctl get $key)" ] || fail "the key is left in etcd"
for node in "${nodes[@]}"; do on "$node" test ! -e /var/lib/caucus || fail "files are left on $node"; done
say passed
