#!/bin/sh
# The downtime of services in each form of a run's report: planned, unexpected, and with odd names.
. tests/lib/checks.sh
scenarios=$PWD/scenarios
cd "$tmp" || exit 1

cat >calm.json <<'END'
{"caucus": 1, "cluster": {"name": "shop"}, "nodes": 3, "plugins": [{"name": "apt"}],
 "updates": [{"id": "kernel", "install": "60s", "restart": true}],
 "roles": [
  {"name": "db1", "service": "db", "node": "node1", "promotable": true, "promoted": true, "nodes": ["node1"]},
  {"name": "db2", "service": "db", "node": "node2", "promotable": true, "promote": "4s", "nodes": ["node2"]},
  {"name": "web", "node": "node3", "start": "20s", "stop": "2s"},
  {"name": "vm", "node": "node2", "migrate": "30s"}]}
END
jq '.faults = [{kind: "crash", nodes: ["node3"], repair: "1m", at: "1s"}]' \
    calm.json >crash.json

# Planned moves are measured, and alarm nobody. A live migration is no outage.
ends 0 simulate calm.json --engine heap --out calm
expect_match out -E '^web +44s +2 +-$'
expect_no_match out -E 'WARNING|^vm '
want "the report has each service" jq -e '.ClusterResult.Services | INDEX(.Name) |
    (.web.Outages | map(.Cause)) == ["Drain", "Failback"] and .db.Outages[0].ToNode == "node2" and
    .db.NoSpareDuration > "00:05" and .vm.Outages == [] and .vm.Moves > 0 and all(.Unexpected | not)' calm/report.json
expect_wording calm/report.html -o 'class="outcome Succeeded">[^<]*'
jq '.roles[2] += {start: "500ms", stop: "100ms"}' calm.json >quick.json
ends 0 simulate quick.json --engine heap --out quick
want "a move back just before the next drain is not that drain's" jq -e '.ClusterResult.Services[] |
    select(.Name == "web") | .Outages | map(.Cause) == ["Drain", "Failback"]' quick/report.json
expect_match calm/report.html -E '<dt>Downtime</dt><dd>.*web 44s'
expect_match calm/report.html -E '<dt>No spare</dt><dd>db '
ends 0 report calm --format junit
expect_match out -E 'failures="0"'
expect_match out -E 'name="service web" time="44.000"'
ends 0 report calm --format csv --table services
expect_match out -E '^web,44.000,2,22.000,,,,false$'
ends 0 report calm --format csv --table outages
expect_match out -E '^web,[0-9.]+,22.000,node3,node.,Drain,true,true,false$'

# All nodes succeed, but a crash took a service down.
ends 0 simulate crash.json --engine heap --out crash
expect_json crash/report.json '.ClusterResult.Services[] | select(.Name == "web").Unexpected'
expect_wording out '^WARNING .*web'
expect_wording crash/report.html -o 'class="outcome Canceled">[^<]*'
ends 0 report crash --format junit
expect_match out -E 'type="UnexpectedDowntime"'
expect_no_match out -E 'failures="0"'
ends 0 report crash --format text
expect_wording out '^Warning .*web'
ends 1 compare calm crash
expect_match out -E '^web +44s .*  B$'

# An update breaks a service that reaches the updated nodes only after their results.
jq '.roles = [{name: "web", node: "node1"}] | .updates[0].breaks = ["web"]' calm.json >broken.json
ends 1 simulate broken.json --engine heap --out broken
expect_match out -E '^node2 +PartiallyFailed .* ServiceFailed$'
expect_wording out '^Cause  *node2: .*web'
expect_wording broken/report.html -o '<li>node2[^<]*web[^<]*'
expect_match broken/report.html -E 'node2</th><td><span class="PartiallyFailed">PartiallyFailed.*web'
ends 0 report broken --format junit
want "node2's test case fails" [ "$(grep -A1 'name="node2"' out | grep -c 'type="ServiceFailed"')" = 1 ]

