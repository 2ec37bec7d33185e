#!/bin/sh
# Simulated faults in which a run could have an outdated replica promoted [SPEC 3.2, 9.2, 9.24, 9.25].
. tests/lib/checks.sh

database() { # NODES AGENT: the replicas have no lag, so only an outdated one lacks writes
    "$CAUCUS" scenario new --nodes "$1" --database postgresql | sed "s/pgsqlms/$2/"'; s/"probed": true/&, "lag": "0s"/' >"$tmp/s.json"
}
simulate() { # OPTION...
    rm -rf "$tmp/run"
    code=0
    "$CAUCUS" simulate "$tmp/s.json" --engine heap --no-charts --out "$tmp/run" "$@" >"$tmp/summary" 2>&1 || code=$?
    want "the simulation must work: $(cat "$tmp/summary")" [ $code -le 3 ]
}
report_is() { want "$1 is wanted: $(cat "$tmp/summary")" jq -e ".ClusterResult | $1" "$tmp/run/report.json"; }
keeps_writes() {
    want "no write may be lost: $(cat "$tmp/summary")" jq -e '.result.writes_lost == 0' "$tmp/run/manifest.json"
    report_is 'all(.Notes[]; .Id != "LaggingPromoted")'
}
recovers() { # [BANNED-NODE]
    keeps_writes
    report_is ".ServicesDown == null and [.BannedCopies[]?.Node] == [${1:+\"$1\"}]"
}

for agent in redis mysql pgsqlms pgsql mariadb; do
    echo "$agent: the primary is reset while the other node installs, and while it restarts"
    database 2 $agent
    [ $agent = mysql ] && to_rebuild=node1 || to_rebuild=
    simulate --fault crash:node=node2,when=node1:Installing,after=2m,lasts=30s
    recovers "$to_rebuild"
    simulate --fault crash:node=node2,when=node1:Restarting,after=30s,lasts=1s
    recovers "$to_rebuild"
done

echo "the primary stays off"
database 2 redis
simulate --fault crash:node=node2,when=node1:Installing,after=2m
keeps_writes
report_is '.BannedCopies[0].Node == "node1" and any(.Items[]; .Id == "AcceptLoss")'
report_is 'all(.Items[]; .Id != "MarkedSuspect" or .Nodes == ["node2"])'

echo "the ban is in place although quorum is lost"
simulate --fault crash:node=node1,when=node2:Restarting,after=1m
report_is '[.BannedCopies[].Node] == ["node2"] and all(.Items[]; .Id != "KeepStandby")'

echo "the primary crashes after the standby has ended, but before the copy can start"
simulate --fault ineligible:node=node1,when=node1:Restarting,lasts=4m --fault crash:node=node2,when=node1:Resuming,after=30s,lasts=6m
keeps_writes

echo "the successor crashes before its promotion, so the drained primary has missed nothing"
simulate --fault crash:node=node2,when=node1:Suspending,after=1s
recovers node2

echo "the address cannot start on the successor, and draws the primary back only when that is in sync"
simulate --fault failed_start:node=node2,service=db-address,when=node1:Suspending
recovers

echo "the same, after the primary has tried both other nodes"
database 3 redis
simulate --fault failed_start:node=node2,service=db-address,when=node1:Suspending \
    --fault failed_start:node=node3,service=db-address,when=node1:Suspending
recovers

echo "of two banned copies, only the newer one is offered"
database 5 redis
simulate --fault crash:node=node2,when=node2:Installing,after=1m,lasts=20m --fault crash:node=node1,when=node3:Restarting,after=1s
report_is '(.BannedCopies | length) == 2 and [.Items[] | select(.Id == "AcceptLoss") | .Nodes[]] == ["node3"]'

echo "of three copies, the one that lags is not promoted, and must be rebuilt"
database 3 mysql
simulate --fault crash:node=node1,when=node2:Resuming,after=25s,lasts=30s
keeps_writes
report_is '.ExitCode == 1 and any(.Items[]; .Id == "RebuildCopy" and .Nodes == ["node2"])'
want "no drain may follow" jq -se '.[(map(.Event) | index("crash")):] | all(.Event != "suspended")' "$tmp/run/world.ndjson"

echo "a copy rejoins just before, or during, the drain of the primary"
jq -n '{caucus: 1, cluster: {name: "c"}, nodes: [{name: "db%", count: 3}, {name: "web%", count: 2}],
    roles: [range(1; 4) | {name: "pg\(.)", service: "db", node: "db\(.)", promotable: true, probed: true, lag: "0s", catch_up: "1m", promoted: (. == 1)}],
    updates: [{id: "kernel", install: "90s", restart: true}], policy: {node_order: ["web1", "db2", "db3", "db1", "web2"]}}' >"$tmp/s.json"
for seconds in $(seq 20 30); do
    simulate --fault "crash:node=db1,when=web1:Restarting,after=10s,lasts=${seconds}s"
    recovers
done

echo "the observer is cut off for a moment, and calls the node that installs unclean"
for length in 2201ms 2400ms; do
    simulate --fault isolate:node=db1,when=web1:Installing,after=1m,lasts=$length
    expect_no_match "$tmp/run/records.ndjson" '"web1".*NodeLost'
done

finish "no run has an outdated replica promoted"
