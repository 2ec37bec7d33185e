#!/bin/sh
# The closing look waits for a failover, and reports a service as down only if it stays so: SPEC 11.5.
. tests/golden/rig.sh
without_pictures

"$CAUCUS" scenario new --nodes 7 | sed '/^ *\/\//d' >"$tmp/seven.json"

# summarize JQ-FILTER OPTION... changes the scenario, simulates it, and writes the summary to $tmp/summary.
summarize() {
    jq "$1" "$tmp/seven.json" >"$tmp/s.json"
    shift
    "$CAUCUS" simulate "$tmp/s.json" --engine heap "$@" >"$tmp/summary" 2>&1 || true
}
web_is_up() {
    expect_match "$tmp/summary" '^web  '
    expect_no_match "$tmp/summary" 'STILL DOWN\|keeps web down'
    expect_wording "$tmp/summary" -w web
}
crash='{kind: "crash", nodes: ["node1"], when: {node: "node1", state: "PostGate", after: "1m"}}'

summarize . --canary 1 --fault update_crashes:delay=5m
expect_match "$tmp/summary" CanaryFailed # the canary fails
web_is_up # web has failed over

summarize ".faults = [$crash] | .roles[0].start = \"5m\"" --canary 1
web_is_up # a slow failover is waited for after the run's own stop

summarize ".faults = [$crash] | .roles[0].start = \"15m\"" --canary 1
expect_match "$tmp/summary" 'STILL DOWN' # web is still down at the limit
expect_wording "$tmp/summary" 'web .* 40m' # the limit is ten minutes

summarize ".faults = [$crash] | .roles[0].nodes = [\"node1\"]" --canary 1 --may-stop web --node-order node1
expect_match "$tmp/summary" 'STILL DOWN' # web has no other node
expect_match "$tmp/summary" '^Duration  6m' # that is not waited for

# No note mentions the service of a node that was never drained.
summarize '.faults = [{kind: "crash", nodes: ["node1"], when: {node: "node2", state: "Resuming"}}] |
    .roles[0].start = "1m" | .requests = [{kind: "stop", when: {node: "node2", state: "Resuming"}}]' --recover-limit 0
expect_match "$tmp/summary" StopRequested # the run is stopped
web_is_up # web has left a node that was not updated

finish "$checks checks of failovers at the end of a run"
