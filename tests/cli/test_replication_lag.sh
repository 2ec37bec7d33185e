#!/bin/sh
# A running replica can fall behind, its catch-up can vary, and a capture guesses a time for it.
. tests/lib/checks.sh
archetype=$PWD/tests/cli/archetypes/05-paf-standby-not-connected.xml
cd "$tmp"
"$CAUCUS" scenario new --nodes 2 --database postgresql | "$CAUCUS" scenario expand /dev/stdin >pair.json

echo "no drain promotes a replica that lags, whether it is measured or loses its score"
for probed in true false; do
    jq --argjson probed $probed '(.roles[] | select(.promotable)).probed = $probed |
        .policy.node_order = ["node1", "node2"]' pair.json >lag.json
    ends 0 forecast lag.json --fault replication_lag:node=node2,at=1s --runs 10 --format json
    is .Events.writes_lost.Runs 0
    ends 1 simulate lag.json --engine heap --fault replication_lag:service=db,at=1s --no-charts --out run --force
    expect_match run/world.ndjson replication_stalled
    expect_match run/trace.txt 'node1 .*why=\(ReplicaBehind\|NothingToPromote\)'
done

echo "the summary speaks of several replicas in the plural"
"$CAUCUS" scenario new --nodes 3 --database postgresql >three.json
ends 2 simulate three.json --engine heap --fault replication_lag:service=db,at=1s --details
expect_no_match out 'copy of db on node2 and node3'
expect_wording out 'node2 and node3'
expect_wording out 'lasts=5m'

echo "a crash of the primary promotes a replica that lags, and the writes count as lost"
jq '.faults = [{kind: "replication_lag", nodes: ["node3"], at: "1s"}, {kind: "crash", nodes: ["node1"], at: "2s"}] |
    .nodes = 3 | del(.cluster.quorum) | .roles[1].node = "node3"' pair.json >crash.json
"$CAUCUS" forecast crash.json --runs 10 --format json >out 2>err || :
is .Events.writes_lost.Runs 10
"$CAUCUS" simulate crash.json --engine heap --details >out 2>err || :
expect_wording out 'writes may be lost'

echo "a replica that begins to lag while the other is drained is banned, so that crash loses nothing"
"$CAUCUS" scenario expand three.json |
    jq '(.roles[] | select(.promotable)).agent = "redis" | .policy.nodes = ["node2"] | .updates[0].install = "10m" | .faults = [
        {kind: "replication_lag", nodes: ["node3"], at: "2m", lasts: "5m"}, {kind: "crash", nodes: ["node1"], at: "5m"}]' >later.json
"$CAUCUS" forecast later.json --runs 10 --format json >out 2>err || :
is .Events.writes_lost.Runs 0
"$CAUCUS" simulate later.json --engine heap --no-charts --out run --force >out 2>err || :
expect_match run/trace.txt 'node3 -> Ban .*ban=Promotion'

echo "each catch-up draws its own time"
jq '.roles[0, 1].catch_up = {sequence: ["10m", "1s"]}' pair.json >varied.json
ends 0 scenario expand varied.json
is '.roles[1].catch_up' '{"sequence":["10m","1s"]}'
jq '.faults = [{kind: "replication_lag", nodes: ["node2"], at: "0s", lasts: "1s"}] | .coordinators[0].start = "11m" |
    .policy.nodes = ["node2"] | .expect = {status: "Succeeded", max_duration: "8m"}' varied.json >second.json
ends 0 scenario test second.json --engine heap

echo "a capture does not take an unmeasured catch-up for zero"
ends 0 capture --cib "$archetype" --out captured.json
ends 0 scenario expand captured.json
is '[.roles[] | select(.promotable) | [.catch_up, .catch_up_guessed]] | unique' '[["1m",true]]'
finish "replicas lag"
