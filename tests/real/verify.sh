#!/bin/bash
# verify.sh [HARM[:KIND]]... - plays worst cases of `caucus verify` on the testbed, from the files that it wrote.
#
# Each must have the outcome that `caucus simulate` gives it: the run's status, whether quorum is lost, whether the
# service is down for longer than its moves take, and how many nodes stay out. The witnesses on the testbed are
# Corosync, the service's agent and crm_mon. Without arguments three cases are played, in about ten minutes.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

long_outage=20 # seconds: less than a boot, more than all moves together
[ $# -gt 0 ] || set -- NodesLeftOut:crash QuorumLost NodesLeftOut:coordinator_death

status_in() { # DIR
    jq -r '.ClusterResult.Status // "none"' "$1/report.json"
}

# outcome STATUS LOSSES-OF-QUORUM SECONDS-DOWN NODES-LEFT-OUT
outcome() {
    echo "status $1, quorum $([ "$2" = 0 ] && echo holds || echo lost)," \
        "$([ "$3" -lt $long_outage ] && echo no || echo a) long outage, nodes left out: $4"
}

# The agent reports "web started" and "web stopped"; a node that loses power or hangs reports nothing.
seconds_down() { # FACTS
    jq -s 'reduce (.[] | select(.fact == ("service", "off") or (.text // "" | startswith("hang ")))) as $fact ({total: 0};
        if $fact.text == "web started" then .total += $fact.at - (.since // $fact.at) | .on = $fact.node | .since = null
        elif $fact.node == .on and ($fact.fact != "service" or $fact.text == "web stopped")
        then .on = null | .since = $fact.at
        else . end) | .total + (now * 1000 - (.since // (now * 1000))) | . / 1000 | round' "$1"
}

ask() { # NODE COMMAND...: a node that hangs does not answer
    timeout 20 "$caucus" testbed shell "$@" 2>/dev/null
}
is_online() { # NODE [STANDBY]: as it sees itself
    ask "$1" crm_mon -1 --output-as=xml | grep "<node name=\"$1\".* online=\"true\" standby=\"${2-}" >/dev/null
}
of_case() { # NAME FILTER
    jq -r --arg file "$1.json" ".Cases[] | select(.File == \$file) | $2" "$work/found/verify.json"
}

simulate() { # NAME: sets `simulated`
    local dir=$work/$1.sim down
    "$caucus" simulate "$work/found/$1.json" --engine heap --out "$dir" >/dev/null 2>&1 || true # the run's exit code
    down=$(jq -s '[.[] | select(.Service == "web") | {State, at: (.Timestamp[:19] + "Z" | fromdate)}] |
        . + [{at: (last.at + 3600)}] | [range(1; length) as $i | select(.[$i - 1].State == "Down") |
        .[$i].at - .[$i - 1].at] | add // 0' "$dir/services.ndjson") # what is down at the end counts an hour
    simulated=$(outcome "$(status_in "$dir")" "$(grep -c '"quorum_lost"' "$dir/world.ndjson")" "$down" \
        "$(of_case "$1" .WithRun.NodesOut)")
    say "  simulated: $simulated; web is down $(of_case "$1" '.WithRun.DownSeconds // "permanently" | if type == "number" then "for \(round) s" else . end')"
}

has_begun() { # DIR
    ! alive "$player" || grep -q 'coordinator c1 starts' "$1.log"
}
is_decided() { # DIR
    ! alive "$player" || grep -qs 'cluster run Unlocking' "$1/c1/trace.txt"
}

# The harm that counts is what remains once a passing fault is over and the other nodes are back.
measure() { # NAME: sets `losses`, `down` and `out`
    local dir=$work/$1.real node stricken
    stricken=$(of_case "$1" '.Faults[] | select(.LastsSeconds == null) | .Target')
    [ -n "$stricken" ] || "$caucus" testbed heal >/dev/null
    for node in "${nodes[@]}"; do
        [ "$node" = "$stricken" ] || until_true 180 "$node is back" is_online "$node"
    done
    out=0
    for node in "${nodes[@]}"; do
        is_online "$node" false || out=$((out + 1))
        ask "$node" corosync-quorumtool -s >>"$dir/votes" || true
        ask "$node" cat /var/log/corosync/corosync.log >>"$dir/corosync.log" || true
    done
    losses=$(grep -c 'within the non-primary component' "$dir/corosync.log" || true)
    grep -q '^Quorate: *Yes' "$dir/votes" || losses=$((losses + 1))
    down=$(seconds_down "$work/bed/facts.ndjson")
}

play() { # NAME: sets `played`
    local dir=$work/$1.real losses down out
    : >"$dir.log"
    "$caucus" testbed run "$work/found/$1.json" --keep --out "$dir" >"$dir.log" 2>&1 &
    player=$!
    started+=("$player")
    until_true 600 "the testbed is up" has_begun "$dir"
    if ! CAUCUS_TESTBED=$(grep -m 1 -x '/.*/caucus-testbed\.......' "$dir.log"); then
        run_wait "$player"
        [ "$code" != 77 ] || skip "$(tail -n 2 "$dir.log")"
        fail "the testbed did not come up: $(cat "$dir.log")"
    fi
    export CAUCUS_TESTBED
    ln -s "$CAUCUS_TESTBED" "$work/bed"
    until_true 900 "the run's result" is_decided "$dir"
    measure "$1"
    "$caucus" testbed heal >/dev/null # without quorum the coordinator would try to unlock for ten minutes
    run_wait "$player"
    played=$(outcome "$(status_in "$dir")" "$losses" "$down" "$out")
    say "  testbed:   $played; web was down for $down s until then"
    [ "$code" = 0 ] || played+=", $(grep '^different: ' "$dir.log")"
    bed_down
    rm "$work/bed"
}

mapfile -t nodes < <(jq -r '"node\(range(1; .nodes + 1))"' "$real/verify.json")
# Two nodes that are cut off from each other race to fence, and either may win: there is no one outcome to compare.
"$caucus" verify "$real/verify.json" --faults 1 --fault-kinds crash,hang,coordinator_death --out "$work/found" \
    >"$work/answer" 2>&1 || fail "verify: $(cat "$work/answer")"
different=0
for wanted; do
    found=$(jq -r --arg wanted "$wanted" 'first(.Cases[] | select($wanted == (.Harm, "\(.Harm):\(.Faults[0].Kind)"))) |
        "\(.File[:-5]): \(.Text)"' "$work/found/verify.json")
    [ -n "$found" ] || fail "verify found no case of $wanted: $(cat "$work/answer")"
    say "$found"
    simulate "${found%%:*}"
    play "${found%%:*}"
    [ "$simulated" = "$played" ] || { say "  DIFFERENT: $played" && different=$((different + 1)); }
done
[ $different = 0 ] || fail "$different of $# cases had another outcome on the testbed"
say "$# cases had the same outcome in the simulator and on the testbed"
