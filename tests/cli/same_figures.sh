#!/bin/sh
# The same scenario, seed and runs give the same figures in simulate, forecast, plan, verify, policy validate, campaign
# and tune.
. tests/golden/rig.sh
scenarios=$PWD/scenarios
cd "$tmp" || exit 1
runs=128

# The first row of a CSV file as JSON, numbers as numbers; an empty field, or "inf", is null.
row() {
    head -n 2 "$1" | jq -Rn '[inputs | gsub("\""; "") / ","] | transpose |
        map({(.[0]): (.[1] | if . == "" or . == "inf" then null else tonumber? // . end)}) | add'
}

# agree WHAT FILE FILTER: the filter's list of figures is that of the forecast, to five digits or a second.
agree() {
    jq -c "$3" "$2" >got
    equal=$(jq -n --slurpfile a wanted --slurpfile b got '
        [$a[0], $b[0]] | transpose | all(.[0] == .[1] or (all(. != null) and
            (.[0] - .[1] | fabs) <= (if .[0] > 600 then 1 else .[0] * 1e-5 end)))')
    want "$name: $1 must be $(cat wanted), is $(cat got)" [ "$equal" = true ]
}

compare() { # NAME SEED
    name=$1
    set -- --seed "$2" --runs $runs --engine heap
    "$CAUCUS" forecast "$name.json" "$@" --format json --jobs 3 >forecast.out 2>err
    "$CAUCUS" forecast "$name.json" "$@" --format json --vary soak=0s,1s >table 2>err
    "$CAUCUS" policy validate --on "$name.json" "$@" --format json --jobs 1 >validate.out
    # Only the row of the present policy is compared, so tune is given little to search.
    "$CAUCUS" tune "$name.json" "$@" --candidates 1 --hold max_parallel_nodes --held-out 100 --out "$name.tune" >out 2>err || [ $? = 1 ]
    printf '{"campaign": 1, "scenario": "%s.json", "seed": %s, "runs": %s, "engine": "heap"}' "$name" "$2" $runs >plan
    "$CAUCUS" campaign plan --shard 1/1 --out "$name.campaign" >out
    "$CAUCUS" campaign report "$name.campaign" --format json >report.json
    row "$name.tune/candidates.csv" >tune
    row "$name.campaign/summary.csv" | jq --slurpfile report report.json '.Finishes = $report[0].Rows[0].Finishes' >campaign

    events='["failed", "partially_failed", "node_failed", "quorum_lost", "left_suspended"][]'
    minutes='if . then . * 60 else . end'
    jq -c "[.DurationSeconds[\"0.9\"], .Events[$events].Runs / $runs]" forecast.out >wanted
    cp wanted "$name.events"
    agree "policy validate" validate.out "[.LengthSeconds[\"0.9\"], .Events[$events].Runs / $runs]"
    agree campaign campaign "[(.length_p90_min | $minutes), .[$events]]"
    agree tune tune "[(.objective_min | $minutes), .[\"P(\" + $events + \")<=own\"]]"
    jq -c '[.[0], .[4]]' "$name.events" >wanted
    agree --vary table '.Rows[0] | [.DurationSeconds, .QuorumLost]'

    jq -c '.Rows[0] | [.Finishes, .NodesUnpatched, .NodesLost, .DowntimeSeconds, .TotalDowntimeSeconds,
        .NoSpareVoteSeconds]' table >wanted
    agree "the measures of campaign" campaign '[.Finishes, .nodes_unpatched, .nodes_lost, .worst_service_down_s,
        .service_down_s, .exposed_min * 60]'
    agree "the measures of tune" tune '[.Finishes, .NodesUnpatched, .NodesLost, .DowntimeSeconds,
        .service_down_min * 60, .exposed_min * 60]'
}

# With the scenario's own rate of crashes, too many runs stop for the 90th percentile to exist.
jq '.faults[0].every.exponential.mean = "12h"' "$scenarios/a-bad-night.json" >bad-night.json
compare bad-night 7
want "it must have a duration and failures: $(cat bad-night.events)" jq -e '.[0] > 0 and .[3] > 0' bad-night.events >/dev/null

jq '.faults += [{kind: "no_return", probability: 0.05}] | .policy.max_failed_nodes = 0' "$scenarios/six-nodes.json" >aborts.json
compare aborts 2
want "more than a tenth of the runs must be aborted: $(cat aborts.events)" jq -e '.[0] == null and .[1] < 0.5' aborts.events >/dev/null

# ---- Without chance, every command describes the same run, on any engine and with any bad update.

cat >hosts.xml <<'END'
<?xml version="1.0"?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="all" routing="Full">
<cluster id="new" prefix="node" suffix="" radical="0-3" speed="2Gf" bw="10Gbps" lat="50us" router_id="a"/>
<cluster id="old" prefix="node" suffix="" radical="4-5" speed="500Mf" bw="1Gbps" lat="100us" router_id="b"/>
<link id="between" bandwidth="1Gbps" latency="2ms"/>
<zoneRoute src="new" dst="old" gw_src="a" gw_dst="b"><link_ctn id="between"/></zoneRoute>
</zone></platform>
END

# The figures of one run from its columns, by the names that comparisons give them.
figures='(.outcome | IN("Succeeded", "PartiallyFailed")) or (.outcome == "Failed" and .nodes_untried == 0)'
figures="($figures) as \$finishes | {Finishes: (if \$finishes then 1 else 0 end),
    DurationSeconds: (if \$finishes then .length_ms / 1000 else null end),
    NodesUnpatched: .nodes_unpatched, NodesLost: .nodes_lost, NodesHarmedPerBadUpdate: .nodes_harmed,
    QuorumLost: ([.quorum_losses, 1] | min), ServiceLeftDown: ([.services_lost, 1] | min),
    DowntimeSeconds: (if .services_lost > 0 then null else .worst_service_down_ms / 1000 end)}"

