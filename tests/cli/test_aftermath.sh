#!/bin/sh
# Harm counts whenever it strikes, and what was broken before a run is reported apart.
. tests/lib/checks.sh
cd "$tmp"

scenario() { # NAME FILTER: three nodes, whose run takes 16 minutes
    echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "roles": [{"name": "web", "node": "node1"}],
           "updates": [{"id": "kernel", "install": "3m", "restart": true}]}' | jq "$2" >"$1.json"
}

echo "one update in ten kills every node, beginning after the run has ended"
scenario late '.bad_updates = {crashes: "10%", crash_delay: "20m"}'
for requirement in 'P(quorum_lost)<1%' 'P(down>5m)<1%' 'P(node_failed)<1%'; do
    ends 1 forecast late.json --runs 200 --require "$requirement" --format json
    is '.Requirements[0] | [.Verdict, .Probability]' '["FAIL",0.1]'
done
ends 1 plan ./late.json --runs 200 --require 'P(quorum_lost)<1%' --format json
is '.Forecast.Requirements[0].Verdict' '"FAIL"'
ends 1 policy validate --on late.json --require 'P(quorum_lost)<1%' --format json
is '.Events.quorum_lost.Probability' 0.1
ends 1 policy rare --on late.json --require 'P(quorum_lost)<1%' --format json
is '[.Verdict, .Probability, .Roots]' '["FAIL",0.1,1000]'

echo "the example of a FAIL is a run that shows it"
ends 1 forecast late.json --runs 200 --require 'P(quorum_lost)<1%' --format json
ends 0 simulate late.json --engine heap --run "$(jq '.Requirements[0].FirstRun' out)" --out example --no-charts
unwrap out >fields
expect_wording fields '^Later .*node.*node.*node.*web'
cp example/manifest.json out
is '.result | [.outcome, .quorum_losses, .services_lost, .nodes_lost, .nodes_unpatched, .nodes_failed]' '["Succeeded",1,1,3,3,3]'
want "the world's log ends with the run" [ "$(grep -c '"crash"' example/world.ndjson)" = 0 ]

echo "a rare update that is certain to cost quorum is not missed by splitting"
scenario rare '.bad_updates = {crashes: 0.00002, crash_delay: "20m"}'
ends 1 policy rare --on rare.json --require 'P(quorum_lost)<1e-5' --roots 2000 --format json
is '.Verdict' '"FAIL"'

echo "nor if ordinary faults cost quorum more often: together, 1.3e-4"
scenario both '.nodes = [{count: 5, name: "n%", boot: "90s"}] | del(.roles) | .bad_updates = {crashes: 6e-5, crash_delay: "40m"} |
    .faults = [{kind: "crash", every: {exponential: {mean: "70h"}}}]'
"$CAUCUS" policy rare --on both.json --require 'P(quorum_lost)<1.15e-4' --roots 16000 --seed 2 --format json >out || true
expect_json out '.Verdict != "PASS"'

echo "the two parts add up: 2 % from the update, and about as much from ordinary faults"
scenario faults '.faults = [{kind: "crash", every: {exponential: {mean: "20h"}}}]'
jq '.bad_updates = {crashes: 0.02, crash_delay: "40m"}' faults.json >sum.json
ends 1 policy rare --on faults.json --require 'P(quorum_lost)<1e-5' --roots 1000 --format json
ordinary=$(jq .Probability out)
ends 1 policy rare --on sum.json --require 'P(quorum_lost)<1e-5' --roots 1000 --format json
expect_json out "$ordinary > 0.005 and (.Probability - $ordinary - 0.02 | fabs) < 0.002"
scenario rarer '.bad_updates = {crashes: 6e-5, crash_delay: "40m"}'
jq -s '.[0] + .[1]' faults.json rarer.json >sum.json
ends 1 policy rare --on sum.json --require 'P(quorum_lost)<1e-5' --roots 1000 --format json
expect_json out "(.Probability - $ordinary - 6e-5 | fabs) < 1e-6"

echo "no note calls the soak useless if a row has a canary"
for values in canary=0,auto soak=0s,1s; do
    ends 0 forecast late.json --runs 10 --canary-soak 1m --vary $values
    grep -c 'note: .*canary.soak' err >>notes || :
done
want "only the table without a canary must have the note" [ "$(tr -d '\n' <notes)" = 01 ]

echo "a rounded figure stays within its bounds"
scenario close '.bad_updates = {crashes: 0.0016, crash_delay: "30m"}'
ends 0 forecast close.json --runs 20000 --require 'P(quorum_lost)<0.19%' --format json
expect_json_wording '.Requirements[0].Detail' ' 0[.]16 %'

