#!/bin/sh
# ordinary_plans.sh FIRST LAST - each of these healthy clusters of tests/swarm/ordinary.py gets a plan that is ready.
#
# The one true reason for a refusal is that the agent pgsql keeps its former primary from starting.
. tests/lib/checks.sh
PATH=$PATH:/usr/sbin
command -v crm_simulate >/dev/null || { echo "Pacemaker's command-line tools are missing" && exit 77; }
numbers=${NUMBERS:-$(seq "$1" "$2")}

# shellcheck disable=SC2016 # for the inner shell
echo "$numbers" | xargs -n 1 -P "$(nproc)" sh -c 'mkdir "$0/$1" && tests/swarm/ordinary.py "$1" "$0/$1" && cd "$0/$1" &&
    { "$CAUCUS" plan ./cib.xml --corosync-conf corosync.conf --jobs 1 --format json >out 2>err; echo $? >code; }' "$tmp"

ready=0 refused=0
for number in $numbers; do
    plan=$tmp/$number
    want "cluster $number: no plan may speak of a bug in Caucus" [ "$(cat "$plan/out" "$plan/err" | grep -c 'bug in Caucus')" = 0 ]
    if [ "$(cat "$plan/code")" = 0 ]; then
        expect_json "$plan/out" '.Ready'
        ready=$((ready + 1))
    elif [ "$(cat "$plan/code")" = 1 ] && grep -q 'type="pgsql"' "$plan/cib.xml" &&
        jq -e '.Obstacles | length == 1 and (.[0] | contains("PGSQL.lock"))' "$plan/out" >/dev/null; then
        refused=$((refused + 1))
    else
        fail "cluster $number: $(jq -r '.Obstacles[]' "$plan/out") $(tail -n 1 "$plan/err")"
    fi
done
need 1 "ready plans" "$ready"
finish "$ready plans are ready, and $refused are refused for the lock file of pgsql"
