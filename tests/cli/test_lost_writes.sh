#!/bin/sh
# Lost writes count in every comparison and as an event, and the report of another tool names them.
. tests/lib/checks.sh
stored=$PWD/tests/released/7d3b8cb1
cd "$tmp"
"$CAUCUS" scenario new --nodes 2 --database postgresql >pair.json
"$CAUCUS" scenario new --nodes 3 --database postgresql >three.json
"$CAUCUS" scenario new --nodes 5 --database postgresql >five.json

echo "another tool's report has the harm that the tool did not notice"
expect_notes() { # SCENARIO DECIDER IDS
    ends 0 simulate "$1" --engine heap --decider "$2" --no-charts --out run --force
    expect_json run/report.json "[.ClusterResult.Notes[].Id] == $3"
}
expect_notes pair.json ansible:serial=1 '["LaggingPromoted"]'
expect_notes five.json ansible '["QuorumLost"]'
expect_notes three.json ansible:serial=2 '["QuorumLost", "LaggingPromoted"]'
expect_notes contoso-fc1 by-hand '[]'

echo "a campaign rejects the faster loop, which promotes a replica that has not caught up"
echo '{"campaign": 1, "scenario": "pair.json", "runs": 20, "policies": [{"name": "caucus"},
    {"name": "loop", "decider": "ansible", "settings": {"serial": 1}}]}' >plan.json
ends 0 campaign plan.json --out study --jobs 1
ends 0 campaign report study --format json
is '[.KeepCurrent, .Rows[].WritesLost]' '[true,0,1]'
expect_json_wording .Answer '100 %'
# until_writes FILE: leaves its columns up to those of lost writes in `columns`.
until_writes() {
    cut -d, -f "1-$(head -n 1 "$1" | tr , '\n' | sed -n '/^writes_lost_high$/=')" "$1" >columns
}
until_writes study/summary.csv
expect_match columns ',writes_lost,writes_lost_low,writes_lost_high$'
expect_match columns '^1,loop,.*,1,0\.8[0-9]*,1$'

echo "a safety violation is named and drawn, and does not hide the lost writes"
jq '.scenario = "three.json" | .policies[1].settings.serial = 2' plan.json >unsafe.json
ends 0 campaign unsafe.json --out unsafe --jobs 1
ends 0 campaign report unsafe --format json
expect_json_wording .Answer 'writes'
expect_json_wording .Findings ' S2: '
if command -v gnuplot >/dev/null; then
    expect_match unsafe/figures/tradeoff.svg 'Safety violation'
    expect_match unsafe/figures/tradeoff.svg 'Writes lost'
fi

echo "a policy that forces the primary's drain loses writes in every run"
forced() { ends "$@" --force-pause-and-drain --recover-limit 0 --runs 100 --jobs 1 --format json; }
ends 0 forecast pair.json --require 'P(writes_lost)<5%' --runs 100 --jobs 1
forced 1 forecast pair.json --require 'P(writes_lost)<5%'
is .Events.writes_lost.Runs 100
expect_json_wording .Text '100 % .* writes'
forced 1 policy check --on pair.json
is '.Scenarios[0].Findings[] | select(.Key == "WritesLost") | .Effect' '"LessSafe"'
ends 0 forecast pair.json --force-pause-and-drain --vary recover_limit=0,30m --runs 100 --jobs 1 --format json
is '[.KeepCurrent, .DecidedBy]' '[true,["WritesLost"]]'

echo "a promotion before the first window is not held against the run"
"$CAUCUS" scenario expand pair.json | jq '.faults = [{kind: "crash", nodes: ["node2"], at: "1m", repair: "2m"},
    {kind: "crash", nodes: ["node1"], at: "5m", repair: "2m"}] | .roles[0,1].catch_up = "10m"' >early.json
ends 0 forecast early.json --recover-limit 0 --runs 10 --format json
is .Events.writes_lost.Runs 10
ends 0 forecast early.json --recover-limit 0 --window 'daily 02:00-06:00' --runs 10 --format json
is .Events.writes_lost.Runs 0

echo "stored runs have no figure, rather than 0, until the campaign is repeated"
cp -r "$stored" old
ends 0 campaign report old/campaign --format json
is '[.Rows[].WritesLost] | unique' '[null]'
expect_json_wording .Findings 'writes'
until_writes old/campaign/summary.csv
expect_no_match columns '^[0-9].*[^,],\?,\?$'
expect_refusal 65 'old/campaign: ' campaign report old/campaign --risk writes_lost
ends 0 campaign old/sweep.json --out old/campaign --jobs 1
want "the stored runs are kept" cmp "$stored/campaign/results.csv" old/campaign/earlier/results.csv
ends 0 campaign report old/campaign --risk writes_lost --plot writes_lost --format json
is '[.Rows[].WritesLost | type] | unique' '["number"]'

finish "lost writes: $checks checks"
