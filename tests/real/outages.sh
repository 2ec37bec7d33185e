#!/bin/bash
# outages.sh [SEED] - a blind test of predicted outages against a client of real nodes, in about 25 minutes.
#
# A testbed is calibrated and captured. Twelve single faults are drawn from SEED, each during the update of one node,
# and all predictions are printed before the first fault is injected. The client's outage must be within 5 s or 25 %
# of the prediction in ten of them, and never exceed the worst case of `caucus verify` by more than that. Beyond the worst
# case, only the time is accepted by which Corosync's log shows that a joining node has prolonged a detection, and only
# because the verdict names that as not covered.
#
# The client runs on node1, which no fault hits, and reads the banner of sshd at the cluster's address.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
command -v crm_simulate >/dev/null || skip "needs crm_simulate (Debian: pacemaker-cli-utils)"
seed=${1:-1}
fencing_delay_ms=15000

# Pacemaker stops for good on a fenced node that is back before its fencing is confirmed. An administrator would start it.
is_settled() {
    local node
    "$caucus" testbed wait 30 >"$work/wait" 2>&1 && return
    for node in "${nodes[@]}"; do
        if [[ $(on "$node" tail -n 1 /var/log/tb-init.log 2>/dev/null) = *'pacemaker ended: 100' ]]; then
            say "$node has learned of its own fencing; starting Pacemaker again"
            on "$node" systemctl start pacemaker
        fi
    done
    return 1
}
settle() { until_true 300 "the cluster settles" is_settled; }

# Prints the time of each answer, until /run/client is removed.
start_client() { # FILE
    on node1 touch /run/client
    # shellcheck disable=SC2016 # the node's shell expands it
    on node1 bash -c 'while [ -e /run/client ]; do
        timeout 1 bash -c "read -r </dev/tcp/10.77.0.100/22" 2>/dev/null && echo $EPOCHREALTIME
        sleep 0.3
    done; echo $EPOCHREALTIME' >"$1" &
    client=$!
    started+=("$client")
    until_true 30 "the client's first answer" test -s "$1"
}

# The address runs on node5, and on node4 while that is away.
prepare() {
    local place began
    bed_up "$real/outages.json"
    for place in node1:-INFINITY node4:50 node5:100; do
        on node1 cibadmin -C -o constraints \
            -X "<rsc_location id='ip-${place%:*}' rsc='ip' node='${place%:*}' score='${place#*:}'/>"
    done
    remember_packages
    run_start calibration --max-parallel-nodes 2 # a duration needs five measurements
    run_wait "$pid"
    [ "$code" = 0 ] || { show_run calibration; fail "the calibrating run ended with $code"; }
    forget_updates
    on node2 systemctl stop pacemaker corosync # or the answer would wait for the token timeout
    began=$(milliseconds)
    on node1 stonith_admin --reboot node2
    local took=$(($(milliseconds) - began - fencing_delay_ms))
    until_true 120 "node2 is back" on node2 crm_mon -1 >/dev/null 2>&1
    settle
    XDG_STATE_HOME=$work/calibration/home "$caucus" capture testbed --fencing-time "${took}ms" --out "$work/captured.json"
    say "captured: $(jq -c '.cluster | {detection, fencing}' "$work/captured.json")"
}

# Prints: the node that is updated, its state, seconds after that, the fault, its target, its length in seconds.
draw_faults() {
    python3 - "$seed" <<'END'
import random, sys
draw = random.Random(int(sys.argv[1])).choice
for _ in range(12):
    updated, host = draw([("node5", "node4"), ("node3", "node5")])
    print(updated, draw(["Installing", "Restarting"]), draw(range(8)), draw(["crash", "hang", "isolate"]),
          draw([host] * 5 + ["node2"]), draw([5, 30, 60]))
END
}

