#!/bin/sh
# caucus policy check as a pipeline uses it: what it rejects and what it lets pass, a team's limits, the three formats,
# and wrong input.
. tests/lib/checks.sh
cd "$tmp"
"$CAUCUS" scenario new --nodes 5 >five.json
"$CAUCUS" scenario new --nodes 2 --database >pair.json
echo '{"max_failed_nodes": 1}' >old.json
echo '{"max_failed_nodes": 4}' >loose.json
echo '{}' >empty.json

# check CODE ARGUMENT...
check() {
    check_code=$1
    shift
    ends "$check_code" policy check "$@" --runs 200 --format json
}

# effect KEY EFFECT: of a finding about the first scenario.
effect() {
    is ".Scenarios[0].Findings[] | select(.Key == \"$1\") | .Effect" "\"$2\""
}

echo "more nodes may fail"
check 1 loose.json --on five.json
effect NodesHarmedIfUpdateFails LessSafe
is '.Scenarios[0].Findings[] | select(.Key == "NodesHarmedIfUpdateFails") | [.Old, .New]' '[2,5]'
is '[.Verdict, .Against, .Scenarios[0].LessSafe, (.Scenarios[0].Changes | map(.Option))]' \
    '["FAIL",null,true,["max_failed_nodes","max_lost_nodes"]]'
expect_json_wording .Text
jq .Scenarios out >from-profile
check 1 --on five.json -MaxFailedNodes 4 --jobs 3
want "CAU's parameter must give the same answer, with any number of processes" [ "$(jq .Scenarios out)" = "$(cat from-profile)" ]
check 0 old.json --on five.json --against - <loose.json
effect NodesHarmedIfUpdateFails Gain

echo "an unchanged profile"
echo '{ /* a comment */ "max_failed_nodes": "4"}' >same.json
check 0 same.json --on five.json --against loose.json
is '.Scenarios[0] | [.Changes, .Findings, .Runs]' '[[],[],0]'
expect_json_wording .Text

echo "the scenario's own policy hides no change"
sed 's|// "max_failed_nodes": 1,|"max_failed_nodes": 4|' five.json >five-loose.json
check 1 loose.json --on five-loose.json
sed 's|// "max_failed_nodes": 1,|"max_failed_nodes": 0|' five.json >five-strict.json
echo '{"max_failed_nodes": 0}' >strict.json
check 1 empty.json --on five-strict.json --against strict.json

echo "single faults"
COLUMNS=80 check 1 --on five.json --max-parallel-nodes 2
effect QuorumAfterFault LessSafe
effect NoSpareVoteSeconds LessSafe
effect DurationSeconds Gain
expect_json out '.Text | split("\n") | length <= 24 and all(length <= 80)'
expect_json_wording .Text

echo "a weakness that both have"
ends 1 verify pair.json --faults 1 --fault-kinds crash --require quorum
check 0 --on pair.json --reboot-timeout-minutes 30
effect QuorumAfterFault Same

echo "a promotion of a replica that is behind"
cat >db.json <<'END'
{"caucus": 1, "cluster": {"name": "db"}, "nodes": 3, "updates": [{"id": "kernel", "install": "1m", "restart": true}],
 "roles": [{"name": "db1", "service": "db", "node": "node1", "promotable": true, "probed": true, "catch_up": "1m", "promoted": true},
           {"name": "db2", "service": "db", "node": "node2", "promotable": true, "probed": true, "catch_up": "1m"}]}
END
echo '{"exclude": ["node1", "node2"]}' >spared.json
check 1 empty.json --on db.json --against spared.json
effect PromotionAfterFault Same # the replicas are banned while they lag
echo '{"recover_limit": 0}' >unguarded.json
check 1 unguarded.json --on db.json --against spared.json
effect PromotionAfterFault LessSafe
expect_json_wording '.Scenarios[0].Findings[] | select(.Key == "PromotionAfterFault") | .Text'
"$CAUCUS" policy check --on db.json --node-order node3,node2,node1 --runs 200 --format json >out || :
effect PromotionAfterFault Same

echo "a policy that gives up"
check 1 --on five.json --stop-after 5m
effect Finishes LessSafe
is '.Scenarios[0].Findings | map(select(.Effect == "Gain"))' '[]'
check 1 --on five.json --what-if
expect_json out '.Verdict != "PASS"'
echo '{"caucus": 1, "cluster": {"name": "idle"}, "nodes": 3}' >idle.json
check 1 --on idle.json --max-failed-nodes 2
is .Verdict '"INCONCLUSIVE"'
expect_json_wording .Text

echo "an option that the simulations cannot judge"
echo '{"notify": ["command=/usr/local/bin/page --token=secret"]}' >notify.json
check 0 empty.json --on pair.json --against notify.json
is '.Scenarios[0].Changes | map([.Option, .NeedsReview])' '[["notify",true]]'
expect_no_match out secret
expect_json_wording .Text notify

