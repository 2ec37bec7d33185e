#!/bin/sh
# A later run must not hide the harm of an earlier one, in a summary or in a verdict.
. tests/lib/checks.sh
cat >"$tmp/nights.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "roles": [{"name": "web", "node": "node1"}],
 "updates": [{"id": "app", "destabilizes": ["web"], "failure_interval": "30s"},
             {"id": "fix", "replaces": ["app"], "appears": "7h"}],
 "coordinators": [{"name": "first"}, {"name": "second", "start": "8h"}]}
END

# web is down for 5 of every 35 seconds until the fix arrives.
ends 0 simulate "$tmp/nights.json" --engine heap
expect_wording "$tmp/out" '^Warning .*web 1h'
ends 0 simulate "$tmp/nights.json" --engine heap --keep-suspects ap
expect_wording "$tmp/err" 'keep-suspects.* ap,'

verdict_is() { # VERDICT REQUIREMENT
    "$CAUCUS" forecast "$tmp/nights.json" --runs 10 --require "$2" --format json >"$tmp/out" 2>"$tmp/err" || :
    is '.Requirements[0].Verdict' "\"$1\""
}
verdict_is INCONCLUSIVE 'P(failed)<50%'
verdict_is INCONCLUSIVE 'P(node_failed)<50%'
verdict_is PASS 'P(quorum_lost)<50%'
expect_wording "$tmp/err" 'caucus simulate'

# A coordinator that would take over finds the first run ended, and starts one of its own.
sed -i 's/"start": "8h"/&, "takeover": "expired"/' "$tmp/nights.json"
verdict_is INCONCLUSIVE 'P(failed)<50%'

# The second node has the update before the failure on the first one repeats.
jq 'del(.coordinators) | .roles = [{count: 3, name: "web%", service: "web", node: "node%", clone: true}]' \
    "$tmp/nights.json" >"$tmp/clone.json"
ends 1 simulate "$tmp/clone.json" --engine heap --auto-rollback
expect_no_match "$tmp/out" -e '^Warning' -e '^node1: .*monitor'
ends 0 simulate scenarios/six-nights.json --engine heap --soak 0 --out "$tmp/six"
expect_json "$tmp/six/context.json" '.Simulation.HiddenFailures == 2'
expect_no_match "$tmp/out" 'night4-rollback: [SF]'

# Nodes with other updates are left alone: their refusal would stop the rollback, and no fix would release their updates.
cat >"$tmp/mixed.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 4, "roles": [{"name": "web", "node": "node1"}],
 "updates": [{"id": "app", "destabilizes": ["web"], "failure_interval": "100s"},
             {"id": "kernel", "undo": "unavailable", "nodes": ["node2", "node3"]},
             {"id": "fix", "replaces": ["app"], "appears": "7h"}],
 "policy": {"auto_rollback": true, "node_order": ["node1", "node2", "node3", "node4"]},
 "coordinators": [{"name": "first"}, {"name": "second", "start": "8h"}]}
END
ends 0 simulate "$tmp/mixed.json" --engine heap --no-charts --out "$tmp/mixed"
expect_json "$tmp/mixed/context.json" '.Simulation.HiddenFailures == 1'

# The second run blames the wrong updates, and the third installs the fix. The fourth must not undo that.
cat >"$tmp/doubt.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 8,
 "roles": [{"name": "files", "node": "node8", "start": "7s", "migration_threshold": 3, "failure_timeout": "10m"},
           {"count": 8, "name": "web%", "node": "node%", "clone": true, "service": "web", "start": "17s"}],
 "updates": [{"id": "app", "destabilizes": ["files"], "failure_interval": "133s"}, {"id": "old"},
             {"id": "tls", "appears": "29d"}, {"id": "library", "appears": "29d"},
             {"id": "fix", "appears": "59d", "replaces": ["app"]}],
 "policy": {"auto_rollback": true, "allow_failing_services": true},
 "coordinators": [{"name": "a"}, {"name": "b", "start": "30d"}, {"name": "c", "start": "60d"}, {"name": "d", "start": "90d"}]}
END
ends 1 simulate "$tmp/doubt.json" --engine heap --no-charts --out "$tmp/doubt"
expect_json "$tmp/doubt/context.json" '.Marks | map(.Undone) == [false]'

# No run can see failures that begin hours later, but a simulation knows of them.
jq '.updates[0].failure_interval = "2h"' "$tmp/clone.json" >"$tmp/late.json"
ends 0 simulate "$tmp/late.json" --engine heap --auto-rollback
expect_wording "$tmp/out" -A 1 '^Warning .* app '

# After a refusal, no further rollback is advised.
jq '.updates[0].undo = "unavailable"' "$tmp/clone.json" >"$tmp/refused.json"
ends 1 simulate "$tmp/refused.json" --engine heap --auto-rollback --out "$tmp/refused"
expect_json "$tmp/refused/context.json" '.Marks[0].UndoRefused'
expect_wording "$tmp/refused/report.html" -o 'real cluster: [^<]*'

# A rollback by hand covers only the node on which the service failed, and names the other.
jq '.coordinators = [{name: "update"}, {name: "undo", start: "1h", policy: {rollback: true}}]' \
    "$tmp/clone.json" >"$tmp/by-hand.json"
"$CAUCUS" simulate "$tmp/by-hand.json" --engine heap >"$tmp/out" || :
expect_wording "$tmp/out" '^Warning  *node2: '

jq '.updates[0].restart = true' "$tmp/clone.json" >"$tmp/restart.json"
ends 1 simulate "$tmp/restart.json" --engine heap --auto-rollback
expect_wording "$tmp/out" '^Warning .*kernel'
finish "several runs: $checks checks"