# Only fencing ends a hang. The second coordinator changes nothing, but keeps the simulation going after the run.
predict() { # NAME UPDATED STATE AFTER KIND TARGET LENGTH
    jq --arg updated "$2" --arg state "$3" --arg after "$4s" --arg kind "$5" --arg target "$6" --arg length "$7s" '
        .coordinators = [{name: "c1"}, {name: "later", start: "10m", policy: {what_if: true}}] |
        .faults = [{kind: $kind, nodes: [$target], when: {node: $updated, state: $state, after: $after}} +
                   {crash: {repair: $length}, isolate: {lasts: $length}}[$kind]]' "$work/captured.json" >"$work/$1.json"
    "$caucus" simulate "$work/$1.json" --nodes "$2" --engine heap --out "$work/$1.sim" >"$work/$1.log" 2>&1 ||
        [ $? -le 5 ] || fail "simulate: $(cat "$work/$1.log")"
    jq -s '[.[] | select(.Service == "ip") | .at = (.Timestamp | (.[:19] + "Z" | fromdate) + ("0" + .[19:-1] | tonumber))] |
        [range(length) as $i | select(.[$i].State == "Down") | .[$i + 1].at - .[$i].at] | (add // 0) * 10 | round / 10' \
        "$work/$1.sim/services.ndjson"
}

# The longest outage that `verify` finds, in seconds.
worst_case() { # UPDATED
    "$caucus" verify "$work/captured.json" --nodes "$1" --faults 1 --fault-kinds crash,hang,isolate \
        --require 'down:ip<=255s' --format json >"$work/verdict" || [ $? = 1 ] || fail "verify has failed"
    jq -e '.Requirements[0] | select(.Verdict != "FAIL" and (.NotCovered | index("slow_membership"))).WorstSeconds' \
        "$work/verdict" || fail "the worst case bounds nothing: $(jq -c .Requirements "$work/verdict")"
}

# The seconds by which all losses so far took longer to detect than the token and consensus timeouts, if a node has joined
# meanwhile.
slow_membership() {
    on node1 cat /var/log/corosync/corosync.log | awk -v detection="$(jq -r .cluster.detection "$work/captured.json")" '
        { split($3, clock, ":"); now = clock[1] * 3600 + clock[2] * 60 + clock[3] }
        /Token has not been received in/ && !is_lost { is_lost = 1; has_joined = 0; lost_at = now - $(NF - 1) / 1000 }
        /rx: host: .* is up/ { has_joined = 1 }
        /A new membership/ && is_lost {
            excess = (now - lost_at + 86400) % 86400 - detection
            if (has_joined && excess > 0) sum += excess
            is_lost = 0
        }
        END { printf "%d", sum }'
}

has_entered() { # NAME NODE STATE
    grep -F "\"$2\"" "$work/$1/records" | grep "\"Status\": *\"$3\"" >/dev/null
}

inject() { # NAME UPDATED STATE AFTER KIND TARGET LENGTH: sets `outage` and `prolonged`
    prolonged=$(slow_membership)
    start_client "$work/$1.answers"
    run_start "$1" --nodes "$2"
    until_true 300 "$2 is $3" has_entered "$1" "$2" "$3"
    sleep "$4"
    "$caucus" testbed fault "$6" "$5" >/dev/null
    case $5 in
    crash) sleep "$7" && "$caucus" testbed order on "$6" >/dev/null ;;
    isolate) sleep "$7" && "$caucus" testbed order join "$6" >/dev/null ;;
    hang) sleep 40 ;;
    esac
    run_wait "$pid"
    settle
    on node1 rm /run/client
    wait "$client"
    outage=$(awk 'NR > 1 && $1 - last > 1 { sum += $1 - last } { last = $1 } END { printf "%.1f", sum }' "$work/$1.answers")
    prolonged=$(($(slow_membership) - prolonged))
    forget_updates
}

prepare
mapfile -t faults < <(draw_faults)
declare -A worst
for node in node3 node5; do worst[$node]=$(worst_case $node); done
for i in "${!faults[@]}"; do
    read -r -a fault <<<"${faults[i]}"
    predicted[i]=$(predict "fault$i" "${fault[@]}")
    say "seed $seed, ${faults[i]}: predicted ${predicted[i]} s, worst case ${worst[${fault[0]}]} s"
done
for i in "${!faults[@]}"; do
    read -r -a fault <<<"${faults[i]}"
    inject "fault$i" "${fault[@]}"
    say "${faults[i]}: predicted ${predicted[i]} s, the client saw $outage s ($prolonged s of slow membership);" \
        "the run ended with $code"
    echo "$outage ${predicted[i]} ${worst[${fault[0]}]} $prolonged" >>"$work/results"
done
awk 'function tolerance(time) { return time > 20 ? time / 4 : 5 }
    { near += ($1 > $2 ? $1 - $2 : $2 - $1) <= tolerance($2); beyond += $1 - $4 > $3 + tolerance($3) }
    END { print near " of " NR " close to the prediction, " beyond " beyond the worst case"; exit near < 10 || beyond > 0 }' \
    "$work/results" || fail "the predictions were not good enough"
bed_down
