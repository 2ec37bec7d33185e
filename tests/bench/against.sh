#!/bin/bash
# against.sh OLD NEW - two programs `caucus` side by side: the CPU time of a campaign of 6,000 runs, and the wall time of
# `tune` on five nodes in two sites. Prints the means of five rounds, and the ratios; then how many runs
# without faults or a promoted role, which few rules bear on, have the same results.
#
# A shared machine's speed drifts from second to second, so the two campaigns run at once on one processor. `tune`
# needs all processors, and takes turns.
set -euo pipefail
[ $# = 2 ] || { echo "usage: tests/bench/against.sh OLD-CAUCUS NEW-CAUCUS" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1" "$2"
top=$(cd "$(dirname "$0")/../.." && pwd)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
jq --arg scenario "$top/scenarios/sixteen-on-a-bad-night.json" '.runs = 150 | .scenario = $scenario' \
    "$top/scenarios/campaigns/demo.json" >"$tmp/plan.json"

timed() { # NAME SECONDS COMMAND...: SECONDS are the formats of `time` that are added up
    local name=$1 TIMEFORMAT=$2 code=0
    shift 2
    rm -rf "$tmp/$name.out"
    { time "$@" --out "$tmp/$name.out" >"$tmp/$name.said" 2>&1 || code=$?; } 2>>"$tmp/$name"
    [ $code -le 1 ] || { cat "$tmp/$name.said" >&2; exit 1; } # 1: tune has shown nothing
}
mean() { awk '{ sum += $1 + $2 } END { print sum / NR }' "$tmp/$1"; }
# A shard gets no report, which only some versions would draw.
campaign() { timed "campaign$1" '%U %S' taskset -c 0 "$2" campaign "$tmp/plan.json" --jobs 1 --shard 1/1; }

for _ in 1 2 3 4 5; do
    campaign 1 "$1" &
    first=$!
    campaign 2 "$2" & # in a shell of its own, whose `time` cannot include the other
    wait "$first"
    wait $!
    for side in 1 2; do timed "tune$side" '%R' "${!side}" tune "$top/tests/tune/two-sites.json"; done
done
for what in campaign tune; do
    echo "$what $(mean "${what}1") $(mean "${what}2")" |
        awk '{ printf "%-9s old %.2f s, new %.2f s: %.2f times as fast\n", $1, $2, $3, $2 / $3 }'
done

jq '.faults = [] | .updates[].failure = 0 | del(.roles[].promoted)' "$top/scenarios/sixteen-on-a-bad-night.json" >"$tmp/calm.json"
echo '{"campaign": 1, "name": "calm", "scenario": "calm.json", "runs": 1000}' >"$tmp/plan.json"
for side in 1 2; do # the columns before `turns`: the rest is about the core itself
    campaign $side "${!side}"
    tail -n +2 "$tmp/campaign$side.out/results.csv" | cut -d , -f 1-19 >"$tmp/rows$side"
done
echo "results   $(grep -cxFf "$tmp/rows1" "$tmp/rows2") of 1000 calm runs are equal to the byte"
