#!/bin/sh
# scenarios.sh [PAIRS [FILE...]] - `caucus verify` on each scenario of the project with up to 8 nodes: all single faults
# and at least PAIRS pairs (500) break no invariant. A failure prints the command that repeats it.
. tests/golden/rig.sh
pairs=${1:-500}
[ $# = 0 ] || shift
# shellcheck disable=SC2046 # these names have no spaces
[ $# -gt 0 ] || set -- $(find scenarios -name '*.json' -not -path '*/schema/*' | sort)
scenarios=0 runs=0

for file; do
    nodes=$("$CAUCUS" scenario expand "$file" 2>/dev/null | jq '.nodes | length')
    [ "${nodes:-9}" -le 8 ] || continue # a plan or a profile has no nodes
    # Some numbers of each draw have no placement: a third or more in a very short run.
    ends 0 verify "$file" --budget $((2 * pairs)) --jobs "${JOBS:-$(nproc)}" --format json
    jq -r --argjson least "$pairs" '
        (.Covered | "\(.Singles.Tried + .Pairs.Tried) \(.Singles.All and (.Pairs | .All or .Tried >= $least))"),
        (.Defects[] | "    \(.Text): \(.Violation)")' "$tmp/out" >"$tmp/summary"
    read -r tried enough <"$tmp/summary" || tried=0
    echo "$file: $tried runs"
    sed 1d "$tmp/summary"
    want "$file: too few faults were tried" [ "$enough" = true ]
    scenarios=$((scenarios + 1)) runs=$((runs + tried))
done
need 1 scenarios $scenarios
finish "no invariant is broken in $runs runs of $scenarios scenarios"
