#!/bin/sh
# status.sh CAUCUS - the time of `caucus status` for one paper cluster and for 40. Each is a pair that has been updated once,
# and every login takes a second. Fails if the median for 40 is more than three times that for one.
# The clusters share this machine's processors, so their work is in the times too.
if [ -z "${CAUCUS_PAPER:-}" ]; then
    [ $# = 1 ] || { echo "usage: tests/bench/status.sh CAUCUS" >&2 && exit 64; }
    "$(dirname "$0")/build.sh" "$1"
    CAUCUS=$(realpath "$(command -v "$1")")
    export CAUCUS
fi
. tests/cli/paper.sh
. tests/cli/paper_fleet.sh

cluster 2 "$(primitive web)"
start --node-order n1,n2
exits 0
for name in $(seq -f 'pair%02g' 40); do
    copy_cluster "$name"
    echo 'sleep 1' >"$tmp/$name/login"
done

# measure SERIES CLUSTER...
measure() {
    series=$1
    shift
    /usr/bin/time -a -o "$tmp/$series" -f '%e s, with %U + %S s of CPU time' "$CAUCUS" status "$@" --format json >"$tmp/out"
    echo "$series: $(tail -n 1 "$tmp/$series")"
}

median() {
    sort -n "$tmp/$1" | awk 'NR == 2 { print $1 }'
}

for _ in 1 2 3; do
    measure one "$tmp/pair01.json"
    measure forty "$tmp"/pair??.json
    is '[.Clusters[] | select(.Status.LastRunStatus == "Succeeded").ClusterName] | unique | length' 40
done
ratio=$(jq -n "$(median forty) / $(median one) * 100 | ceil / 100")
want "40 clusters take $ratio times as long as one" [ "$(jq -n "$ratio <= 3")" = true ]
finish "40 clusters take $ratio times as long as one"
