#!/bin/sh
# Studies explain their figures, and neither a late run nor missing evidence counts in their favour.
. tests/lib/checks.sh
cd "$tmp" || exit 1
scenario() { # FILE MEMBERS
    echo "{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, $2}" >"$1"
}
kernel='{"id": "kernel", "install": "8m", "restart": true}'

echo "a run that waits for a dead node past its window does not fit"
scenario late.json "\"nodes\": 8, \"start\": \"2030-01-05 22:00\", \"updates\": [$kernel],
    \"faults\": [{\"kind\": \"no_return\", \"probability\": \"5%\"}],
    \"policy\": {\"max_parallel_nodes\": 2, \"max_lost_nodes\": 3, \"window\": [\"Sat 22:00-23:00 UTC\"]}"
ends 1 forecast late.json --runs 200 --require 'P(longer:1h)<5%' --format json
expect_json out '.Requirements[0].Probability > 0.1 and .Windows.FitsWindow + .Requirements[0].Probability <= 1.0001'

echo "a forecast names the option that aborts its runs, and options that meet the deadline"
scenario large.json "\"nodes\": 48, \"updates\": [$kernel], \"faults\": [{\"kind\": \"no_return\", \"probability\": \"2%\"}]"
ends 1 forecast large.json --runs 100 --require 'P(longer:3h)<5%' --format json --out large
expect_json out '.Stops[0] | .Reason == "MaxLostNodesExceeded" and .Option == "max_lost_nodes" and .Probability > 0.1'
expect_json out '.Text | test("\nStops .*max_lost_nodes") and test("\nTime +installing")'
expect_json out '.ToFit | .Enough and (.Flags | test("^--max-parallel-nodes [3-8] --max-lost-nodes [2-9]$"))'
expect_match large/index.html 'nodes updated'
# shellcheck disable=SC2046 # several flags
ends 0 forecast large.json --runs 400 --seed 2 --require 'P(longer:3h)<5%' $(jq -r .ToFit.Flags out)
expect_no_match out '^To fit'
ends 0 forecast large.json --runs 20 --window 'Sat 22:00-02:00 UTC' --format json
expect_json out '.Windows.FitsWindow == 0 and .ToFit.Enough'
scenario five.json "\"nodes\": 5, \"updates\": [$kernel]"
if "$CAUCUS" simulate five.json --engine simgrid >out 2>err; then
    ends 1 forecast five.json --engine simgrid --runs 20 --require 'P(longer:40m)<50%'
    expect_match out '^To fit  *with --max-parallel-nodes 2'
fi

echo "the margin at a window's end is named if it makes runs late"
scenario ten.json '"nodes": 10, "node_defaults": {"boot": "5m"},
    "updates": [{"id": "kernel", "install": {"lognormal": {"median": "16m", "sigma": 0.35}}, "restart": true}]'
ends 0 forecast ten.json --runs 200 --window 'Sun 01:00-05:00 UTC' --format json
expect_json out '.WithoutMargin.Option == "window_probability" and .WithoutMargin.InTime > .Windows.FitsWindow + 0.1'
expect_json out '.Text | test("To fit +window_probability") and test("percentile 4h[0-9]+m in 2 windows")'
without=$(jq .WithoutMargin.InTime out)
ends 0 forecast ten.json --runs 200 --window 'Sun 01:00-05:00 UTC' --window-probability 0 --format json
expect_json out ".Windows.FitsWindow == $without and .WithoutMargin == null"
ends 0 forecast ten.json --runs 200 --window 'Sun 01:00-05:00 UTC' --turn-time 1h --format json
expect_json out '.WithoutMargin.Option == "turn_time"'

echo "if nodes are only slow, their timeout is named and raised, and so is a time limit of the run"
scenario boot.json "\"nodes\": [{\"name\": \"n%\", \"count\": 8, \"boot\": \"20m\"}], \"updates\": [$kernel]"
# fits DEADLINE OPTION FLAGS ARGUMENT...: OPTION aborts the runs, and with FLAGS they meet the deadline.
fits() {
    deadline=$1 option=$2 flags=$3
    shift 3
    ends 1 forecast boot.json --runs 20 --require "P(longer:$deadline)<20%" --format json "$@"
    expect_json out ".Stops[0].Option == \"$option\" and .ToFit.Enough and .ToFit.Flags == \"$flags\""
}
fits 9h reboot_timeout_minutes '--reboot-timeout-minutes 30m'
fits 9h reboot_timeout_minutes '--reboot-timeout-minutes 40m' --reboot-timeout-minutes 5 --max-lost-nodes 0
fits 9h stop_after '--stop-after 4h' --reboot-timeout-minutes 30 --stop-after 1h
fits 9h begin_until '--begin-until 4h' --reboot-timeout-minutes 30 --begin-until 1h
fits 2h stop_after '--max-parallel-nodes 2' --reboot-timeout-minutes 30 --stop-after 2h
ends 0 forecast boot.json --runs 20 --reboot-timeout-minutes 30 --stop-after 1h --window 'Sat 22:00-03:00 UTC'
expect_match out '^To fit  *with --stop-after 4h,'

