#!/bin/bash
# questions.sh - the five questions about a policy, each asked of a live testbed by one command without a file. The
# first line of each answer must be the answer.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
command -v crm_simulate >/dev/null || skip "needs crm_simulate (Debian: pacemaker-cli-utils)"

ask() { # PATTERN COMMAND ARGUMENT...
    local pattern=$1 command=$2
    shift 2
    "$caucus" "$command" testbed "$@" >"$work/answer" 2>"$work/notes" || fail "$command $*: $(cat "$work/notes")"
    echo "\$ caucus $command testbed $*"
    cat "$work/answer"
    # verify wraps its lines
    sed '/^No fault\|^$/,$d' "$work/answer" | tr -s ' \n' ' ' | grep -Eq "$pattern" || fail "the answer must match $pattern"
}

export CAUCUS_RUNS=$work/runs XDG_STATE_HOME=$work/state # earlier runs of a testbed would calibrate the forecasts
bed_up --nodes 5 --sites 2
ask '^(Choose|Keep) max_failed_nodes=[0-3]: ' forecast --assume bad-night --vary max_failed_nodes=0..3
grep -q '^Assumed ' "$work/answer" || fail "the rates must be called assumptions"
ask '^((Choose|Keep) site_aware_updating_order=|site_aware_updating_order makes no difference)' forecast --vary site_aware_updating_order=all
ask '^Keep max_parallel_nodes=1: there is less time without a spare vote' forecast --vary max_parallel_nodes=1..3
ask '^P\(longer:4h\)<5%: PASS' forecast --require 'P(longer:4h)<5%'
ask '^Worst case after one fault, .*; (after two faults|no pair)' verify
check_at_rest
bed_down
