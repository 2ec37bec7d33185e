#!/bin/sh
# A simulated run succeeds only with a proof for each change of primary, and refuses what it cannot protect
# [SPEC 9.24 to 9.27].
. tests/lib/checks.sh
cd "$tmp"

simulate() { # CODE SCENARIO OPTION...
    code=$1
    shift
    ends "$code" simulate "$@" --engine heap --no-charts --out run --force
}
reports_loss() {
    expect_json run/report.json '.ClusterResult | [.Items[].Id] |
        .[0] == "Fault" and (. - ["Fault"])[0] == "LostWrites" and index("CompareReplicas") != null'
    expect_match out '^Cause *writes may be lost'
}
loses() { expect_json run/manifest.json ".result.writes_lost == $1"; }
last_primary() { jq -rs '[.[] | select(.Service == "db" and .Node)] | last.Node' run/services.ndjson; }
"$CAUCUS" scenario new --nodes 3 --database postgresql >starter.json
"$CAUCUS" scenario expand starter.json >paf.json
change() { jq "(.roles[] | select(.promotable)) += $1" paf.json; }
change '{agent: "redis"}' >redis.json

echo "a planned move loses nothing, also in a failback"
for scenario in paf.json redis.json; do
    simulate 0 $scenario --failback-mode Immediate
    loses 0
done

echo "a crash of the primary costs an asynchronous replica writes, and the run reports that"
crash=crash:node=node1,when=node2:Installing,after=10s,lasts=5m
simulate 1 redis.json --fault $crash
reports_loss
loses 1
change '{lag: "0s"}' >synchronous.json
simulate 0 synchronous.json --fault $crash
loses 0
expect_json run/report.json '.ClusterResult | all(.Items[]; .Id != "LostWrites")'

echo "so it does if a third copy has just begun to lag"
simulate 1 paf.json --fault replication_lag:node=node3,service=db,when=node2:Installing,lasts=1m --fault $crash
reports_loss

echo "the only copy in sync crashes in the switchover, and one that has long lagged does not take over"
jq -n '{caucus: 1, cluster: {name: "c"}, nodes: [{name: "n%", count: 3}],
    roles: [range(1; 4) | {name: "db\(.)", service: "db", node: "n\(.)", agent: "redis", promotable: true, probed: true,
        promoted: (. == 1), in_sync: (. < 3), catch_up: (if . < 3 then "30s" else "10m" end)}],
    plugins: [{name: "apt", scan: "5m"}], updates: [{id: "kernel", restart: true}],
    policy: {node_order: ["n1", "n2", "n3"]}}' >lagging.json
simulate 1 lagging.json --fault crash:node=n2,when=n1:Suspending,after=3s,lasts=150s
loses 0

echo "no election lifts the ban of an outdated copy"
jq '.roles[] += {agent: "pgsqlms"} | .roles[0].catch_up = "4m" | .plugins[0].scan = "1s"' lagging.json >election.json
simulate 1 election.json --exclude n3 --fault crash:node=n2,when=n1:Resuming,after=10s
expect_json run/services.ndjson -s 'all(.[]; .Service != "db" or .Node != "n1" or .Timestamp < "2030-01-01T00:01")'

echo "a copy does not catch up from a primary that has crashed"
jq '.roles[2].in_sync = true | .roles[1].catch_up = "1m" | .policy = {nodes: ["n2"]}' election.json >dead.json
simulate 1 dead.json --fault crash:node=n1,when=n2:Resuming,after=58s
want "the copy in sync must take over" [ "$(last_primary)" = n3 ]

echo "a node lifts its ban after the coordinator's death, so its copy can take over"
jq 'del(.roles[2]) | .coordinators = [{name: "c1"}, {name: "c2", start: "30m", policy: {force_recovery: true}}]' dead.json >pair.json
"$CAUCUS" simulate pair.json --fault coordinator_death:coordinator=c1,when=n2:Resuming,after=10s --fault crash:node=n1,at=20m \
    --engine heap --no-charts --out run --force >out 2>&1 || true
expect_json run/manifest.json '.result.writes_lost == 1' # by its usual lag, so it has taken over

echo "what cannot be protected is refused, with the ways out"
change '{probed: false, unmeasured: true, agent: "ledger"}' >unmeasured.json
change '{in_bundle: true}' >bundle.json
jq '.roles += [range(1; 4) | {name: "mq\(.)", service: "mq", node: "node\(.)", clone: true, starts_alone: true}]' paf.json >broker.json
for refused in unmeasured:db bundle:db broker:mq; do
    scenario=${refused%:*}.json service=${refused#*:}
    simulate 4 "$scenario"
    expect_json run/report.json '.ClusterResult.ErrorRecordData.FullyQualifiedErrorId == "Unprotected"'
    expect_no_match run/world.ndjson suspended
    ends 1 plan "$scenario" --runs 10 --jobs 1 --format json
    expect_json out --arg option "--may-lose-writes $service" '.Obstacles[0] | contains("caucus-stateless") and contains($option)'
    simulate 0 "$scenario" --may-lose-writes "$service"
done
simulate 0 unmeasured.json --exclude node1

echo "a requirement counts what a crash costs an asynchronous replica"
"$CAUCUS" scenario new --patroni >starter.json
"$CAUCUS" scenario expand starter.json >patroni.json
ends 0 forecast patroni.json --assume typical --jobs 1 --require 'P(writes_lost)<5%' --format json
expect_json out '.Events.writes_lost.Probability > 0'
jq '.cluster.patroni.synchronous_mode = "strict"' patroni.json >strict.json
ends 0 forecast strict.json --assume typical --jobs 1 --require 'P(writes_lost)<5%' --format json
expect_json out '.Events.writes_lost.Probability == 0'

finish "changes of primary: $checks checks"
