#!/bin/bash
# continue.sh TRIAL - interrupts a run on a testbed, and then does only what `caucus status` prints. Each trial is a
# function below. tests/cli/interruptions.sh has many more on paper, and patroni/runs.sh two under Patroni.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# The coordinator is killed during an installation, and continued on its machine.
killed() {
    export CAUCUS_RUNS=$work/a/runs
    bed_up "$real/three.json"
    mark
    run_start a
    until_true 600 "nothing is installed" recorded a '"Status":"Installing"'
    kill -KILL "$pid"
    follow_status a
    check_installed_once
    check_booted 1
    check_at_rest
}

# A planned run is stopped, and continued from a machine that has neither the plan nor the run's directory.
stopped() {
    export CAUCUS_RUNS=$work/a/runs
    bed_up "$real/three.json"
    run_start_planned a
    until_true 600 "no node restarts" recorded a '"Status":"Restarting"'
    "$caucus" stop testbed
    check_exit a 3
    rm -r "$work/plan"
    follow_status b
    check_installed_once
    check_at_rest
}

# The coordinator's machine is lost together with a node that is still to be updated. This waits for six minutes.
lost() {
    bed_up --nodes 5
    CAUCUS_RUNS=$work/a unshare --pid --fork --kill-child --mount-proc "$caucus" run testbed --force --progress \
        --node-order node1,node2,node3,node4,node5 --reboot-timeout-minutes 90s >"$work/talk" 2>&1 &
    pid=$!
    started+=("$pid")
    until_true 600 "node2 is not drained" grep -qs 'node2 *installs' "$work/talk"
    kill -KILL "$pid"
    "$caucus" testbed fault node5 no_return
    "$caucus" testbed fault node5 crash
    unset 'nodes[4]'
    follow_status b
    grep -q 'silent for 6 minutes' "$work/b/talk" || fail "the successor has not waited: $(cat "$work/b/talk")"
}

"$1"
bed_down
say "passed: $1"
