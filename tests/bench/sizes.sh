#!/bin/bash
# sizes.sh OLD NEW [ROUNDS] - two programs `caucus` side by side, in CPU time with children: `capture --cib` of 16 nodes
# and 100 resources, and how `forecast` of 16 nodes grows from 100 to 1,000 updates or roles.
#
# A shared machine's speed drifts, so each figure is the mean of rounds in which the commands take turns. With
# EVERYTHING=1 it also compares the forecast with that of a capture that asks about all orders and pairs.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: tests/bench/sizes.sh OLD-CAUCUS NEW-CAUCUS [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1" "$2"
top=$(cd "$(dirname "$0")/../.." && pwd)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
sh "$top/tests/cli/capture/large.sh" 16 100 >"$tmp/large.xml"
for count in 100 1000; do
    cluster='caucus: 1, cluster: {name: "c"}, nodes: [range(1; 17) | {name: "n\(.)"}]'
    jq -n "{$cluster, updates: [range($count) | {id: \"u\\(.)\", install: \"1s\", restart: (. == 0)}]}" |
        jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/updates$count.json"
    jq -n "{$cluster, updates: [{id: \"u\", restart: true}], roles: [range($count) | {name: \"r\\(.)\", node: \"n1\"}]}" |
        jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/roles$count.json"
done

timed() { # NAME COMMAND...
    local name=$1 TIMEFORMAT='%U %S'
    shift
    { time "$@" >"$tmp/$name.out" 2>"$tmp/err"; } 2>>"$tmp/$name" || { cat "$tmp/err" >&2; exit 1; }
}
mean() { awk '{ sum += $1 + $2 } END { print sum / NR }' "$tmp/$1"; }

for _ in $(seq "${3:-3}"); do
    for side in 1 2; do
        timed "capture$side" "${!side}" capture --cib "$tmp/large.xml"
        for scenario in ${SCENARIOS-updates roles}; do
            for count in 100 1000; do timed "$scenario$count-$side" "${!side}" forecast "$tmp/$scenario$count.json"; done
        done
    done
done
echo "$(mean capture1) $(mean capture2)" | awk '{ printf "capture   old %.2f s, new %.2f s: %.2f times as fast\n", $1, $2, $1 / $2 }'
for scenario in ${SCENARIOS-updates roles}; do
    echo "$scenario $(mean "${scenario}100-1") $(mean "${scenario}1000-1") $(mean "${scenario}100-2") $(mean "${scenario}1000-2")" |
        awk '{ printf "%-9s old %.2f s to %.2f s (%.1f times), new %.2f s to %.2f s (%.1f times)\n", $1, $2, $3, $3 / $2, $4, $5, $5 / $4 }'
done

if [ -n "${EVERYTHING:-}" ]; then
    timed everything "$2" capture --cib "$tmp/large.xml" --questions 512
    for name in capture2 everything; do # a loss is an accident, and no part of the default order
        "$2" forecast "$tmp/$name.out" --format json | jq 'del(.Text, .Losses)' >"$tmp/$name.forecast"
    done
    diff -u "$tmp/everything.forecast" "$tmp/capture2.forecast"
    echo "forecast  the same as with 512 further questions, which take $(mean everything) s"
fi
