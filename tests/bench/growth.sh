#!/bin/bash
# growth.sh CAUCUS [LIMIT [COMMAND]] - how the CPU time of each command grows with ten times the nodes, the resources
# or the updates. Prints a table in Markdown.
#
# The usual size is 4 nodes, 10 resources and 30 updates, with random durations; a saved CIB has 3 nodes and 20 resources,
# and no updates, so that column does not apply to it. Each cell is one run with one job, and includes all child processes.
# At the larger sizes it is ended after LIMIT seconds of CPU time [20].
# COMMAND is a regular expression that selects rows. Fails if a command ends with an error.
set -euo pipefail
[[ $# -ge 1 && $# -le 3 ]] || { echo "usage: tests/bench/growth.sh CAUCUS [LIMIT [COMMAND]]" >&2; exit 64; }
PATH=$PATH:/usr/sbin command -v crm_simulate >/dev/null || { echo "crm_simulate is missing" && exit 77; }
"$(dirname "$0")/build.sh" "$1"
caucus=$(realpath "$(command -v "$1")") limit=${2:-20} pattern=${3:-.} top=$(cd "$(dirname "$0")/../.." && pwd)
ticks=$(getconf CLK_TCK) tmp=$(mktemp -d) session=
trap '[ -z "$session" ] || kill -KILL -- "-$session"; rm -rf "$tmp"' EXIT
export LC_ALL=C CAUCUS_JOBS=1

# generate SIZE NODES RESOURCES UPDATES [CIB_NODES CIB_RESOURCES]: writes the inputs into the directory SIZE.
generate() {
    mkdir "$tmp/$1"
    jq -n --argjson nodes "$2" --argjson resources "$3" --argjson updates "$4" '{caucus: 1, cluster: {name: "c"},
        nodes: [range($nodes) | {name: "n\(.)"}],
        roles: [range($resources) | {name: "r\(.)", node: "n\(. % $nodes)"}],
        updates: [range($updates) | {id: "p\(.)", restart: (. == 0), install: "\(1 + . % 5)s"}]}' |
        jq -f "$top/tests/bench/calibrated.jq" >"$tmp/$1/cluster.json"
    jq -n '{campaign: 1, scenario: "cluster.json", runs: 200, assume: "typical",
        factors: [{name: "limit", path: "policy.max_failed_nodes", values: [0, 1, 2]}]}' >"$tmp/$1/study.json"
    [ $# = 4 ] || sh "$top/tests/cli/capture/large.sh" "$5" "$6" >"$tmp/$1/cib.xml"
}

# Prints the whole CPU seconds of the session's processes, with the children that they have waited for.
seconds_so_far() {
    cat /proc/[0-9]*/stat 2>/dev/null | awk -v session="$session" -v ticks="$ticks" '
        { sub(/.*\) /, "") } $4 == session { sum += $12 + $13 + $14 + $15 } END { print int(sum / ticks) }' || true
}

# measure ARGUMENT...: prints one cell of the column $size. `ulimit -t` would limit each process, and not their sum.
measure() {
    local code=0
    rm -rf out
    setsid /usr/bin/time -q -o time -f '%U %S' "$caucus" "$@" >log 2>&1 </dev/null &
    session=$!
    while kill -0 "$session" 2>/dev/null && [[ $size = usual || $(seconds_so_far) -lt $limit ]]; do sleep 0.5; done
    ! kill -KILL -- "-$session" 2>/dev/null || code=limit
    wait "$session" 2>/dev/null || [ $code = limit ] || code=$?
    session=
    case $code in
    limit) printf ' >%s |' "$limit" ;;
    0 | 1) awk '{ printf " %.2f |", $1 + $2 }' time ;; # 1 is an answer, such as "not ready"
    *) echo "caucus $*: exit code $code" >&2 && cat log >&2 && exit 1 ;;
    esac
}

generate usual 4 10 30 3 20
generate nodes 40 10 30 30 20
generate resources 4 100 30 3 200
generate updates 4 10 300
echo '| Command | Usual | Nodes ×10 | Resources ×10 | Updates ×10 |'
echo '|---|---|---|---|---|'
while IFS=: read -r name command; do
    [[ $name =~ $pattern ]] || continue
    read -ra arguments <<<"$command"
    printf '| %s |' "$name"
    for size in usual nodes resources updates; do
        cd "$tmp/$size"
        if [[ $command == *cib.xml && ! -e cib.xml ]]; then printf ' n/a |'; else measure "${arguments[@]}"; fi
    done
    echo
done <<'END'
simulate:simulate cluster.json
forecast:forecast cluster.json --assume typical
forecast --vary:forecast cluster.json --assume typical --vary max_failed_nodes=0..2
verify:verify cluster.json
tune:tune cluster.json --assume typical
plan:plan cluster.json
plan of a CIB:plan ./cib.xml
check of a CIB:check ./cib.xml
policy check:policy check --on cluster.json --max-retries-per-node 1
campaign:campaign study.json --out out
END
