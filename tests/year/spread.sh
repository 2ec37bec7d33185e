#!/bin/sh
# Compares how many nodes a bad update reaches in its first run with two builds of Caucus.
# Fails if it reaches more with the new one.
#
#     tests/year/spread.sh OLD_BUILD NEW_BUILD [CLUSTERS]
set -eu
[ $# -ge 2 ] || { echo "usage: $0 OLD_BUILD NEW_BUILD [CLUSTERS]" >&2; exit 64; }
old=$1 new=$2 clusters=${3:-500}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Prints how many nodes have tried to install the update $id.
reached() {
    "$1/bin/caucus" simulate "$work/scenario.json" --engine heap --format json 2>/dev/null |
        jq -s --arg id "$id" 'if any(.Type == "ClusterResult") | not then error("the run has no result") else . end
            | map(select(.Type == "UpdateInstallResult" and .UpdateId == $id) | .NodeName) | unique | length'
}

for number in $(seq 0 $((clusters - 1))); do
    "$new/tests/year.year" spread "$number" >"$work/scenario.json"
    bad=$(jq -r '.updates[] | select(.fate or .breaks) | "\(.id) \(.fate // "breaks")"' "$work/scenario.json")
    id=${bad% *}
    before=$(reached "$old")
    after=$(reached "$new")
    echo "$number ${bad#* } $before $after"
done >"$work/rows"
awk '{ count[$2]++; old[$2] += $3; new[$2] += $4 }
     $4 > $3 { print "cluster " $1 " (" $2 "): " $3 " nodes before, " $4 " now"; worse++ }
     END { for (kind in count) printf "%s: %d updates, %.2f nodes before, %.2f now\n", kind, count[kind], old[kind] / count[kind], new[kind] / count[kind]
           exit worse > 0 }' "$work/rows"
