#!/bin/sh
# Bad updates at random: their harm and the days unpatched against closed forms, and the choices that follow from them.
. tests/golden/rig.sh
cd "$tmp"

scenario() { # NAME FILTER: six nodes with a kernel, changed by the filter of jq
    echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 6, "policy": {"max_retries_per_node": 0},
           "updates": [{"id": "kernel", "restart": true}]}' | jq "$2" >"$1.json"
}
compare() { # NAME ARGUMENT...
    file=$1.json
    shift
    ends 0 forecast "$file" --engine heap --format json "$@"
}
near() { # FILTER EXPECTED TOLERANCE
    want "$1 must be within $3 of $2, is $(jq "$1" out)" [ "$(jq "($1) - ($2) | fabs < $3" out)" = true ]
}
trace() { "$CAUCUS" simulate "$@" --engine heap --progress 2>&1 | grep '^[0-9]' || :; }

echo "an update that always fails"
scenario fails '.updates[0].fate = "aborts"'
compare fails --runs 20 --vary max_failed_nodes=0..3
is '[.Rows[].NodesHarmedPerBadUpdate]' '[1,2,3,4]'

echo "closed forms; each tolerance is three standard errors, plus the run's own minutes"
scenario rate '.bad_updates = {fails: "20%"} | .repeat_after = "10d" | .policy.max_lost_nodes = 1'
compare rate --runs 1000 --vary max_failed_nodes=0,2
is '[.Rows[].NodesHarmedPerBadUpdate]' '[1,3]'
near '.Rows[0].NodesHarmedPerRun' 0.2 0.038
near '.Rows[1].NodesHarmedPerRun' 0.6 0.114
near '.Rows[1].DaysUnpatched' 2 0.39
# With a limit of 0, node k is updated if the first k succeed. With 5, each node only needs its own luck.
scenario flaky '.updates[0].failure = 0.1'
compare flaky --runs 1000 --vary max_failed_nodes=0,5
near '.Rows[0].DaysUnpatched' '7 * (1 - ([range(1; 7) | pow(0.9; .)] | add) / 6)' 0.26
near '.Rows[1].DaysUnpatched' 0.7 0.1
is '[.Rows[].NodesHarmedPerBadUpdate]' '[null,null]'

echo "the other random conditions stay, and a run can be repeated"
scenario plain '.node_defaults.boot = {exponential: {mean: "2m"}}'
jq '.bad_updates = {kills: 0.5}' plain.json >half.json
good=0 bad=0
for run in 0 1 2 3 4 5 6 7; do
    "$CAUCUS" simulate half.json --engine heap --run $run --no-charts --out run$run >out 2>err || :
    if grep -q '"kernel"' err; then
        expect_wording err '"kernel"'
        bad=$((bad + 1))
        is_saved=$(jq -c '[.updates[0].fate, .bad_updates.kills]' run$run/scenario.json)
        want "the saved scenario must have that fate, and no chance of another" [ "$is_saved" = '["kills",0]' ]
    else
        good=$((good + 1))
        want "run $run must not change" [ "$(trace half.json --run $run)" = "$(trace plain.json --run $run)" ]
    fi
done
need 1 "good runs" $good
need 1 "bad runs" $bad
scenario wrong '.bad_updates = {fails: 0.6, kills: 0.6}'
expect_refusal 65 'bad_updates: .* 1\b' simulate wrong.json

echo "an update that kills its node later"
scenario later '.bad_updates = {crashes: 1, crash_delay: "20m"} | .policy.canary = 1'
compare later --runs 20 --vary canary_soak=1m,30m
is '[.Rows[0].NodesHarmedPerBadUpdate, .Rows[1].NodesHarmedPerBadUpdate, .Choice]' '[6,1,1]'
scenario sudden '.bad_updates = {crash_delay: "10m"}'
ends 1 verify sudden.json --fault-kinds update_crashes --require quorum
expect_wording out -m 1 -o '"kernel" [^;,]*'
ends 0 verify sudden.json --fault-kinds update_crashes --require quorum --canary 1
scenario three '.nodes = 3'
ends 0 verify three.json --faults 1 --format json
expect_json_wording '.Covered.Text | scan("[^.;]* 10m .*")' ' 2[.][0-9] .* 3 .*--fault-kinds update_crashes'

