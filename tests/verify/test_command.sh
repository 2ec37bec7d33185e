#!/bin/sh
# `caucus verify` as an administrator and a pipeline use it. The figures are worked out by hand.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
top=$PWD
cd "$tmp" || exit 1
mask_wording '/^Covered/s/[0-9][0-9,]+ /N /g' # these counts change with the core

# A restart keeps a node's vote away for 100 s, and a drain moves db in 10 s.
cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "three", "detection": "2.2s"}, "nodes": 3,
 "node_defaults": {"shutdown": "10s", "boot": "88s", "startup": "0s"},
 "roles": [{"name": "db", "node": "node1", "stop": "4s", "start": "6s"}],
 "updates": [{"id": "kernel", "install": "1m", "restart": true, "failure": 0.5}],
 "faults": [{"kind": "crash", "nodes": ["node3"], "at": "1s"}]}
END
jq '.nodes = 5 | .cluster.name = "five" | .faults = [] | .updates[0].failure = 0' three.json >five.json

ends 0 verify three.json --faults 1 --format json --out found
# the scenario's own faults are left out
expect_json out '.NoFault.Status == "Succeeded" and .Covered.ScenarioFaultsLeftOut'
# the worst is a second node that fails during a restart
expect_json out '.Cases[0] | .Harm == "QuorumLost" and
    .Faults[0].Target != .Faults[0].While and (.WithRun.NoQuorumSeconds - 100 | fabs) < 3 and
    .WithoutRun.NoQuorumSeconds == 0 and (.Remedy | test("witness"))'
# the danger lasts for three restarts
expect_json out '(.Cases[0].DangerSeconds - 300 | fabs) < 15'
# every placement is counted once
expect_json out '.Covered.Singles | .All and .Tried == ([.ByHarm[]] | add)'
# no pairs were asked for
expect_json out '.Covered | has("Pairs") | not'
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
head -n 1 out >first
expect_wording first '^Worst case .*1m[34][0-9]s.* db '
unwrap out >fields
expect_wording fields '^Covered'
want "it fits a page" [ "$(wc -l <out)" -le 60 ]
want "it promises nothing" [ "$(grep -ci safe out)" -eq 0 ]
mv out one
ends 0 verify three.json --budget 600 --jobs 3
want "the answer does not depend on the processes" diff -u one out

# Five nodes survive one fault, unless two of them restart at once.
ends 0 verify five.json --faults 1 --fault-kinds crash --require 'quorum survives any one fault' \
    --require 'no single fault takes db down for more than 2 minutes' --require 'out<=1'
expect_wording out '^Worst case'
want "three requirements pass" [ "$(grep -c ': PASS: ' out)" -eq 3 ]
ends 1 verify five.json --faults 1 --fault-kinds crash --require quorum --max-parallel-nodes 2
expect_wording out '^quorum: FAIL: '
expect_wording out -e '--min-spare-votes 1'
expect_wording out -A 1 '^Case  '

# No requirement finds a longer outage than the worst case has.
ends 1 verify "$top/scenarios/two-sites.json" --faults 1 --fault-kinds site_power --max-parallel-nodes 1 \
    --require 'down:db<=1s' --format json
# the same figure
expect_json out '(.Cases[0].WithRun.DownSeconds - .Requirements[0].WorstSeconds | fabs) < 1'

# Requirements apply to pairs only where --faults says so.
ends 0 verify five.json --budget 2000 --fault-kinds crash --require quorum
expect_wording out '^Worst case'
ends 1 verify five.json --faults 2 --budget 2000 --fault-kinds crash --require quorum --format json \
    --require 'quorum survives any one fault'
# a sentence about one fault stays that
expect_json out '.Requirements[1] | .Holds and .Faults == 1'
# the scenario comes with the answer
expect_json out '.Requirements[0] | (.Holds | not) and
    (.Case.Scenario.faults | length) == 2'
ends 1 verify five.json --faults 1 --fault-kinds crash --require 'down:db<15s' --out found
expect_wording out '^down:db<15s: FAIL: .*\[case-0[0-9].json\]'
want "the earlier cases are gone" [ "$(find found -name 'case-*' ! -name case-00.json | wc -l)" -eq \
    "$(jq '[.Cases[], .Requirements[].Case] | length' found/verify.json)" ]

# Two equal sites: the loss of either costs quorum whatever the run does, until there is a witness.
jq '.sites = [{name: "east"}, {name: "west"}] |
    .nodes = [range(4) | {name: "node\(. + 1)", site: (["east", "west"][. % 2])}]' five.json >sites.json
