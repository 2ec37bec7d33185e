#!/bin/sh
# --vary for the cluster itself, and the answers that give no advice.
. tests/golden/rig.sh
cd "$tmp" || exit 1
without_pictures
CAUCUS=$plain

lead() { expect_json_wording '.Text | split("\n\n")[0] | gsub("\n"; " ")' "$1"; }
gives_no_advice() {
    is '[.Choice, .Recommended, .KeepCurrent, .DecidedBy] | unique' '[null]'
    is '.Text | test("Choose|Keep|Flags|\n\\*")' false
}

echo "synchronous or asynchronous Patroni"
"$CAUCUS" scenario new --patroni >patroni.json
ends 0 forecast patroni.json --vary cluster.patroni.synchronous_mode=off,on --runs 100 --format json \
    --fault crash:probability=20%,per=drain
is '[.Rows[] | .WritesLost > 0, .WorstCase.FaultsThatLoseWrites > 0]' '[true,true,false,false]'
is '.Current.Options' '{"cluster.patroni.synchronous_mode":"off"}'
lead 'synchronous_mode=on, writes'
gives_no_advice

ends 0 forecast patroni.json --vary cluster.patroni.ttl=30s,60s --runs 10 --format json
lead 'ttl=30s, the longest outage'

echo "the witness in either site or in a third"
"$CAUCUS" scenario new --nodes 4 --sites 2 --witness >sites.json
ends 0 forecast sites.json --vary cluster.quorum.witness.site=east,west,null --runs 10 --format json
is '[.Rows[].WorstCase.FaultsThatLoseQuorumForGood]' '[1,1,0]'
is '[.Rows[].WorstCase.Text | test("site east loses power permanently(\n|$)")]' '[true,false,false]'
lead 'null, .* for good'

echo "two copies or three, as files"
"$CAUCUS" scenario new --nodes 2 --database >two.json
"$CAUCUS" scenario new --nodes 3 --database >three.json
ends 0 forecast --vary scenario=two.json,three.json --runs 10 --format json --out saved
is '[.Rows[].WorstCase.FaultsThatLeaveServiceDown > 0]' '[true,false]'
lead 'three.json, .* two.json'
expect_json_wording '.Text | capture("(?<all>Gains.*)Worst case"; "m").all | gsub("\\s+"; " ")' 'Costs'
figures=$(jq -c '[.Rows[] | .DurationSeconds, .WorstCase]' out)
CAUCUS=$CAUCUS sh saved/cmd.sh --format json >out
is '[.Rows[] | .DurationSeconds, .WorstCase]' "$figures"
ends 1 forecast three.json --vary scenario=two.json,three.json --require 'P(longer:15m)<50%' --runs 10 --format json --out second
sh second/cmd.sh --format json >out || :
is '.Current.Options.scenario' '"second/row-2.json"'
ends 0 forecast --vary scenario=three.json two.json --runs 10 --format json
is '[.Rows[].Options.scenario, .Current.Options.scenario]' '["two.json","three.json","two.json"]'

echo "a requirement is read for each design, and the exit code is that of the baseline"
jq -n '{caucus: 1, cluster: {name: "c"}, nodes: 3, updates: [{id: "k", restart: true}],
    roles: [{name: "quick", node: "node1"}, {name: "slow", node: "node2", start: "15s"}]}' >first.json
jq '.roles |= reverse | .roles[0].start = "5m" | .roles[0].start_timeout = "10m"' first.json >second.json
ends 0 verify first.json --vary scenario=second.json --fault-kinds stop --require 'down:slow<=2m' --format json
is '[.Rows[].Verdict]' '["PASS","FAIL"]'
gives_no_advice
ends 1 verify second.json --vary scenario=first.json --fault-kinds stop --require 'down:slow<=2m' --format json

echo "the rows meet the same faults where they agree, also after a node and a fault are inserted"
jq '.nodes = [{name: "a"}, {name: "b"}, {name: "c"}] | del(.roles) | .policy = {max_failed_nodes: 2} |
    .faults = [{kind: "no_return", probability: "30%", nodes: ["c"]}]' first.json >short.json
jq '.nodes = [{name: "new"}] + .nodes | .faults = [{kind: "slow_boot", probability: "1%", delay: "1s"}] + .faults' \
    short.json >long.json
ends 0 forecast short.json --vary scenario=long.json --runs 400 --format json
is '[.Rows[].NodesLost] | .[0] > 0.2 and .[0] == .[1]' true

echo "a design with other bad updates has other runs, and a design may vary beside an option"
ends 0 forecast three.json --vary bad_updates.fails=1%,50% --vary max_failed_nodes=0,2 --runs 100 --format json
is '[.Rows[].NodesUnpatched > 1]' '[false,false,true,true]'
gives_no_advice
ends 0 forecast first.json --vary nodes=3..4 --runs 10 --format json
is '.Rows[0].DurationSeconds < .Rows[1].DurationSeconds' true

ends 0 forecast first.json --vary 'node_defaults.boot=1m..4m' --runs 10 --format json
is '[.Rows[].Options[]]' '["1m","2m","3m","4m"]'

echo "the given cluster is always the baseline, and a design that does nothing gains nothing"
ends 1 forecast first.json --vary nodes=5,2 --require quorum --runs 10 --format json
is '[.Current.Options.nodes, .Current.Verdict, .Rows[].Verdict == "PASS", .Rows[1].Finishes]' '["unchanged","FAIL",true,false,0]'
is '.Text | test("nodes=2: [^\n]*downtime 0s")' false

echo "wrong input"
expect_refusal 65 synchronous_mode forecast patroni.json --vary cluster.patroni.synchronous_mode=off,maybe
expect_refusal 65 patron forecast patroni.json --vary cluster.patron.synchronous_mode=off,on
expect_refusal 65 'nodes\[7\]' forecast patroni.json --vary 'nodes[7].boot=1m,2m'
expect_refusal 65 missing.json forecast two.json --vary scenario=missing.json
expect_refusal 64 two.json forecast two.json --vary scenario=two.json
expect_refusal 64 all forecast patroni.json --vary cluster.patroni.synchronous_mode=all
expect_refusal 64 forecast tune patroni.json --vary cluster.patroni.synchronous_mode=off,on
finish "designs: $checks checks"
