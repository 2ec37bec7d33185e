#!/bin/sh
# `policy check`, --vary, `tune` and campaigns agree on what is less safe, measure both policies alike, and give an option
# one meaning.
. tests/lib/checks.sh
cd "$tmp"
"$CAUCUS" scenario new --nodes 5 >five.json
"$CAUCUS" scenario new --nodes 3 --database postgresql >db.json
cat >nine.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 9, "updates": [{"id": "kernel", "restart": true}]}
END

# check CODE ARGUMENT...
check() {
    check_code=$1
    shift
    ends "$check_code" policy check "$@" --runs 100 --format json
}

# finding KEY JSON: its effect, and its old and new figure.
finding() {
    is ".Scenarios[0].Findings[] | select(.Key == \"$1\") | [.Effect, .Old, .New]" "$2"
}

# campaign NAME: runs NAME.plan into the directory NAME, and leaves the report's JSON in `out`.
campaign() {
    ends 0 campaign "$1.plan" --out "$1" --shard 1/1
    checks=$((checks + 1))
    PATH=$tmp "$CAUCUS" campaign report "$1" --format json >out 2>err || fail_with_file err "the report of $1 must succeed"
}

echo "an update that is bad on some nodes"
for fate in aborts kills; do
    jq --arg fate $fate '.updates[0] += {fate: $fate, bad_on: ["node4", "node7"]} | .policy.max_failed_nodes = 3' \
        nine.json >some.json
    "$CAUCUS" simulate some.json --engine heap --no-charts --out $fate >out 2>&1 || :
    expect_json $fate/manifest.json '.result | .nodes_harmed == 2 and .nodes_unpatched == 2 and .violations == 0'
done
jq '.bad_updates = {kills: 1, some_nodes: 1} | .policy.max_failed_nodes = 8' nine.json >drawn.json
ends 0 forecast drawn.json --vary max_retries_per_node=2,3 --runs 200 --format json
expect_json out '.Current.NodesHarmedPerBadUpdate | . > 3 and . < 5.5'
ends 0 simulate five.json --assume typical --engine heap --no-charts --out assumed
expect_json assumed/scenario.json '.bad_updates.some_nodes > 0'

echo "canaries do not hide the limits"
echo '{"canary": 2, "max_failed_nodes": 1}' >tight.json
check 1 --on nine.json --against tight.json --canary 2 --max-failed-nodes 3
finding NodesHarmedIfUpdateKills '["Same",1,1]' # no node begins while a canary is down
finding NodesHarmedIfUpdateKillsPastCanaries '["LessSafe",2,4]'
check 1 --on nine.json --against tight.json --canary 2 --max-failed-nodes 8 --max-lost-nodes 1
finding NodesHarmedIfUpdateFailsPastCanaries '["LessSafe",2,7]'
echo '{"max_failed_nodes": 1}' >one.json
check 1 --on nine.json --against one.json --canary 2 --max-failed-nodes 8
check 0 --on nine.json --against one.json --canary 2 --max-failed-nodes 1

echo "one yardstick for min_instances"
echo '{"min_instances": ["db=2"]}' >minimum.json
echo '{}' >empty.json
check 0 minimum.json --on db.json --against empty.json
is '.Scenarios[0].Findings | map(select(.Effect != "Same") | [.Key, .Effect])' '[["MinInstances","Gain"]]'
check 1 empty.json --on db.json --against minimum.json
is '.Scenarios[0].Findings | map(select(.Effect != "Same") | [.Key, .Effect])' '[["MinInstances","LessSafe"]]'
ends 0 forecast db.json --profile minimum.json --vary 'min_instances=db=1;db=2' --runs 10 --format json
expect_json out '.KeepCurrent and (.Rows | map(.NoSpareCopySeconds) | .[0] == .[1] and .[0] > 0)'
jq -n '{campaign: 1, scenario: "db.json", runs: 2, policies: [{name: "low"}, {name: "high", profile: "minimum.json"}]}' \
    >minimums.plan
campaign minimums
expect_json out '.Rows | map(.NoSpareCopySeconds) | .[0] == .[1] and .[0] > 0'

echo "a change that gains only speed is not recommended"
ends 0 forecast nine.json --vary max_parallel_nodes=1,2 --runs 100 --format json
is '[.KeepCurrent, (.Rows | map(.RejectedByCheck != null))]' '[true,[false,true]]'
expect_json_wording '.Text | split("\n\n")[0] | gsub("\n"; " ")' 'policy check'
check 1 --on nine.json --max-parallel-nodes 2
jq -n '{campaign: 1, scenario: "nine.json", runs: 20,
    factors: [{name: "parallel", path: "policy.max_parallel_nodes", values: [1, 2]}]}' >faster.plan
campaign faster
is '[.KeepCurrent, (.Rows | map(.RejectedByCheck != null))]' '[true,[false,true]]'
expect_json_wording .Answer 'policy check'

