#!/bin/bash
# questions.sh - the five questions about a policy, each asked of a live testbed by one command without a file.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
command -v crm_simulate >/dev/null || skip "needs crm_simulate (Debian: pacemaker-cli-utils)"

export CAUCUS_RUNS=$work/runs XDG_STATE_HOME=$work/state # earlier runs of a testbed would calibrate the forecasts
bed_up --nodes 5 --sites 2
check_answer 0 '(.Rows | length) == 4 and .Recommended.Options == .Rows[.Choice].Options and (.Text | contains("bad-night"))' \
    forecast testbed --assume bad-night --vary max_failed_nodes=0..3 --runs 100
check_answer 0 '.Rows | length >= 2 and all(.Options | has("site_aware_updating_order"))' \
    forecast testbed --vary site_aware_updating_order=all --runs 100
check_answer 0 '.KeepCurrent and .Recommended.Options.max_parallel_nodes == "1" and .DecidedBy[0] == "NoSpareVoteSeconds"' \
    forecast testbed --vary max_parallel_nodes=1..3 --runs 100
# A capture has no failure rates, and this one no measured durations, so a PASS needs assumptions about both.
check_answer 1 '[.Requirements[].Verdict] == ["INCONCLUSIVE"]' forecast testbed --require 'P(longer:4h)<20%' --runs 100
check_answer 0 '[.Requirements[].Verdict] == ["PASS"]' forecast testbed --require 'P(longer:4h)<20%' --runs 100 \
    --assume typical --durations install=1m,restart=2m
check_answer 0 '.NoFault.Status == "Succeeded" and .Defects == [] and (.Cases | length) > 0 and (.WorstCase | length) > 0' \
    verify testbed --budget 200 --fault-kinds crash
check_at_rest
bed_down
