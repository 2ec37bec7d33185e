#!/bin/sh
# A run that waits without a limit, as it was told to, is no defect of Caucus, and says what it waits for.
. tests/golden/rig.sh

cat >"$tmp/two-of-three.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"},
 "nodes": [{"name": "a"}, {"name": "b"}, {"name": "c", "online": false}],
 "updates": [{"id": "kernel", "restart": true}]}
END
code=0
"$CAUCUS" verify "$tmp/two-of-three.json" --quorum-wait-minutes never --faults 1 \
    --fault-kinds update_fails >"$tmp/out" 2>&1 || code=$?
want "verify must end with 0, not with $code: $(cat "$tmp/out")" [ "$code" -eq 0 ]

cd "$tmp"
"$CAUCUS" scenario new --nodes 5 >five.json
never='--reboot-timeout-minutes=never'

echo "simulate says what the run waits for, and skips the idle weeks"
ends 1 simulate five.json $never --fault no_return:node=node3 --engine heap --out run --no-charts
expect_match out '^Cause .*never ends.* node3 .*reboot_timeout_minutes'
expect_json run/report.json '.ClusterResult.Items | any(.Id == "DownUnnoticed" and .Nodes == ["node3"])'
want "the trace ends soon after the wait begins" [ "$(wc -l <run/trace.txt)" -lt 500 ]
ends 1 simulate five.json --suspend-cluster-node-timeout-minutes never --fault storage_degraded:node=node1,at=1m --engine heap
expect_match out '^Cause .*never ends.*storage.*suspend_cluster_node_timeout_minutes'
ends 1 simulate five.json --decider kured:give_up=0s --fault no_return:node=node3 --engine heap
expect_match out '^Cause .*never ends.* node3 .*give_up'

echo "a late repair or stop_after still ends the wait"
ends 0 simulate five.json $never --fault crash:node=node5,at=1m,lasts=2d --engine heap
ends 3 simulate two-of-three.json --quorum-wait-minutes never --stop-after 2d --engine heap

echo "the studies name the wait, and find no defect in it"
ends 0 forecast five.json $never --assume typical --runs 200
expect_match out 'wait forever.*reboot_timeout_minutes'
expect_no_match out 'bug in Caucus'
ends 0 verify five.json $never --faults 1 --fault-kinds update_kills
expect_match out 'never ends'

finish "verify with an unlimited wait: $checks checks"
