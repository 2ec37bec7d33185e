#!/bin/bash
# windows.sh - four real nodes, a window that closes after two of them, and the next one, which ends the run: with
# another coordinator, and with the same. Then the gates that look at the cluster.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

window() { echo "$(date -u -d "@$1" '+%F %T')-$(date -u -d "@$2" +%T) UTC"; }
# The window is good for this many seconds. A gate holds the second node until they are over, on any machine.
first_window() { # NAME OPTION...
    over=$(($(date +%s) + 60))
    rm -f "$work/one"
    run_start "$@" --window "$(window $((over - 100)) $((over + 10)))" --turn-time 10s --gate \
        "command=[ \$CAUCUS_GATE = before ] || { while [ -e $work/one ] && [ \$(date +%s) -le $over ]; do sleep 1; done; touch $work/one; }"
}
ended() { # NAME CODE
    run_wait "$pid"
    [ "$code" = "$2" ] || { show_run "$1"; fail "$1 ended with $code"; }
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

bed_up "$real/four.json"
remember_packages
mark
first_window first --window "$(date -u -d '3 days' +%F)" --no-wait
ended first 5
grep -q '2 of 4 nodes are done' "$work/first/talk" || fail "$(cat "$work/first/talk")"
check_at_rest
"$caucus" lock take testbed -- true
"$caucus" status testbed | grep 'is waiting for its next window' || fail "status does not know of the run"
"$caucus" report list testbed | grep Resting || fail "nor does the history"
"$caucus" status testbed --wait --quiet && code=0 || code=$?
[ "$code" = 5 ] || fail "status --wait takes a rest for the end: $code"
on node1 sh -c 'crm_attribute -n startup-fencing -v false && cibadmin -C -o nodes -X "<node id=\"9\" uname=\"node9\"/>"'
"$caucus" run testbed --what-if --no-forecast >"$work/said" 2>&1 || true
grep -q 'a new run replaces it' "$work/said" || fail "a new node goes unnoticed: $(cat "$work/said")"
on node1 cibadmin -D -o nodes -X '<node id="9"/>'
now=$(date +%s)
run_start second --window "$(window $((now + 15)) $((now + 3600)))"
ended second 0
[ "$(cat "$work"/{first,second}/records | jq -r '.RunId // empty' | sort -u | wc -l)" = 1 ] || fail "these are two runs"
head -n 1 "$work/second/run/journal.ndjson" | jq -e '.plan.nodes | all(.turn_ms | . > 0 and . < 1800000)' >/dev/null ||
    fail "the turns were not estimated: $(cat "$work/second/talk")"
whole second
say "two nodes in one window, two in the next under another coordinator"

now=$(date +%s)
first_window same --window "$(window $((now + 90)) $((now + 3600)))"
ended same 0
grep -q '2 of 4 nodes are done' "$work/same/talk" || fail "$(cat "$work/same/talk")"
whole same
say "the same with one coordinator that waits"

closed() { # GATE WORDS
    run_start "$1" --gate "$1" --not-now-limit 1s
    ended "$1" 1
    grep "gate $1 reports \"not now\": .*$2" "$work/$1/talk" | head -n 1 || fail "$(cat "$work/$1/talk")"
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
ended open 0
whole open
bed_down
say "all well"
