#!/bin/sh
# --vary, --require and --out of `caucus forecast` and `caucus verify`: tables that can be worked out by hand.
. tests/golden/rig.sh
scenarios=$PWD/scenarios
cd "$tmp" || exit 1

# answer FACT: the first line of the text in the JSON output.
answer() { expect_json_wording '.Text | split("\n")[0]' "$1"; }
# whole_answer FACT: the same, followed by the fields that make further comparisons.
whole_answer() {
    expect_json_wording '.Text | split("\n") | [.[0], (.[] | select(test("^(Price|Rejected|Given) ")))] | join(" ")' "$1"
}
# decides keep|change VALUES [MEASURE]: the recommendation, and the first measure that has decided it.
decides() {
    is '[if .KeepCurrent then "keep" else "change" end, .Recommended.Options[]] | join(" ")' "\"$1 $2\""
    [ $# = 2 ] || is '.DecidedBy[0]' "\"$3\""
}
refused() { # FACT ARGUMENT...
    fact=$1
    shift
    ends 64 forecast "$scenarios/cases/which-site-first.json" "$@"
    expect_wording err -e "$fact"
}

echo "the order of sites: db moves twice or once, in 10 + 20 s each"
ends 0 forecast "$scenarios/cases/which-site-first.json" --vary site_aware_updating_order=all --runs 20 --format json
is '[.Rows[] | [.Options[], .DowntimeSeconds, .Finishes, .NodesUnpatched, .QuorumLost]]' \
    '[["london,leeds",60,1,0,0],["leeds,london",30,1,0,0]]'
is '.Rows[.Choice].Flags' '"--site-aware-updating-order leeds,london"'

echo "max_failed_nodes: two nodes fail, and the other two take 10 minutes each"
ends 0 forecast "$scenarios/cases/which-max-failed-nodes.json" --vary max_failed_nodes=0..3 --runs 20 --format json
is '[.Rows[] | [.Finishes, .NodesUnpatched, .NodesLost, (.DurationSeconds // 0) / 60 | floor]]' \
    '[[0,4,0,0],[0,4,0,0],[1,2,0,20],[1,2,0,20]]'
decides keep 1 # a higher limit lets the run finish, but also lets a bad update reach more nodes
ends 0 forecast "$scenarios/cases/which-max-failed-nodes.json" --vary max_failed_nodes=0..3 --max-failed-nodes 3 --runs 20 --format json
decides keep 3
is '.Ties | length' 1
answer 'max_failed_nodes=3.* max_failed_nodes=[0-9].* --runs'
ends 0 forecast "$scenarios/shop.json" --vary max_failed_nodes=0,1 --runs 10 --format json
decides keep 1 Finishes
answer 'max_failed_nodes=1.* max_failed_nodes=0 .*100 %.* 0 %'

echo "an answer makes one comparison, and a figure has the digits that show a difference"
jq -n '{caucus: 1, cluster: {name: "kvm"}, nodes: 16, updates: [{id: "kernel", restart: true}],
    bad_updates: {fails: "2%", kills: "1%"}, faults: [{kind: "no_return", probability: "3%"}]}' >kvm.json
ends 0 forecast kvm.json --vary max_failed_nodes=0,1,2 --runs 500 --format json
is '.Text | split("\n")[0] | [match("against|instead of"; "g")] | length' 1
is '[.Text | match("\n[* ] [12] .*?% +([0-9.]+)"; "g").captures[0].string] | unique | length' 2

echo "a value means what its flag means, and the flags reproduce the row"
jq '.nodes = 9 | .updates[0].restart = true | del(.scripts, .policy, .expect) |
    .faults = [{kind: "no_return", at: "0s", nodes: ["node1", "node2", "node3", "node4"]}]' \
    "$scenarios/cases/which-max-failed-nodes.json" >lost.json
ends 0 forecast lost.json --vary max_failed_nodes=2,3 --runs 10 --format json
is '[.Rows[].NodesLost]' '[3,4]'
is '.Current | [.Options[], .NodesLost]' '["default",2]'
# shellcheck disable=SC2046 # several words
ends 1 simulate lost.json $(jq -r '.Rows[1].Flags' out)
want "four nodes must be lost: $(cat out)" [ "$(grep -c '^node. .* RebootTimeout' out)" = 4 ]
ends 0 forecast lost.json --vary MaxFailedNodes=3,2 --vary max-lost-nodes=0..2 --soak 1m --runs 10 --format json
is '[.Rows[] | [.Options[], .NodesLost] | join(" ")]' '["3 0 1","3 1 2","3 2 3","2 0 1","2 1 2","2 2 3"]'
is '.Recommended.Flags' '"--soak 1m --max-lost-nodes 0"'
decides change 'default 0' NodesLost
whole_answer 'max_failed_nodes=default .*max_lost_nodes=0.* max_lost_nodes=1 '

