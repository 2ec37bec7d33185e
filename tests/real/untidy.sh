#!/bin/bash
# untidy.sh - a run without options on the untidy testbed updates every node, blames no update, and names each leftover
# that matters. On the same cluster without leftovers, it has nothing to add.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# update NAME: the messages go to $work/NAME.log, and the closing summary to $work/NAME.summary.
update() {
    mark
    "$caucus" run testbed --force --out "$work/$1" >"$work/$1.summary" 2>"$work/$1.log" </dev/null ||
        fail "$1: the run ended with $?: $(cat "$work/$1.log" "$work/$1.summary")"
    check_report "$work/$1/report.json"
    check_installed_once
    check_booted 1
    check_at_rest
    check_answer 0 '.Marks == []' status testbed
}
has_lines() { # COUNT PATTERN FILE
    [ "$(grep -cE -e "$2" "$3")" = "$1" ] || fail "$1 lines must match '$2' in $3: $(cat "$3")"
}
export CAUCUS_RUNS=$work/runs
findings='^(Left out|At risk|Note|Warning|Leftover|Marked|Cause|Next) '

CAUCUS_TESTBED_UNTIDY=0 bed_up "$real/three.json"
update tidy
# The one line of a tidy cluster is about the replicas that Caucus cannot measure.
has_lines 1 . "$work/tidy.log"
has_lines 1 database-one "$work/tidy.log"
has_lines 1 "$findings" "$work/tidy.summary"
bed_down
say "a tidy cluster gets no line about leftovers"

bed_up "$real/three.json" --untidy
check_answer 2 '[.Findings[].Rule] == ["bans", "score-only"]' check testbed
update untidy
has_lines 1 cli-prefer-ip "$work/untidy.log"
# The log names a leftover once for each node that has it, and the summary repeats it.
for leftover in tb-held libc6 fwupd-refresh.service; do
    for node in "${nodes[@]}"; do
        has_lines 1 "$node.*$leftover" "$work/untidy.log"
        has_lines 1 "$node.*$leftover" "$work/untidy.summary"
    done
done
has_lines 11 . "$work/untidy.log"
for harmless in cli-ban-ip haproxy host-of- logrotate wait-online; do
    has_lines 0 "$harmless" "$work/untidy.log"
    has_lines 0 "$harmless" "$work/untidy.summary"
done
for node in "${nodes[@]}"; do
    [ "$(on "$node" cat /usr/share/tb-held/version)" = 1.0 ] || fail "$node has updated the package that is on hold"
done
bed_down
say "all well"
