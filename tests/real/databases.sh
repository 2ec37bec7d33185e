#!/bin/bash
# databases.sh [ROW]... - updates real databases with default options while a client writes, and prints a line for
# each run. Every member must have every acknowledged write afterwards. Downloads Debian's packages.
#
# Rows: postgres postgres-sync (default: both). handover.sh and primary_crash.sh have the other databases.
# A row has one testbed, on which each of CASES is run RUNS (1) times. To save time, only every other run restarts
# nodes, beginning with the first.
#
# healthy   All members are updated.
# backlog   The first node returns 12 MB behind, on a link of 2 Mbit/s. The run waits, then updates all members.
# blocked   The first node's replica cannot connect for 45 s after its return. No other node is updated meanwhile,
#           and all are in the end.
# refused   Once, at the end of the row postgres. The pair becomes synchronous, so neither node may be updated.
#
# CASES is "blocked backlog" by default, whose later nodes show the healthy case. The row postgres has further runs;
# see databases/switchover.sh.
#
# A file in databases/ defines `ports`, `write` (a command that writes $id), set_up, stored HOST and write_ballast MB.
# shellcheck disable=SC2154 # those files set the variables
set -euo pipefail
if [ $# != 1 ]; then
    [ $# != 0 ] || set -- postgres postgres-sync
    worst=0
    for row; do "$0" "$row" || worst=$(($? == 77 && worst != 1 ? 77 : 1)); done
    exit $worst
fi
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"
# shellcheck source=tests/real/databases/cluster.sh
. "$real/databases/cluster.sh"
# shellcheck source=tests/real/databases/client.sh
. "$real/databases/client.sh"

row=$1
read -ra cases <<<"${CASES:-blocked backlog}"
last_case=
runs=0 all_writes=0 all_lost=0
before_run() { true; } # CASE
after_run() { true; }  # CASE

# ---- one run ----

entered() { recorded "$name" "\"Node\":\"$1\".*\"Status\":\"$2\""; } # NODE STATUS
installing() { # prints the nodes that have begun to install
    local node
    for node in "${members[@]}"; do ! entered "$node" Installing || echo "$node"; done
}
ended_or() { ! alive "$pid" || "$@"; }

inject() { # CASE
    local victim ballast seconds=45
    await 600 ended_or entered 'node.' Installing || fail "$name: no node is updated"
    victim=$(installing)
    alive "$pid" || { problem="the run ended before the fault"; return; }
    if [ "$1" = backlog ]; then
        impair throttle "$victim"
        write_ballast 12 >/dev/null &
        ballast=$! seconds=35 # the transfer takes at least 48 s
        started+=("$ballast")
    else
        impair block "$victim"
    fi
    await 600 ended_or entered "$victim" Resuming || fail "$name: $victim does not return"
    sleep $seconds
    if entered "$victim" Succeeded || [ "$(installing)" != "$victim" ]; then
        problem="the run did not wait for $victim"
    fi
    if [ "$1" = backlog ]; then wait "$ballast" || problem="the backlog was not written"; else repair; fi
}

judge_risk() {
    local reported
    reported=$(jq -r '.ClusterResult.Risks[]? | select(.Service == "db") | .Message' "$work/$name/run/report.json")
    [ -z "$reported" ] || problem="a risk was reported: $reported"
}

judge_result() { # CASE
    local node
    if [ "$1" = refused ]; then
        [ "$code" != 0 ] && [ -z "$(installing)" ] && recorded "$name" TooFewInstances || problem="it was not refused"
    elif [ "$code" = 0 ]; then
        for node in "${members[@]}"; do check_installed "$node" app; done
    else
        problem="the run failed"
    fi
    judge_risk
    ! grep -rlF "$password" "$work/$name" || problem="the password was recorded"
}

run_case() { # CASE
    local began seconds gap node
    name=$row-$1-$((runs + 1))
    mkdir "$work/$name"
    [ "$1" != refused ] || require_standby
    if ((runs++ % 2)); then
        for node in "${members[@]}"; do on "$node" dpkg --purge kernel >/dev/null 2>&1; done
    fi
    start_writing
    before_run "$1"
    began=$SECONDS
    run_again "$name" --out "$work/$name/run"
    case $1 in backlog | blocked) inject "$1" ;; esac
    run_wait "$pid"
    seconds=$((SECONDS - began))
    repair
    judge_result "$1"
    [ -n "$problem" ] || after_run "$1"
    stop_writing
    gap=$(awk 'NR > 1 && $2 - last > max { max = $2 - last } { last = $2 } END { printf "%.0f", max }' "$work/$name/writes")
    say "$name: exit code $code after $seconds s, $(installing | wc -l) of ${#members[@]} updated," \
        "$lost of $(wc -l <"$work/$name/writes") writes lost, longest gap $gap s: ${problem:-ok}"
    [ -z "$problem" ] || { show_run "$name"; outside crm_mon -1rfA >&2; fail "$name: $problem"; }
    all_writes=$((all_writes + $(wc -l <"$work/$name/writes"))) all_lost=$((all_lost + lost))
    forget_updates
}

[[ $row =~ ^postgres(-sync)?$ ]] || fail "there is no row $row; see the top of this file"
# shellcheck source=/dev/null
. "$real/databases/postgres.sh"
# shellcheck source=tests/real/databases/switchover.sh
[ "$row" != postgres ] || . "$real/databases/switchover.sh"
set_up
remember_packages
name=$row-set-up problem=
mkdir "$work/$name"
start_writing
stop_writing
[ -z "$problem" ] || fail "$name: $problem"
for _ in $(seq "${RUNS:-1}"); do
    for case in "${cases[@]}"; do run_case "$case"; done
done
[ -z "$last_case" ] || run_case "$last_case"
check_at_rest
bed_down
say "$row: $all_lost of $all_writes acknowledged writes lost in $runs runs"
