#!/bin/bash
# postgres.sh [backlog] [downtime] - updates real PostgreSQL under PAF with default options while a client commits.
# Both parts run by default, on one testbed. Downloads Debian's packages.
#
# backlog    While the replica's node is out, BACKLOG_MB (30) are written, and replication gets 4 Mbit/s. The run must
#            lose no commit, and the client must be without its database for less than 30 s.
# downtime   In five runs the report's downtime of the database must be within 3 s or 25 % of what the client saw.
#            The forecast, calibrated on these, must be as close in four fifths of FURTHER (2) runs.
#
# Both parts measure time, so they need a machine with a steady load.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/postgres_setup.sh
. "$real/postgres_setup.sh"

# finish_run NAME: waits for the run and the client, and makes the same updates due again. Sets gap.
finish_run() {
    run_wait "$pid"
    [ "$code" = 0 ] || { show_run "$1"; fail "$1: the run ended with $code"; }
    client_stop
    [ "$lost" = 0 ] || fail "$1: $lost acknowledged commits were lost"
    replica_ready || fail "$1: the run ended before the former primary was a replica again"
    forget_updates
}
reported_downtime() { # NAME: in seconds
    jq -e '.ClusterResult.Services[] | select(.Name == "db") | .DownDuration | split(":") | map(tonumber) |
        .[0] * 3600 + .[1] * 60 + .[2]' "$work/$1/run/report.json" || fail "$1: the report has no downtime of the database"
}
close_to_gap() { # SECONDS
    awk -v a="$1" -v gap="$gap" 'BEGIN { d = a > gap ? a - gap : gap - a; exit !(d <= 3 || d <= gap / 4) }'
}
forget_runs() { for node in "${nodes[@]}"; do on "$node" rm -rf /var/lib/caucus/runs; done; }
replica_stopped() { ! on "$1" pgrep -x postgres >/dev/null 2>&1; }

backlog() {
    local megabytes=${BACKLOG_MB:-30} from to behind
    from=$(primary) to=$(replica)
    # Only replication is slowed down: Corosync and the client keep the whole link.
    on "$from" tc -batch - <<END
qdisc add dev eth0 root handle 1: htb
class add dev eth0 parent 1: classid 1:5 htb rate 4mbit quantum 1514
filter add dev eth0 parent 1: protocol ip u32 match ip dst 10.77.0.1${to#node} match ip sport 5432 0xffff classid 1:5
END
    client_start
    run_start backlog
    until_true 180 "the replica was not stopped first" replica_stopped "$to"
    query "insert into ballast select repeat('b', 1000000) from generate_series(1, $megabytes)"
    until_true 180 "the replica's node did not return" recorded backlog "\"Node\":\"$to\".*\"Status\":\"Resuming\""
    behind=$(query "select coalesce(min(pg_current_wal_lsn() - flush_lsn)::bigint / 1000000, $megabytes) from pg_stat_replication")
    [ "$behind" -ge $((megabytes / 2)) ] || fail "the replica is only $behind MB behind, which tests nothing"
    finish_run backlog
    say "backlog of $megabytes MB: no commit lost of $(wc -l <"$work/acknowledged"), gap $gap s"
    [ "$(primary)" = "$to" ] || fail "the primary is not on $to"
    [ "${gap%.*}" -lt 30 ] || fail "the client was without its database for $gap s"
    on "$from" tc qdisc replace dev eth0 root noqueue
}

downtime() {
    local i reported forecast reports=0 forecasts=0 further=${FURTHER:-2}
    for node in node1 node2; do on "$node" dpkg --purge kernel >/dev/null; done # no restarts: they only take time
    remember_packages
    forget_runs
    echo "| run | client's gap, s | reported, s | forecast, s |"
    echo "|---|---|---|---|"
    for i in $(seq $((5 + further))); do
        forecast=-
        if [ "$i" -gt 5 ]; then
            "$caucus" capture testbed --out "$work/captured$i.json" 2>"$work/assumed"
            "$caucus" forecast "$work/captured$i.json" --profile "$work/bed/profile.json" --format json >"$work/forecast$i.json"
            jq -e '.BasedOn.Runs == 5' "$work/forecast$i.json" >/dev/null || fail "the forecast is not based on five runs"
            forecast=$(jq -e '.Services[] | select(.Name == "db") | .DownSeconds' "$work/forecast$i.json") ||
                fail "the forecast has no downtime of the database"
        fi
        client_start
        run_start "run$i"
        finish_run "run$i"
        reported=$(reported_downtime "run$i")
        echo "| $i | $gap | $reported | $forecast |"
        if [ "$i" -le 5 ]; then
            ! close_to_gap "$reported" || reports=$((reports + 1))
        else
            ! close_to_gap "$forecast" || forecasts=$((forecasts + 1))
            # shellcheck disable=SC2016 # the node's shell expands it
            for node in "${nodes[@]}"; do # later forecasts must not learn from this run
                on "$node" sh -c 'cd /var/lib/caucus/runs && rm -r "$(ls -t | head -n 1)"'
            done
        fi
    done
    say "close to the client's gap: $reports of 5 reports, $forecasts of $further forecasts"
    [ $reports = 5 ] || fail "a report's downtime is too far from the client's"
    [ $((5 * forecasts)) -ge $((4 * further)) ] || fail "the forecasts' downtime is too far from the client's"
}

[ $# -gt 0 ] || set -- backlog downtime
for part in "$@"; do
    case $part in backlog | downtime) ;; *) fail "usage: postgres.sh [backlog] [downtime]" ;; esac
done
command -v crm_simulate >/dev/null || skip "needs crm_simulate (Debian: pacemaker-cli-utils)"
export CAUCUS_RUNS=$work/none # forecasts learn from the runs that the nodes keep, not from this user's
postgres_up
remember_packages
for part in "$@"; do "$part"; done
check_at_rest
bed_down
say "all well"
