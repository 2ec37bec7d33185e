#!/bin/sh
# A gate that stays closed makes a run wait for the next window: SPEC 2.13.
. tests/golden/rig.sh
without_pictures

# simulates 'MEMBERS OF THE SCENARIO' 'RESULT' [OPTION]...: three nodes, a window each day until 06:00. RESULT is the
# run's outcome, the day of its end, and for each node the day of its suspend or else its status.
simulates() {
    jq -n "{caucus: 1, cluster: {name: \"c\"}, nodes: 3, updates: [{id: \"k\", install: \"10m\", restart: true}]} + {$1}" >"$tmp/s.json"
    scenario=$1 expected=$2
    shift 2
    rm -rf "$tmp/run"
    run "$tmp/run" "$tmp/s.json" --engine heap --window '00:00-06:00 UTC' --turn-time 20m --gate command=true "$@"
    day=$(sed -n 's/^2030-01-0\(.\).* run Ended.*/\1/p' "$tmp/run/trace.txt" | tail -n 1)
    result=$(jq -r --arg day "$day" '.ClusterResult | [.ErrorRecordData.FullyQualifiedErrorId // .Status, $day,
        (.NodeResults[] | if .Status == "Succeeded" then .NodeSuspendedTimestamp[9:10] else .Status end)] | join(" ")' "$tmp/run/report.json")
    want "$scenario $*: $result, not $expected" [ "$result" = "$expected" ]
    ends 0 replay "$tmp/run"
}

closed() {
    echo "scripts: {gate: {not_now: {nodes: [$1], until: \"$2\"}}}"
}

all='"node1", "node2", "node3"'
simulates "$(closed "$all" 9h)" 'Succeeded 2 2 2 2' --max-retries-per-node 0
want "the lock is free after not_now_limit" grep -q '^2030-01-01T02:0.* -> LockWrite.*Free' "$tmp/run/trace.txt"
simulates "$(closed '"node1"' 9h)" 'Succeeded 2 2 1 1'
simulates "$(closed "$all" 60h)" 'Succeeded 4 4 4 4'
simulates "$(closed '"node1"' never)" 'PartiallyFailed 4 Failed 1 1'
simulates "$(closed '"node1"' never)" 'PartiallyFailed 1 Failed 1 1' --not-now-windows 0
simulates "$(closed '"node1"' never)" 'PartiallyFailed 1 Failed 1 1' --begin-until 12h
simulates "$(closed '"node1"' never)" 'PartiallyFailed 2 Failed 1 1' --window 'except from 2030-01-03'
simulates "$(closed '"node1"' never)" 'PartiallyFailed 2 Failed 1 1' --not-now-limit 12h --not-now-windows 1
simulates 'scripts: {pre: {not_now: {nodes: ["node1"], until: "9h"}}}' 'Succeeded 2 2 1 1' --pre-update-script /srv/pre

# The count survives the coordinator, and a successor in the same window does not count that window again.
succeeded_by() {
    echo "coordinators: [{name: \"c1\"}, {name: \"c2\", start: \"$2\", takeover: \"$3\"}],
        faults: [{kind: \"coordinator_death\", coordinator: \"c1\", at: \"$1\"}]"
}
for times in '1h 90m now' '150m 3h refuse' '10h 12h refuse' '25h 26h now' '34h 36h refuse'; do
    # shellcheck disable=SC2086 # three arguments
    simulates "$(closed '"node1"' never), $(succeeded_by $times)" 'PartiallyFailed 3 Failed 1 1' --not-now-windows 2
done

# The gate closes when a node is back: no other node begins before it has opened for that one.
after='scripts: {gate: {settle: "3h"}}'
simulates "$after" 'Succeeded 4 1 2 3' --not-now-windows 1 --max-retries-per-node 0
want "no node restarts twice" [ "$(grep -c -- '-> Restart' "$tmp/run/trace.txt")" = 3 ]
simulates "$after, $(succeeded_by 10h 12h refuse)" 'Succeeded 4 1 2 3' --max-retries-per-node 0
simulates "scripts: {gate: {settle: \"30d\"}}, $(succeeded_by 10h 12h refuse)" 'GateTimeout 4 PartiallyFailed Canceled Canceled' \
    --node-order node1
simulates "$after" 'GateTimeout 1 PartiallyFailed Canceled Canceled' --canary 1
simulates "$after" 'GateTimeout 1 PartiallyFailed Canceled Canceled' --stop-after 12h
simulates "$after, requests: [{at: \"9h\", kind: \"stop\"}]" 'StopRequested 1 PartiallyFailed Canceled Canceled'
simulates "$after, faults: [{kind: \"crash\", nodes: [\"node1\"], at: \"9h\", repair: \"1h\"}]" 'PartiallyFailed 4 PartiallyFailed 2 3'
want "the crash between the windows is reported" grep -q NodeCrashed "$tmp/run/report.json"

# A real run sends a notice, and the next command with the same update continues it.
. tests/cli/alone.sh
# Two windows: today with a day to spare at each end, and one in two years.
set -- --window "$(date -u -d yesterday +%F)..$(date -u -d tomorrow +%F) UTC" --window "$(($(date +%Y) + 2))-06-01" --turn-time 1m \
    --not-now-limit 1ms --no-wait --notify "command=cat >>$tmp/notices"
for _ in first second; do
    update 5 /bin/true "$@" --gate 'command=exit 75'
    updates=0
    mask_wording 's/^[0-9:]{8} +//; s/([A-Z][a-z]{2} )?[0-9]{4}-06-01/DATE/'
    expect_wording "$tmp/err" 'gate.* 0 .* 1 .*-06-01 .* 1 .* 3'
done
expect_match "$tmp/notices" '"Event":"rest".*(gate)'
update 0 /bin/true "$@" --gate command=true

finish "$checks checks"