ends 0 verify sites.json --faults 1 --fault-kinds site_power,site_link
expect_wording out '^Worst case'
expect_wording out -A 1 '^Case  '
expect_wording out witness
jq '.cluster.quorum.witness = {algorithm: "ffsplit"}' sites.json >witness.json
ends 0 verify witness.json --faults 1 --fault-kinds site_power --format json
# with a witness only the run makes it dangerous
expect_json out '[.Cases[].Harm] | index("QuorumLost") and
    (index("QuorumLostAnyway") | not)'
jq '.cluster.quorum.witness.site = "east"' witness.json >beside.json
ends 0 verify beside.json --faults 1 --fault-kinds site_power --format json
# a witness goes down with its site
expect_json out '.Cases[] | select(.Harm == "QuorumLostAnyway") | .Faults[0].Target == "east"'

# A coordinator without a successor leaves its node in standby; each kind of successor finishes.
ends 0 verify three.json --faults 1 --fault-kinds coordinator_death --format json
# only the dead coordinator leaves a node behind
expect_json out '[.Cases[] | select(.Harm == "NodesLeftOut") | .Faults[0].Successor] == [null]'
# at one of six deaths at most
expect_json out '.Covered.Singles | .ByHarm.NodesLeftOut * 6 <= .Tried'

# One duration outlasts each timeout; in a large cluster, one outlasts all.
ends 0 verify three.json --faults 1 --fault-kinds coordinator_cut --reboot-timeout-minutes 8 --format json
# durations
expect_json out '.Covered.DurationSeconds == [30, 180, 660, 1200, 2280, 4560, null]'
jq '.nodes = 9' five.json >nine.json
ends 0 verify nine.json --faults 1 --fault-kinds coordinator_cut --format json
# fewer durations
expect_json out '.Covered.DurationSeconds == [30, 4560, null]'

# An update for one node does not stand for one that reaches all.
jq '.updates = [{id: "one", nodes: ["node1"]}, {id: "all", restart: true, nodes: [range(5) | "node\(. + 1)"]}]' \
    five.json >two.json
ends 1 verify two.json --faults 1 --fault-kinds update_breaks --drain-only-for-restart --require 'down<=1m'
expect_wording out '^down<=1m: FAIL: .*"all"'

# What is wrong without any fault comes first.
jq '.nodes = 2' five.json >pair.json
ends 0 verify pair.json --faults 1 --fault-kinds stop
expect_wording out '^Worst case'
jq 'del(.updates)' five.json >nothing.json
ends 0 verify nothing.json --faults 1 --fault-kinds stop
expect_wording out '^Worst case'
jq '.updates[1].breaks = ["db"]' two.json >broken.json
ends 0 verify broken.json --faults 1 --fault-kinds stop --drain-only-for-restart
expect_wording out '^Worst case .* db '

# Nobody would continue a paused run.
ends 0 verify five.json --faults 1 --fault-kinds no_return --step --format json
# the run ends
expect_json out '.NoFault.Status == "Succeeded"'

# A run may work for as long as in `caucus simulate`, 30 days. Beyond that it counts as a defect.
ends 0 verify three.json --faults 1 --fault-kinds no_return --soak 3d
ends 70 verify three.json --faults 1 --fault-kinds no_return --soak 11d --require 'out<=0' --format json
# the defect and its scenario
expect_json out '.Defects[0] | (.Violation | test("L1")) and .Scenario.caucus == 1'

# A small space is covered whole.
ends 0 verify three.json --fault-kinds no_return,update_fails
unwrap out >fields
expect_wording fields '^Covered .* 5 .* 10 '

ends 64 verify
ends 64 verify three.json five.json
ends 64 verify three.json --faults 4
expect_refusal 64 '"meteor".*crash, hang' verify three.json --fault-kinds crash,meteor
ends 64 verify three.json --fault-kinds witness_lost
expect_refusal 64 '"web".* db' verify three.json --require 'down:web<=2m'
ends 64 verify three.json --require 'down:db<=2'
jq '.roles = [{name: "a", node: "node1", parent: "g"}, {name: "b", node: "node2", parent: "g"}]' five.json >group.json
ends 64 verify group.json --require 'down:g<=2m'
ends 64 verify three.json --require 'fast'
ends 65 verify missing.json
ends 65 verify three.json --max-parallel-nodes 9
ends 65 verify three.json --out replay
want "a directory of other files is left alone" [ ! -e replay/verify.json ]
finish "verify finds the worst cases, and says what it covered"