ends 1 simulate lost.json --max-failed-nodes 3
expect_wording err 'max_lost_nodes .* 1 .* 3' # what else the flag does
ends 1 simulate lost.json --max-failed-nodes 3 --max-lost-nodes 1
want "no note: $(cat err)" [ ! -s err ]
jq '.policy.max_lost_nodes = 0' lost.json >pinned.json
ends 0 forecast pinned.json --vary max_failed_nodes=2,3 --runs 10 --format json
is '.Rows[0] | [.Flags, .NodesLost]' '["--max-failed-nodes 2",1]'

echo "verify: of five nodes, two at once leave no vote for a crash, whichever node it strikes"
jq 'del(.faults) | .nodes = 5' lost.json >five.json
ends 0 verify five.json --vary max_parallel_nodes=1,2 --fault-kinds crash --require quorum --format json --out page
is '[.Faults, .Choice, (.Rows[] | .QuorumLost, .Verdict)]' '[5,null,0,"PASS",1,"FAIL"]'
answer 'max_parallel_nodes=1, .* (0 of 5 against 5 of 5)'
expect_match page/index.html '"outcome .*max_parallel_nodes=1'
want "the page has the rows" [ "$(grep -c '<th scope="row">' page/index.html)" = 2 ]
want "the JSON is kept" cmp out page/comparison.json
ends 1 verify five.json --vary max_parallel_nodes=1,2 --fault-kinds crash --require quorum --faults 2 --budget 2000 --format json
is 'any(.Rows[]; .Verdict == "PASS")' false
answer .
ends 0 verify "$scenarios/cases/which-site-first.json" --vary site_aware_updating_order=all --fault-kinds stop --format json
is '[.Rows[] | .DowntimeSeconds, .NodesUnpatched]' '[60,2,30,2]'
ends 0 verify five.json --fault-kinds crash --budget 2000 --format json
expect_json_wording .WorstCase '\(two\|2\) .*quorum'
ends 64 verify five.json --vary soak=1m,2m --shard 1/2 --out part

echo "the page shows names as text"
jq '.roles[0].service = "<i>db" | del(.expect)' "$scenarios/cases/which-site-first.json" >names.json
ends 0 forecast names.json --vary site_aware_updating_order=all --runs 10 --out names
ends 0 forecast names.json --runs 10 --out single
want "no markup from the scenario" [ "$(cat names/index.html single/index.html | grep -c '<i>')" = 0 ]
expect_match single/index.html '^<p>&lt;i&gt;db '
want "a bar only where the rows differ" [ "$(grep -o 'class="bar"' names/index.html | wc -l)" = 3 ]
ends 65 forecast names.json --out .

echo "the choice, the chart, the measures that differ, and a sentence with the others"
want "only downtime has a column" [ "$(grep -o 'scope="col" class="n">' names/index.html | wc -l)" = 1 ]
expect_wording names/index.html -io 'scope="col" class="n">[^<]*downtime[^<]*'
expect_wording names/index.html '^<p>.*(100 %), .*quorum[^,]*(0 %)'
! command -v gnuplot >/dev/null || want "the chart comes before the table" \
    [ "$(grep -Eo '"outcome |<figure|<table|<dl' names/index.html | head -n 4 | tr -d '"<' | xargs)" = 'outcome figure table dl' ]

echo "downtime is that of all runs: db cannot move, so it waits for 11 minutes and a boot of 1 or 11"
jq '.roles[0].nodes = ["lon1"] | .policy.may_stop = ["db"] | .node_defaults.boot = {empirical: ["1m", "11m"]}' \
    "$scenarios/cases/which-site-first.json" >varies.json
for seed in 1 2 3; do
    ends 0 forecast varies.json --seed $seed
    expect_wording out '^Downtime  *db .*12m .*22m$'
done

echo "speed is not bought with the last spare vote; nor is a requirement met that way"
ends 0 forecast five.json --vary max_parallel_nodes=1,2 --runs 30 --format json
decides keep 1 NoSpareVoteSeconds
answer 'max_parallel_nodes=1.* max_parallel_nodes=2 '
ends 1 forecast five.json --vary max_parallel_nodes=1,2 --runs 30 --require 'P(longer:45 min) <= 20 %' --format json
decides keep 1
is '[.Rows[].Verdict == "PASS", .Rows[0].NoSpareVoteSeconds < .Rows[1].NoSpareVoteSeconds]' '[false,true,true]'
answer 'rejects max_parallel_nodes=2'
ends 1 forecast five.json --vary max_parallel_nodes=1,2 --runs 30 --require 'P(longer:1m)<20%' --format json
is 'any(.Rows[]; .Verdict == "PASS")' false
answer .
ends 0 forecast five.json --vary max_retries_per_node=1-2 --runs 10 --format json
is '[.DecidedBy, .Rows[].NodesUnpatched]' '[[],0,0]'
answer 'max_retries_per_node '
want "the rows of a tie have figures too" [ "$(jq -r .Text out | grep -c '^[* ] [12] .* 100 %')" -eq 2 ]
ends 0 forecast five.json --vary max_parallel_nodes=1,2 --window '00:00-00:50 UTC' --runs 10 --format json
is '[.Rows[].FitsWindow]' '[0,1]'

