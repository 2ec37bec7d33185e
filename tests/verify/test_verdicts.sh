#!/bin/sh
# The verdicts of `caucus verify`: timings, missing evidence, the table and its remedies.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
old_capture=$PWD/tests/released/255a3ab3/captured.json
cd "$tmp" || exit 1

search() { # CODE FILE KINDS ARGUMENT...
    search_code=$1 file=$2 kinds=$3
    shift 3
    ends "$search_code" verify "$file" --faults 1 --fault-kinds "$kinds" --format json "$@"
}
loses_quorum() { # the case of the first requirement
    jq '.Requirements[0].Case.Scenario' out >case.json
    "$CAUCUS" simulate case.json --engine heap --force --out replay >/dev/null 2>&1 || true
    want "the case replays" grep -q quorum_lost replay/world.ndjson
}

# Five votes, two nodes at once. With these speeds no two restarts overlap, but the policy allows it.
jq -n '{caucus: 1, cluster: {name: "c", quorum: {witness: {algorithm: "ffsplit"}}},
    nodes: [range(4) | {name: "n\(.)", speed: [1, 0.7, 1, 1][.], boot: "30s"}], roles: [{name: "app", node: "n3"}],
    updates: [{id: "kernel", install: "20m", restart: true}], policy: {max_parallel_nodes: 2}}' >lucky.json
search 1 lucky.json witness_lost --require quorum --require 'down<=1m'
# only the overlap loses quorum
expect_json out '.Covered.Singles.ByHarm.QuorumLost == 0 and
    (.Requirements[0] | .Verdict == "FAIL" and .Case.Timing == "overlap")'
is '.Requirements[1].Verdict' '"PASS"' # its long restarts are no downtime
expect_json_wording '.Requirements[1].Detail'
is '.Cases[0].RemedySimulated' true
expect_json_wording '.Cases[0].Remedy' '--min-spare-votes 1.* 1h[0-9]*m'
expect_json_wording .WorstCase app
# a case omits defaults
expect_json out '.Requirements[0].Case.Scenario.policy | has("install_limit") | not'
loses_quorum
search 0 lucky.json witness_lost --require quorum --min-spare-votes 1
expect_json_wording .NoFault.Text ' 1 '
search 1 lucky.json witness_lost --require quorum --stop-after 70m
# no remedy that leaves nodes without the update
expect_json out '.Cases[0].RemedySimulated | not'
search 1 lucky.json witness_lost --require quorum --canary 1 --canary-soak 1s --reboot-timeout-minutes 2
search 1 lucky.json witness_lost --require quorum --vary max_parallel_nodes=1,2
# --vary uses the same search. The exit code is that of the current policy.
expect_json out '[.Rows[].Verdict] == ["PASS", "FAIL"]'
ends 0 forecast lucky.json --runs 10
expect_wording out overlap

# With random installations, such an overlap can really happen, so its downtime counts.
jq '.updates[0].install = {lognormal: {median: "20m", sigma: 0.2}} | .nodes[].boot = "3m"' lucky.json >random.json
search 1 random.json witness_lost --require 'down<=2m'
# aligned restarts
expect_json out '.Requirements[0] | .Case.Timing == "aligned" and .WorstSeconds < 240'

# A vote is also missing while the cluster software is replaced.
jq '.updates = [{id: "lib", install: "20m"}, {id: "corosync", install: "5s", cluster_stack: true, requires: ["lib"]}]' \
    lucky.json >stack.json
search 1 stack.json witness_lost --require quorum
loses_quorum

# Each batch has one voter, so two votes are missing only if one voter is overtaken.
jq '.nodes = [range(9) | {name: "n\(.)", votes: (1 - . % 2)}] | del(.roles, .cluster.quorum) |
    .policy.node_order = [.nodes[].name]' \
    lucky.json >uneven.json
search 1 uneven.json hang --require quorum
# a straggler
expect_json out '.Requirements[0].Case.Timing == "straggler"'
loses_quorum

# Three votes: a fault during a restart stops app until the node is back, which takes 99 % of 600 s at worst.
jq '.nodes = [range(2) | {name: "n\(.)", boot: {uniform: {min: "10s", max: "600s"}}}] | .roles[0].node = "n0" |
    .updates[0].install = "1m" | del(.policy)' lucky.json >pair.json
search 1 pair.json witness_lost --require 'down<=590s' --require 'duration<=10m'
# the slow timing
expect_json out '.Requirements[0] | .Case.Timing == "slow" and .WorstSeconds > 599'
# the table has it
expect_json out '.Cases[0].WithRun.DownSeconds > .Requirements[0].WorstSeconds - 1'
expect_json_wording '.Requirements[1].Detail'

