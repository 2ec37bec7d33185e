#!/bin/bash
# overhead.sh OLD_BIN NEW_BIN [SECONDS] - compares the duration of real runs by two builds (their bin directories), on
# one healthy cluster without promotable resources. Pairs of runs follow each other, with either build first in turn,
# while another pair fits into SECONDS (450); there are at least two.
#
# Prints each time and the ratio of the means. Exit 1 where a run fails or the ratio is above 1.03. The figure means
# something on an idle machine only.
set -euo pipefail
if [ $# -lt 2 ] || [ $# -gt 3 ] || [ ! -x "$1/caucus" ] || [ ! -x "$2/caucus" ] || [[ ${3-1} != +([0-9]) ]]; then
    echo "usage: overhead.sh OLD_BIN NEW_BIN [SECONDS]; both directories must contain caucus" >&2
    exit 64
fi
declare -A program=([old]=$1/caucus [new]=$2/caucus) took=()
budget=${3:-450}
CAUCUS=${program[new]}
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

timed_run() { # old|new NAME
    local began
    began=$(milliseconds)
    caucus=${program[$1]} run_start "$2"
    run_wait "$pid"
    took[$1]=$(($(milliseconds) - began))
    [ "$code" = 0 ] || { show_run "$2"; fail "$2: the run ended with $code"; }
    check_report "$work/$2/run/report.json"
    forget_updates
    for node in "${nodes[@]}"; do on "$node" rm -rf /var/lib/caucus/runs; done # each run finds the same history
    "$caucus" testbed wait
}

bed_up "$real/overhead.json"
remember_packages
for build in old new; do # copies its helper to the nodes, which would count against its first run
    "${program[$build]}" scan testbed --profile "$work/bed/profile.json" >"$work/scan" 2>&1 ||
        grep -q kernel "$work/scan" || fail "the $build build cannot scan: $(cat "$work/scan")"
done

echo "| pair | old, s | new, s | ratio |"
echo "|---|---|---|---|"
pair_seconds=0
for ((pair = 1; pair <= 2 || SECONDS + pair_seconds < budget; pair++)); do
    pair_began=$SECONDS order=(old new)
    [ $((pair % 2)) = 1 ] || order=(new old)
    for build in "${order[@]}"; do timed_run "$build" "$build$pair"; done
    pair_seconds=$((SECONDS - pair_began))
    echo "$pair ${took[old]} ${took[new]}" | tee -a "$work/times" |
        awk '{ printf "| %d | %.1f | %.1f | %.3f |\n", $1, $2 / 1000, $3 / 1000, $3 / $2 }'
done
check_at_rest
bed_down
awk '{ old += $2; new += $3 }
    END { printf "\nmeans: old %.1f s, new %.1f s; ratio %.3f (aim: at most 1.03)\n", old / NR / 1000, new / NR / 1000, new / old
          exit new / old > 1.03 }' "$work/times"