echo "a better row that is less safe is named with its gain, and not recommended"
jq 'del(.faults)' "$scenarios/six-nodes.json" >calm.json
ends 0 forecast calm.json --vary max_parallel_nodes=1,2 --window 'Sat 22:00-00:45 UTC' --runs 100 --format json
decides keep 1
whole_answer 'rejects max_parallel_nodes=2.* fit into one window'
jq '.nodes = 9 | .faults = [{kind: "no_return", probability: 0.05}]' lost.json >some-lost.json
ends 0 forecast some-lost.json --vary max_lost_nodes=0,2 --runs 1000 --format json
decides keep 1
is '.Rows[1] | .RejectedByCheck != null' true

echo "long runs differ too, and aborting sooner is not faster"
ends 0 forecast five.json --vary 'window=Sat,Sun 00:00-00:20 UTC; Sun 00:00-00:20 UTC' --turn-time 15m --runs 10 --format json
is '[.KeepCurrent, .Choice, .Rows[0].DaysUnpatched < .Rows[1].DaysUnpatched]' '[true,0,true]'
whole_answer 'window=default.* window=Sat,Sun 00:00-00:20 UTC.* window=Sun '
jq '.nodes = 12' five.json >twelve.json
ends 0 forecast twelve.json --vary max_parallel_nodes=1,2 --window 'Sun 00:00-00:20 UTC' --turn-time 15m --runs 10 --format json
decides keep 1
whole_answer 'rejects max_parallel_nodes=2.* fewer days'
ends 0 forecast "$scenarios/cases/which-max-failed-nodes.json" --vary max_retries_per_node=0,5 --runs 10 --format json
is '[.DecidedBy, all(.Rows[]; .Finishes < 0.5)]' '[[],true]'
answer 'max_retries_per_node '

echo "aborting is safer only where it prevents the harm: with 0, the run is over before the crashes"
jq '.faults = [{kind: "crash", at: "15m", nodes: ["node1", "node2", "node3"], repair: "1m"}]' \
    "$scenarios/cases/which-max-failed-nodes.json" >late.json
ends 0 forecast late.json --vary max_failed_nodes=0,3 --runs 10 --format json
is '[.Rows[] | .QuorumLost, .Finishes]' '[0,0,1,1]'
is .Choice 0
ends 0 forecast some-lost.json --vary stop_after=30m,9h --max-failed-nodes 8 --runs 500 --format json
is '[.Choice, .Rows[0].NodesLost < .Rows[1].NodesLost]' '[1,true]'
whole_answer 'stop_after=9h.* stop_after=30m'
ends 0 forecast five.json --window 'daily 22:00-02:00 UTC' --runs 10
expect_wording out '^Note .* 2h\b' # the window is half over

echo "a crash that has nothing to do with the run loses no node"
jq '.faults = [{kind: "crash", at: "20m", nodes: ["node1"]}]' five.json >crash.json
ends 0 forecast crash.json --vary soak=0s,1m --runs 10 --format json
is '[.Rows[].NodesLost]' '[0,0]'

echo "a difference that chance explains decides nothing"
jq '.updates[0].failure = 0.3' five.json >flaky.json
ends 0 forecast flaky.json --vary max_retries_per_node=1,2 --runs 10 --seed 5 --format json
is '[.Rows[0].NodesUnpatched > .Rows[1].NodesUnpatched, .DecidedBy]' '[true,[]]'
answer 'max_retries_per_node .*--runs'
expect_json_wording .Text '^  max_retries_per_node .*unpatched' # a column, so it is not called equal
ends 0 forecast flaky.json --vary max_retries_per_node=1,2 --runs 1000 --seed 5 --format json
decides keep 3
is '[.Choice, .Rows[0].NodesUnpatched > .Rows[1].NodesUnpatched]' '[1,true]'
answer 'max_retries_per_node=3.* max_retries_per_node=2'

ends 0 forecast flaky.json --max-retries-per-node 0 --max-failed-nodes 4
want "what fails by chance is a risk, not a fact: $(cat out)" [ "$(grep -c '^Fails' out) $(grep -c '^Risk' out)" = '0 1' ]

