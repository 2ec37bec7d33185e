#!/bin/sh
# A Patroni scenario: what it may contain, its downtime, and what each verdict says about it.
. tests/lib/checks.sh
cd "$tmp"

echo "the starter is valid, and its expansion reads back as the same"
ends 0 scenario new --patroni
cp out new.json
ends 0 scenario expand new.json
cp out full.json
ends 0 scenario expand full.json
want "the expansion is stable" cmp out full.json
is '.cluster.patroni | [.[]]' '["30s","10s","10s","off",1,false]'
ends 0 scenario new --patroni --nodes 5 --sites 3
ends 64 scenario new --patroni --witness
ends 64 scenario new --patroni --nodes 1

echo "a number is seconds, as in Patroni's own configuration"
jq '.cluster.patroni += {ttl: 90, loop_wait: 5, retry_timeout: 20}' full.json >seconds.json
ends 0 scenario expand seconds.json
is '.cluster.patroni | [.ttl, .loop_wait, .retry_timeout]' '["1m30s","5s","20s"]'

echo "synchronous_mode has Patroni's spellings too"
for pair in true=on false=off '"quorum"=on' '"True"=on'; do
    jq ".cluster.patroni.synchronous_mode = ${pair%=*}" full.json >spelled.json
    ends 0 scenario expand spelled.json
    is .cluster.patroni.synchronous_mode "\"${pair#*=}\""
done

echo "what makes no sense under Patroni gets one error"
while IFS='#' read -r change message; do
    jq "$change" full.json >wrong.json
    if "$CAUCUS" scenario check wrong.json >said 2>&1; then
        fail "$change is accepted"
    fi
    want "$change: one line is expected: $(cat said)" [ "$(wc -l <said)" = 1 ]
    expect_match said "$message"
done <<'END'
.cluster.fencing = {"enabled": false}#cluster.fencing: .*Patroni
.cluster.quorum = {"two_node": true}#cluster.quorum: .*Patroni
.cluster.quorum = {"witness": {"algorithm": "ffsplit"}}#cluster.quorum: .*Patroni
.cluster.detection = "30s"#cluster.detection: .*Patroni
.cluster.patroni.ttl = "19s"#cluster.patroni.ttl: .*loop_wait
.cluster.patroni.ttl = 19#cluster.patroni.ttl: .*loop_wait
.cluster.patroni.ttl = 1e30#cluster.patroni.ttl: .*seconds
.cluster.patroni.loop_wait = 0#cluster.patroni.loop_wait: .*seconds
.cluster.patroni.retry_timeout = 1.5#cluster.patroni.retry_timeout: .*seconds
.cluster.patroni.synchronous_mode = "always"#synchronous_mode: .*strict
.node_defaults = {"fence_needs": "nothing"}#node_defaults.fence_needs: .*Patroni
.nodes[1].kind = "remote"#kind: .*Patroni
.nodes[1].votes = 2#votes: .*etcd
.nodes[].votes = 0#nodes: .*etcd
.nodes[0].impaired = "sbd_disk"#impaired: .*Patroni
.roles[0].on_fail = {"stop": "block"}#on_fail: .*Patroni
.roles += [{"name": "web", "node": "node1"}]#roles: "web" .*promotable
.roles[2].probed = false#roles: "db3" .*probed
.roles[2].service = "other"#roles: .*"service"
.roles[2].promoted = true#roles: exactly one
del(.roles)#roles: .*one role for each
.policy.force_pause_no_drain = true#force_pause_no_drain: .*Patroni
.placement = {}#placement: .*Patroni
.updates[0].cluster_stack = true#cluster_stack: .*Patroni
.updates[0].impairs = "fencing"#impairs: .*Patroni
.faults = [{"kind": "maintenance", "at": "1m"}]#kind: .*Patroni.*maintenance
.policy.stop_cluster_stack = "Always"#stop_cluster_stack: .*Patroni
END

echo "the downtime follows from the timeouts"
expect_downtime() { # CHANGE SECONDS
    jq "$1"' | .expect.max_downtime.db = "'"$2"'s"' full.json >timed.json
    ends 0 scenario test --engine heap timed.json
    jq '.expect.max_downtime.db = "'"$(($2 * 1000 - 1))"'ms"' timed.json >less.json
    ends 1 scenario test --engine heap less.json
}
crash='.faults = [{"kind": "crash", "nodes": ["node1"], "at": "1m"}]'
expect_downtime . 2
expect_downtime '.roles[].promote = "4s"' 5
expect_downtime "$crash"' | .updates[0].restart = false | .policy.nodes = ["node3"]' 28

echo "a loop loses the writes that a run keeps"
ends 0 simulate patroni --engine heap --no-charts --out kept
expect_json kept/report.json '.ClusterResult.Notes // [] | length == 0'
jq '.roles |= .[:2]' full.json >pair.json
ends 0 simulate pair.json --engine heap --decider ansible:serial=1 --no-charts --out lost
expect_json lost/report.json '[.ClusterResult.Notes[].Id] == ["LaggingPromoted"]'

echo "strict mode refuses to drain the only replica"
jq '.cluster.patroni.synchronous_mode = "strict"' pair.json >strict.json
"$CAUCUS" simulate strict.json --engine heap --no-charts >said 2>&1 || true
expect_match said TooFewInstances

echo "the advice after a bad update names no resource agent"
jq '.updates[0].breaks = ["db"]' full.json >bad.json
ends 1 simulate bad.json --engine heap --no-charts --details
expect_match out "Patroni's log"
expect_no_match out agent

echo "each verdict names what the model leaves out, and none speaks of Pacemaker"
echo '{"soak": "1m"}' >profile.json
while read -r command; do
    rm -rf answer
    # shellcheck disable=SC2086
    "$CAUCUS" $command >answer.txt 2>answer.err || [ $? -lt 64 ] || fail "$command: $(cat answer.err)"
    expect_match answer.err 'leaves out maximum_lag_on_failover'
    case $command in
    simulate*) ;;
    *) want "$command: the saved answer names it too" grep -rqs maximum_lag_on_failover answer.txt answer ;;
    esac
    if grep -rsiE 'pacemaker|corosync|fenc(e|ing)|crm_' answer.txt answer.err answer \
        --include='answer.*' --include='*.html' --include='*.txt' --include='*.svg' >found; then
        fail "$command: $(cut -c1-200 found)"
    fi
done <<'END'
simulate new.json --engine heap --fault crash:node=node1,at=1m,lasts=2m --out answer
forecast new.json --runs 10 --assume typical --jobs 1 --out answer
verify new.json --faults 1 --fault-kinds crash --require down<=5m --jobs 1 --out answer
plan new.json --jobs 1 --out answer
policy check profile.json --on new.json --jobs 1
tune new.json --candidates 2 --runs 64 --held-out 100 --jobs 1 --out answer
END
finish "Patroni scenarios: $checks checks"
