#!/bin/sh
# `--canary auto` tries every service on few nodes, and names the services that it cannot try: SPEC 2.15.
. tests/golden/rig.sh
without_pictures

"$CAUCUS" scenario new --nodes 12 --sites 2 --witness --database | sed '/^ *\/\//d' >"$tmp/metro.json"

# simulate SCENARIO [OPTION]... writes the run directory $tmp/run.
simulate() {
    rm -rf "$tmp/run"
    run "$tmp/run" "$@" --engine heap
}
result() { jq -r ".ClusterResult | $1" "$tmp/run/report.json"; }
updated() { result '[.NodeResults[] | select(.Restarts > 0) | .Node] | sort | join(" ")'; }
untried() { result '[.Notes[] | select(.Id == "NotOnCanary") | .Message | sub(".*: "; "")] | join("")'; }

simulate "$tmp/metro.json" --canary auto --canary-soak 0 --fault update_breaks:service=db
want "an update that breaks db reaches $(updated)" [ "$(updated)" = "east2 west2" ]
want "the journal has the word" grep -q '"canary":"auto"' "$tmp/run/journal.ndjson"
ends 0 replay "$tmp/run"
simulate "$tmp/metro.json" --canary auto --canary-soak 0 --fault update_breaks:service=web
want "an update that breaks web reaches $(updated)" [ "$(updated)" = west2 ]

jq '.policy.canary = "auto"' "$tmp/metro.json" >"$tmp/auto.json"
simulate "$tmp/auto.json"
want "a good update succeeds" [ "$(result .Status)" = Succeeded ]
want "every service is tried, but the report names $(untried)" [ -z "$(untried)" ]
want "the second canary is watched" grep -q 'east2 PostGate why=Canary' "$tmp/run/trace.txt"
simulate "$tmp/auto.json" --site-aware-updating-order east,west
want "web runs only in the later site, but the report names '$(untried)'" [ "$(untried)" = web ]
simulate "$tmp/auto.json" --canary 0 --fault update_breaks:service=db
want "a flag overrides the scenario's auto" [ "$(updated | wc -w)" -eq 10 ]

# Only the first 64 services count: the last node runs the 65th alone.
jq -n '{caucus: 1, cluster: {name: "c"}, nodes: 7, updates: [{id: "k", restart: true}], policy: {canary: "auto"},
    roles: ([range(63) | {name: "vm\(.)", node: "node5"}] + [{name: "a", node: "node6"}, {name: "b", node: "node7"}])}' \
    >"$tmp/many.json"
simulate "$tmp/many.json"
want "the 65th service is not tried, but the report names '$(untried)'" [ "$(untried)" = b ]

ends 0 policy set "$tmp/profile.json" canary=auto
want "a profile keeps the word" grep -q '"canary": *"auto"' "$tmp/profile.json"
simulate "$tmp/metro.json" --profile "$tmp/profile.json" --fault update_breaks:service=db
want "with that profile the update reaches $(updated)" [ "$(updated)" = "east2 west2" ]

ends 65 simulate "$tmp/metro.json" --canary some
ends 65 simulate "$tmp/metro.json" --canary 4294967295
ends 65 simulate "$tmp/metro.json" --max-failed-nodes auto

finish "$checks checks of automatic canaries"