echo "a service that is always down longer does not hide that the database moves twice"
ends 0 forecast "$scenarios/six-nodes.json" --vary site_aware_updating_order=all --runs 50 --format json
is '[.KeepCurrent, .Rows[.Choice].Options[]]' '[true,"leeds,london"]'
whole_answer 'site_aware_updating_order=default.* site_aware_updating_order=leeds,london.* total'

echo "an aborted run never fits; downtime can be required"
ends 1 forecast lost.json --require 'P(longer:4h)<10%' --runs 20
head -n 1 out >first
expect_wording first '^P(longer:4h)<10%: FAIL: 20 .* 20 .*\b20 '
expect_wording out '^Duration .* 100 % ' # of aborted runs, instead of a duration
want "one can be replayed: $(cat out)" grep -q '^Example    caucus simulate lost.json .*--run 0$' out
ends 1 forecast "$scenarios/cases/which-site-first.json" --runs 50 --format json --require 'P(down:db>29s)<10%' \
    --require 'P(down:DB > 31s)<10%' --require 'P(down>29s)<10%' --require 'P(down>1m)<1%'
is '[.Requirements[].Verdict]' '["FAIL","PASS","FAIL","INCONCLUSIVE"]'
jq '.roles[0].nodes = ["lon1"] | .faults = [{kind: "crash", at: "1m", nodes: ["lon1"]}]' \
    "$scenarios/cases/which-site-first.json" >stays-down.json
ends 1 policy validate --on stays-down.json --runs 20 --require 'P(down>9h)<10%'
want "a service that stays down counts" grep -q '^P(down>9h)<10%: FAIL' out

echo "failures are shown although the scenario has no failure rates"
jq '.node_defaults.boot = {lognormal: {median: "8m", sigma: 0.5}}' five.json >slow.json
ends 0 forecast slow.json
expect_wording out -E '^(Risk)? +[0-9.]+ % '

echo "eight downloads of 900 MB share 20 Mbit/s: 48 minutes, not 6"
cat >thin.json <<'END'
{"caucus": 1, "cluster": {"name": "branch"}, "sites": [{"name": "head"}, {"name": "branch", "uplink": "20Mbps"}],
 "network": {"repository": {"site": "head"}}, "nodes": [{"count": 8, "name": "n%", "site": "branch"}],
 "updates": [{"id": "kernel", "size": "900MB", "install": "1s"}]}
END
ends 0 forecast thin.json --runs 10 --format json
if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    is '[.Engine, (.DurationSeconds["0.5"] / 60 | floor)]' '["simgrid",48]'
    # Neither a deadline nor a week of waiting hides the link. The downloads use up the first window.
    jq '.nodes[0].count = 3' thin.json >few.json
    ends 0 forecast few.json --runs 10 --stop-after 5m --format json
    is .Engine '"simgrid"'
    ends 0 forecast few.json --runs 10 --window 'Sat 22:00-22:05 UTC' --format json
    is '[.Engine, .Windows.Most]' '["simgrid",2]'
    wording_part simgrid
    expect_json_wording .Text '^Window.* 2 .* 0 % '
    wording_part
    # The link adds just under 5 % to one row, and just over to the other.
    jq '.nodes[0].count = 5 | .updates = [{id: "all", size: "205MB", install: "2m"}, {id: "one", nodes: ["n1"], install: "100m"}]' \
        thin.json >close.json
    ends 0 forecast close.json --runs 10 --vary max_parallel_nodes=1..2
    want "close rows must share an engine: $(cat out)" grep -q 'simgrid)' out
else
    is '[.Engine, (.Text | test("SimGrid"))]' '["heap",true]'
fi

echo "wrong input"
refused OPTION=VALUES --vary max_failed_nodes
refused 'max_failed_nodes' --vary max_faild_nodes=0,1
refused 'soak=1m,1m: ' --vary soak=1m,1m
refused 'soak: .*"all"' --vary soak=all
refused '--vary: .*soak' --vary soak=1m,2m --vary soak=3m,4m
refused '--vary: .*`caucus campaign`' --vary soak=1m,2m --vary canary=0,1 --vary step=all
refused ' 64\b' --vary max_retries_per_node=0..99999999999
refused 'max_failed_nodes: .*0\.\.1' --vary max_failed_nodes=0..3
refused ' 100000\b' --vary canary=0,1 --require 'P(failed)<1e-6'
refused '"web".* db' --require 'P(down:web>1m)<1%'
expect_refusal 64 'site_aware_updating_order: ' forecast five.json --vary site_aware_updating_order=all
refused 'down:db>5m' --require 'P(down:db)<1%'

finish "forecast compares policies and checks requirements"
