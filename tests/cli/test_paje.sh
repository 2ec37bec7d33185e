#!/bin/sh
# pj_dump reads the Paje trace of a simulated run, and its states agree with the report.
. tests/lib/checks.sh
command -v pj_dump >/dev/null || { echo "pj_dump is missing (Debian: pajeng)" && exit 77; }

cat >"$tmp/compare.py" <<'END'
import datetime, json, sys

directory, dump = sys.argv[1:]
report = json.load(open(directory + "/report.json"))["ClusterResult"]
scenario = json.load(open(directory + "/scenario.json"))

def date(text):
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))

def ms(timestamp):
    return round((date(timestamp) - date(scenario["start"])).total_seconds() * 1000)

def duration(text):
    hours, minutes, seconds = text.split(":")
    return round((int(hours) * 3600 + int(minutes) * 60 + float(seconds)) * 1000)

states = {}
for line in open(dump):
    if line.startswith("State, "):
        name, kind, start, end, _, _, value = line[len("State, "):].rstrip("\n").rsplit(", ", 6)
        states.setdefault((name, kind), []).append((value, round(float(start) * 1000), round(float(end) * 1000)))

for node in report["NodeResults"]:
    name, final = node["Node"], ("Succeeded", "Failed", "Canceled")
    traced = [(value, start) for value, start, _ in states[name, "Update"] if value not in final]
    reported = [(step["State"], ms(step["Timestamp"])) for step in node["TimingBreakdownUTC"] if step["State"] not in final]
    assert traced == reported and traced, (name, traced, reported)
    assert states[name, "Update"][-1][0] == node["Status"], (name, states[name, "Update"])
    assert [state[0] for state in states[name, "Power"]].count("ShuttingDown") == node["Restarts"], name
assert len(report.get("Services", [])) == len([key for key in states if key[1] == "Availability"])
for service in report.get("Services", []):
    spans = states[service["Name"].replace('"', "'").replace("\n", " "), "Availability"]
    traced = [(start, end - start) for value, start, end in spans if value == "Down" and end > start]
    reported = [(ms(outage["StartTimestamp"]), duration(outage["Duration"])) for outage in service["Outages"]]
    assert traced == reported, (service["Name"], traced, reported)
value, _, end = states[scenario["coordinators"][-1]["name"], "Activity"][0]
after = end - ms(report["StartTimestamp"]) - duration(report["RunDuration"])
assert value == "Running" and 0 <= after < 1000, after  # it still releases the lock
END

# check SCENARIO [FLAG...]
check() {
    "$CAUCUS" simulate "$@" --out "$tmp/run" --force --no-charts >"$tmp/out" 2>&1 || [ $? -le 3 ] || fail "$(cat "$tmp/out")"
    pj_dump "$tmp/run/trace.paje" >"$tmp/dump" || fail "$1: pj_dump must read the trace"
    want "$1: the trace must agree with the report" python3 "$tmp/compare.py" "$tmp/run" "$tmp/dump"
}

check shop
check update-fails-everywhere
check coordinator-dies
expect_match "$tmp/dump" '^State, .*, Activity, .*, Died$'
check recorded-failures
expect_match "$tmp/dump" '^State, node4, Power, 240.000000, 540.000000, .*, Off$'
jq '.failure_trace = {outages: [range(3; 6) | {node: "node\(.)", start: "10s", end: "20s"}]} |
    .roles[0].service = "a \"web\" #1,\nshop" | .cluster.name = "node1" | .coordinators = [{name: "n0"}]' \
    scenarios/recorded-failures.json >"$tmp/names.json"
check "$tmp/names.json" --engine heap
expect_match "$tmp/dump" '^State, node1, Quorum, .*, Lost$'

finish "$checks checks"