echo "switching off the checks fails, and so does weakening the service guard"
check 1 --on pair.json --recover-limit 0
effect ChecksAfterReturn LessSafe
for flag in --drain-only-for-restart --force-pause-no-drain --force-pause-and-drain; do
    check 1 --on five.json $flag
    effect ServiceGuard LessSafe
done
is '.Scenarios[0].Changes | map([.Option, .NeedsReview])' '[["force_pause_and_drain",true]]'

echo "accepting lost writes fails"
check 1 --on pair.json --may-lose-writes db
effect AcceptedLoss LessSafe

echo "so does a lower minimum of instances, or none, or one that turns off the spare copy"
"$CAUCUS" scenario new --nodes 3 --database postgresql >three.json
echo '{"min_instances": ["db=2"]}' >two-copies.json
check 1 --on three.json --against two-copies.json --min-instances db=1
effect MinInstances LessSafe
check 1 empty.json --on three.json --against two-copies.json
effect MinInstances LessSafe
check 0 --on three.json --min-instances db=1
echo '{"max_parallel_nodes": 2}' >parallel.json
check 1 parallel.json --on three.json --against parallel.json --min-instances db=1
effect MinInstances LessSafe

echo "so does a wait without end, unless stop_after limits it"
check 1 --on five.json --reboot-timeout-minutes never --stop-after 2h # a stop waits for a restart
effect EndlessWait LessSafe
check 0 --on five.json --quorum-wait-minutes never --stop-after 2h
effect EndlessWait Same

echo "limits"
cp old.json night.json
printf '# Our window\r\n\r\n  P(longer:10m)<5%%  # of the runs\r\nP(longer:4h)<50%%\n' >night.limits
check 1 night.json --on five.json --against old.json --require 'P(quorum_lost)<50%'
is '[.Limits, (.Scenarios[0] | .LessSafe, (.Requirements | map([.Text, .Verdict])))]' \
    '["night.limits",false,[["P(quorum_lost)<50%","PASS"],["P(longer:10m)<5%","FAIL"],["P(longer:4h)<50%","PASS"]]]'
expect_json_wording .Text
echo quorum >other.limits
check 1 night.json --on pair.json --against old.json --limits other.limits
is '.Scenarios[0].Requirements | map([.Text, .Verdict])' '[["quorum","FAIL"]]'

echo "several scenarios, and JUnit XML"
cp pair.json 'a<&">.json'
echo '{"max_failed_nodes": 0, "keep_old_packages": false}' >before.json
check 1 old.json --against before.json --on idle.json five.json --on pair.json
is '.Scenarios | map([.Scenario, .Verdict])' '[["idle.json","INCONCLUSIVE"],["five.json","FAIL"],["pair.json","FAIL"]]'
expect_json_wording .Text
ends 1 policy check old.json --against before.json --on 'a<&">.json' idle.json --runs 200 --require 'P(failed)<90%' --format junit
expect_match err '^FAIL: '
want "the XML must count its cases" python3 -c '
import sys, xml.etree.ElementTree as xml
suites = xml.parse("out").getroot()
stated = [[suite.get("name")] + [int(suite.get(key)) for key in ("tests", "failures", "errors", "skipped")] for suite in suites]
found = [[suite.get("name")] + [len(suite.findall(".//" + tag)) for tag in ("testcase", "failure", "error", "skipped")]
         for suite in suites]
sys.exit(not stated == found == [["a<&\">.json", 3, 1, 0, 1], ["idle.json", 3, 0, 2, 1]])'

echo "wrong input"
expect_refusal 64 PROFILE policy check --on five.json old.json
expect_refusal 64 '--on' policy check old.json
expect_refusal 64 five.json policy check old.json five.json
expect_refusal 64 'standard input' policy check - --on five.json --against - </dev/null
expect_refusal 64 own policy check old.json --on five.json --require 'P(failed)<=own'
expect_refusal 65 absent.json policy check old.json --on five.json --against absent.json
expect_refusal 65 absent.json policy check old.json --on five.json absent.json
expect_refusal 65 'five.json: .*scenario.*profile.* --on' policy check five.json --on old.json
expect_refusal 65 'shop: .*scenario.*profile.* --on' policy check shop --on old.json
expect_refusal 65 'old.json: .*profile.*scenario' policy check old.json --on five.json old.json
expect_refusal 65 'five.json: .*scenario.*profile' simulate five.json --profile five.json
expect_refusal 65 absent.limits policy check old.json --on five.json --limits absent.limits
expect_refusal 65 'pair.json.*max_failed_nodes' policy check loose.json --on five.json pair.json
expect_refusal 65 'loose.json.*max_failed_nodes' policy check old.json --on pair.json --against loose.json
echo 'down:mail<=2m' >night.limits
expect_refusal 65 'night.limits.*mail' policy check night.json --on five.json
yes quorum | head -n 17 >night.limits
expect_refusal 65 'night.limits.*16' policy check night.json --on five.json
mkfifo pipe
expect_refusal 65 pipe policy check old.json --on five.json --against pipe

finish "$checks checks"