# A real run has no world.ndjson: its roles are its services. Their names stay text.
cp -R crash odd
rm odd/world.ndjson odd/manifest.json
# shellcheck disable=SC2016 # gnuplot would run what is in backquotes
name='=<i>&"`touch ran`'
jq --arg name "$name" '(.ClusterResult.Services[] | select(.Name == "web")).Name = $name' crash/report.json >odd/report.json
ends 0 report odd --format csv --table roles
expect_match out -E '^"'"'"'=<i>&""`touch ran`",node3,'
ends 0 report odd
expect_no_match odd/report.html -E '<i>'
expect_match odd/report.html -E '>=&lt;i&gt;&amp;&quot;'
ends 0 report odd --format junit
want "the JUnit file is XML" python3 -c 'import xml.dom.minidom as m; m.parse("out")'
if command -v gnuplot >/dev/null; then
    want "no name is run" [ -z "$(find . -name ran)" ]
    expect_match odd/timeline.svg -E 'service down, unexpected'
    expect_match calm/timeline.svg -E '>down 44s<'
    expect_no_match calm/timeline.svg -E 'unexpected|>vm<'
fi

# The drain that follows a refused one is drawn as a drain.
mkdir again
state() { # TIME STATE [REASON]
    jq -cn --arg t "2030-01-01T$1Z" --arg s "$2" --arg r "${3-}" '{Type: "NodeStatusNotification", Timestamp: $t,
        Node: "n1", Status: $s, Attempt: 1} + if $r == "" then {} else {Reason: $r} end'
}
{
    state 00:00:00 Suspending
    state 00:00:01 Suspending SuspendNotBegun
    state 00:00:12 Suspending SuspendNotBegun
    state 00:02:00 Installing
    state 00:03:00 Resuming
} >again/records.ndjson
ends 0 report again --format csv --table states
expect_match out -E '^n1,1.000,22.000,21.000,Suspending,SuspendNotBegun,'
expect_match out -E '^n1,22.000,120.000,98.000,Suspending,,1,true,'
# A node whose drain is refused for degraded storage stays in service.
"$CAUCUS" simulate "$scenarios/cases/storage-longer-than-the-timeout.json" --engine heap --no-charts --out degraded >out || :
ends 0 report degraded --format csv --table states
want "a refused drain is in service" grep -q ',Suspending,StorageDegraded,[0-9]*,false' out
want "none is out of service" [ "$(grep -c ',StorageDegraded,.*,true' out)" = 0 ]

# The drain that follows a refusal is out of service, and so is all that comes after it.
ends 0 simulate "$scenarios/cases/service-two-at-once.json" --engine heap --no-charts --out refused
ends 0 report refused --format csv --table states
expect_match out -E '^node2,.*,Installing,,1,true,'
expect_no_match out -E ',(Installing|Restarting),,1,false,'

# With one node in an administrator's standby, a drain leaves one node in service.
jq '.nodes = [{name: "node1"}, {name: "node2"}, {name: "node3", standby: true}] | .roles = [] |
    .policy.nodes = ["node1"]' calm.json >standby.json
ends 0 simulate standby.json --engine heap --no-charts --out standby
ends 0 report standby --format text
expect_wording out '^Exposure .* 3m'

# A node that dies after its turn is down until the end, also where only the records tell.
jq '.nodes = 5 | .roles = [] | .policy.node_order = ["node1", "node2"] |
    .faults = [{kind: "crash", nodes: ["node1"], when: {node: "node2", state: "Installing"}}]' calm.json >dead.json
"$CAUCUS" simulate dead.json --engine heap --no-charts --out dead >out || :
rm dead/world.ndjson
ends 0 report dead --format csv --table states
expect_match out -E '^node1,.*,false,false,true$'
ends 0 report dead
expect_wording dead/report.html -o '<li>node1: [^<]*'
! command -v gnuplot >/dev/null || expect_match dead/timeline.svg -E '>down, unreachable<'

finish "each report has the downtime of services"
