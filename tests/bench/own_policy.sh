#!/bin/bash
# own_policy.sh CAUCUS [ROUNDS] - the CPU time of 1,000 runs on twelve nodes, with the core and with the Python example.
# It counts all processes, including the program. "runs" leaves out the report, and "whole" is the whole command.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: tests/bench/own_policy.sh CAUCUS [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
caucus=$1
examples=$(cd "$(dirname "$0")/../../scenarios/campaigns" && pwd)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
TIMEFORMAT='%U %S'

# measure POLICY [FLAG]...: prints the seconds for that policy of the example plan.
measure() {
    jq --arg dir "$examples/" --argjson policy "$1" '.runs = 1000 | del(.factors) | .scenario = $dir + .scenario |
        .policies[1].settings.command |= $dir + . | .policies = [.policies[$policy]]' \
        "$examples/own-policy.json" >"$tmp/plan.json"
    shift
    rm -rf "$tmp/out"
    { time "$caucus" campaign "$tmp/plan.json" --allow-programs --jobs 1 --out "$tmp/out" "$@" >/dev/null 2>&3; } 3>&2 2>&1 |
        awk '{ print $1 + $2 }'
}

# compare LABEL [FLAG]...
compare() {
    local core program
    core=$(measure 0 "${@:2}")
    program=$(measure 1 "${@:2}")
    awk -v label="$1" -v core="$core" -v program="$program" \
        'BEGIN { printf "%-5s core %.3f s, program %.3f s, ratio %.1f (goal: 5)\n", label, core, program, program / core }'
}

for _ in $(seq "${2:-5}"); do
    compare runs --shard 1/1
    compare whole
done
