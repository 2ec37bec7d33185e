#!/bin/sh
# `caucus verify` as an administrator and a pipeline use it. The figures are worked out by hand.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
top=$PWD
cd "$tmp" || exit 1

# has WHAT FILTER: the JSON answer satisfies the filter.
has() {
    want "$1: $(cat out)" jq -e "$2" out >/dev/null
}
# says WHAT PATTERN: the text has it, wherever its lines are broken.
says() {
    tr -s '\n ' '  ' <out >flat
    want "$1: $(cat out)" grep -Eq -- "$2" flat
}

# A restart keeps a node's vote away for 100 s, and a drain moves db in 10 s.
cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "three"}, "nodes": 3,
 "node_defaults": {"shutdown": "10s", "boot": "88s", "startup": "0s"},
 "roles": [{"name": "db", "node": "node1", "stop": "4s", "start": "6s"}],
 "updates": [{"id": "kernel", "install": "1m", "restart": true, "failure": 0.5}],
 "faults": [{"kind": "crash", "nodes": ["node3"], "at": "1s"}]}
END
jq '.nodes = 5 | .cluster.name = "five" | .faults = [] | .updates[0].failure = 0' three.json >five.json

ends 0 verify three.json --faults 1 --format json --out found
has "the scenario's own faults are left out" \
    '.NoFault.Status == "Succeeded" and .Covered.ScenarioFaultsLeftOut'
has "the worst is a second node that fails during a restart" '.Cases[0] | .Harm == "QuorumLost" and
    .Faults[0].Target != .Faults[0].While and (.WithRun.NoQuorumSeconds - 100 | fabs) < 3 and
    .WithoutRun.NoQuorumSeconds == 0 and (.Remedy | test("witness"))'
has "the danger lasts for three restarts" '(.Cases[0].DangerSeconds - 300 | fabs) < 15'
has "every placement is counted once" '.Covered.Singles | .All and .Tried == ([.ByHarm[]] | add)'
has "no pairs were asked for" '.Covered | has("Pairs") | not'
want "the directory has the same answer" cmp -s out found/verify.json
for file in $(jq -r '.Cases[].File' out); do
    ends 0 scenario test "found/$file"
done
want "a fault follows a node's state, so that a testbed can play it" \
    [ "$(jq -r '.faults[0].when.state' found/case-01.json)" != null ]
ends 0 simulate found/case-01.json --engine heap --out replay
want "its replay loses quorum" grep -q quorum_lost replay/world.ndjson
want "and has one fault" [ "$(jq '.faults | length' found/case-01.json)" -eq 1 ]

ends 0 verify three.json --budget 600 --jobs 1
says "the first line is the answer" '^Worst case after one fault, quorum is lost for 1m[34][0-9]s and db is'
says "what was covered" 'Covered all [0-9,]+ single faults: .* A sample of [0-9]+ of [0-9,]+ pairs'
want "it fits a page" [ "$(wc -l <out)" -le 60 ]
want "it promises nothing" [ "$(grep -ci safe out)" -eq 0 ]
mv out one
ends 0 verify three.json --budget 600 --jobs 3
want "the answer does not depend on the processes" diff -u one out

# Five nodes survive one fault, unless two of them restart at once.
ends 0 verify five.json --faults 1 --fault-kinds crash --require 'quorum survives any one fault' \
    --require 'no single fault takes db down for more than 2 minutes' --require 'out<=1'
says "nothing but failovers" ' Worst case no single fault adds more than a failover'
want "three requirements pass" [ "$(grep -c ': PASS: ' out)" -eq 3 ]
ends 1 verify five.json --faults 1 --fault-kinds crash --require quorum --max-parallel-nodes 2
says "the failure" 'quorum: FAIL: quorum is lost'
says "the remedy is the option" 'Remedy: .--min-spare-votes 1. avoids this loss of quorum'
says "the table" 'Case Fault Effect Without a run Possible 1 node. loses power.* quorum lost.* quorum holds.* [0-9ms]+ of'

# No requirement finds a longer outage than the worst case has.
ends 1 verify "$top/scenarios/two-sites.json" --faults 1 --fault-kinds site_power --max-parallel-nodes 1 \
    --require 'down:db<=1s' --format json
has "the same figure" '(.Cases[0].WithRun.DownSeconds - .Requirements[0].WorstSeconds | fabs) < 1'

# Requirements apply to pairs only where --faults says so.
ends 0 verify five.json --budget 2000 --fault-kinds crash --require quorum
says "pairs are shown all the same" 'after two faults, .*quorum is lost'
ends 1 verify five.json --faults 2 --budget 2000 --fault-kinds crash --require quorum --format json \
    --require 'quorum survives any one fault'
has "a sentence about one fault stays that" '.Requirements[1] | .Holds and .Faults == 1'
has "the scenario comes with the answer" '.Requirements[0] | (.Holds | not) and
    (.Case.Scenario.faults | length) == 2'
ends 1 verify five.json --faults 1 --fault-kinds crash --require 'down:db<15s' --out found
says "the file of the failure" 'down:db<15s: FAIL: db is down for [0-9]+s if .*\[case-0[0-9].json\]'
want "the earlier cases are gone" [ "$(find found -name 'case-*' | wc -l)" -eq \
    "$(jq '[.Cases[], .Requirements[].Case] | length' found/verify.json)" ]

