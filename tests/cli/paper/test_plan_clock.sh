#!/bin/sh
# The times that a run shows for a saved plan count from now, and not from the start that the plan has assumed.
. tests/cli/paper_plan.sh
. tests/cli/terminal.sh
export TZ=UTC

cluster_with_repo 2
echo 'app 2' >"$paper/repo"

echo "the question has the present clock, and the durations that the plan has assumed"
earlier=$(date -d '-3 hours' +%FT%H:%M)
make_plan 0 --runs 10 --jobs 1 --set "start=$earlier:00Z" --durations install=2h
expect_match "$plan/plan.json" "started at ${earlier#*T}"
converse 4 decline "run --plan $plan"
expect_match "$seen" '^Duration  *about 4h.*; started at '
expect_no_match "$seen" "started at ${earlier#*T}"
converse 4 decline "run --plan $plan --no-forecast"
expect_no_match "$seen" '^Duration'

echo "a plan for the end of an earlier window"
opens=$(date -d '-2 hours' +%H:%M)
make_plan 0 --runs 10 --jobs 1 --window "daily $opens-$(date -d '+2 hours' +%H:%M) UTC" \
    --set "start=$(date -d '-5 days +119 minutes' +%FT%H:%M):00Z" --turn-time 10s --durations install=10m
expect_json "$plan/plan.json" '.Forecast.Windows.Least == 2'
converse 4 decline "run --plan $plan"
expect_match "$seen" '^Windows  *1 needed'

finish "$checks checks"
