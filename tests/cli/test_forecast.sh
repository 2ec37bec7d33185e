#!/bin/sh
# `caucus forecast`: what the next run will be like, in a dozen lines, and the same as JSON.
. tests/golden/rig.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
scenarios=$PWD/scenarios
cd "$tmp" || exit 1
mask_wording '/`caucus verify`/s/[0-9]+ /N /' # the number of faults changes with the core

# Nobody knows how often these nodes fail, so the worst moment of each is tried out: three of four
# votes are needed, and cora has two.
ends 0 capture --cib "$cluster" --corosync-conf "$corosync" --out shop.json
ends 0 forecast shop.json
record_wording "the forecast of a captured cluster" <out
for fact in '^Forecast .* 200 .* shop' '^Order  *anna, bert$' '^Duration .* 8m35s' '^ .* 3m43s' \
    '^Downtime .*shop .* 3m;.* pg .* 1m40s' '^Quorum [^0-9]* anna' '^Waits .* 1m4s .* anna, bert.* pg' \
    '^Fails  *cora: .*`caucus check`' '^Risk .*`--assume typical`' '^Worst case .* pg .* east' \
    '^ .* shop .* 2m18s .* anna .* bert' '^ .* anna, bert, cora, .*east, .*west' '^Searched .*`caucus verify`' \
    '^Based on .* 2m\b.* 1m\b' '^Note  *pg: .*--recover-limit'; do
    expect_match out "$fact"
done

# A role that runs on two of five nodes only has no place when both are out; quorum holds.
cat >two-places.json <<'END'
{"caucus": 1, "cluster": {"name": "five"}, "nodes": 5, "updates": [{"id": "kernel", "restart": true}],
 "roles": [{"name": "disk", "node": "node1"}],
 "placement": {
   "places": [{}, {"moved": ["disk=node2"]}, {"moved": ["disk="]}],
   "moves": [{"from": 0, "out": ["node1"], "to": 1}, {"from": 1, "out": ["node1", "node2"], "to": 2},
             {"from": 0, "out": ["node1", "node2"], "to": 2}, {"from": 1, "out": [], "to": 0},
             {"from": 1, "out": ["node2"], "to": 0}, {"from": 0, "out": ["node2"], "to": 0},
             {"from": 0, "out": ["node3"], "to": 0}, {"from": 0, "out": ["node4"], "to": 0},
             {"from": 0, "out": ["node5"], "to": 0}, {"from": 0, "out": [], "to": 0}]}}
END
ends 0 forecast two-places.json
expect_wording out '^Risk .*`--assume typical`'
expect_wording out -A 2 '^Worst case .*disk .* 2m8s .* node2 .* node1'
ends 0 forecast two-places.json --format json
want "the same for scripts" [ "$(jq -c '.Losses[1] | [.While, (.DownSeconds | round)]' out)" = '["node1",128]' ]
is 'any(.Losses[]; .QuorumLost)' false

# The worst case is that of verify, and the witness is among the faults.
cat >pair.json <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"witness": {"algorithm": "ffsplit"}}}, "nodes": 2,
 "roles": [{"name": "db", "node": "node1"}], "updates": [{"id": "kernel", "install": "10m", "restart": true}]}
END
ends 0 verify pair.json --faults 1 --fault-kinds crash --format json
longest=$(jq '.Cases[0].WithRun.DownSeconds' out)
ends 0 forecast pair.json --format json
expect_json_wording .Text 'node1, node2, .*witness'
want "a crash early in the installation costs all of it" [ "${longest%.*}" -ge 600 ]
expect_json_wording .Text '^Worst case .*db .* 10m'

# What earlier runs gave is told as such, and what they were too few for stays usual. The time of day
# is there where the run has one.
jq '.start = "2030-01-01T22:00:00Z" | .measured = {runs: 3, restarts: 6} | .updates[0].failure = 0.3 |
    .nodes[].boot = {empirical: ["40s", "50s", "60s"]}' shop.json >measured.json
export TZ=UTC
ends 0 forecast measured.json
expect_wording out '^Based on .* 3 .* 1m20s.* 1m\b'
expect_wording out '^Duration .* 7m[0-9]*s.* 22:00.* 22:0'
expect_match out '^Risk  *[0-9][0-9.]* %'
sed -n '/^Worst case/q; /^Risk/,$p' out >risk
expect_wording risk '^ [^%]*$' # what the risk leaves out
want "a dozen lines before the reasons and the worst case" [ "$(sed -E '/^(Stops|Time|Worst case) /,$d' out | wc -l)" -le 12 ]

