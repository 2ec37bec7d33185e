#!/bin/bash
# search.sh CAUCUS [wait|sixteen] - the CPU time of the fault search.
#
# wait     The plan of a pair whose replica never catches up, which waits for three hours, against that of the healthy
#          pair; the best of five. Fails above 3 times.
# sixteen  All single faults of 16 nodes and 100 resources, against --plain. Both run at once on one processor, for
#          about six minutes. Fails if the worst cases differ, above 500 MB, or if it is not 1.5 times as fast.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: tests/bench/search.sh CAUCUS [wait|sixteen]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
caucus=$1
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C

# timed NAME COMMAND...: appends the CPU time and the kilobytes to NAME.time. A plan that is not ready exits with 1.
timed() {
    local name=$tmp/$1
    shift
    /usr/bin/time --quiet --append -o "$name.time" -f '%U %S %M' "$@" --jobs 1 >"$name.out" 2>"$name.err" || [ $? = 1 ]
}
least() { awk '{ print $1 + $2 }' "$tmp/$1.time" | sort -n | head -n 1; }

long_wait() {
    jq -n '{caucus: 1, cluster: {name: "c", quorum: {two_node: true}}, nodes: 2,
        roles: [range(2) | {name: "db\(.)", service: "db", node: "node\(. + 1)", promotable: true, promoted: (. == 0),
                            monitor: "1m", timeout: "3h"}],
        updates: [{id: "kernel", restart: true, install: "1m"}]}' |
        jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/healthy.json"
    jq '.roles[1].score = -1000000' "$tmp/healthy.json" >"$tmp/behind.json"
    for _ in 1 2 3 4 5; do
        timed healthy "$caucus" plan "$tmp/healthy.json"
        timed behind "$caucus" plan "$tmp/behind.json"
    done
    awk -v healthy="$(least healthy)" -v behind="$(least behind)" 'BEGIN {
        printf "plan: %.2f s with a long wait, %.2f s without: %.1f times\n", behind, healthy, behind / healthy
        exit behind > 3 * healthy }'
}

sixteen() {
    jq -n 'def node: "n\(100 + . | tostring | .[1:])";
        {caucus: 1, name: "c16", cluster: {name: "c16"}, sites: [{name: "east"}],
         nodes: [range(1; 17) | {name: node, site: "east"}], node_defaults: {boot: {lognormal: {median: "3m", sigma: 0.25}}},
         roles: ([range(3) | {name: "pg\(. + 1)", service: "db", node: ([1, 2, 16][.] | node), promotable: true,
                              promoted: (. == 0), probed: true, demote: "8s", promote: "12s", catch_up: "1m"}] +
                 [{name: "db-address", node: "n01", with_promoted: true, stop: "1s", start: "1s"}] +
                 [range(96) | {name: "app\(1001 + . | tostring | .[1:])", node: ((. + 1) % 16 + 1 | node),
                               stop: "\(2 + . % 4 * 3)s", start: "\(5 + . % 5 * 5)s"}]),
         updates: [{id: "kernel", size: "70MB", install: {lognormal: {median: "4m", sigma: 0.3}}, restart: true},
                   {id: "openssl", size: "2MB", install: "10s"}]}' >"$tmp/sixteen.json"
    local search=(verify "$tmp/sixteen.json" --faults 1 --format json) memory
    timed old taskset -c 0 "$caucus" "${search[@]}" --plain &
    timed new taskset -c 0 "$caucus" "${search[@]}"
    wait $!
    read -r _ _ memory <"$tmp/new.time"
    local found='[.WorstCase, .Cases, .Defects, .Covered.Singles, .Timeline]'
    cmp <(jq "$found" "$tmp/old.out") <(jq "$found" "$tmp/new.out")
    awk -v old="$(least old)" -v new="$(least new)" -v memory="$memory" \
        -v runs="$(jq .Covered.Runs "$tmp/new.out")" 'BEGIN {
        printf "verify: %d runs in %.0f s and %d MB against %.0f s: %.2f times as fast, with the same results\n",
            runs, new, memory / 1000, old, old / new
        exit old < 1.5 * new || memory > 500000 }'
}

[ "${2:-wait}" != wait ] || long_wait
[ "${2:-sixteen}" != sixteen ] || sixteen
