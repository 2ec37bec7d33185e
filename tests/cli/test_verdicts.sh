#!/bin/sh
# forecast, verify and tune accept the same --require and --vary, and a PASS needs evidence.
. tests/golden/rig.sh
cd "$tmp" || exit 1

line() { want "line $1 must match '$2': $(cat out err)" [ "$(sed -n "$1p" out | grep -c -e "$2")" = 1 ]; }
# line_wording NUMBER [FACT]: also records the line.
line_wording() {
    line "$1" "${2:-.}"
    sed -n "$1p" out | record_wording "line $*"
}
mask_wording 's/([ (])[0-9]([0-9.,hms]*[0-9hms])?/\1N/g' # the figures change with the simulator
tune() { ends "$@" --candidates 4 --runs 64 --held-out 400 --hold node_order --hold quorum_wait_minutes \
    --hold reboot_timeout_minutes --hold max_failed_nodes --hold max_retries_per_node --hold suspend_retries_per_node \
    --max-harmed-nodes 99; }

cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "roles": [{"name": "db", "node": "node1"}],
 "updates": [{"id": "kernel", "restart": true}]}
END

echo "both kinds of requirement, in the order given"
set -- --require 'P(longer:5m)<5%' --require 'duration<=5m' --require 'p(DOWN:db>1h)<5%' --require 'out<=3'
for command in forecast verify\ --faults=1; do
    # shellcheck disable=SC2086 # two words
    ends 1 $command three.json "$@" --runs 100 --format json
    is '[.Requirements[].Verdict]' '["FAIL","FAIL","PASS","PASS"]'
    expect_json_wording '.Requirements[2].Detail'
done
tune 1 tune three.json "$@"
line_wording 1
want "the same verdicts: $(cat out)" [ "$(grep -v '^Example' out | sed -n 2,5p | cut -d' ' -f2 | xargs)" = 'FAIL: FAIL: PASS: PASS:' ]
ends 64 policy validate --on three.json --require quorum
ends 64 verify three.json --require 'P(failed)<=own'

echo "a capture has no failure rates"
jq '.measured = {runs: 3, restarts: 9, installs: 9}' three.json >captured.json
for command in 'forecast --runs=100' 'policy validate --runs=100 --on' 'policy rare --roots=200 --on'; do
    # shellcheck disable=SC2086 # several words
    ends 1 $command captured.json --require 'P(quorum_lost)<10%'
    line 1 'INCONCLUSIVE: .*Missing: .* --assume typical'
done
ends 1 forecast captured.json --runs 10 --require 'P(quorum_lost)<10%' --format json
for code in 1 0; do # the advice supplies the rates, and then enough runs
    eval "ends $code $(jq -r '.Requirements[0].Command | ltrimstr("caucus ")' out)"
done
ends 1 forecast captured.json --runs 100 --require 'P(longer:1m)<10%'
line 1 ': FAIL: '
ends 1 forecast captured.json --runs 100 --require 'P(quorum_lost)<10%' --vary soak=0s,5m
line 2 'INCONCLUSIVE: .*Missing: .* --assume typical'
jq '.policy.soak = "20m"' captured.json >soak.json
tune 1 tune soak.json --require 'P(quorum_lost)<10%' --vary soak=1m,5m
line_wording 1

ends 1 forecast captured.json --runs 10 --require 'P(failed)<50%' --gate 'command=check hunter2' --out secret
want "the advice repeats no secret" [ -z "$(grep -rl hunter2 secret out)" ]

echo "a CIB alone does not have the votes"
jq '.cluster.detection_guessed = true' captured.json >cib.json
ends 1 verify cib.json --faults 1 --fault-kinds no_return --assume typical --runs 100 --format json \
    --require quorum --require 'P(quorum_lost)<50%'
is '[.Requirements[].Command | test("--corosync-conf")]' '[true,true]'

echo "failing updates say nothing about quorum"
jq '.updates[0].failure = 0.1' three.json >updates.json
ends 0 forecast updates.json --runs 100 --require 'P(quorum_lost)<10%'
line_wording 1 ': PASS: '

