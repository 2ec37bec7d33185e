#!/bin/sh
# reference.sh [DIR] - does `caucus tune` keep its word, and what does it gain? DIR keeps the reports.
#
# 1. In 200,000 runs of another seed, its recommendation for six-nodes.json must lose quorum no more often than the
#    present policy, within the confidence interval.
# 2. For each cluster of scenarios/campaigns/clusters it prints the gain in the 90th percentile of the duration, with one
#    node at a time (max_parallel_nodes held) and without that bound. Sixteen and forty-eight nodes must gain 40 %.
#    If the present policy aborts too many runs to have that percentile, its median takes that place.
set -eu
top=$(cd "$(dirname "$0")/../.." && pwd)
caucus=${CAUCUS:-${CAUCUS_BUILD:-$top/build}/bin/caucus}
work=${1:-$(mktemp -d)}
jobs=${JOBS:-$(nproc)}
failed=0
mkdir -p "$work"

# bad_updates.sh checks the harm of bad updates, which is not limited here.
tune() {
    "$caucus" tune "$@" --max-harmed-nodes 99 --jobs "$jobs" >/dev/null || [ $? = 1 ]
}
quorum_losses() {
    "$caucus" policy validate --on "$six" --runs 200000 --seed 29 --jobs "$jobs" --format json "$@" |
        jq -c '.Events.quorum_lost | {Runs, Low, High}'
}

six=$top/scenarios/six-nodes.json
tune "$six" --out "$work/six-nodes"
present=$(quorum_losses)
recommended=$(quorum_losses --profile "$work/six-nodes/profile.json")
echo "six-nodes: $(head -n 1 "$work/six-nodes/report.txt")"
echo "quorum lost in 200,000 runs: present $present, recommended $recommended"
if ! jq -en "$recommended.Runs / 200000 <= $present.High" >/dev/null; then
    echo "FAIL: the recommended policy loses quorum more often"
    failed=1
fi

printf '%-26s %-5s %-24s %s\n' cluster nodes 'gain (95 % interval)' answer
for file in "$top"/scenarios/campaigns/clusters/*.json; do
    name=$(basename "$file" .json)
    for hold in one free; do
        out=$work/$name-$hold
        set --
        [ $hold = free ] || set -- --hold max_parallel_nodes
        tune "$file" --out "$out" "$@"
        gain=$(sed -n 's/^Gain  *\([0-9.]* %\).*: \(.*\))$/\1 (\2)/p' "$out/report.txt")
        if [ -z "$gain" ] && jq -e .Recommended.DurationSeconds "$out/tune.json" >"$work/seconds"; then
            gain=$("$caucus" forecast "$file" --jobs "$jobs" --format json |
                jq -r --argjson new "$(cat "$work/seconds")" '100 - 100 * $new / .DurationSeconds["0.5"]')
            gain=$(LC_ALL=C printf '%.1f %% (of the median)' "$gain")
        fi
        printf '%-26s %-5s %-24s %s\n' "$name" $hold "${gain:--}" "$(head -n 1 "$out/report.txt")"
        case $name-$hold in
        sixteen-*-free | forty-eight-*-free)
            if [ -z "$gain" ] || [ "${gain%%.*}" -lt 40 ]; then
                echo "FAIL: $name must gain at least 40 %"
                failed=1
            fi
            ;;
        esac
    done
done
exit $failed
