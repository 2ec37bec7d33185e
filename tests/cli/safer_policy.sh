#!/bin/sh
# Advice on the README's cluster and others: its figures, its ties, its charts, and the safer policy.
. tests/lib/checks.sh
cd "$tmp"

cluster() { # NAME FILTER OPTION...: the output of `scenario new`, changed by the filter
    file=$1.json filter=$2
    shift 2
    "$CAUCUS" scenario new "$@" | sed '/^ *\/\//d' | jq "$filter" >"$file"
}

cluster metro . --nodes 12 --sites 2 --witness --database

echo "the harm of an update that is bad on every node is 3.86 nodes, and is printed with the digits that are known"
jq '.bad_updates = {fails: "1%", breaks: "0.5%", kills: "0.3%", crashes: "0.2%"} | .policy.max_lost_nodes = 1' \
    metro.json >all-nodes.json
for seed in 1 2; do
    ends 0 forecast all-nodes.json --assume typical --vary max_failed_nodes=1,4 --runs 1000 --seed $seed --format json --out compared
    expect_json out '.Recommended | .Options.max_failed_nodes == "1" and (.NodesHarmedPerBadUpdate / 3.86 - 1 | fabs) < 0.05'
    expect_json out '.Recommended.Intervals.NodesHarmedPerBadUpdate | .[0] < 3.86 and .[1] > 3.86 and .[1] - .[0] < 0.5'
    expect_json_wording .Text '(3[.][89] .* 5[.][34])'
done
# At a tenth of the rates, the gain is too small to justify a change.
is '[.DecidedBy, .Ties, .HoldsAtTenthOfRates, .TiesAtTenthOfRates]' '[["NodesHarmedPerBadUpdate"],[],false,true]'

echo "the order of the values does not matter"
cluster seven '.bad_updates = {fails: "1%"} | .policy.max_failed_nodes = 6' --nodes 7
for values in 1,2 2,1; do
    ends 0 forecast seven.json --runs 100 --vary max_failed_nodes=$values --format json
    is '.Recommended.Options.max_failed_nodes' '"1"'
done

echo "a tie is called a tie, also at other rates"
cluster three . --nodes 3
for values in 50m,60m 60m,50m; do
    ends 0 forecast three.json --assume typical --runs 200 --stop-after 1m --vary stop_after=$values --format json
    is '[.Recommended.Options.stop_after, .Ties]' '["50m",[{"stop_after":"60m"}]]'
    is .TiesAtTenthOfRates true
    expect_json_wording .Text stop_after=60m
done

if command -v gnuplot >/dev/null; then
    echo "a chart has the measure that decided, with the text's figures"
    cluster late '.bad_updates = {crashes: "10%", crash_delay: "30m"}' --nodes 5 --database
    ends 0 forecast late.json --runs 100 --canary 1 --vary canary_soak=0,45m --format json --out late
    is '.DecidedBy[0]' '"QuorumLost"'
    chart_labels late/tradeoff.svg >drawn
    want "the chart must show lost quorum: $(cat drawn)" grep -qx 'Quorum lost (%)' drawn
    want "in 10 % of the runs" grep -qx '10 %' drawn
fi

echo "a plan says how far an update gets that breaks a service"
ends 0 plan ./metro.json --runs 10 --format json
is '.BrokenService | [.Service, .Nodes, .MeanNodes]' '["db",10,9]'
is '.BrokenService.Safer | [.Flags, .Nodes, .LongerSeconds < 60]' '["--canary auto --canary-soak 0",2,true]'
cluster five . --nodes 5 --database
ends 0 plan ./metro.json --runs 10
expect_wording out '^Bad update .* 10 .* 12 .*`--canary auto --canary-soak 0`'
expect_match out '^Advice .*`--canary auto --canary-soak 6m`'
for watch in --soak=1m --canary=1; do
    ends 0 plan ./five.json --runs 10 "$watch"
    expect_no_match out '^Advice'
done
ends 0 plan ./five.json --runs 10 --canary auto --canary-soak 0 --format json
expect_json out '.BrokenService | .Nodes <= 2 and .Safer == null'
expect_json_wording .Forecast.Text '^Order'
cluster idle 'del(.roles)' --nodes 3
ends 0 plan ./idle.json --runs 10 --format json
is '.BrokenService' null

echo "tune offers a policy that is safer at the same speed"
tune() { ends 1 tune "$@" --assume typical --candidates 1 --hold max_parallel_nodes --runs 64 --held-out 1000 --format json; }
tune metro.json --out tuned
expect_json out '.Safer.NodesHarmedPerBadUpdate <= 2 and (.Current.NodesHarmedPerBadUpdate - 5.37 | fabs) < 0.1'
expect_json out '.Safer.DurationSeconds <= 1.02 * .Current.DurationSeconds and .Recommended == null'
expect_json out '.Safer.NodesUnpatched > .Current.NodesUnpatched'
expect_json_wording .Text '^Price '
if command -v gnuplot >/dev/null; then
    chart_labels tuned/tradeoff.svg >drawn
    figures=$(jq -r '.Text | capture("Nodes harmed by a bad update +(?<both>.*)").both' out)
    want "the table must have the harm" [ -n "$figures" ]
    for figure in $figures; do
        want "the chart must show $figure nodes: $(cat drawn)" grep -qx "$figure" drawn
    done
fi
flags=$(jq -r .SaferFlags out)
# shellcheck disable=SC2086 # several flags
ends 0 forecast metro.json --assume typical $flags --runs 500 --seed 9 --vary max_retries_per_node=3,2 --format json
expect_json out '.Current.NodesHarmedPerBadUpdate <= 2'
"$CAUCUS" tune metro.json --assume typical --candidates 1 --hold max_parallel_nodes --runs 64 --held-out 1000 \
    --require 'P(failed)<=own' --format json >out || true
expect_json out '.Safer.Finishes == null or .Safer.Finishes >= .Current.Finishes'
tune five.json --hold canary --hold max_failed_nodes
is '[.Safer, .SaferFlags]' '[null,null]'

finish "the safer policy: $checks checks"
