#!/bin/sh
# A campaign adds runs for rare bad updates and weights them by their rates, however its work is divided.
. tests/golden/rig.sh
cd "$tmp"

# campaign CODE ARGUMENT...: it finds no gnuplot, since only tables are compared.
campaign() {
    wanted=$1 code=0 checks=$((checks + 1))
    shift
    PATH=$tmp "$CAUCUS" campaign "$@" >out 2>err || code=$?
    [ $code = "$wanted" ] || fail "campaign $* must exit with $wanted, not $code: $(cat err)"
}
sql() { /usr/bin/python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "$1/results.db" "$2"; }
# field FILE ROW NAME
field() { awk -F, -v row="$2" -v name="$3" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i } NR == row + 2 { print $at[name] }' "$1"; }
plan() { # FILTER
    jq -n '{campaign: 1, scenario: "rare.json", runs: 70,
        policies: [{name: "fast", set: {canary_soak: "0s"}}, {name: "careful", set: {canary_soak: "45m"}}]} | '"$1" >plan.json
}
chooses_careful() { # DIR
    campaign 0 report "$1" --format json
    is '[.Rows[] | [.Chosen, .NodesHarmedPerBadUpdate]]' '[[false,3],[true,1]]'
}
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "policy": {"canary": 1},
       "updates": [{"id": "kernel", "restart": true}], "bad_updates": {"crashes": 0.001, "crash_delay": "30m"}}' >rare.json

echo "no plain run has a bad update, and the figures are those of forecast"
plan .
campaign 0 plan.json --out whole --jobs 2
want "results.csv must stay a plain sample" [ "$(wc -l <whole/results.csv)" = 141 ]
want "without a bad update" [ "$(grep -c ',crashes,0,' whole/weighted.csv)" = 0 ]
chooses_careful whole
is '[.Rows[].QuorumLost]' '[0.001,0]'
is '.Answer | test("`caucus forecast --vary`")' false
jq '[.Rows[] | del(.Name, .Chosen, .FitsWindow, .Examples)]' out >rows.json
ends 0 forecast rare.json --runs 70 --engine heap --vary canary_soak=0s,45m --format json
want "forecast must agree" [ "$(jq --slurpfile rows rows.json \
    '[.Rows[:2], $rows[0]] | transpose | all(.[0] as $row | .[1] | to_entries | all(.value == $row[.key]))' out)" = true ]
want "the summary must be weighted" [ "$(field whole/summary.csv 0 quorum_lost) $(field whole/summary.csv 0 nodes_lost)" = '0.001 0.003' ]
want "and so must the comparison" [ "$(field whole/comparison.csv 0 quorum_lost) $(field whole/comparison.csv 0 nodes_lost)" = '-0.001 -0.002' ]
want "and the chart of outcomes" [ "$(field whole/figures/outcomes.csv 1 Succeeded)" = 0.999 ]

echo "an added run can be verified and repeated"
campaign 0 verify whole --format json
is '[.Same, .Runs, .NotCompared]' '[true,4,[]]'
run=$(field whole/weighted.csv 70 run)
campaign 0 verify whole 0 "$run"
"$CAUCUS" campaign repeat whole 0 "$run" --out one --no-charts >out 2>err || :
want "run $run must have the bad update" [ "$(jq -r '.updates[0].fate' one/scenario.json)" = crashes ]
cp -r whole altered
sql altered 'update added_runs set restarts = 9'
campaign 1 verify altered --format json
is '[(.Differences | length), .CsvDiffers]' '[2,true]'

echo "a damaged table is refused"
for change in '$s/,crashes,1,/,luck,1,/' '$s/,crashes,1,/,crashes,0,/' '$s/[^,]*$/nan/' '2,40d'; do
    sed "$change" whole/weighted.csv >altered/weighted.csv
    campaign 65 report altered
done

echo "parts, and a campaign that is continued"
for i in 1 2 3; do
    campaign 0 plan.json --out "part$i" --shard "$i/3" --jobs 1
done
campaign 0 merge merged part1 part2 part3
want "the parts must give the same table" cmp whole/weighted.csv merged/weighted.csv
sql part1 'drop table added_runs'
campaign 1 merge short part1 part2 part3
expect_wording err 'short: .*\b16 ' # the added runs are missing
cp -r whole continued
sql continued 'drop table added_runs'
rm continued/weighted.csv
campaign 0 report continued --format json
expect_json_wording .Answer ' 0 .*`caucus forecast --vary`' # no run has a bad update
campaign 0 plan.json --out continued
want "a continued campaign must give the same table" cmp whole/weighted.csv continued/weighted.csv

echo "cells with different runs or rates"
plan '.runs = 400 | .until = {event: "node_failed", half_width: 0.05, least_runs: 20}'
campaign 0 plan.json --out until
chooses_careful until
campaign 0 plan.json --out until1 --shard 1/2
campaign 0 plan.json --out until2 --shard 2/2
campaign 0 merge until-merged until1 until2
want "a stopping rule must give the same table in parts" cmp until/weighted.csv until-merged/weighted.csv
plan '.weather = "independent"'
campaign 0 plan.json --out independent
chooses_careful independent
plan '.factors = [{name: "rate", path: "bad_updates.crashes", values: [0, 0.001, 0.005]}]'
campaign 0 plan.json --out rates
campaign 0 report rates --format json
is '[.DependsOnCase, .Cases[].Best[]]' '[true,"fast","careful","careful"]'
is '[.Rows[] | [.QuorumLost, .NodesHarmedPerBadUpdate]]' '[[0.002,3],[0,1]]'
plan '.factors = [{name: "rate", path: "bad_updates.crashes", values: [0.001, 0.005]}]'
campaign 0 plan.json --out bad-rates
chooses_careful bad-rates

finish "weighted campaigns: $checks checks"
