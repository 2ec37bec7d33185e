#!/bin/sh
# A campaign over sizes, failure rates and an option: impossible cells are left out, the answer is
# given case by case, and the figure can be drawn again from its script and its data.
. tests/golden/rig.sh
# shellcheck disable=SC2034 # rig.sh's
cd "$tmp"
without_pictures

echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": [{"count": 3, "name": "n%"}], "updates": [{"id": "k"}],
    "policy": {"max_retries_per_node": 0}}' >cluster.json
# plan NAME [FILTER]: the limit 5 is impossible with three nodes, and so are the cells 0 and 3.
plan() {
    jq -n '{campaign: 1, scenario: "cluster.json", runs: 30, factors: [
        {name: "nodes", path: "nodes[0].count", values: [3, 8]},
        {name: "rate", path: "updates[0].failure", values: [0.6, 0.3]},
        {name: "limit", path: "policy.max_failed_nodes", values: [5, 0, 2]}]} | '"${2:-.}" >"$1"
}
# columns FILE NAME...: prints those columns, without their names.
columns() {
    columns_file=$1
    shift
    awk -F, -v names="$*" 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; count = split(names, name, " "); next }
        { for (i = 1; i <= count; i++) printf "%s%s", $at[name[i]], i < count ? "," : "\n" }' "$columns_file"
}
# no_pictures ARGUMENT...: a report that finds no gnuplot, which is faster.
no_pictures() {
    no_pictures_code=0
    PATH=$tmp "$CAUCUS" campaign report "$@" >out 2>err || no_pictures_code=$?
    want "campaign report $*: $(cat err)" [ "$no_pictures_code" = 0 ]
}

echo "impossible cells"
plan plan.json
ends 0 campaign check plan.json --format json
is '[.Cells, .ImpossibleCells]' '[12,2]'
expect_json_wording '.Notes[0]' '^2 .* 12 .*cell 0 .*max_failed_nodes'
CAUCUS=$plain ends 0 campaign plan.json --out study --jobs 1
expect_wording out '^300 .* 10 cells'
expect_match err '2 .* 12 .*cell 0 '
want "the others keep their numbers" [ "$(columns study/results.csv cell | uniq | xargs)" = '1 2 4 5 6 7 8 9 10 11' ]
ends 0 campaign verify study
expect_refusal 65 'cell 3 .*max_failed_nodes' campaign cell study 3
for part in 1 2; do
    ends 0 campaign plan.json --out "part$part" --shard "$part/2"
done
CAUCUS=$plain ends 0 campaign merge merged part1 part2
want "parts leave out the same cells" cmp study/results.csv merged/results.csv

plan never.json '.factors[2].values += [8]'
expect_refusal 65 'limit=8.*max_failed_nodes' campaign check never.json
plan typo.json '.policies = [{name: "good"}, {name: "typo", set: {max_paralel_nodes: 2}}]'
expect_refusal 65 'typo.*max_paralel_nodes' campaign check typo.json
plan sampled.json '.design = {kind: "latin_hypercube", points: 30}'
expect_refusal 65 'limit=5.*max_failed_nodes' campaign check sampled.json
plan idle.json '.factors += [{name: "x", path: "seed", values: [1, 2]}]'
expect_refusal 65 'factors\[3\].* seed ' campaign check idle.json

echo "the first policy is impossible, in a campaign with added runs and a rule to stop"
jq '.bad_updates = {fails: 0.5}' cluster.json >bad.json
plan policies.json '.scenario = "bad.json" | .until = {half_width: 0.5, least_runs: 10} | .factors = [.factors[0]] |
    .policies = [{name: "five", set: {max_failed_nodes: 5}}, {name: "none", set: {max_failed_nodes: 0}},
        {name: "two", set: {max_failed_nodes: 2}}]'
CAUCUS=$plain ends 0 campaign policies.json --out policies --jobs 1
want "no runs are added to it" [ "$(columns policies/weighted.csv cell | uniq | xargs)" = '1 2 3 4 5' ]
no_pictures policies
want "a policy is compared within its point" \
    [ "$(columns policies/comparison.csv nodes policy with | xargs)" = '3,two,none 8,none,five 8,two,five' ]

echo "the answer"
no_pictures study --format json
is '[.DependsOnCase, .KeepCurrent]' '[true,false]'
is '[.Cases[] | select(.Name | test("0.6")) | .Best]' '[["limit=2"],["limit=0"]]' # on eight nodes, policy check rejects the others
expect_json_wording .Answer ' 4 cases'
is '.Findings | test("cell 0 .*max_failed_nodes")' true
is '.Findings | test("Gain|Where")' false # these would compare different cases
plan one.json '.factors[1].values = [0.001, 0.002] | .runs = 2'
CAUCUS=$plain ends 0 campaign one.json --out one --jobs 1
no_pictures one --format json
is .DependsOnCase false
expect_json_wording .Answer ' 4 cases'

echo "the figure's data"
for measure in not_through nodes_unpatched; do
    no_pictures study --plot "$measure"
    columns study/summary.csv cell "$measure" "${measure}_low" "${measure}_high" >expected
    columns study/figures/sweep.csv cell "$measure" "${measure}_low" "${measure}_high" | sort -n >plotted
    need 10 "points" "$(wc -l <plotted)"
    want "$measure is that of the summary" cmp expected plotted
done
want "panels of sizes, lines of limits, and rates in ascending order" \
    [ "$(columns study/figures/sweep.csv plot.panel plot.line plot.x cell | sed -n '1,2p;9,10p' | xargs)" = \
        '1,1,0.3,4 1,1,0.6,1 2,3,0.3,9 2,3,0.6,6' ]
no_pictures study --against limit --lines nodes
want "other axes" [ "$(columns study/figures/sweep.csv plot.panel plot.line plot.x cell | sed -n '1p;5p' | xargs)" = '1,1,0,1 1,2,5,6' ]
expect_refusal 64 '--plot: .*nodes_unpatched' campaign report study --plot luck
expect_refusal 64 '--against: .*nodes, rate, limit' campaign report study --against size
expect_refusal 64 '--lines: .*--against' campaign report study --against rate --lines rate
plan single.json 'del(.factors) | .runs = 2'
CAUCUS=$plain ends 0 campaign single.json --out single
expect_refusal 64 '--plot.* grid' campaign report single --plot quorum_lost
echo "my own script" >one/figures/sweep.gp
expect_refusal 65 'sweep.gp' campaign report one

if command -v gnuplot >/dev/null; then
    echo "the figure"
    ends 0 campaign report study
    chart_labels study/figures/sweep.svg >labels
    for label in 'nodes = 3' 'nodes = 8' rate limit 0.3 5; do
        expect_match labels -x -F "$label"
    done
    expect_match study/campaign.html -F 'Chart: sweep'
    want "no chart recommends one value" [ ! -e study/figures/tradeoff.svg ]
    mkdir paper
    cp study/figures/sweep.gp study/figures/sweep.csv paper/
    want "the script needs only its data" env -C paper gnuplot -d sweep.gp
    expect_match paper/sweep.pdf -a '^%%EOF'
fi

finish "sweeps: $checks checks"
