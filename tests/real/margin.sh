#!/bin/bash
# margin.sh - min_spare_votes on real Corosync (SPEC 5.12): the option gets from a profile into the forecast and the
# run, and of seven nodes two are out at once, where quorum alone would allow three.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

bed_up "$real/margin.json"
"$caucus" run testbed --profile "$work/bed/profile.json" --what-if --node-order NODE7 >"$work/said" 2>&1 ||
    fail "--what-if ended with $?: $(cat "$work/said")"
grep -q '^Order .*\<2\>' "$work/said" || fail "the forecast ignores the margin: $(cat "$work/said")"
grep -q '^ *1  node7 ' "$work/said" || fail "NODE7 is not taken for node7: $(cat "$work/said")"

mark
run_start margin
run_wait "$pid"
[ "$code" = 0 ] || { show_run margin; fail "the run ended with $code"; }
check_report "$work/margin/run/report.json"
check_booted 1
most=$(jq -s '[foreach .[] as $record ({};
    if $record.Status == "Suspending" then .[$record.Node] = 1
    elif $record.Type == "NodeResult" then del(.[$record.Node]) else . end; length)] | max' "$work/margin/records")
[ "$most" = 2 ] || fail "$most nodes were out at once, not 2"
check_at_rest
check_replay "$work/margin/run"
bed_down
say "two of seven nodes at once: $(jq -r .ClusterResult.RunDuration "$work/margin/run/report.json")"
