#!/bin/sh
# --fault and --assume with the faults that affect services, and a scenario of two years.
. tests/golden/rig.sh

cat >"$tmp/web.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "k"}],
 "roles": [{"name": "web", "node": "node3"}]}
END

# event FAULT EVENT: the fault leaves exactly one such event in the log of the simulated cluster.
event() {
    rm -rf "$tmp/run"
    ends 0 simulate "$tmp/web.json" --engine heap --fault "$1" --out "$tmp/run"
    want "$1 is logged" [ "$(jq -s --arg event "$2" 'map(select(.Event == $event)) | length' "$tmp/run/world.ndjson")" = 1 ]
}
event failed_monitor:node=node3,at=1s monitor_failed
event failed_monitor:service=web,at=1s monitor_failed
want "the restart is downtime" [ "$(jq -s 'map(select(.Failed == true)) | length' "$tmp/run/services.ndjson")" -gt 0 ]
event ban:service=web,node=node1,lasts=20s unbanned
event add_resource:service=web,at=20s resource_added
event delete_resource:service=web,at=20s resource_deleted
for wrong in failed_monitor ban:node=node1 ban:service=web delete_resource failed_monitor:service=none; do
    ends 64 simulate "$tmp/web.json" --fault "$wrong"
done

rm -rf "$tmp/run"
ends 0 simulate "$tmp/web.json" --engine heap --assume typical --out "$tmp/run"
want "typical rates include failed monitors" [ "$(jq '[.faults[] | select(.kind == "failed_monitor")] | length' "$tmp/run/scenario.json")" = 1 ]

jq '.updates = [range(105) | {id: "u\(.)", appears: "\(7 * .)d"}]
    | .coordinators = [range(105) | {name: "week\(.)", start: "\(7 * .)d"}]' "$tmp/web.json" >"$tmp/weekly.json"
ends 0 simulate "$tmp/weekly.json" --engine heap --format json
want "the last week's update reaches all nodes" \
    [ "$(jq -s 'map(select(.Type == "UpdateInstallResult" and .UpdateId == "u104")) | length' "$tmp/out")" = 3 ]
finish "service faults: $checks checks"
