#!/bin/sh
# Windows, gates and canaries on a simulated cluster: SPEC 2.10, SPEC 2.11, SPEC 2.12, SPEC 4.8.
. tests/golden/rig.sh
without_pictures

# goes 'MEMBERS OF THE SCENARIO' 'THE RUN AND ITS NODES' [OPTION]...: four nodes of a little over twelve minutes.
goes() {
    jq -n "{caucus: 1, cluster: {name: \"c\"}, nodes: 4, updates: [{id: \"k\", install: \"10m\", restart: true}]} + {$1}" >"$tmp/s.json"
    wanted=$2
    shift 2
    rm -rf "$tmp/run"
    run "$tmp/run" "$tmp/s.json" --engine heap "$@"
    went=$(jq -r '.ClusterResult | [.ErrorRecordData.FullyQualifiedErrorId // .Status,
        (.NodeResults[] | if .Status == "Succeeded" then .NodeSuspendedTimestamp[9:15] else .Status end)] | join(" ")' "$tmp/run/report.json")
    want "$*: $went, not $wanted" [ "$went" = "$wanted" ]
    ends 0 replay "$tmp/run"
}

night='01:00-01:30 UTC'
goes '' 'Succeeded 1T01:0 1T01:1 2T01:0 2T01:1' --window "$night"
want "the second window scans afresh" grep -q '^2030-01-02T01.* node4 -> Scan' "$tmp/run/trace.txt"
want "in between the lock is free" grep -q '^2030-01-01T01.* -> LockWrite.*Free' "$tmp/run/trace.txt"
goes '' 'Succeeded 1T01:0 1T01:1 1T01:2 2T01:0' --window "$night" --window-probability 0
goes '' 'NoWindow 1T01:0 1T01:1 Canceled Canceled' --window "2030-01-01 $night"
goes '' 'Succeeded 1T01:0 1T01:1 2T01:0 2T01:1' --window "$night" --window 12:00-12:05
goes '' 'StopAfter 1T01:0 1T01:1 Canceled Canceled' --window "$night" --stop-after 5h
goes 'requests: [{at: "9h", kind: "stop"}]' 'StopRequested 1T01:0 1T01:1 Canceled Canceled' --window "$night"
want "it stops at once" grep -q '^2030-01-01T09:00.* run Ended' "$tmp/run/trace.txt"
goes 'coordinators: [{name: "c1"}, {name: "c2", start: "12h"}], faults: [{kind: "coordinator_death", coordinator: "c1", at: "2h"}]' \
    'Succeeded 1T01:0 1T01:1 2T01:0 2T01:1' --window "$night"
want "two coordinators, one run" [ "$(find "$tmp/run" -name records.ndjson -exec jq -r '.RunId // empty' {} + | sort -u | wc -l)" = 1 ]
goes "policy: {window: \"$night\"}, coordinators: [{name: \"c1\"}, {name: \"c2\", start: \"12h\", policy: {window: []}}]" \
    'Succeeded 1T01:0 1T01:1 1T12:0 1T12:1'
want "the first finds the run continued" grep -rq ContinuedElsewhere "$tmp/run"
goes 'storage: {resync: "50m"}' 'Succeeded 1T01:0 2T01:0 3T01:0 4T01:0' --window "$night" --turn-time 13m --max-retries-per-node 0
down='faults: [{kind: "crash", nodes: ["node1"], at: "9h", repair: "never"}]'
goes "$down" 'NotAllNodesOnline PartiallyFailed 1T01:1 Canceled Canceled' --window "$night" --require-all-nodes-online
goes "$down" 'CanaryFailed PartiallyFailed 1T01:1 Canceled Canceled' --window "$night" --canary 3

