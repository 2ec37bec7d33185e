#!/bin/bash
# windows.sh - three real nodes, a window that closes after one of them, and the next one, which ends the run: with
# another coordinator, and with the same. Then the gates that look at the cluster.
# shellcheck disable=SC2016 # jq expands them
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

window() { echo "$(date -u -d "@$1" '+%F %T')-$(date -u -d "@$2" +%T) UTC"; }
# The window is good for this many seconds. A gate holds the first node until they are over.
first_window() { # NAME OPTION...
    over=$(($(date +%s) + 60))
    run_start "$@" --window "$(window $((over - 100)) $((over + 10)))" --turn-time 10s --gate \
        "command=[ \$CAUCUS_GATE = before ] || while [ \$(date +%s) -le $over ]; do sleep 1; done"
}
check_rested() { # NAME: exactly one node began in the first window
    check_json "$work/$1/records" -s --argjson over $((over + 10)) '[.[] | select(.Status == "Suspending" and
        (.Timestamp[:19] + "Z" | fromdate) <= $over) | .Node] | unique | length == 1'
    grep -q -w '1 of 3' "$work/$1/talk" || fail "$1 does not report its progress: $(cat "$work/$1/talk")"
}
whole() { # NAME
    check_report "$work/$1/run/report.json"
    check_replay "$work/$1/run"
    check_installed_once
    check_booted 1
    check_at_rest
    forget_updates
    mark
}

jq '.nodes = 3' "$real/four.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
remember_packages
mark
first_window first --window "$(date -u -d '3 days' +%F)" --no-wait
check_exit first 5
check_rested first
check_at_rest
"$caucus" lock take testbed -- true
check_answer 0 .Resting status testbed
check_answer 0 '[.Runs[].Status] == ["Resting"]' report list testbed
"$caucus" status testbed --wait --quiet && code=0 || code=$?
[ "$code" = 5 ] || fail "status --wait takes a rest for the end: $code"
on node1 sh -c 'crm_attribute -n startup-fencing -v false && cibadmin -C -o nodes -X "<node id=\"9\" uname=\"node9\"/>"'
"$caucus" run testbed --what-if --no-forecast >"$work/said" 2>&1 || true
# A note gives the date of the unfinished run. It advises `caucus recover` only if that run would be continued.
grep -E 'note: .*[0-9]{4}-[0-9]{2}-' "$work/said" | grep -v 'caucus recover' || fail "a new node goes unnoticed: $(cat "$work/said")"
on node1 cibadmin -D -o nodes -X '<node id="9"/>'
now=$(date +%s)
run_start second --window "$(window $((now + 15)) $((now + 3600)))"
check_exit second 0
[ "$(cat "$work"/{first,second}/records | jq -r '.RunId // empty' | sort -u | wc -l)" = 1 ] || fail "these are two runs"
head -n 1 "$work/second/run/journal.ndjson" | jq -e '.plan.nodes | all(.turn_ms | . > 0 and . < 1800000)' >/dev/null ||
    fail "the turns were not estimated: $(cat "$work/second/talk")"
whole second
say "one node in one window, two in the next under another coordinator"

now=$(date +%s)
first_window same --window "$(window $((now + 100)) $((now + 3600)))"
check_exit same 0
check_rested same
whole same
say "the same with one coordinator that waits"

closed() { # GATE WORDS
    run_start "$1" --gate "$1" --not-now-limit 1s
    check_exit "$1" 1
    grep "gate $1 .*$2" "$work/$1/talk" | head -n 1 || fail "$(cat "$work/$1/talk")"
    check_booted 0
}
on node1 crm_resource --fail --resource web --node node1 >/dev/null
closed fail-counts web@node1
on node1 crm_resource --cleanup >/dev/null
on node1 crm_attribute --node node2 --name caucus-storage --update degraded
closed storage degraded
on node1 crm_attribute --node node2 --name caucus-storage --delete >/dev/null
for node in "${nodes[@]}"; do on node1 crm_resource --ban --resource mail --node "$node" >/dev/null 2>&1; done
on node1 crm_resource --wait
closed healthy mail
on node1 crm_resource --resource mail --meta --set-parameter target-role --parameter-value Stopped >/dev/null
run_start open --gate idle --gate healthy --gate fail-counts --gate storage --canary 1 --canary-soak 3s
check_exit open 0
whole open
bed_down
say "all well"
