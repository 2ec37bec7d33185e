# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with databases.sh
# switchover.sh - measures each switchover of the PostgreSQL pair with a second client, which commits ten times a second.
# That client must lose no commit, and be without its database for less than 30 s. Its wait is printed beside the report's
# downtime, and in the sixth run beside the forecast from the first five.
read -ra cases <<<"${CASES:-blocked backlog healthy healthy healthy healthy}"

forecast_downtime() {
    local -x CAUCUS_RUNS=$work/none # it learns from the runs that the nodes keep, not from this user's
    "$caucus" capture testbed --out "$work/captured.json" 2>"$work/assumed" || fail "no capture: $(cat "$work/assumed")"
    check_answer 0 '.BasedOn.Runs == 5' forecast "$work/captured.json"
    forecast=$(jq -e '.Services[] | select(.Name == "db").DownSeconds' "$work/answer") ||
        fail "the forecast has no downtime of the database"
}

before_run() { # CASE
    local node
    [ "$1" != refused ] || return 0
    for node in "${members[@]}"; do # the worst case of a demotion; see create_database
        sql "$node" "alter system set wal_retrieve_retry_interval = '100ms'"
        sql "$node" 'select pg_reload_conf()' >/dev/null
    done
    forecast=
    [ "$runs" != 6 ] || forecast_downtime
    next_primary=$(replica)
    client_start
}

after_run() { # CASE
    local reported
    [ "$1" != refused ] || return 0
    replica_ready || problem="the run ended before the former primary was a replica again"
    client_stop
    [ "$lost" = 0 ] || problem="$lost acknowledged commits were lost"
    [ "$(primary)" = "$next_primary" ] || problem="the primary is not on $next_primary"
    [ "${gap%.*}" -lt 30 ] || problem="the client was without its database for $gap s"
    reported=$(jq -er '.ClusterResult.Services[] | select(.Name == "db").DownDuration' "$work/$name/run/report.json") ||
        problem="the report has no downtime of the database"
    say "$name: the client waited $gap s, the report has $reported${forecast:+, the forecast had $forecast s}"
}