echo "nor is one that a requirement needs; it is named with its cost"
ends 1 forecast nine.json --vary max_parallel_nodes=1,2 --runs 100 --require 'P(longer:15m)<50%' --format json
is '[.KeepCurrent, .Rows[1].Verdict, .Rows[1].RejectedByCheck != null]' '[true,"PASS",true]'
expect_json_wording '.Text | split("\n\n")[0] | gsub("\n"; " ")' 'rejects max_parallel_nodes=2'
ends 0 tune nine.json --vary max_parallel_nodes=1..2 --candidates 2 --runs 64 --held-out 400 --max-harmed-nodes 9 --format json
expect_json out '.RejectedByCheck != null and (.Text | gsub("\\s+"; " ") | .[:400] | contains("rejects this change"))'

echo "max_failed_nodes means the same everywhere"
jq '.faults = [{kind: "no_return", probability: "20%"}]' nine.json >lossy.json
ends 0 forecast lossy.json --max-failed-nodes 3 --runs 100 --format json
aborted=$(jq .AbortedRuns out)
ends 0 forecast lossy.json --vary max_failed_nodes=1,3 --runs 100 --format json
is '[(100 - 100 * .Rows[1].Finishes | round), .Rows[1].Flags, .Current.Options.max_failed_nodes]' \
    "[$aborted,\"--max-failed-nodes 3\",\"default\"]"
expect_json out '.Current.Finishes < .Rows[1].Finishes'
jq -n '{campaign: 1, scenario: "lossy.json", runs: 100,
    factors: [{name: "limit", path: "policy.max_failed_nodes", values: [1, 3]}]}' >sweep.plan
campaign sweep
is '100 - 100 * .Rows[1].Finishes | round' "$aborted"

echo "a campaign records its origin"
version=$("$CAUCUS" --version | awk '{ print $2; exit }')
is '[.Version, .Seed, .Engine]' "[\"$version\",\"1\",\"heap\"]"
expect_json sweep/origin.json --arg version "$version" '[.Version, .Seed, .Engine] == [$version, "1", "heap"]'
expect_match sweep/campaign.html -F "$version, with seed 1 and engine heap"
rm sweep/origin.json
cp sweep/results.csv stored.csv
ends 0 campaign report sweep --format json
is .Version null
expect_json_wording .Findings 'earlier version'
campaign sweep
want "the stored runs are kept" cmp stored.csv sweep/earlier/results.csv
want "and have no origin" [ ! -e sweep/earlier/origin.json -a -e sweep/origin.json ]
ends 0 campaign faster.plan --out part1 --shard 1/2
ends 0 campaign faster.plan --out part2 --shard 2/2
ends 0 campaign merge merged part1 part2
want "a merged campaign has the origin of its parts" cmp part1/origin.json merged/origin.json
rm part2/origin.json
expect_refusal 65 'mixed: .*versions' campaign merge mixed part1 part2
expect_refusal 65 'part2: .*versions' campaign faster.plan --out part2 --shard 2/2

echo "a review can fail the job"
check 0 --on five.json --auto-rollback --reason monthly
is '.Scenarios[0].Changes | map([.Option, .NeedsReview])' '[["reason",false],["auto_rollback",true]]'
check 1 --on five.json --auto-rollback --fail-on-review
is '[.Verdict, .Scenarios[0].LessSafe]' '["FAIL",false]'
expect_json_wording .Text 'review\|auto_rollback=true (was false)'
check 0 --on five.json --reason monthly --fail-on-review
ends 1 policy check --on five.json --auto-rollback --fail-on-review --runs 100 --format junit
expect_match out 'tests="2" failures="1" errors="0" skipped="0"'
expect_match out '<failure message="auto_rollback=true'

echo "a timeout of never is no bug"
"$CAUCUS" simulate five.json --reboot-timeout-minutes never --fault no_return:node=node2 --engine heap --no-charts \
    --out never >out 2>&1 || :
expect_json never/manifest.json '.result | .outcome == "NotEnded" and .violations == 0'
ends 0 forecast five.json --reboot-timeout-minutes never --fault no_return:node=node2 --runs 10 --format json
is .AbortedRuns 10
jq '.storage.resync = "90d"' nine.json >storage.json
for option in suspend-cluster-node wait-for-storage-repair; do
    "$CAUCUS" simulate storage.json --$option-timeout-minutes never --engine heap --no-charts --out $option >out 2>&1 || :
    expect_json $option/manifest.json '.result.violations == 0'
done

echo "a fit into a window names its margin"
ends 0 forecast nine.json --window 'Sat 22:00-23:00' --runs 10 --format json
expect_json_wording '.Text | gsub("\n +"; " ")' '^Windows .* margin of [0-9]'
expect_no_match out '100 %'

finish "$checks checks"
