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
shows() { grep -q -e "$1" "$tmp/summary"; }
is_web_up() { shows '^web  ' && ! shows 'STILL DOWN' && ! shows 'keeps web down'; }
crash='{kind: "crash", nodes: ["node1"], when: {node: "node1", state: "PostGate", after: "1m"}}'

summarize . --canary 1 --fault update_crashes:delay=5m
want "the canary fails" shows CanaryFailed
want "web has failed over" is_web_up

summarize ".faults = [$crash] | .roles[0].start = \"5m\"" --canary 1
want "a slow failover is waited for after the run's own stop" is_web_up

summarize ".faults = [$crash] | .roles[0].start = \"15m\"" --canary 1
want "web is still down at the limit" shows 'STILL DOWN'
want "the limit is ten minutes" shows 'web is still down after 40m'

summarize ".faults = [$crash] | .roles[0].nodes = [\"node1\"]" --canary 1 --may-stop web --node-order node1
want "web has no other node" shows 'STILL DOWN'
want "that is not waited for" shows '^Duration  6m'

# No note mentions the service of a node that was never drained.
summarize '.faults = [{kind: "crash", nodes: ["node1"], when: {node: "node2", state: "Resuming"}}] |
    .roles[0].start = "1m" | .requests = [{kind: "stop", when: {node: "node2", state: "Resuming"}}]' --recover-limit 0
want "the run is stopped" shows StopRequested
want "web has left a node that was not updated" is_web_up

finish "$checks checks of failovers at the end of a run"
