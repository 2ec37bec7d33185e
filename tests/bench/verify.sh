#!/bin/bash
# verify.sh CAUCUS [ROUNDS] - what the single faults of `caucus verify` cost on 8 nodes at two sites: CPU time, the
# gain of a second process, memory against the number of pairs, and the time until the first line of progress.
# CAPTURED names a further scenario to time, such as the capture of tests/cli/capture/large.sh 16 100.
# OLD names another build to compare with; both then run at once on one processor.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: tests/bench/verify.sh CAUCUS [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1" ${OLD:+"$OLD"}
caucus=$1
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
jq -n '{caucus: 1, cluster: {name: "c", quorum: {witness: {algorithm: "ffsplit"}}}, sites: [{name: "a"}, {name: "b"}],
    nodes: [range(8) | {name: "n\(.)", site: ["a", "b"][. % 2]}], roles: [range(8) | {name: "r\(.)", node: "n\(.)"}],
    updates: [{id: "kernel", restart: true}, {id: "lib"}]}' | jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/eight.json"

# measure NAME ARGUMENT...: sets wall, cpu, memory (kB of the largest process) and runs.
measure() {
    local name=$1
    shift
    /usr/bin/time -o "$tmp/time" -f '%e %U %S %M' "$caucus" verify "$@" --format json >"$tmp/$name" 2>"$tmp/err"
    read -r wall cpu memory < <(awk '{ print $1, $2 + $3, $4 }' "$tmp/time")
    runs=$(jq '.Covered | .Singles.Tried + (.Pairs.Tried // 0)' "$tmp/$name")
}
report() { awk "BEGIN { printf \"%-9s %d placements, %.1f s of CPU time, %.0f us each\n\", \"$1\", $runs, $cpu, 1e6 * $cpu / $runs }"; }

pinned() { # NAME PROGRAM
    /usr/bin/time -o "$tmp/$1" -f '%U %S %M' taskset -c 0 "$2" verify "$tmp/eight.json" --faults 1 --jobs 1 >/dev/null 2>&1
}
if [ -n "${OLD-}" ]; then
    for _ in $(seq "${2:-3}"); do
        pinned old "$OLD" &
        pinned new "$caucus"
        wait $!
        paste "$tmp/old" "$tmp/new" |
            awk '{ printf "old %.1f s, new %.1f s in %d kB: %.2f times as fast\n", $1 + $2, $4 + $5, $6, ($1 + $2) / ($4 + $5) }'
    done
    exit
fi

for _ in $(seq "${2:-3}"); do
    measure one "$tmp/eight.json" --faults 1 --jobs 1
    report "8 nodes"
    alone=$wall
    measure two "$tmp/eight.json" --faults 1 --jobs 2
    cmp "$tmp/one" "$tmp/two"
    awk "BEGIN { printf \"2 jobs    %.1f s against %.1f s: %.2f times as soon, same output\n\", $wall, $alone, $alone / $wall }"
done
for budget in 1000 100000; do
    measure pairs "$tmp/eight.json" --budget $budget --fault-kinds crash
    echo "memory    $memory kB for $runs placements"
done
began=$(date +%s%N)
{ "$caucus" verify "$tmp/eight.json" --faults 1 --jobs 1 2>&1 >/dev/null || true; } |
    { read -r _ && echo "progress  first line after $((($(date +%s%N) - began) / 1000000)) ms"; }
if [ -n "${CAPTURED-}" ]; then
    measure captured "$CAPTURED" --faults 1
    report captured
fi