# In the slow timing, the deadline comes before the turn of n1.
jq '.nodes[0].boot = "10s" | .updates[0].install = {lognormal: {median: "1m", sigma: 1}} |
    .policy = {node_order: ["n0", "n1"], begin_until: "15m"}' pair.json >deadline.json
search 1 deadline.json witness_lost --require 'down<=590s'
search 1 deadline.json witness_lost --require 'down<=590s' --begin-until 50s # and in the typical one

# Missing evidence.
jq '.nodes[0].online = false | .policy.require_all_nodes_online = true' lucky.json >refused.json
search 1 refused.json crash --require quorum
# a refused run
expect_json out '.Requirements[0] | .Verdict == "INCONCLUSIVE" and (.Holds | not) and
    (.Missing | test("caucus simulate refused.json")) and .Command == null'
jq '.nodes[].votes = 1 | .cluster.quorum.witness = {algorithm: "lms"}' "$old_capture" >old.json
search 1 old.json witness_lost --require 'down<=10h'
expect_json_wording '.Requirements[0].Missing'
jq '.roles[0].unknown = {stop: "5m"} | del(.policy)' lucky.json >unknown.json
search 1 unknown.json stop --require 'down<=1m' --require 'down<=1h' --require 'down<=1s' --require quorum
# an unknown duration counts where it could change the verdict
expect_json out '[.Requirements[].Verdict] == ["INCONCLUSIVE", "PASS", "FAIL", "PASS"] and (.Requirements[0].Missing | test("app"))'
ends 1 verify unknown.json --faults 1 --fault-kinds stop --require 'down<=1m'
want "the verdict comes first" [ "$(head -c 22 out)" = 'down<=1m: INCONCLUSIVE' ]

jq '.measured = {} | .faults = [{kind: "disk_full", nodes: ["n0"], every: "1000d", lasts: "1m"}]' lucky.json >assumed.json
search 1 assumed.json no_return --require 'duration<=75m' --require 'P(quorum_lost)<5%' --runs 100
# no FAIL by assumed durations, and no PASS by an unrelated rate
expect_json out '[.Requirements[].Verdict] == ["INCONCLUSIVE", "INCONCLUSIVE"]'

# db is lost only while one of its two nodes is out; app can be down for long during the other turns.
jq '.nodes = [range(4) | {name: "n\(.)"}] | .updates[0].install = "10m" | del(.policy) |
    .roles = [{name: "app", node: "n3", nodes: ["n2", "n3"]},
              (range(2) | {name: "db\(.)", service: "db", node: "n\(.)", promotable: true, promoted: (. == 0), catch_up: "10s"})]' \
    lucky.json >replicas.json
search 0 replicas.json hang,crash
# the exposure is that of the effect shown
expect_json out '.NoFault.DurationSeconds as $all | .Cases[0] |
    .DangerSeconds > 0.9 * $all and (.ExposureSeconds / $all - 0.5 | fabs) < 0.1'
expect_json_wording '.Cases[0].Row.Effect' '^db '

jq 'del(.roles[].promoted)' replicas.json >headless.json
search 0 headless.json no_return --require 'down:db<=1s'
expect_json_wording '.Requirements[0].Detail' db

# The longest outage comes from a wait for the witness, and not from a loss of quorum.
jq '.nodes = [{name: "n0", speed: 0.05}, {name: "n1"}] | .policy.may_stop = ["slow"] |
    .roles = [{name: "app", node: "n0", stop: "1m"}, {name: "slow", node: "n0", nodes: ["n0"]}]' pair.json >slow.json
search 1 slow.json witness_lost --require 'down<=1s'
# nothing worse is left out
expect_json out '([.Cases[].WithRun.DownSeconds] | max) > .Requirements[0].WorstSeconds - 1'
expect_json_wording .WorstCase slow

# The short search finds what the plain one does, and counts the runs of all timings.
jq -n '{caucus: 1, cluster: {name: "c"}, nodes: 4, node_defaults: {boot: {lognormal: {median: "2m", sigma: 0.2}}},
    roles: [{name: "app", node: "node2"}], updates: [{id: "kernel", restart: true}]}' >four.json
search 1 four.json crash --require 'down<=1s' --require 'duration<=9h' --plain
mv out plain.json
search 1 four.json crash --require 'down<=1s' --require 'duration<=9h'
want "the same results" cmp out plain.json
# all timings count
expect_json out '.Covered | .Runs == ([.Timings[].Singles] | add) and .Runs > .Singles.Tried'
finish "verify's verdicts rest on evidence"
