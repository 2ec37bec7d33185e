#!/bin/bash
# vary.sh CAUCUS [ROUNDS] - the CPU time of `caucus forecast --vary` with four values on six nodes.
set -euo pipefail
[ $# -ge 1 ] || { echo "usage: tests/bench/vary.sh CAUCUS [ROUNDS]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
for _ in $(seq "${2:-5}"); do
    { /usr/bin/time -f '%U %S' "$1" forecast scenarios/six-nodes.json --vary max_failed_nodes=0..3 >/dev/null; } 2>&1 |
        awk '{ printf "%.2f s of CPU time (goal: 5)\n", $1 + $2 }'
done
