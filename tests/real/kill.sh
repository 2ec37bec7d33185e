#!/bin/bash
# kill.sh [POINT]... - the coordinators of one run on three nodes are killed at ten points, or at those named. The run
# goes on in turn on the same host (run --resume) and elsewhere (run --take-over, with another state home); a second run
# exchanges the two. Judged from outside: dpkg's log and a watcher of processes (nothing installed twice, never two
# installers at once), the supervisor's facts (one restart a node), Pacemaker (nobody in standby, no constraint), and
# the report, which must be whole.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# The points: name, how, and what. `record`: killed when this record comes by; `kill`, `drop`: killed when this
# request is on its way, and it arrives, or never leaves (held_ssh.c).
points=(
    'scanning    record "Status":"Scanning"'
    'staging     kill   Stage'
    'suspending  drop   Suspend'
    'installing  record "Status":"Installing"'
    'restarting  kill   Restart'
    'verifying   record "Status":"Verifying"'
    'resuming    kill   Resume'
    'between     record "Type":"NodeResult"'
    'reporting   drop   Save/report.json'
    'unlocking   drop   Unlock'
)
ways=(here elsewhere)
wanted=" $* "

start_coordinator() { # WAY NEW-NAME: sets `name`
    if [ "$1" = here ]; then
        : >"$work/$name/records"
        run_again "$name" --resume "$work/$name/run"
        return
    fi
    name=$2
    names+=("$name")
    if [ "$1" = first ]; then run_start "$name"; else run_start "$name" --take-over; fi
}
has_ended_or() { ! alive "$pid" || "$@"; }

run_until_killed() { # WAY NEW-NAME HOW WHAT
    if [ "$3" = record ]; then
        start_coordinator "$1" "$2"
        until_true 600 "no such record: $4" has_ended_or recorded "$name" "$4"
        [[ $4 != *Installing* ]] || until_true 120 "dpkg does not begin" \
            on "$(grep -m 1 "$4" "$work/$name/records" | jq -r .Node)" grep -q ' configure ' /var/log/dpkg.log
        kill -KILL "$pid" || true
    else
        held_up "$2"
        held_order "$2" "$3" "$4"
        start_coordinator "$1" "$2"
        until_true 600 "no such request: $4" has_ended_or [ -e "$work/$2/held/held" ]
        held_done
    fi
    check_exit "$name" 137
}

one_run() { # NUMBER
    local entry point how what way=first turn=$1 names=() name
    forget_updates
    mark
    "$tools/installers" "$(cat "$work/bed/pid")" <"$work/eyes" >"$work/seen" 2>"$work/installers" &
    local eyes=$!
    started+=("$eyes")
    exec 8>"$work/eyes"
    for entry in "${points[@]}"; do
        read -r point how what <<<"$entry"
        [[ $wanted = *" $point "* || $wanted = "  " ]] || continue
        run_until_killed "$way" "$1-$point" "$how" "$what"
        way=${ways[turn++ % 2]}
        say "run $1: killed at $point, goes on $way"
    done
    [ "$way" != first ] || fail "no such point:$wanted"
    start_coordinator "$way" "$1-last"
    check_exit "$name" 0
    exec 8>&-
    wait "$eyes"
    check_report "$work/$name/run/report.json"
    check_installed_once
    check_booted 1
    check_at_rest
    for name in "${names[@]}"; do check_replay "$work/$name/run"; done
    grep -q '^seen [1-9][0-9]* at once 1$' "$work/seen" || fail "run $1: installers: $(cat "$work/seen" "$work/installers")"
}

bed_up "$real/three.json"
remember_packages
mkfifo "$work/eyes"
one_run 1
one_run 2
bed_down
say "all well"
