#!/bin/bash
# comparison.sh CAUCUS OLD [ROUNDS] - the README's comparison of policies, beside an earlier build.
#
# Prints the ratio of the CPU times in each round, with fixed and with random durations, and then the recommendations of
# 20 seeds. Fails if a median ratio is above 1.2, above 100 MB, if the seeds disagree, or if the harm of a
# bad update is more than 5 % from its true value.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: tests/bench/comparison.sh CAUCUS OLD [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1" "$2"
new=$1 old=$2 rounds=${3:-5}
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
export LC_ALL=C
compare=(--assume typical --vary 'max_failed_nodes=0,1,4,11' --runs 1000)
status=0

scenario() { "$1" scenario new --nodes 12 --sites 2 --witness --database | sed '/^ *\/\//d'; }
scenario "$new" >"$tmp/readme.json"
scenario "$old" >"$tmp/fixed.json" # for the timing: the earlier build cannot read newer keys
jq '.nodes[].boot = {lognormal: {median: "90s", sigma: 0.25}} | .updates[0].install = {lognormal: {median: "3m", sigma: 0.3}}' \
    "$tmp/fixed.json" >"$tmp/random.json"

# timed PROGRAM SCENARIO: prints the CPU time and the kilobytes.
timed() {
    /usr/bin/time -o "$tmp/time" -f '%U %S %M' "$1" forecast "$tmp/$2.json" "${compare[@]}" >/dev/null
    awk '{ print $1 + $2, $3 }' "$tmp/time"
}

# ratios SCENARIO
ratios() {
    for _ in $(seq "$rounds"); do
        echo "$(timed "$new" "$1") $(timed "$old" "$1")"
    done | awk '{ print $1 / $3, $0 }' | sort -n | awk -v name="$1" '
        { printf "%s durations: %.2f s and %d MB against %.2f s: %.2f\n", name, $2, $3 / 1000, $4, $1 }
        { ratio[NR] = $1; large += $3 > 100000 }
        END { exit ratio[int((NR + 1) / 2)] > 1.2 || large > 0 }'
}

ratios fixed || status=1
ratios random || status=1

# The true value: 20,000 bad updates in the typical mix, among the typical faults.
jq '.bad_updates = {fails: 0.5, breaks: 0.25, kills: 0.15, crashes: 0.1}' "$tmp/readme.json" >"$tmp/bad.json"
truth=$("$new" forecast "$tmp/bad.json" --assume typical --vary max_failed_nodes=1,0 --runs 20000 --format json |
    jq '.Rows[0].NodesHarmedPerBadUpdate')
for seed in $(seq 20); do
    "$new" forecast "$tmp/readme.json" "${compare[@]}" --seed "$seed" --format json
done | jq -s --argjson truth "$truth" '{TrueHarm: $truth, Choices: (map(.Recommended.Flags) | unique),
    Harm: (map(.Recommended.NodesHarmedPerBadUpdate) | [min, max])}' | tee "$tmp/seeds"
jq -e '(.Choices | length) == 1 and (.TrueHarm as $truth | .Harm | all(. / $truth - 1 | fabs <= 0.05))' "$tmp/seeds" \
    >/dev/null || status=1
exit "$status"