# same WHAT FILE FILTER KEYS: the filter's object has the figures of `simulate` under these keys.
same() {
    jq -c "$figures | [$4]" result >wanted
    agree "$1" "$2" "$3 | [$4]"
}

# one_run NAME FILTER [KIND]: five nodes, changed by the filter. `verify` tries the same update as a fault of KIND.
one_run() {
    name=$1
    echo '{"caucus": 1, "cluster": {"name": "c"}, "start": "2030-01-02T00:00:00Z", "nodes": [{"name": "node%", "count": 5}],
           "roles": [{"name": "web", "node": "node1"}],
           "updates": [{"id": "kernel", "size": "30MB", "install": "3m", "restart": true}]}' | jq "$2" >"$name.json"
    engine=$(jq -r 'if .platform then "simgrid" else "heap" end' "$name.json")
    [ "$engine" = heap ] || [ "$CAUCUS_WITH_SIMGRID" = 1 ] || return 0
    ask() { "$CAUCUS" "$@" --jobs 1 --format json 2>err || [ $? = 1 ] || fail "$name: $*: $(cat err)" >&2; }
    "$CAUCUS" simulate "$name.json" --engine "$engine" --out "$name.run" --no-charts >out 2>err || [ $? -le 3 ]
    jq '.result // {}' "$name.run/manifest.json" >result
    ask forecast "$name.json" --runs 10 --vary max_retries_per_node=3,2 >table
    ask forecast "$name.json" --runs 10 >forecast.out
    ask plan "./$name.json" --runs 10 >plan.out
    ask policy validate --on "$name.json" --runs 10 >validate.out
    ask tune "$name.json" --candidates 1 --hold max_parallel_nodes --hold canary --hold max_failed_nodes --runs 64 \
        --held-out 100 >tune.out
    printf '{"campaign": 1, "scenario": "%s.json", "runs": 2, "engine": "%s"}' "$name" "$engine" >plan
    "$CAUCUS" campaign plan --shard 1/1 --jobs 1 --out "$name.campaign" >out 2>err
    "$CAUCUS" campaign report "$name.campaign" --format json >report.json

    all='.Finishes, .DurationSeconds, .NodesUnpatched, .NodesLost, .NodesHarmedPerBadUpdate, .QuorumLost,
        .ServiceLeftDown, .DowntimeSeconds'
    same --vary table '.Rows[0]' "$all"
    same campaign report.json '.Rows[0]' "$all"
    same tune tune.out ".Current | if $(jq 'has("bad_updates")' "$name.json") then . else .NodesHarmedPerBadUpdate = null end" "$all"
    forecast='{Finishes: (1 - .AbortedRuns / .Runs), DurationSeconds: .DurationSeconds["0.5"],
        QuorumLost: (.Events.quorum_lost.Runs / .Runs), DowntimeSeconds: .Services[0].DownSeconds}'
    same forecast forecast.out "$forecast" '.Finishes, .DurationSeconds, .QuorumLost, .DowntimeSeconds'
    same plan plan.out ".Forecast | $forecast" '.Finishes, .DurationSeconds, .QuorumLost, .DowntimeSeconds'
    same "policy validate" validate.out '{DurationSeconds: .LengthSeconds["0.5"], QuorumLost: (.Events.quorum_lost.Runs / .Runs)}' \
        '.DurationSeconds, .QuorumLost'
    jq -c '[[.ClusterResult.NodeResults[] | select(.Status != "Succeeded")] | length]' "$name.run/report.json" >wanted
    agree "the nodes that the plan's typical run does not update" plan.out '[.Forecast.NotDone | length]'
    [ $# = 3 ] || return 0
    ask verify "$name.json" --faults 1 --fault-kinds "$3" --vary max_retries_per_node=3,2 >verify.out
    # It also tries an installation that fails only once, which does no harm, and shows the mean of both faults.
    same verify verify.out '.Faults as $n | .Rows[0] | .NodesUnpatched *= $n | .Finishes = 1 - (1 - .Finishes) * $n' \
        '.Finishes, .NodesUnpatched, .NodesLost, .NodesHarmedPerBadUpdate, .QuorumLost, .ServiceLeftDown'
    want "$name: verify cannot give the days unpatched" jq -e '.Rows[0].DaysUnpatched == null' verify.out >/dev/null
}

platform='.platform = {file: "hosts.xml", repository: "node0"} | .updates[0].install = "20m"'
window='.policy.window = ["00:00-01:00 UTC"]'
one_run plain .
one_run window "$window | .updates[0].install = \"20m\""
one_run platform "$platform"
one_run platform-window "$platform | $window"
one_run platform-timeout "$platform | .policy = {install_limit: \"25m\", max_failed_nodes: 3}"
one_run fails '.bad_updates = {fails: 1}' update_fails
one_run breaks '.bad_updates = {breaks: 1}' update_breaks
one_run kills '.bad_updates = {kills: 1}' update_kills
one_run crashes-soon '.bad_updates = {crashes: 1, crash_delay: "12m"}' update_crashes
one_run crashes-late '.bad_updates = {crashes: 1, crash_delay: "3h"}' update_crashes
want "a crash after hours still counts: $(cat result)" jq -e '.outcome == "Succeeded" and .nodes_lost == 5' result >/dev/null
one_run platform-crashes "$platform | .bad_updates = {crashes: 1, crash_delay: \"30m\"}"

finish "$checks figures agree"
