#!/bin/sh
# scenarios.sh [PAIRS] - `caucus verify` on each scenario of the project with up to 8 nodes: all
# single faults and at least PAIRS pairs (100,000) break no invariant. The cases of a scenario that
# fails stay in KEEP, if that names a directory.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
pairs=${1:-100000}
scenarios=0 runs=0

enough_pairs() {
    jq -e --argjson least "$pairs" '.Covered.Pairs | .All or .Tried >= $least' "$tmp/cases/verify.json" >/dev/null
}

for file in $(find scenarios -name '*.json' -not -path '*/schema/*' | sort); do
    nodes=$("$CAUCUS" scenario expand "$file" 2>/dev/null | jq '.nodes | length')
    [ "${nodes:-9}" -le 8 ] || continue # a plan or a profile has no nodes
    # Some numbers of each draw have no placement: a third or more in a very short run.
    for budget in $((pairs + pairs / 10)) $((2 * pairs)); do
        code=0
        "$CAUCUS" verify "$file" --budget "$budget" --out "$tmp/cases" \
            ${JOBS:+--jobs "$JOBS"} >"$tmp/out" 2>"$tmp/err" || code=$?
        if enough_pairs; then break; fi
    done
    want "$file: exit code $code: $(jq -r '.Defects[] | "\(.Text): \(.Violation)"' \
        "$tmp/cases/verify.json")" [ "$code" -eq 0 ]
    want "$file: too few pairs" enough_pairs
    scenarios=$((scenarios + 1))
    runs=$((runs + $(jq '.Covered | .Singles.Tried + .Pairs.Tried' "$tmp/cases/verify.json")))
    [ "$code" -eq 0 ] || [ -z "${KEEP-}" ] || cp -r "$tmp/cases" "$KEEP/$(basename "$file" .json)"
    rm -r "$tmp/cases"
done
finish "no invariant is broken in $runs runs of $scenarios scenarios"
