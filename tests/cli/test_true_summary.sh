#!/bin/sh
# Whoever decides, a simulated run's summary agrees with world.ndjson, and gives the cause before its effects.
. tests/lib/checks.sh
cd "$tmp" || exit 1
"$CAUCUS" scenario new --nodes 5 >five.json
"$CAUCUS" scenario new --nodes 12 --sites 2 --witness --database >metro.json
cat >one.py <<'END'
#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    message, reply = json.loads(line), {}
    if "start" in message:
        nodes, reply = {}, {"protocol": 1}
    nodes.update(message["nodes"])
    pending = [name for name, node in nodes.items() if node["state"] == "pending"]
    if pending and all(node["state"] != "updating" for node in nodes.values()):
        reply["begin"] = pending[:1]
    print(json.dumps(reply), flush=True)
END
chmod +x one.py

# simulate ARGUMENT...: leaves the report's items in items.json, and the exit code in $code.
simulate() {
    code=0
    "$CAUCUS" simulate "$@" --engine heap --out run --force --no-charts >out 2>err || code=$?
    want "$*: exit code $code" [ "$code" -le 5 ]
    jq .ClusterResult.Items run/report.json >items.json
}

# agrees BLAME ARGUMENT...: the summary names the nodes that are off, and a loss of quorum. BLAME matches its verdicts.
agrees() {
    blame=$1
    shift
    simulate "$@"
    # shellcheck disable=SC2016 # variables of jq
    expect_json items.json --slurpfile world run/world.ndjson --arg blame "$blame" '
        def last_of($events): map(select(.Event | IN($events[]))) | group_by(.Node) | map(last);
        ($world | last_of(["crash", "fenced", "power_off", "up"]) | map(select(.Event != "up").Node)) as $off |
        ($world | last_of(["quorum_lost", "quorum_back"]) | any(.Event == "quorum_lost")) as $lost |
        (map(select(.Id | IN("Down", "DownUnnoticed")).Nodes[]) | sort) == $off and any(.Id == "NoQuorum") == $lost and
        (map(.Id | select(test("Blame|OtherCause"))) | join(" ") | test("^(" + $blame + ")$")) and
        all(.Id | test("^State") | not)'
}

for decider in core kured:give_up=2h ansible:serial=1 mco:give_up=2h by-hand program:command=one.py; do
    echo "$decider"
    agrees '' five.json --decider $decider
    agrees UpdateBlamed five.json --decider $decider --fault update_crashes:delay=3m
    agrees UpdateBlamed five.json --decider $decider --fault update_kills
    agrees 'HardwareBlamed|OtherCause' five.json --decider $decider --fault update_crashes:delay=3d --fault no_return:node=node2
    agrees 'NoBlame|' metro.json --decider $decider --fault site_power:site=west,at=8m
    [ $decider = core ] || expect_no_match out -E 'max_failed_nodes|stop_after|timeout_minutes|caucus (continue|status)'
done

echo "a tool that notices nothing"
simulate five.json --decider program:command=one.py --fault update_crashes:delay=12m
expect_json items.json 'map(select(.Id == "BroughtDown").Nodes) == [["node1", "node2"]] and any(.Id == "UpdateBlamed")'
simulate five.json --decider by-hand --fault update_breaks:service=web
expect_json items.json 'any(.Id == "UpdateBlamed")'
simulate metro.json --decider by-hand --fault witness_lost:at=1m
expect_json items.json 'any(.Id == "NoWitness")'

echo "give_up is named, and a defect has the time of the restart"
simulate five.json --decider kured:give_up=5h --fault no_return:node=node3
expect_match out '^Because .*give_up'
expect_no_match out '^Simulated .* at 5h'

echo "the cause comes first, and an unfinished node does not count as updated"
ends 1 simulate metro.json --fault site_power:site=west,at=40m --engine heap --out night
expect_json night/report.json '.ClusterResult.Items | map(.Id) | .[0] == "Fault" and index("CannotTakeOver") > index("Stopped")'
[ ! -e night/report.html ] || expect_match night/report.html '7 of 12 nodes updated, 1 unfinished'

finish "true summaries: $checks checks"
