#!/bin/bash
# forecast.sh - forecasts against reality: a cluster of five real nodes is updated CALIBRATING times (3); from then on
# its forecast is based on these runs, and is made before each of FURTHER runs (5).
#
#     forecast.sh [CALIBRATING [FURTHER]]
#
# Prints a table: what was forecast, how long the run took, and whether it lay in the band that nine of ten simulated
# runs keep to; below it the goals. Exit 1 where a run fails or has no forecast; a missed goal is a figure, no error.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
calibrating=${1:-3} further=${2:-5}
command -v crm_simulate >/dev/null || skip "needs crm_simulate (Debian: pacemaker-cli-utils)"
export CAUCUS_RUNS=$work/none # forecasts learn from the runs that the nodes keep, not from this user's

# update NAME: one run, after which the same updates are due again.
update() {
    run_start "$1"
    run_wait "$pid"
    [ "$code" = 0 ] || { show_run "$1"; fail "$1: the run ended with $code"; }
    forget_updates
}
seconds_of() { # REPORT
    jq -r '.ClusterResult.RunDuration | split(":") | map(tonumber) | .[0] * 3600 + .[1] * 60 + .[2]' "$1"
}

bed_up --nodes 5 --sites 2
remember_packages
began=$(milliseconds)
"$caucus" capture testbed 2>"$work/assumed" | "$caucus" forecast - >/dev/null
say "from nothing to a forecast: $(($(milliseconds) - began)) ms (goal: 10 s)"
for ((i = 1; i <= calibrating; i++)); do
    update "kept$i"
    say "kept run $i: $(seconds_of "$work/kept$i/run/report.json") s"
done

echo "| run | forecast, s | nine in ten, s | took, s | |"
echo "|---|---|---|---|---|"
for ((i = 1; i <= further; i++)); do
    "$caucus" capture testbed --out "$work/run$i.json" 2>"$work/assumed"
    "$caucus" forecast "$work/run$i.json" --profile "$work/bed/profile.json" --format json >"$work/forecast.json"
    jq -e --argjson runs "$calibrating" '.BasedOn | .Runs == $runs and .Restarts > 0 and .Installs > 0' \
        "$work/forecast.json" >/dev/null ||
        fail "the forecast is not based on the kept runs: $(jq -c .BasedOn "$work/forecast.json")"
    update "run$i"
    # shellcheck disable=SC2016 # the node's shell expands it
    for node in "${nodes[@]}"; do # later forecasts must not learn from it
        on "$node" sh -c 'cd /var/lib/caucus/runs && rm -r "$(ls -t | head -n 1)"'
    done
    jq -r --argjson took "$(seconds_of "$work/run$i/run/report.json")" \
        '.DurationSeconds | [.["0.5"], .["0.05"], .["0.95"], $took] | @tsv' "$work/forecast.json" >>"$work/all"
    tail -n 1 "$work/all" | awk -v i="$i" '{ printf "| %d | %.1f | %.1f to %.1f | %.1f | %s |\n", i, $1, $2, $3, $4,
        ($4 < $2) ? "shorter" : ($4 > $3) ? "longer" : "inside" }'
done
awk '{ error = ($4 - $1) / $4; print error < 0 ? -error : error }' "$work/all" | sort -n >"$work/errors"
awk -v median="$(sed -n "$(((further + 1) / 2))p" "$work/errors")" '
    { inside += $4 >= $2 && $4 <= $3; wide = $3 / $2 > wide ? $3 / $2 : wide }
    END { printf "\n%d of %d runs inside the band (goal: 80 %%)\nwidest band: %.2f times its lower end (goal: 1.3)\n" \
        "median error of the length: %.1f %% (goal: 5 %%)\n", inside, NR, wide, 100 * median }' "$work/all"
check_at_rest
bed_down