echo "comparisons and campaigns name the option too, and tune varies it"
scenario eight.json "\"nodes\": 8, \"updates\": [$kernel], \"faults\": [{\"kind\": \"no_return\", \"probability\": \"10%\"}]"
ends 0 forecast eight.json --runs 100 --vary max_retries_per_node=0,3 --format json
expect_json out '(.Rows | all(.Stops[0].Option == "max_lost_nodes")) and (.Text | test("Stops .*=0: [0-9]+ % for max_lost_nodes"))'
echo '{"campaign": 1, "scenario": "eight.json", "runs": 50}' >plan.json
ends 0 campaign plan.json --out study
expect_match out '^Stops .* % for max_lost_nodes'
expect_match study/results.csv '^cell,.*,stop_reason,'
expect_match study/results.csv ',Failed,.*,MaxLostNodesExceeded,'
expect_no_match study/results.csv ',Succeeded,.*Exceeded,'
"$CAUCUS" tune eight.json --require 'P(longer:9h)<10%' --candidates 8 --runs 64 --held-out 200 --out tuned >out 2>err || :
expect_match tuned/candidates.csv 'max.lost.nodes.[2-4]'
expect_match out '^Stops .*max_lost_nodes'
"$CAUCUS" tune eight.json --reboot-timeout-minutes 1 --hold reboot_timeout_minutes --candidates 8 --runs 64 --held-out 200 >out 2>err || :
expect_match out '^No recommendation: the current policy aborts too many runs'

echo "a lower max_failed_nodes does not raise max_lost_nodes, and what is recommended passes the check"
scenario sixteen.json '"nodes": 16, "updates": [{"id": "kernel", "install": "4m", "restart": true, "failure": "4%"}],
    "bad_updates": {"fails": "3%"}, "policy": {"max_retries_per_node": 0}'
ends 0 forecast sixteen.json --vary max_failed_nodes=2,3 --runs 300 --format json
expect_json out '(.KeepCurrent | not) and (.Recommended.Flags | test("^--max-failed-nodes [23] --max-lost-nodes 1$"))'
# shellcheck disable=SC2046 # several flags
ends 0 policy check --on sixteen.json --runs 300 $(jq -r .Recommended.Flags out)

echo "a row that is rejected only for max_lost_nodes comes with the flag that avoids that"
compare_two() {
    ends 0 forecast sixteen.json --vary max_failed_nodes=2,5 --vary reboot_timeout_minutes=15,16 --runs 300 --format json "$@"
}
compare_two
expect_json out '.KeepCurrent and (.Text | gsub("\\s+"; " ") | test("max_failed_nodes=2 is rejected only .* add --max-lost-nodes 1 "))'
compare_two --max-lost-nodes 1
expect_json out '(.KeepCurrent | not) and .Recommended.Options.max_failed_nodes == "2" and (.Text | test("rejected") | not)'

echo "runs that outlast a failure trace prove nothing"
printf 'node,start,end\nnode1,2029-03-01 22:05,2029-03-01 22:10\n' >outages.csv
scenario trace.json "\"nodes\": 5, \"failure_trace\": {\"csv\": \"outages.csv\", \"length\": \"7d\"}, \"updates\": [$kernel]"
ends 0 forecast trace.json --runs 200 --require 'P(quorum_lost)<5%'
ends 1 forecast trace.json --runs 200 --require 'P(quorum_lost)<5%' --window '3rd Sat 22:00-04:00 UTC' --format json
expect_json out '.Requirements[0] | .Verdict == "INCONCLUSIVE" and (.Missing | test("failure trace"))'
jq '.policy.window = ["3rd Sat 22:00-04:00 UTC"]' trace.json >late.json
echo '{"campaign": 1, "scenario": "late.json", "runs": 100}' >late-plan.json
ends 0 campaign late-plan.json --out late
expect_match out '100 of the runs outlast the failure trace'
ends 1 policy check --on late.json --max-retries-per-node 1 --runs 100
expect_match out '^INCONCLUSIVE'
jq '.policy.window = ["Thu 22:00-04:00 UTC"]' trace.json >partly.json
ends 1 policy check --on partly.json --max-retries-per-node 1 --runs 100
expect_match out '^INCONCLUSIVE'

echo "policy check accepts a longer time limit that lets runs finish, but still judges the other changes"
scenario slow.json "\"nodes\": 3, \"updates\": [$kernel], \"roles\": $(jq -nc '[range(1; 4) |
    {name: "db\(.)", service: "db", node: "node\(.)", promotable: true, promoted: (. == 1), probed: true, catch_up: "2m"}] |
    .[2] += {catch_up: "45m", score: 10}')"
echo '{"recover_limit": "30m"}' >old.json
ends 0 policy check --against old.json --on slow.json --recover-limit 60m --runs 100 --format json
expect_json out '.Scenarios[0].Findings[] | select(.Key == "Finishes") | .Effect == "Gain" and .Old < 0.1 and .New > 0.9'
ends 1 policy check --against old.json --on slow.json --recover-limit 60m --max-failed-nodes 2 --runs 100

echo "a profile with scripts works on any scenario"
printf '#!/bin/sh\n' | install /dev/stdin script.sh
echo '{"pre_update_script": "./script.sh", "post_update_script": "./script.sh"}' >scripts.json
ends 0 policy check scripts.json --on eight.json --runs 100

echo "counts have fixed limits"
for members in '"nodes": 3, "sites": 201' '"nodes": 3, "roles": [{"name": "r%", "node": "node1", "count": 100001}]' \
    '"nodes": 1000, "updates": [{"id": "u%", "count": 2001}]' '"nodes": 3, "updates": 3' '"nodes": 3, "roles": 3'; do
    scenario wrong.json "$members"
    ends 65 scenario check wrong.json
    expect_match err -E '200|100000|2000000|must be a list'
done
finish "studies give their reasons"