echo "a sweep, which gets no added runs, says if it has no bad update"
jq -n '{campaign: 1, scenario: "rare.json", runs: 1, factors: [{name: "soak", path: "policy.soak", values: ["0s", "1h"]}]}' >plan.json
ends 0 campaign plan.json --out few
ends 0 campaign report few --format json
expect_json_wording .Answer ' 0 '

echo "haste hides nothing"
ends 0 forecast late.json --runs 200 --vary soak=0m,10m --format json
expect_json out '.Rows[0].QuorumLost >= .Rows[1].QuorumLost and .Rows[0].NodesLost >= .Rows[1].NodesLost'
scenario five '.nodes = 5 | .bad_updates = {crashes: "10%", crash_delay: "30m"}'
ends 0 forecast five.json --runs 200 --canary 1 --vary canary_soak=0,45m --format json
is '[.Recommended.Options.canary_soak, .Rows[].NodesHarmedPerBadUpdate]' '["45m",5,1]'
is '[.Rows[].ServiceLeftDown]' '[0.1,0]'

echo "an outage that does not end has no length, however soon the run gives up"
scenario stuck '.roles[0].movable = false | .policy.may_stop = ["web"] | .updates[0].breaks = ["web"]'
ends 0 forecast stuck.json --runs 10 --vary soak=0m,10m --format json
is '[.Rows[] | .ServiceLeftDown, .DowntimeSeconds]' '[1,null,1,null]'

echo "no fault strikes after the run, unless the run has triggered it"
scenario later '.faults = [{kind: "crash", nodes: ["node1", "node2"], at: "30m"},
    {kind: "crash", nodes: ["node1", "node2"], every: {uniform: {min: "20m", max: "40m"}}}]'
ends 0 forecast later.json --runs 20 --format json
is '.Events.quorum_lost.Runs' 0
scenario triggered '.faults = [{kind: "crash", nodes: ["node1", "node2"], when: {node: "node1", state: "Restarting", after: "2h"}}]'
ends 0 forecast triggered.json --runs 20 --format json
is '.Events.quorum_lost.Runs' 20

echo "a failover that is under way at the end is played out"
scenario dead '.coordinators = [{name: "c1"}] |
    .faults = [{kind: "crash", nodes: ["node1"], at: "10s"}, {kind: "coordinator_death", coordinator: "c1", at: "12s"}]'
ends 0 forecast dead.json --runs 10 --vary soak=0m,1m --format json
expect_json out '.Rows[0] | .ServiceLeftDown == 0 and .DowntimeSeconds > 10'

echo "verify counts nodes whose success is revised"
scenario revised '.nodes = 5 | .bad_updates = {crashes: 1, crash_delay: "20m"}'
ends 0 verify revised.json --faults 1 --fault-kinds update_crashes --vary max_failed_nodes=0,1 --format json
is '[.Rows[].NodesUnpatched]' '[5,5]'

echo "two of three nodes are off for a tenth of a recorded year"
printf '%s\n' node,start,end node2,100d,136d node3,100d,136d >outages.csv
scenario trace '.failure_trace = {csv: "outages.csv", length: "360d"}'
ends 0 forecast trace.json --runs 400 --require 'P(quorum_lost)<2%' --require 'P(down>5m)<2%' --format json
expect_json out '.Events.quorum_lost.Runs == 0 and (.Before.NoQuorum - 0.1 | fabs) < 0.05 and .Before.NodeDown == .Before.NoQuorum'
expect_json_wording '.Requirements[0].Detail'
expect_json_wording .Text '^Before  *[0-9]* %'
expect_json_wording .Text '[ (]0 %'

echo "a loss to which the run contributes is its own"
scenario second '.faults = [{kind: "crash", nodes: ["node3"], at: "0s"}, {kind: "crash", nodes: ["node2"], at: "1m"}]'
ends 0 forecast second.json --runs 10 --format json
is '[.Before.NodeDown, .Before.NoQuorum, .Events.quorum_lost.Runs]' '[1,0,10]'

echo "a summary names an outage that began before the run, or outlasts it"
scenario plain .
ends 2 simulate plain.json --fault crash:node=node1,repair=2m --out early --no-charts
expect_json early/report.json '.ClusterResult | .Services[0].DownAtStart and any(.Notes[]; .Id == "DownAtStart")'
expect_wording out '^Note .*web'
ends 1 simulate plain.json --fault crash:node=node1 --max-failed-nodes 0 --out stopped
expect_no_match out -i 'interrupted'
expect_no_match stopped/report.html -i 'service.* interrupted'
ends 0 simulate plain.json --fault crash:node=node1,repair=2m,at=1s --out counted --no-charts
expect_json counted/report.json '.ClusterResult.Services[0] | .Unexpected and (.DownAtStart | not)'
ends 1 simulate stuck.json
expect_wording out '^Later .*web'
ends 1 simulate stuck.json --auto-rollback
expect_wording out '^Note .*web'

finish "the aftermath: $checks checks"
