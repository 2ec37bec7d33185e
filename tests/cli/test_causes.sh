#!/bin/sh
# A summary names the real cause, and gives its steps in a safe order. The checks read the ids of report.json.
. tests/lib/checks.sh

cat >"$tmp/pair.json" <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"witness": {"algorithm": "ffsplit"}}}, "nodes": 2,
 "roles": [
  {"name": "db1", "service": "db", "node": "node1", "promotable": true, "probed": true, "catch_up": "1m", "promoted": true},
  {"name": "db2", "service": "db", "node": "node2", "promotable": true, "probed": true, "catch_up": "1m"},
  {"name": "vip", "node": "node1", "with_promoted": true}],
 "updates": [{"id": "kernel", "install": "3m", "restart": true}]}
END
report=$tmp/run/report.json

# simulate FILE ARGUMENT...: leaves the long summary in $tmp/summary.
simulate() {
    rm -rf "$tmp/run"
    "$CAUCUS" simulate "$@" --engine heap --no-charts --out "$tmp/run" >"$tmp/summary" 2>"$tmp/err" || :
}
# steps_are IDS: as a JSON array.
steps_are() {
    expect_json "$report" "[.ClusterResult.Items[] | select(.Step) | .Id] == $1"
}
has_item() {
    expect_json "$report" "any(.ClusterResult.Items[]; .Id == \"$1\" and (${2:-true}))"
}

echo "after an outdated replica was promoted, the comparison comes first, and one run last"
jq 'del(.faults[2].repair)' scenarios/cases/crashed-replica-is-promoted-before-its-ban.json >"$tmp/loss.json"
simulate "$tmp/loss.json"
steps_are '["CompareReplicas", "BringBack", "LiftBan", "RunAgain"]'

echo "a database that stays down because its only replica is behind"
jq 'del(.roles[].probed)' "$tmp/pair.json" >"$tmp/scored.json"
simulate "$tmp/scored.json" --fault crash:node=node1,when=node2:Resuming,after=20s
has_item NoSuccessor '.Services == ["db"]'
expect_json "$report" '.ClusterResult.Items[] | select(.Step == 1) | .Id == "DoNotPromote"'
expect_no_match "$tmp/summary" -e '--recover-limit 4h'

echo "a later loss of quorum is not the cause of that outage, and leaves the warning"
simulate "$tmp/scored.json" --fault crash:node=node1,when=node2:Resuming,after=20s --fault witness_lost:at=10m
expect_json "$report" '.ClusterResult.Services[] | select(.Name == "db") | .Outages[-1].Cause == "Failure"'
has_item DoNotPromote

echo "a node that a service needs is to be started before the next run"
simulate "$tmp/pair.json" --fault power_off:node=node1,at=2m --exclude node1
has_item StartNodes '.Nodes == ["node1"]'

echo "a lost witness is the cause of the downtime, and part of how things stand"
simulate "$tmp/pair.json" --fault witness_lost:at=4m
expect_json "$report" '.ClusterResult.Services[] | select(.Name == "db") | [.Outages[] | select(.Planned | not) | .Cause] == ["NoQuorum"]'
has_item NoWitness
has_item RestoreWitness
simulate "$tmp/pair.json" --fault witness_lost:at=0s,lasts=1m
expect_json "$report" '.ClusterResult | .Status == "Succeeded" and all(.Items[]; .Id != "NoWitness")'

echo "a pipe names the node whose vote is missing"
cat >"$tmp/three.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "kernel", "restart": true}],
 "roles": [{"name": "db1", "service": "db", "node": "node1", "promotable": true, "promoted": true},
           {"name": "db2", "service": "db", "node": "node2", "promotable": true},
           {"name": "erp", "node": "node3", "stop": "4m", "start": "6m"}]}
END
simulate "$tmp/three.json" --fault power_off:node=node3,at=0s --exclude node3
has_item StartNodes '.Nodes == ["node3"]'
expect_match "$tmp/summary" '^Next .*node3'

echo "a failed stop is to be found before the next run, although its node is down"
"$CAUCUS" scenario new --nodes 3 --database >"$tmp/new.json"
simulate "$tmp/new.json" --fault failed_stop:service=web
steps_are '["BringBack", "FixStop", "LiftBan", "RunAgain"]'

echo "an update that has crashed the cluster is to be rolled back"
simulate "$tmp/new.json" --fault update_crashes
has_item RollBackAndWait

echo "one step confirms the fencing of several simulated nodes"
jq '.nodes = 5 | .node_defaults.fence_needs = "node_power"' "$tmp/three.json" >"$tmp/five.json"
simulate "$tmp/five.json" --fault crash:node=node1,node=node5,at=10s
has_item ConfirmFencing '.Nodes == ["node1", "node5"]'

echo "the text report has the automatic rollback, and blames no node that was not started"
simulate scenarios/update-breaks-a-service.json --auto-rollback
"$CAUCUS" report "$tmp/run" --format text >"$tmp/text"
expect_match "$tmp/text" '^Rollback  *Succeeded'
expect_no_match "$tmp/text" '^- node2.*ServiceFailed'

echo "downloads that share a link are too slow at first, which is mentioned although their retries succeed"
jq '.updates[0].size = "10GB" | .policy.stage_limit = "10s" | del(.roles)' "$tmp/three.json" >"$tmp/slow.json"
simulate "$tmp/slow.json"
has_item Retried '.Reason == "StageTimeout"'
simulate "$tmp/slow.json" --max-retries-per-node 1 --max-failed-nodes 0
expect_json "$report" '.ClusterResult | [.Items[] | select(.Id == "Retried") | .Nodes[]] - [.NodeResults[] | select(.Attempts > 1) | .Node] == []'

echo "a plan's first line has the longest outage"
"$CAUCUS" plan "$tmp/three.json" --jobs 1 --out "$tmp/plan" 2>"$tmp/err" | head -n 1 >"$tmp/verdict"
expect_match "$tmp/verdict" 'erp (20m)'
finish "$checks checks"