# Two equal sites: the loss of either costs quorum whatever the run does, until there is a witness.
jq '.sites = [{name: "east"}, {name: "west"}] |
    .nodes = [range(4) | {name: "node\(. + 1)", site: (["east", "west"][. % 2])}]' five.json >sites.json
ends 0 verify sites.json --faults 1 --fault-kinds site_power,site_link
says "not the run's fault" '^Worst case after one fault, with or without a run, quorum is still lost at the end'
says "its remedy" 'whole run .* May help .not simulated.: a witness'
jq '.cluster.quorum.witness = {algorithm: "ffsplit"}' sites.json >witness.json
ends 0 verify witness.json --faults 1 --fault-kinds site_power --format json
has "with a witness only the run makes it dangerous" '[.Cases[].Harm] | index("QuorumLost") and
    (index("QuorumLostAnyway") | not)'
jq '.cluster.quorum.witness.site = "east"' witness.json >beside.json
ends 0 verify beside.json --faults 1 --fault-kinds site_power --format json
has "a witness goes down with its site" \
    '.Cases[] | select(.Harm == "QuorumLostAnyway") | .Faults[0].Target == "east"'

# A coordinator without a successor leaves its node in standby; each kind of successor finishes.
ends 0 verify three.json --faults 1 --fault-kinds coordinator_death --format json
has "only the dead coordinator leaves a node behind" \
    '[.Cases[] | select(.Harm == "NodesLeftOut") | .Faults[0].Successor] == [null]'
has "at one of six deaths at most" '.Covered.Singles | .ByHarm.NodesLeftOut * 6 <= .Tried'

# One duration outlasts each timeout; in a large cluster, one outlasts all.
ends 0 verify three.json --faults 1 --fault-kinds coordinator_cut --reboot-timeout-minutes 8 --format json
has "durations" '.Covered.DurationSeconds == [30, 180, 660, 1200, 2280, 4560, null]'
jq '.nodes = 9' five.json >nine.json
ends 0 verify nine.json --faults 1 --fault-kinds coordinator_cut --format json
has "fewer durations" '.Covered.DurationSeconds == [30, 4560, null]'

# An update for one node does not stand for one that reaches all.
jq '.updates = [{id: "one", nodes: ["node1"]}, {id: "all", restart: true, nodes: [range(5) | "node\(. + 1)"]}]' \
    five.json >two.json
ends 1 verify two.json --faults 1 --fault-kinds update_breaks --drain-only-for-restart --require 'down<=1m'
says "the second update" 'db is still down at the end if the update "all" breaks db'

# What is wrong without any fault comes first.
jq '.nodes = 2' five.json >pair.json
ends 0 verify pair.json --faults 1 --fault-kinds stop
says "a run that fails anyway" '^Worst case even without a fault, the run does not succeed'
jq 'del(.updates)' five.json >nothing.json
ends 0 verify nothing.json --faults 1 --fault-kinds stop
says "a scenario without updates" '^Worst case the run has nothing to update'
jq '.updates[1].breaks = ["db"]' two.json >broken.json
ends 0 verify broken.json --faults 1 --fault-kinds stop --drain-only-for-restart
says "an outage without a fault" '^Worst case even without a fault, db is still down at the end'

# Nobody would continue a paused run.
ends 0 verify five.json --faults 1 --fault-kinds no_return --step --format json
has "the run ends" '.NoFault.Status == "Succeeded"'

# A run may work for as long as in `caucus simulate`, 30 days. Beyond that it counts as a defect.
ends 0 verify three.json --faults 1 --fault-kinds no_return --soak 3d
ends 70 verify three.json --faults 1 --fault-kinds no_return --soak 11d --require 'out<=0' --format json
has "the defect and its scenario" '.Defects[0] | (.Violation | test("L1")) and .Scenario.caucus == 1'

# A small space is covered whole.
ends 0 verify three.json --fault-kinds no_return,update_fails
says "all pairs of five faults" 'all 5 single faults.* All 10 pairs'

ends 64 verify
ends 64 verify three.json five.json
ends 64 verify three.json --faults 4
ends 64 verify three.json --fault-kinds crash,meteor
want "the kinds are listed" grep -q '"meteor" must be one of crash, hang' err
ends 64 verify three.json --fault-kinds witness_lost
ends 64 verify three.json --require 'down:web<=2m'
want "the services are listed" grep -q 'there is no service "web"; the cluster has db$' err
ends 64 verify three.json --require 'down:db<=2'
jq '.roles = [{name: "a", node: "node1", parent: "g"}, {name: "b", node: "node2", parent: "g"}]' five.json >group.json
ends 64 verify group.json --require 'down:g<=2m'
ends 64 verify three.json --require 'fast'
ends 65 verify missing.json
ends 65 verify three.json --max-parallel-nodes 9
ends 65 verify three.json --out replay
want "a directory of other files is left alone" [ ! -e replay/verify.json ]
finish "verify finds the worst cases, and says what it covered"
