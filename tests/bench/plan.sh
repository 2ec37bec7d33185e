#!/bin/bash
# plan.sh CAUCUS - the CPU time of `caucus plan` with its page, and how soon a terminal shows progress. Scenarios need no
# scan. Fails if eight nodes take more than 20 s, or any progress more than 2 s.
set -euo pipefail
[ $# = 1 ] || { echo "usage: tests/bench/plan.sh CAUCUS" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C TERM=xterm

while read -r nodes updates options; do
    jq -n --argjson nodes "$nodes" --argjson updates "$updates" '{caucus: 1, sites: [{name: "a"}, {name: "b"}],
        cluster: {name: "c", quorum: {witness: {algorithm: "ffsplit"}}},
        nodes: [range($nodes) | {name: "n\(.)", site: ["a", "b"][. % 2]}],
        roles: [range($nodes) | {name: "r\(.)", node: "n\(.)"}],
        updates: [range($updates) | {id: "p\(.)", restart: (. == 0), install: "2s"}]}' |
        jq -f "$(dirname "$0")/calibrated.jq" >"$tmp/cluster.json"
    /usr/bin/time -o "$tmp/time" -f '%U %S %M' script --quiet --return --log-timing "$tmp/delays" \
        --command "${1@Q} plan $tmp/cluster.json --out $tmp/plan $options" "$tmp/screen" >/dev/null </dev/null
    awk -v nodes="$nodes" -v name="$updates updates $options" -v delay="$(awk '{ print $1; exit }' "$tmp/delays")" \
        -v faults="$(jq -r '"\(.FaultsTried) of \(.Faults)"' "$tmp/plan/plan.json")" '{
        printf "%2d nodes, %s: %.1f s, %d MB, %s faults, progress after %.2f s\n", nodes, name, $1 + $2, $3 / 1000, faults, delay
        exit (nodes == 8 && $1 + $2 > 20) || delay > 2 }' "$tmp/time"
done <<'END'
8 2
8 100
8 100 --max-parallel-nodes 2 --window 'Sat 22:00-02:00'
16 1000
64 10
END

# Eight nodes of a paper cluster. The times include Pacemaker's scheduler, the helpers, and the stand-ins for the nodes.
cat >"$tmp/paper.sh" <<'END'
. tests/cli/paper_packages.sh
cluster_with_repo 8
seq -f 'p%g 2' 100 >"$paper/repo"
/usr/bin/time -f 'paper cluster, scan: %U + %S s' "$CAUCUS" scan root@n1 --cau-plugin-name repo >/dev/null
/usr/bin/time -f 'paper cluster, plan: %U + %S s' "$CAUCUS" plan root@n1 --cau-plugin-name repo --out "$tmp/plan" \
    --skip packages,sources,proxy,room,restart,versions >/dev/null
END
CAUCUS=$(realpath "$(command -v "$1")") env -C "$(dirname "$0")/../.." sh "$tmp/paper.sh"