echo "a node that crashes after its success has not succeeded, and a fixed moment gets a warning"
scenario calm .
compare calm --fault crash:node=node1,at=10m,repair=1m --runs 10 --vary soak=0s,1s
is '.Rows[0].NodesUnpatched' 1
expect_json_wording .Text '`every`'

echo "the current policy is a row, and stays unless another is better"
scenario sites '.sites = [{name: "fra"}, {name: "ams"}] | .nodes = [.sites[].name | {count: 3, name: (. + "%"), site: .}]'
compare sites --runs 20 --vary site_aware_updating_order=all
is '[.KeepCurrent, .Current.Flags, (.Rows | length), (.Text | test("Flags"))]' '[true,"",2,false]'
scenario pair '.nodes = 2 | .cluster.quorum.witness.algorithm = "ffsplit" | .faults = [{kind: "no_return", probability: "5%"}]'
compare pair --runs 500 --vary max_failed_nodes=0..1
is '[.Choice, .Rows[0].Finishes == .Rows[1].Finishes]' '[0,true]'

echo "a run that fails at its last node has finished, in every command"
aborted=$(jq '(1 - .Rows[0].Finishes) * 500 | round' out)
compare pair --runs 500 --require 'P(longer:4h)<50%'
is "[.AbortedRuns, .Events.failed.Runs > $aborted, (.Requirements[0].Detail | test(\"^$aborted \"))]" "[$aborted,true,true]"
ends 0 verify pair.json --fault-kinds no_return --vary max_failed_nodes=0..1 --format json
is '[.Rows[].Finishes]' '[0.5,0.5]'
echo '{"campaign": 1, "scenario": "pair.json", "runs": 500}' >plan.json
ends 0 campaign plan.json --out pairs
expect_wording out ": $aborted\b" # a campaign counts as many

echo "both sides of the trade, the strength of the answer, and its chart"
scenario trade '.nodes = 8 | .updates[0].failure = 0.02 | .bad_updates = {fails: "2%"} | .policy.max_failed_nodes = 7 |
    .assumed = "examples"'
compare trade --runs 1000 --vary max_failed_nodes=0,1,7 --out compared
is '[.Choice, .KeepCurrent, .HoldsAtTenTimesRates]' '[1,false,true]'
chart_labels compared/tradeoff.svg >labels
for fact in ': max_failed_nodes=1' 'max_failed_nodes=7 (' harmed unpatched '95 %'; do
    expect_wording labels -F "$fact"
done
chart_labels compared/index.html >labels
expect_match labels ': max_failed_nodes=1'
# The lower limit aborts too many good runs. At a tenth of the rates it hardly does, and its gain still matters.
jq '.bad_updates.fails = "1.5%" | .updates[0].failure = 0.12' trade.json >rare.json
compare rare --runs 1000 --vary max_failed_nodes=1,7
is '[.KeepCurrent, .HoldsAtTenthOfRates, .HoldsAtTenTimesRates]' '[true,false,true]'
expect_json_wording .Text '^Strength .*max_failed_nodes=1'
is '.Text | test("Gain")' false

echo "a low limit is called cheap only if the rows are equal, not if the runs are too few to prove its cost"
scenario reliable '.bad_updates = {fails: "2%"}'
compare reliable --runs 40 --vary max_failed_nodes=0,1
expect_json_wording .Text '^Note .*max_failed_nodes'
compare trade --runs 40 --vary max_failed_nodes=0,1
is '.Rows[0].NodesUnpatched > 2 * .Rows[1].NodesUnpatched' true
is '.Text | test("\nNote .*max_failed_nodes")' false