# What bars the run is told, and that nothing then is at risk.
printf '%s' '{"caucus": 1, "cluster": {"name": "three"}, "updates": [{"id": "kernel", "restart": true}],
    "nodes": [{"name": "a"}, {"name": "b", "online": false}, {"name": "c", "online": false}]}' >barred.json
ends 0 forecast barred.json
expect_wording out '^Fails .*quorum'
want "no risk" [ "$(grep -c '^Risk' out)" = 0 ]

# Where a scenario says how often nodes fail, there are probabilities instead.
ends 0 forecast "$scenarios/a-bad-night.json"
expect_wording out '^Risk  *[0-9.]* % .*Failed'
expect_wording out '^  *[0-9.]* % ' # the other outcomes
want "a dozen lines at most" [ "$(sed -E '/^(Stops|Time|Worst case) /,$d' out | wc -l)" -le 12 ]

ends 0 forecast shop.json --format json --runs 50
# Since version 1.7, jq prints a number as it was written, unless it has computed with it.
jq -c '(.. | numbers) += 0 | .Cluster, .Runs, .Order, .NotDone, .DurationSeconds["0.5"] > 300, .Roles[0], .TightestQuorum,
    [.Losses[] | .QuorumLost], .Events.quorum_lost.Runs, .BasedOn.RestartSeconds,
    (.Courses | length), .Courses[0][-1] > 300, (.Text | test("^Forecast .* 50 "))' out >now
cat >want <<'END'
"shop"
50
["anna","bert"]
[{"Node":"cora","Error":"QuorumWouldBeLost"}]
true
{"Role":"shop","DownSeconds":11}
{"While":"anna","Out":["anna"],"Held":true,"Votes":3,"Needed":3}
[true,true,true]
0
120
20
true
true
END
want "the same as JSON" diff -u want now

ends 0 forecast "$scenarios/cases/three-at-once-in-racks.json"
expect_wording out '^Order  *a1, b1, c1, .* 1 .* 3\b'
expect_wording out '^Quorum .* 1 .* a1, b1, c1'

ends 0 forecast shop.json --nodes bert
want "options of a run count" grep -q '^Order      bert$' out
want "nodes that are left out do not fail: $(cat out)" [ "$(grep -c '^Fails' out)" -eq 0 ]
ends 0 forecast "$scenarios/cases/window-closes.json"
want "nor do those whose turn never comes" grep -q '^Skipped    node3: ' out
ends 0 forecast "$scenarios/kernel-on-trial.json"
expect_wording out '^Fails  *node1: .*kernel' # the others are skipped for the same reason
ends 2 simulate "$scenarios/testbed/real-12-unmovable.json" --engine heap --out stuck
expect_wording out '^Cause  *node.: .*licence'
ends 0 report stuck --format csv --table states
want "a node that is never drained is never out" [ "$(grep ^node2, out | cut -d , -f 8 | sort -u)" = false ]

# With windows, a node is begun only if the wait for its replica fits in as well.
turn() {
    jq --arg span "$1" '.roles[0, 1].catch_up = $span' "$scenarios/campaigns/guard/cluster.json" >replica.json
    ends 0 forecast replica.json --runs 10 --window 'Sat 02:00-06:00' --format json
    jq '.TurnSeconds.node2 | round' out
}
quick=$(turn 20s) slow=$(turn 620s)
want "a turn takes 600 s longer: $quick, $slow" [ $((slow - quick)) -eq 600 ]

# A crash that is repaired before the first window is no harm of the run. One in the window is.
quorum_lost() {
    jq -n --arg at "$1" '{caucus: 1, start: "2030-01-01T00:00:00Z", cluster: {name: "c"}, nodes: 3, updates: [{id: "app"}],
        roles: [{name: "web", node: "node1"}],
        faults: [{kind: "crash", nodes: ["node1", "node2"], at: $at, repair: "10m"}]}' >early.json
    ends 0 forecast early.json --runs 10 --window 'Thu 00:00-04:00 UTC' --format json
    is .Events.quorum_lost.Probability "$2"
}
quorum_lost 1d 0
quorum_lost 2d10s 1

echo '{"caucus": 1, "cluster": {"name": "c", "quorum": {"auto_tie_breaker": true}}, "nodes": 4,
    "updates": [{"id": "kernel", "restart": true}]}' >tie.json
ends 0 forecast tie.json --runs 10 --max-parallel-nodes 2
expect_wording out '^Quorum .*tie-breaker'

ends 64 forecast
ends 64 forecast shop.json --runs 9
ends 65 forecast missing.json
finish "the forecast says what the next run will be like"
