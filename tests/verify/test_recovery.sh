#!/bin/sh
# What the fault search makes of slow transitions, failed fencing, failed operations and outdated replicas.
# The figures follow from the durations in the scenarios.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
shop=$PWD/scenarios/shop.json
cd "$tmp" || exit 1

# web fails over in 2.2 s of detection, 5 s of fencing and a start of 3 s.
cat >base.json <<'END'
{"caucus": 1, "cluster": {"name": "five", "detection": "2.2s"}, "nodes": 5, "node_defaults": {"fence_needs": "nothing"},
 "roles": [{"name": "web", "node": "node1"}],
 "updates": [{"id": "kernel", "restart": true, "nodes": ["node1", "node3"]}]}
END
search() { # EXIT-CODE JQ-EDIT ARGUMENT...
    jq "$2" base.json >s.json
    code=$1
    shift 2
    ends "$code" verify s.json --faults 1 --jobs 1 --format json "$@"
}
worst() { expect_json out "(.Requirements[0].WorstSeconds - $1 | fabs) < 2"; }

# A crash waits for the start of an unrelated replica.
slow='.updates[0].nodes = ["node3"] | .roles += [
    {name: "db1", service: "db", node: "node2", promotable: true, promoted: true},
    {name: "db2", service: "db", node: "node3", promotable: true, start: "10m"}]'
search 1 "$slow" --fault-kinds crash --require 'down:web<=5m'
worst 608

# A hung stop in the failback adds its timeout, the fencing, the detection and a start to the drain's 5 s.
# It blocks for good with on-fail=block.
search 1 '.roles[0].stop_timeout = "10m"' --fault-kinds failed_stop --require 'down:web<=5m'
worst 615
expect_json out '.Requirements[0].Case.Faults[0] | .Kind == "failed_stop" and .Service == "web"'
search 1 '.roles[0].stop_timeout = "10m"' --require 'down:web<=5m'
SHELL=/bin/sh script -qc "'$CAUCUS' simulate s.json --fault failed_stop:service=web" /dev/null </dev/null >out
expect_match out 'node1: .*DrainFenced'
expect_no_match out 'DrainUnclean' # the other nodes were only canceled
search 1 '.roles[0].on_fail.stop = "block"' --fault-kinds failed_stop --require 'down:web<=1h'
expect_json out '.Requirements[0].WorstSeconds == null'
search 1 '.roles[0].start_timeout = "10m"' --fault-kinds failed_start --require 'down:web<=5m'
expect_json out '.Requirements[0].WorstSeconds | . > 600 and . < 615'

search 65 '.roles[0] += {stop: "20s", stop_timeout: "5s"}'
expect_match err 'stop_timeout: .*every time'
# A stop can also hang on a node that gets the service only during the run.
search 1 '.nodes = [{name: "node1"}, {name: "node2", fencing_delay: "5m"}, {name: "node3", fencing_delay: "5m"}]' \
    --fault-kinds failed_stop --require 'down:web<=5m'
# A failed start is stopped before the service starts elsewhere.
search 1 '.roles[0] += {stop: "100s", start_timeout: "200s"}' --fault-kinds failed_start --require 'down:web<=450s'
# The last member of a group hangs after the others have stopped.
search 1 '.roles[0] += {members: ["disk", "server"], stop: "100s", stop_timeout: "200s"}' --fault-kinds failed_stop \
    --require 'down:web<=5m'
worst 413
# migration_limit does not let more services start at once.
search 1 '.cluster.migration_limit = 8 | .roles = [range(8) | {name: "r\(.)", node: "node2", nodes: ["node2", "node4"], start: "1m"}]' \
    --fault-kinds crash --require 'down<=2m'

# A failed monitor is searched without being named only where it does more than restart its service.
search 0 . --require 'down:web<=5m'
expect_json out '.Requirements[0].NotCovered | index("failed_monitor") and index("longer_timeouts") and
    (index("failed_stop") or index("failed_fencing") or index("failed_promotion") | not)'
search 1 '.roles[0].on_fail.monitor = "block"' --require 'down:web<=5m'
expect_json out '.Requirements[0].Case.Faults[0].Kind == "failed_monitor"'

# A management board cannot fence a node without power. That is the cluster's weakness, not the run's.
board='.node_defaults.fence_needs = "node_power"'
search 1 "$board" --fault-kinds crash --require 'down:web<=1h'
expect_json out '[.Cases[] | select(.WithRun | .FencingFailed and .DownSeconds == null)] | length == 1 and
    (.[0] | .Harm == "OutageAnyway" and .WithoutRun.DownSeconds == null)'
search 0 "$board" --fault-kinds hang --require 'down:web<=1m'
search 0 "$board"' | .cluster.fencing.confirm_after = "10m"' --fault-kinds crash --require 'down:web<=11m'
expect_json out '.Requirements[0].WorstSeconds > 600'
search 0 "$board"' | .cluster.fencing.confirm_after = "15m" | .roles[0].stop_timeout = "10m"' --require 'down:web<=1h'
expect_json out 'any(.Cases[]; .Harm == "Outage")' # that wait does not pass for a failover
jq "$board | $slow" base.json >s.json
ends 0 plan s.json --jobs 1
want "the weakness must be named once" [ "$(grep -c 'second fence level' out)" = 1 ]
expect_match out -E '^Worst case .* while node3 returns to service'

# Without the key, fencing works, and the verdict names that assumption.
search 0 'del(.node_defaults)' --fault-kinds crash --require 'down:web<=1m'
expect_json out '.Requirements[0] | (.Detail | test("fencing")) and (.NotCovered | index("failed_fencing"))'
COLUMNS=80 "$CAUCUS" verify s.json --faults 1 --jobs 1 --fault-kinds crash --require 'down:web<=1m' >out
want "what is not covered must take two lines" [ "$(sed -n '/^Not covered/,/^$/p' out | grep -c .)" = 2 ]
expect_match out 'failed fencing'

# In a pair, the primary can die while its replica is catching up.
cat >base.json <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"witness": {"algorithm": "ffsplit"}}}, "nodes": 2,
 "roles": [{"name": "db1", "service": "db", "node": "node1", "promotable": true, "probed": true, "catch_up": "1m", "promoted": true},
           {"name": "db2", "service": "db", "node": "node2", "promotable": true, "probed": true, "catch_up": "1m"}],
 "updates": [{"id": "kernel", "restart": true}]}
END
search 0 . --fault-kinds crash --require in_sync
search 1 '.policy.recover_limit = 0' --fault-kinds crash --require in_sync # that turns the bans off
expect_json out '.Cases[0] | .Harm == "StalePromotion" and .WithRun.StalePromotion and (.WithoutRun.StalePromotion | not)'
for command in plan forecast; do
    ends 0 $command s.json --jobs 1 --runs 10
    expect_match out '^Worst case.*outdated replica of db'
done
# An agent that scores only replicas in sync promotes none that is behind.
search 0 'del(.roles[].probed)' --fault-kinds crash --require in_sync
for nodes in 2 3 5; do
    "$CAUCUS" scenario new --nodes $nodes --database postgresql >starter.json
    ends 0 verify starter.json --faults 1 --fault-kinds crash --require in_sync --jobs 1
done
ends 0 verify "$shop" --faults 1 --fault-kinds crash --require in_sync --jobs 1
finish "the search finds slow, failed and outdated recoveries"
