#!/bin/bash
# policy_check.sh CAUCUS [ROUNDS] - the CPU time of `caucus policy check` beside the README's comparison of policies, on
# the README's cluster.
#
# It times a change that passes and one that fails, with fixed and with random durations. Fails if a median ratio is above 2.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: tests/bench/policy_check.sh CAUCUS [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
caucus=$1 rounds=${2:-5}
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
status=0

"$caucus" scenario new --nodes 12 --sites 2 --witness --database | sed '/^ *\/\//d' >"$tmp/fixed.json"
jq -f "$(dirname "$0")/calibrated.jq" "$tmp/fixed.json" >"$tmp/random.json"

# timed CODE ARGUMENT...: prints the CPU time of a command, which must exit with that code.
timed() {
    local code=0
    /usr/bin/time -q -o "$tmp/time" -f '%U %S' "$caucus" "${@:2}" >/dev/null || code=$?
    [ "$code" = "$1" ] || { echo "caucus ${*:2}: exit code $code" >&2; exit 1; }
    awk '{ printf "%s ", $1 + $2 }' "$tmp/time"
}

for durations in fixed random; do
    scenario=$tmp/$durations.json
    for _ in $(seq "$rounds"); do
        timed 0 forecast "$scenario" --assume typical --vary 'max_failed_nodes=0,1,4,11' --runs 1000
        timed 0 policy check --on "$scenario" --max-failed-nodes 1
        timed 1 policy check --on "$scenario" --max-parallel-nodes 3
        echo
    done >"$tmp/times"
    for change in 2:passing 3:failing; do
        awk -v column="${change%:*}" '{ print $column / $1, $column, $1 }' "$tmp/times" | sort -n |
            awk -v name="$durations durations, ${change#*:} change" '
                { printf "%s: %.2f s against %.2f s: %.2f\n", name, $2, $3, $1; ratio[NR] = $1 }
                END { exit ratio[int((NR + 1) / 2)] > 2 }' || status=1
    done
done
exit "$status"