goes '' 'Succeeded 9T00:0 9T00:1 9T00:2 9T00:3' --window '2027-01-09 UTC' --set start=2027-01-01
ends 65 forecast "$tmp/s.json" --window 2027-01-09
ends 65 forecast "$tmp/s.json" --set start=2027-02-30
goes 'start: "2027-01-01T00:00:00Z"' 'Succeeded 6T22:0 6T22:1 6T22:2 6T22:3' --window 'Sat after 2nd Tue 22:00-04:00 UTC'
goes '' 'Succeeded 1T03:0 1T03:1 1T03:2 1T03:3' --window 'Tue 03:00-03:00 UTC'
ends 0 simulate "$tmp/s.json" --engine heap --window 'Tue 03:00-03:00 UTC'
want "simulate warns of equal ends" grep -q 'note: window: .* lasts 24 hours.*except' "$tmp/err"
ends 0 forecast "$tmp/s.json" --runs 10 --window 'Tue 03:00-03:00 UTC'
want "forecast warns of equal ends" grep -q 'note: window: .* lasts 24 hours' "$tmp/err"

gate=command=true
goes 'scripts: {gate: {not_now: {nodes: ["node1"], until: "20m"}}}' 'Succeeded 1T00:2 1T00:0 1T00:1 1T00:3' --gate $gate
goes 'scripts: {gate: {not_now: {nodes: ["node1"]}}}' 'PartiallyFailed Failed 1T00:0 1T00:1 1T00:2' --gate $gate
goes 'scripts: {gate: {fails_on: ["node2"]}}' 'GateStopped 1T00:0 PartiallyFailed Canceled Canceled' --gate $gate
goes 'scripts: {gate: {settle: "3h"}}' 'GateTimeout PartiallyFailed Canceled Canceled Canceled' --gate $gate
goes 'faults: [{kind: "crash", nodes: ["node4"], at: "1m", repair: "1h"}], nodes: 5' 'Succeeded 1T00:0 1T01:0 1T01:1 1T01:2 1T01:3' --gate healthy
goes 'nodes: 5' 'Succeeded 1T00:0 1T01:1 1T01:1 1T01:2 1T01:2' --canary 1 --canary-soak 1h --max-parallel-nodes 2
goes 'faults: [{kind: "crash", nodes: ["node1"], at: "40m", repair: "1m"}]' 'CanaryFailed PartiallyFailed PartiallyFailed Canceled Canceled' --canary 2 --canary-soak 1h
goes '' 'Succeeded 1T01:0 2T01:0 2T01:1 3T01:0' --window "$night" --canary 1 --canary-soak 12h

ends 0 forecast scenarios/canary.json --canary 2 --canary-soak 1h
expect_wording "$tmp/out" '^Order .* 2 .* 1h\b'

ends 0 forecast scenarios/windows.json --runs 10 --window 'Sat 22:00-23:30 UTC'
expect_match "$tmp/out" '^Windows .* 0 % '
expect_wording "$tmp/out" '^Duration .* in [0-9] windows'

ends 0 forecast scenarios/windows.json --runs 50 --window 'Sat 22:00-23:30 UTC' --assume bad-night
expect_wording "$tmp/out" 'between the windows'

# overruns PROBABILITY CONDITION
overruns() {
    ends 0 forecast scenarios/windows.json --runs 1000 --window-probability "$1" --format json
    jq -r .Text "$tmp/out" | grep '^Windows'
    want "at $1: $2" jq -e ".Windows | .Begun == 12000 and $2" "$tmp/out"
}
overruns 0.95 '.High < 0.05'
overruns 0 '.Low > 0.1'

# A campaign that was stored before there were windows gets their columns, and keeps its rows.
cp -r tests/released/d4bfd33/campaign "$tmp/old"
ends 1 campaign verify "$tmp/old" --format json # its core decided otherwise
is .CsvDiffers false
want "the old store opens" python3 -c 'import sqlite3, sys
assert sqlite3.connect(sys.argv[1]).execute("select count(*), sum(ended_outside) from runs").fetchone() == (80, 0)' "$tmp/old/results.db"
finish "runs keep to their windows and gates"