echo "a campaign states gain and strength too"
campaign() { # NAME VALUES [FILTER]
    jq -n "{campaign: 1, scenario: \"$1.json\", runs: 1000,
        factors: [{name: \"max_failed_nodes\", path: \"policy.max_failed_nodes\", values: [$2]}]} | ${3-.}" >plan.json
    ends 0 campaign plan.json --out "$1.campaign"
    ends 0 campaign report "$1.campaign" --format json
}
# The scenario and the answers are those of forecast above.
campaign rare 1,7
is '[.KeepCurrent, .HoldsAtTenthOfRates, .HoldsAtTenTimesRates]' '[true,false,true]'
expect_json_wording .Answer '^[^=]*max_failed_nodes=7'
expect_json_wording .Findings 'tenth.* max_failed_nodes=1'
want "its chart must mark the current policy" grep -q -F '=7 (' rare.campaign/figures/tradeoff.svg
campaign rate 0,2 '.runs = 200'
expect_json_wording .Findings '^Gain .*max_failed_nodes=0 .* 2.*1\.00 .* 3\.00'
is '[.KeepCurrent, .HoldsAtTenTimesRates]' '[false,null]'
campaign calm 0,1 '.runs = 20 | .assume = "typical"'
is '[.KeepCurrent, (.HoldsAtTenTimesRates | type)]' '[false,"boolean"]'
expect_json_wording .Findings '^Assumed: typical'
expect_json_wording '.Findings | split("\nAssumed: ")[0]' # no row has the current policy; the strength

echo "of two options, only the one that brings a gain is changed"
jq '.bad_updates.fails = 0.5' sites.json >both.json
compare both --runs 50 --vary max_failed_nodes=0,1 --vary site_aware_updating_order=all
is '[.Recommended.Flags, (.Rows | length)]' '["--max-failed-nodes 0",4]'
is '[.Text | scan("Gain .*")] | length' 1
expect_json_wording .Text '^Gain  *max_failed_nodes=0 [^=]* default[^=]*1\.00 [^=]* 3\.00[^=]*$'

echo "verify gives no advice, and names the command that does"
ends 0 verify rare.json --fault-kinds stop --vary max_failed_nodes=1,7 --format json
is '[.Choice, .KeepCurrent, .HoldsAtTenTimesRates]' '[null,null,null]'
expect_json_wording .Text '`caucus forecast --vary`'

echo "a campaign varies the same thing"
scenario lost '.faults = [{kind: "no_return", probability: "30%"}]'
compare lost --runs 200 --vary max_failed_nodes=0,2,5
jq '[.Choice, [.Rows[].NodesLost * 1000 | round]]' out >forecast
echo '{"campaign": 1, "scenario": "lost.json", "runs": 200, "seed": 1, "engine": "heap",
       "factors": [{"name": "limit", "path": "policy.max_failed_nodes", "values": [0, 2, 5]}]}' >plan.json
ends 0 campaign plan.json --out campaign
ends 0 campaign report campaign --format json
is '[(.Rows | map(.Chosen) | index(true)), [.Rows[].NodesLost * 1000 | round]]' "$(jq -c . forecast)"
want "a campaign must have the chart too" [ -s campaign/figures/tradeoff.svg ]

echo "tune adds a canary to a faster policy, unless the user allows more harm"
scenario slow '.nodes = 9 | .updates[0].install = "10m"'
tune() { ends 0 tune slow.json --engine heap --candidates 4 --runs 64 --held-out 400 --format json "$@"; }
tune --out tuned
chart_labels tuned/tradeoff.svg >labels
for fact in ': max_parallel_nodes=' '(current)' rejected harmed Duration; do
    expect_wording labels -F "$fact"
done
is '[(.Flags | test("--canary 1")), .Recommended.NodesHarmed.Kills, .Current.NodesHarmed.Kills]' '[true,1,2]'
expect_json_wording .Text '^\(Reasons\)\?  .* canary, '
tune --max-harmed-nodes 9
is '[(.Flags | test("canary")), .Recommended.NodesHarmed.Kills > 2]' '[false,true]'

finish "$checks checks of bad updates"
