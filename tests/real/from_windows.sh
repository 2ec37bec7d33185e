#!/bin/bash
# from_windows.sh - the three examples of Invoke-CauRun on real nodes, taken from the manual's page that translates
# them. Only the cluster's name is replaced.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
. "$real/../cli/cau_examples.sh"
jq '.nodes = 2 | .cluster.quorum.two_node = true' "$real/four.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
remember_packages

example() { # NUMBER: its output is in $work/NUMBER, and its run directory in $work/runs-NUMBER
    local arguments
    arguments=$(cau_example "$real/../../core/manual/FROM-WINDOWS.md" "$1" testbed /srv/hotfixes)
    [ -n "$arguments" ] || fail "the page has no example $1"
    eval "CAUCUS_RUNS=\$work/runs-$1 \"\$caucus\" $arguments" >"$work/$1" 2>&1 </dev/null ||
        fail "example $1 ended with $?: $(cat "$work/$1")"
}

mark
example 1
check_json "$work"/runs-1/*/report.json '[.. | .Plugin? | strings] | unique == ["apt"]'
check_report "$work"/runs-1/*/report.json
check_installed_once
check_booted 1
check_at_rest

# With -SeparateReboots the hotfix runs after the restart for the packages, so it sees the last boot's id.
forget_updates
for node in "${nodes[@]}"; do
    on "$node" sh -c "$(cau_hotfixes /srv/hotfixes 'cat /proc/sys/kernel/random/boot_id >>/srv/fixed')"
done
mark
example 2
check_installed_once
check_booted 1
for node in "${nodes[@]}"; do
    [ "$(on "$node" cat /srv/fixed)" = "$(boot_of "$node")" ] ||
        fail "the hotfix did not run once on $node, after its restart: $(cat "$work/2")"
done
check_at_rest

# A coordinator dies while its pre-update script holds it, and leaves the lock.
forget_updates
printf '#!/bin/sh\ntouch /tmp/held\nuntil [ -e /tmp/go ]; do sleep 0.2; done\n' >"$work/hold"
chmod 755 "$work/hold"
run_start dead --nodes node1 --pre-update-script "$work/hold"
until_true 300 "the script runs on node1" on node1 test -e /tmp/held
kill -KILL "$pid"
run_wait "$pid"
on node1 touch /tmp/go
! "$caucus" lock show testbed --quiet || fail "the dead run has left no lock"
example 3
until_true 120 "the helpers have ended" no_helpers
check_at_rest
say "the three examples of Invoke-CauRun work as the manual translates them"
