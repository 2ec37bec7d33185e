#!/bin/sh
# `caucus forecast`: what the next run will be like, in a dozen lines, and the same as JSON.
. tests/golden/rig.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
scenarios=$PWD/scenarios
cd "$tmp" || exit 1

# Nobody knows how often these nodes fail, so the worst moment of each is tried out: three of four
# votes are needed, and cora has two.
ends 0 capture --cib "$cluster" --corosync-conf "$corosync" --out shop.json
ends 0 forecast shop.json
cat >want <<'END'
Forecast   from 200 simulated runs of cluster shop
Order      anna, bert
Duration   about 6m35s
           plus at most 4m21s: some operations were never measured, so only their timeout is known
Downtime   shop unknown, at most 2m40s; pg unknown, at most 1m40s
Quorum     holds, with no spare vote while anna is out
Waits      the run waits up to 5s at each of anna, bert, until all instances of pg are ready again
Fails      cora: the cluster would lose quorum without this node; `caucus check` shows which votes are missing
Risk       how often your nodes fail is not known; add `--assume typical` for example rates
Worst case with or without a run, quorum is still lost at the end and pg is still down at the end if site east loses power permanently
           quorum is lost for 1m34s and shop is down for 2m10s if anna hangs permanently while bert restarts
           quorum can be lost if one of these fails during the run: anna, bert, cora, site east, site west
           N permanent faults of nodes and of any sites or witness were tried; `caucus verify` also tries bad updates, short faults and pairs
Based on   usual durations (restart 2m, update 1m); no earlier run of this cluster is on record
Note       pg: how long a replica takes to catch up is not known; the run waits for that; the timeout is --recover-limit
END
sed -i 's/[0-9]* permanent faults/N permanent faults/' out
want "the forecast of a captured cluster" diff -u want out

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
sed -n 's/[0-9]* permanent faults/N permanent faults/; /^Risk/,/N permanent/p' out >risk
cat >want <<'END'
Risk       how often your nodes fail is not known; add `--assume typical` for example rates
Worst case disk is down for 2m8s if node2 loses power permanently while node1 restarts
           quorum holds after each fault
           N permanent faults of nodes and of any sites or witness were tried; `caucus verify` also tries bad updates, short faults and pairs
END
want "a role without a place" diff -u want risk
ends 0 forecast two-places.json --format json
want "the same for scripts" [ "$(jq -c '.Losses[1] | [.While, (.DownSeconds | round)]' out)" = '["node1",128]' ]

# The worst case is that of verify, and the witness is among the faults.
cat >pair.json <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"witness": {"algorithm": "ffsplit"}}}, "nodes": 2,
 "roles": [{"name": "db", "node": "node1"}], "updates": [{"id": "kernel", "install": "10m", "restart": true}]}
END
ends 0 verify pair.json --faults 1 --fault-kinds crash --format json
longest=$(jq '.Cases[0].WithRun.DownSeconds' out)
ends 0 forecast pair.json --format json
want "the witness" grep -q 'quorum can be lost if one of these fails during the run: node1, node2, the witness' out
want "a crash early in the installation costs all of it" [ "${longest%.*}" -ge 600 ]
want "the same worst case as verify" jq -e '.Text | test("Worst case db is down for 10m")' out >/dev/null

# What earlier runs gave is told as such, and what they were too few for stays usual. The time of day
# is there where the run has one.
jq '.start = "2030-01-01T22:00:00Z" | .measured = {runs: 3, restarts: 6} | .updates[0].failure = 0.3 |
    .nodes[].boot = {empirical: ["40s", "50s", "60s"]}' shop.json >measured.json
export TZ=UTC
ends 0 forecast measured.json
want "measured durations" grep -q '^Based on   3 earlier runs of this cluster (restart 1m20s) and usual durations (update 1m)$' out
want "the expected end" grep -q '^Duration   about 5m[0-9]*s, 90th percentile .*; started at 22:00, it ends at 22:0' out
want "failing updates" grep -Eq '^Risk       [0-9.]+ % chance that ' out
want "what the risk leaves out" grep -q '^           crashes are not included$' out
want "a dozen lines, and the worst case" [ "$(sed '/^Worst case/,$d' out | wc -l)" -le 12 ]

# What bars the run is told, and that nothing then is at risk.
printf '%s' '{"caucus": 1, "cluster": {"name": "three"}, "updates": [{"id": "kernel", "restart": true}],
    "nodes": [{"name": "a"}, {"name": "b", "online": false}, {"name": "c", "online": false}]}' >barred.json
ends 0 forecast barred.json
want "what bars the run" grep -q '^Fails      the run: the cluster has no quorum;' out
want "no risk" [ "$(grep -c '^Risk' out)" = 0 ]

# Where a scenario says how often nodes fail, there are probabilities instead.
ends 0 forecast "$scenarios/a-bad-night.json"
want "risks in numbers" grep -q '^Risk       [0-9.]* % chance that the run ends as Failed' out
want "each outcome has its risk" grep -q '^ *[0-9.]* % chance that the run finishes, but some nodes fail$' out
want "a dozen lines at most" [ "$(sed '/^Worst case/,$d' out | wc -l)" -le 12 ]

ends 0 forecast shop.json --format json --runs 50
jq -c '.Cluster, .Runs, .Order, .NotDone, .DurationSeconds["0.5"] > 300, .Roles[0], .TightestQuorum,
    [.Losses[] | .QuorumLost], .Events.quorum_lost.Runs, .BasedOn.RestartSeconds,
    (.Courses | length), .Courses[0][-1] > 300, (.Text | startswith("Forecast   from 50"))' out >now
cat >want <<'END'
"shop"
50
["anna","bert"]
[{"Node":"cora","Error":"QuorumWouldBeLost"}]
true
{"Role":"shop","DownSeconds":10}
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
want "nodes that are out together" grep -q '^Order      a1, b1, c1, .* and 1 more; up to 3 at the same time$' out
want "and that quorum does without them" grep -q '^Quorum     holds, with 1 spare vote while a1, b1, c1 are out$' out

ends 0 forecast shop.json --nodes bert
want "options of a run count" grep -q '^Order      bert$' out
want "nodes that are left out do not fail: $(cat out)" [ "$(grep -c '^Fails' out)" -eq 0 ]
ends 0 forecast "$scenarios/cases/window-closes.json"
want "nor do those whose turn never comes" grep -q '^Skipped    node3: ' out
ends 0 forecast "$scenarios/kernel-on-trial.json"
want "not even for the reason that another one fails for" grep -q '^Fails      node1: a new kernel' out
ends 2 simulate "$scenarios/testbed/real-12-unmovable.json" --engine heap --out stuck
want "the summary names the role" grep -q "^Cause  *node.: service licence would stop" out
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

ends 64 forecast
ends 64 forecast shop.json --runs 9
ends 65 forecast missing.json
finish "the forecast says what the next run will be like"
