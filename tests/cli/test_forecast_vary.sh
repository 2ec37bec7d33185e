#!/bin/sh
# --vary, --require and --out of `caucus forecast` and `caucus verify`: tables that can be worked out by hand.
. tests/golden/rig.sh
scenarios=$PWD/scenarios
cd "$tmp" || exit 1

first() { want "the first line must match '$1', is: $(head -n 1 out)" [ "$(head -n 1 out | grep -c -e "$1")" = 1 ]; }
refused() { # MESSAGE ARGUMENT...
    message=$1
    shift
    ends 64 forecast "$scenarios/cases/which-site-first.json" "$@"
    want "$*: must print '$message': $(cat err)" grep -qF -e "$message" err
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
is .Choice 2
ends 0 forecast "$scenarios/cases/which-max-failed-nodes.json" --vary max_failed_nodes=0..3 --max-failed-nodes 3 --runs 20
first '^Keep max_failed_nodes=3: .*; it ties with max_failed_nodes=[0-9][.] More --runs may change the choice[.]$'
ends 0 forecast "$scenarios/shop.json" --vary max_failed_nodes=0,1 --runs 10
first '^Keep max_failed_nodes=1: more runs finish than with max_failed_nodes=0 (100 % against 0 %)[.]'

echo "only the named option varies, and the flags reproduce the row"
jq '.nodes = 9 | .updates[0].restart = true | del(.scripts, .policy, .expect) |
    .faults = [{kind: "no_return", at: "0s", nodes: ["node1", "node2", "node3", "node4"]}]' \
    "$scenarios/cases/which-max-failed-nodes.json" >lost.json
ends 0 forecast lost.json --vary max_failed_nodes=2,3 --runs 10 --format json
is '[.Rows[].NodesLost]' '[2,2]'
is '.Text | test("at most 1 node may fail to come back")' true
# shellcheck disable=SC2046 # several words
ends 1 simulate lost.json $(jq -r '.Rows[1].Flags' out)
want "two nodes must be lost: $(cat out)" [ "$(grep -c '^node. .* RebootTimeout' out)" = 2 ]
ends 0 forecast lost.json --vary MaxFailedNodes=3,2 --vary max-lost-nodes=0..2 --soak 1m --runs 10 --format json
is '[.Rows[] | [.Options[], .NodesLost] | join(" ")]' '["3 0 1","3 1 2","3 2 3","2 0 1","2 1 2","2 2 3"]'
is '.Rows[.Choice].Flags' '"--soak 1m --max-failed-nodes 3 --max-lost-nodes 0"'
is '.Text | test("Choose max_failed_nodes=3 and max_lost_nodes=0: fewer nodes are lost than with max_lost_nodes=1 ")' true

ends 1 simulate lost.json --max-failed-nodes 3
want "the flag alone must say what else it does: $(cat err)" grep -q 'also raises max_lost_nodes from 1 to 3' err
ends 1 simulate lost.json --max-failed-nodes 3 --max-lost-nodes 1
want "no note: $(cat err)" [ ! -s err ]
jq '.policy.max_lost_nodes = 0' lost.json >pinned.json
ends 0 forecast pinned.json --vary max_failed_nodes=2,3 --runs 10 --format json
is '.Rows[0].Flags' '"--max-failed-nodes 2 --max-lost-nodes 0"'

echo "verify: of five nodes, two at once leave no vote for a crash, whichever node it strikes"
jq 'del(.faults) | .nodes = 5' lost.json >five.json
ends 0 verify five.json --vary max_parallel_nodes=1,2 --fault-kinds crash --require quorum --format json --out page
is '[.Faults, .Choice, (.Rows[] | .QuorumLost, .Verdict)]' '[5,0,0,"PASS",1,"FAIL"]'
want "the page has the answer and the rows" [ "$(grep -c 'Keep max_parallel_nodes=1\|<th scope="row">' page/index.html)" = 3 ]
want "the JSON is kept" cmp out page/comparison.json
ends 1 verify five.json --vary max_parallel_nodes=1,2 --fault-kinds crash --require quorum --faults 2 --budget 2000
first '^No row meets the requirements'
ends 0 verify "$scenarios/cases/which-site-first.json" --vary site_aware_updating_order=all --fault-kinds stop --format json
is '[.Choice, (.Rows[] | .DowntimeSeconds, .NodesUnpatched)]' '[1,60,2,30,2]'
ends 0 verify five.json --fault-kinds crash --budget 2000 --format json
is '.WorstCase | test("; after two faults, quorum is lost")' true
ends 64 verify five.json --vary soak=1m,2m --shard 1/2 --out part

echo "the page shows names as text"
jq '.roles[0].service = "<i>db" | del(.expect)' "$scenarios/cases/which-site-first.json" >names.json
ends 0 forecast names.json --vary site_aware_updating_order=all --runs 10 --out names
ends 0 forecast names.json --runs 10 --out single
want "no markup from the scenario" [ "$(cat names/index.html single/index.html | grep -c '<i>')" = 0 ]
want "the service is named" grep -q '<dt>Downtime *</dt><dd>&lt;i&gt;db for ' single/index.html
want "a bar only where the rows differ" [ "$(grep -o 'class="bar"' names/index.html | wc -l)" = 3 ]
ends 65 forecast names.json --out .

echo "the choice, the chart, the measures that differ, and a sentence with the others"
want "only downtime has a column" [ "$(grep -o 'scope="col" class="n">[^<]*' names/index.html | cut -d '>' -f 2)" = 'Worst downtime' ]
want "the others keep their figures" grep -q '^<p>About equal in all rows: .*run finishes (100 %), .*quorum lost (0 %)' names/index.html
! command -v gnuplot >/dev/null || want "the chart comes before the table" \
    [ "$(grep -Eo '"outcome |<figure|<table|<dl' names/index.html | head -n 4 | tr -d '"<' | xargs)" = 'outcome figure table dl' ]

echo "downtime is that of all runs: db cannot move, so it waits for 11 minutes and a boot of 1 or 11"
jq '.roles[0].nodes = ["lon1"] | .policy.may_stop = ["db"] | .node_defaults.boot = {empirical: ["1m", "11m"]}' \
    "$scenarios/cases/which-site-first.json" >varies.json
for seed in 1 2 3; do
    ends 0 forecast varies.json --seed $seed
    want "seed $seed: $(cat out)" grep -qx 'Downtime   db for 12m to 22m' out
done

echo "speed is not bought with the last spare vote; a requirement comes first"
ends 0 forecast five.json --vary max_parallel_nodes=1,2 --runs 30
first '^Keep max_parallel_nodes=1: there is less time without a spare vote than with max_parallel_nodes=2 '
ends 0 forecast five.json --vary max_parallel_nodes=1,2 --runs 30 --require 'P(longer:45 min) <= 20 %'
first '^Choose max_parallel_nodes=2: only this meets the requirements[.] But with max_parallel_nodes=1, there is less time without a spare '
ends 1 forecast five.json --vary max_parallel_nodes=1,2 --runs 30 --require 'P(longer:1m)<20%'
first '^No row meets the requirements[.] '
ends 0 forecast five.json --vary max_retries_per_node=1-2 --runs 10
first '^max_retries_per_node makes no difference here: no node fails in any run'
want "the rows of a tie have figures too" [ "$(grep -c '^[* ] [12] .* 100 %' out)" -eq 2 ]
ends 0 forecast five.json --vary max_parallel_nodes=1,2 --window '00:00-00:50 UTC' --runs 10 --format json
is '[.Rows[].FitsWindow]' '[0,1]'

echo "fitting the window outweighs a second move of the database; a twentieth of a node does not outweigh aborts"
jq 'del(.faults)' "$scenarios/six-nodes.json" >calm.json
ends 0 forecast calm.json --vary max_parallel_nodes=1,2 --window 'Sat 22:00-00:45 UTC' --runs 100
first '^Choose max_parallel_nodes=2: more runs fit into one window .* But with max_parallel_nodes=1, there is less downtime'
jq '.nodes = 9 | .faults = [{kind: "no_return", probability: 0.05}]' lost.json >some-lost.json
ends 0 forecast some-lost.json --vary max_lost_nodes=0,2 --runs 1000
first '^Choose max_lost_nodes=2: fewer nodes stay unpatched'

echo "long runs differ too, and aborting sooner is not faster"
ends 0 forecast five.json --vary 'window=Sat,Sun 00:00-00:20 UTC; Sun 00:00-00:20 UTC' --turn-time 15m --runs 10
first '^Keep window=default: .* the best is window=Sat,Sun 00:00-00:20 UTC: nodes stay unpatched for fewer days than with window=Sun '
jq '.nodes = 12' five.json >twelve.json
ends 0 forecast twelve.json --vary max_parallel_nodes=1,2 --window 'Sun 00:00-00:20 UTC' --turn-time 15m --runs 10
first '^Choose max_parallel_nodes=2: nodes stay unpatched for fewer days'
ends 0 forecast "$scenarios/cases/which-max-failed-nodes.json" --vary max_retries_per_node=0,5 --runs 10
first '^Most runs are aborted in every row; .* makes no difference'

echo "aborting is safer only where it prevents the harm: with 0, the run is over before the crashes"
jq '.faults = [{kind: "crash", at: "15m", nodes: ["node1", "node2", "node3"], repair: "1m"}]' \
    "$scenarios/cases/which-max-failed-nodes.json" >late.json
ends 0 forecast late.json --vary max_failed_nodes=0,3 --runs 10 --format json
is '[.Rows[] | .QuorumLost, .Finishes]' '[0,0,1,1]'
is .Choice 0
ends 0 forecast some-lost.json --vary stop_after=30m,9h --max-failed-nodes 8 --runs 500
first 'the best is stop_after=9h: .* But with stop_after=30m, fewer nodes are lost'
ends 0 forecast five.json --window 'daily 22:00-02:00 UTC' --runs 10
want "a window that is half over must be named: $(cat out)" grep -q '^Note  .*inside a window, with 2h of it left' out

echo "a crash that has nothing to do with the run loses no node"
jq '.faults = [{kind: "crash", at: "20m", nodes: ["node1"]}]' five.json >crash.json
ends 0 forecast crash.json --vary soak=0s,1m --runs 10 --format json
is '[.Rows[].NodesLost]' '[0,0]'

echo "a difference that chance explains decides nothing"
jq '.updates[0].failure = 0.3' five.json >flaky.json
ends 0 forecast flaky.json --vary max_retries_per_node=1,2 --runs 10 --seed 5 --format json
is '[.Rows[0].NodesUnpatched > .Rows[1].NodesUnpatched, (.Text | test("makes no difference.*More --runs"))]' '[true,true]'
is '.Text | test("Nodes unpatched")' true # but it is not called equal
ends 0 forecast flaky.json --vary max_retries_per_node=1,2 --runs 1000 --seed 5
first '^Keep max_retries_per_node=3: .* the best is max_retries_per_node=2: fewer nodes stay unpatched'

ends 0 forecast flaky.json --max-retries-per-node 0 --max-failed-nodes 4
want "what fails by chance is a risk, not a fact: $(cat out)" [ "$(grep -c '^Fails' out) $(grep -c '^Risk' out)" = '0 1' ]

echo "a service that is always down longer does not hide that the database moves twice"
ends 0 forecast "$scenarios/six-nodes.json" --vary site_aware_updating_order=all --runs 50
first '^Keep site_aware_updating_order=default: .* the best is site_aware_updating_order=leeds,london: there is less downtime in total'

echo "an aborted run never fits; downtime can be required"
ends 1 forecast lost.json --require 'P(longer:4h)<10%' --runs 20
first '^P(longer:4h)<10%: FAIL: 20 of 20 runs do not finish in time (20 are aborted)'
want "nor has it a duration: $(cat out)" grep -q '^Duration   100 % of the runs are aborted, typically after ' out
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
want "the risk must be named: $(cat out)" grep -q '% chance that the run finishes, but some nodes fail' out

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
    is '[.Engine, (.Text | test("2 needed; 0 % of the runs finish within the first"))]' '["simgrid",true]'
    # The link adds just under 5 % to one row, and just over to the other.
    jq '.nodes[0].count = 5 | .updates = [{id: "all", size: "205MB", install: "2m"}, {id: "one", nodes: ["n1"], install: "100m"}]' \
        thin.json >close.json
    ends 0 forecast close.json --runs 10 --vary max_parallel_nodes=1..2
    want "close rows must share an engine: $(cat out)" grep -q 'simgrid)' out
else
    is '[.Engine, (.Text | test("SimGrid is not available"))]' '["heap",true]'
fi

echo "wrong input"
refused 'must be OPTION=VALUES' --vary max_failed_nodes
refused 'max_failed_nodes' --vary max_faild_nodes=0,1
refused 'at least two values' --vary soak=1m,1m
refused '"all" would be too many' --vary soak=all
refused 'is given twice' --vary soak=1m,2m --vary soak=3m,4m
refused 'at most two options' --vary soak=1m,2m --vary canary=0,1 --vary step=all
refused 'limit of 64 rows' --vary max_retries_per_node=0..99999999999
refused 'max_failed_nodes: must be 0..1' --vary max_failed_nodes=0..3
refused 'the limit is 100000' --vary canary=0,1 --require 'P(failed)<1e-6'
refused 'there is no service "web"; the cluster has db' --require 'P(down:web>1m)<1%'
ends 64 forecast five.json --vary site_aware_updating_order=all
want "no sites: $(cat err)" grep -q 'only one site' err
refused 'needs a limit' --require 'P(down:db)<1%'

finish "forecast compares policies and checks requirements"