echo "an unmeasured duration matters only if its timeout changes the verdict"
jq '.roles[0].unknown.stop = "10m"' three.json >unknown.json
ends 1 forecast unknown.json --runs 100 --require 'P(down:db>5m)<10%' --require 'P(down:db>1h)<10%' --format json
is '[.Requirements[] | .Verdict, .Shown]' '["INCONCLUSIVE",false,"PASS",true]'
is '.Requirements[0] | .Missing + .Command | test(" db\\b.*--durations operation=")' true

echo "guessed placements matter for services, not for quorum"
jq '.placement = {places: [{}], limits: "contention"}' captured.json >guessed.json
ends 1 forecast guessed.json --assume typical --runs 100 --require 'P(down>1h)<20%' --require 'P(quorum_lost)<20%'
line 1 'INCONCLUSIVE: .*--nodes-out '
line 2 ': PASS: '

echo "a run that takes no node out proves nothing"
jq '.updates = []' three.json >idle.json
ends 1 forecast idle.json --runs 100 --require 'P(quorum_lost)<10%'
line_wording 1 ': INCONCLUSIVE: '

echo "tune replaces a policy that fails, even by a slower one"
jq '.nodes = 5 | del(.roles) | .policy.max_parallel_nodes = 2' three.json >five.json
tune 0 tune five.json --require quorum --hold min_spare_votes
line 1 '^Use --max-parallel-nodes 1: '
line 2 '^quorum: PASS'
line_wording 3 'degraded storage'
line_wording 4
line 5 '^quorum: FAIL'

echo "ranges and lists in every command"
for command in forecast verify\ --fault-kinds=no_return; do
    # shellcheck disable=SC2086 # two words
    ends 0 $command three.json --vary soak=5m..20m --require 'P(longer:35m)<30%' --runs 10 --format json
    is '[.Rows[] | .Options.soak, .Verdict]' '["5m","PASS","10m","FAIL","15m","FAIL","20m","FAIL"]'
done
tune 0 tune soak.json --vary soak=7m,3m
line 1 '^Your limits allow --soak 3m: '
tune 64 tune three.json --vary soak=1m,soon,2m

echo "a reason never quotes equal figures"
jq 'del(.policy) | .faults = [{kind: "no_return", probability: 0.01}]' five.json >lost.json
ends 0 forecast lost.json --vary reboot_timeout_minutes=10,60 --runs 1000
line_wording 1 reboot_timeout_minutes=

echo "speed is not bought with the last spare copy, and a worse worst case is named"
jq '.nodes = 7 | .policy.min_instances = ["db=1"] | .roles = [range(1; 4) |
    {name: "db\(.)", service: "db", node: "node\(.)", promotable: true, promoted: (. == 1), catch_up: "1m"}]' three.json >copies.json
set -- copies.json --vary max_parallel_nodes=1,2 --node-order node2,node3 --runs 10
ends 0 forecast "$@"
line_wording 1 '^[^=]* max_parallel_nodes=1: '
ends 0 verify "$@" --fault-kinds no_return --format json
is '[.Rows[].NoSpareCopySeconds > 120]' '[false,true]'
ends 1 forecast "$@" --require 'P(longer:20m)<30%'
line_wording 1 '^[^=]* rejects max_parallel_nodes=2, '

echo "a run that loses quorum during its last node has not finished"
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "kernel", "install": "3m", "restart": true}],
       "faults": [{"kind": "crash", "nodes": ["node1", "node2"], "when": {"node": "node3", "state": "Installing"}}]}' >last.json
ends 1 forecast last.json --runs 100 --require 'P(longer:4h)<5%' --format json
is '.Requirements[0].Verdict' '"FAIL"'

if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    echo "shared links: one rule for the engine, and no PASS for a duration that leaves them out"
    jq '.sites = [{name: "head"}, {name: "branch", uplink: "20Mbps"}] | .network.repository.site = "head" |
        .nodes = [{count: 3, name: "node%", site: "branch"}] | .updates[0].size = "900MB"' three.json >thin.json
    set -- thin.json --faults 1 --fault-kinds update_fails --max-failed-nodes 2 --runs 10 --format json \
        --require 'duration<=9h' --require 'P(longer:20m)<30%'
    ends 1 verify "$@"
    is '[.Requirements[].Verdict]' '["INCONCLUSIVE","FAIL"]'
    ends 0 verify "$@" --engine heap
    tune 1 tune thin.json --require 'P(longer:20m)<30%'
    line 2 ': FAIL: '
fi

finish "verdicts: $checks checks"
