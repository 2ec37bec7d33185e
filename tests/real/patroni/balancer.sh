#!/bin/bash
# balancer.sh [FLAG]... - a healthy run on three Patroni nodes, with clients behind HAProxy and a base backup in progress.
# The flags are those of `caucus testbed up`.
#
# No read may fail or be stale, no write may be lost, the writes may pause only once, and the backup must restore.
# The test checks all of that before it fails, so one call shows every fault.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
[ -x /usr/sbin/haproxy ] || skip "needs haproxy"

write_address=127.0.0.1 read_address=127.0.0.2 # HAProxy's, in the outside network
backup=/var/lib/postgresql/backup              # on node1, whose programs have the server's version
stale_seconds=10
pause_seconds=15 # a switchover should take at most 3 s, but a busy machine needs longer; a failover takes 30 s

faults=0
report_fault() {
    say "$*" >&2
    faults=$((faults + 1))
}

# ---- HAProxy ----

print_servers() {
    local node
    for node in "${copies[@]}"; do echo "    server $node $(address_of "$node"):5432 check port 8008"; done
}
balancer_reaches() { # ADDRESS NODE
    [ "$(exec_outside psql -XqAt -h "$1" -c 'select inet_server_addr()' 2>/dev/null)" = "$(address_of "$2")" ]
}
balancer_has_dropped() { grep -qs "Server $1 is DOWN" "$work/haproxy.log"; } # LISTENER/NODE

# The replicas' listener needs 9 s to drop a server, and knows nothing of its lag. Without retries, HAProxy hides no
# refused connection from the clients.
start_balancer() {
    local server
    cat >"$work/haproxy.cfg" <<END
global
    maxconn 200
    log stdout format timed daemon notice
defaults
    mode tcp
    log global
    retries 0
    timeout connect 10s
    timeout check 10s
    timeout client 30m
    timeout server 30m
listen primary
    bind $write_address:5432
    option httpchk OPTIONS /primary
    default-server inter 250ms fall 2 rise 1 on-marked-down shutdown-sessions
$(print_servers)
listen replicas
    bind $read_address:5432
    balance roundrobin
    option httpchk OPTIONS /replica
    default-server inter 3s fall 3 rise 2
$(print_servers)
END
    exec_outside /usr/sbin/haproxy -db -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 </dev/null &
    started+=("$!")
    disown # or the shell reports its end
    # HAProxy takes each server for healthy until its first check.
    for server in primary/node2 primary/node3 replicas/node1; do
        until_true 60 "HAProxy does not drop $server" balancer_has_dropped $server
    done
    until_true 60 "HAProxy does not reach the primary" balancer_reaches $write_address node1
    until_true 60 "HAProxy does not reach node2" balancer_reaches $read_address node2
    until_true 60 "HAProxy does not reach node3" balancer_reaches $read_address node3
}

# ---- writes ----

start_writer() {
    start_client_at $write_address
    sql "alter table writes add session text;
         alter table writes alter session set default inet_server_addr() || ' ' || pg_backend_pid()"
}

# Any busy machine causes gaps between writes, so this counts the writer's sessions: one before the pause, and one after.
check_writes() {
    local sessions
    stop_client
    [ "$lost" = 0 ] || report_fault "$lost acknowledged writes are lost"
    sessions=$(sql 'select count(distinct session) from writes')
    [ "$sessions" = 2 ] || report_fault "the writer was interrupted $((sessions - 1)) times, not once"
    awk -v pause="$(longest_pause)" -v limit=$pause_seconds 'BEGIN { exit pause > limit }' ||
        report_fault "the writes paused for $(longest_pause) s"
}

# ---- reads ----

has_table() { sql_on "$1" 'select session from writes limit 0' 2>/dev/null; }
start_reader() { # $work/reads gets a line for each read; see reader.py
    until_true 60 "node2 lacks the client's table" has_table node2
    until_true 60 "node3 lacks the client's table" has_table node3
    exec_outside "$real/patroni/reader.py" $read_address >"$work/reads" </dev/null &
    reader=$!
    started+=("$reader")
}

# An idle database catches up before HAProxy's second check, which would hide stale reads. So node2 gets no WAL for a
# while after its start, as if it had much to replay.
delay_catch_up() {
    until_true 300 "node2 is not drained" is_drained node2
    sql 'set synchronous_commit = local; alter role replicator nologin'
    until_true 300 "node2 does not start as a replica" is_replica node2
    sleep 12
    sql 'set synchronous_commit = local; alter role replicator login'
}

# Prints "AGE TIME ADDRESS" for each read that succeeded. The only writer commits its ids in ascending order, so a read
# lacks exactly the writes above the highest id that it saw. Its age is the time from the acknowledgement of the first of
# these to the beginning of the read, or 0 if it saw all writes that were acknowledged by then.
print_read_ages() {
    awk 'NR == FNR { acknowledged[last = $1] = $2; next }
         $2 != "failed" {
             for (id = $2 + 1; id <= last && !(id in acknowledged); id++) continue
             printf "%.1f %s %s\n", (id <= last && acknowledged[id] < $1 ? $1 - acknowledged[id] : 0), $1, $3
         }' "$work/writes" "$work/reads"
}

check_reads() {
    local failed stale
    kill "$reader"
    wait "$reader" || fail "the reader has failed"
    grep ' failed ' "$work/reads" >"$work/failed" || true
    print_read_ages | sort -rn >"$work/ages"
    failed=$(wc -l <"$work/failed")
    stale=$(awk -v limit=$stale_seconds '$1 > limit' "$work/ages" | wc -l)
    say "reads: $(wc -l <"$work/reads"); failed: $failed; stale: $stale; greatest age: $(awk 'NR == 1 { print $1 }' "$work/ages") s"
    [ "$failed" = 0 ] || report_fault "$failed reads have failed, first: $(head -n 3 "$work/failed")"
    [ "$stale" = 0 ] || report_fault "$stale reads lack a write that is older than $stale_seconds s, such as: $(head -n 1 "$work/ages")"
}

# ---- the base backup ----

as_postgres() { # SCRIPT: runs on node1, with PostgreSQL's programs in PATH
    # shellcheck disable=SC2016 # the node's shell expands it
    on node1 runuser -u postgres -- sh -ec 'cd; PATH=$(echo /usr/lib/postgresql/*/bin):$PATH; '"$1"
}
is_backup_streaming() { [ "$(sql 'select count(*) from pg_stat_progress_basebackup where backup_streamed > 0')" = 1 ]; }

# No rate lets the backup end at the right time on every machine, so its client is also suspended until `resume_backup`.
start_backup() {
    as_postgres "PGPASSWORD=$superuser_password pg_basebackup -h $(address_of node1) -D $backup --checkpoint fast --max-rate 1M &
        echo \$! >$backup.pid; wait \$!" >"$work/backup.log" 2>&1 </dev/null &
    backup_job=$!
    started+=("$backup_job")
    until_true 120 "the backup does not begin" is_backup_streaming
    as_postgres "kill -STOP \$(cat $backup.pid)"
}
resume_backup() {
    writes_before_resume=$(tail -n 1 "$work/writes" | cut -d ' ' -f 1)
    as_postgres "kill -CONT \$(cat $backup.pid)" || true # the node may be restarting
}

# The primary's turn is due once both replicas are done, and the run has then either postponed it or begun it.
is_primary_due() {
    alive "$pid" || return 0
    is_drained node1 || is_replica node1 || awk '$3 == "result" { done++ } done == 2 && $2 == "node1" && /Inhibited/ { found = 1 }
        END { exit !found }' "$work/a/run/trace.txt"
}

# The restored server must have the writes up to the end of the backup.
check_backup() {
    local restored
    if ! wait "$backup_job"; then
        report_fault "the backup has failed: $(cat "$work/backup.log")"
        return
    fi
    as_postgres "pg_verifybackup --quiet $backup" || report_fault "pg_verifybackup refuses the backup"
    restored=$(as_postgres "pg_ctl start -s -t 300 -D $backup -l $backup.log -o '-p 5433 -c listen_addresses='
        psql -XqAt -p 5433 -c 'select max(id) from writes'
        pg_ctl stop -s -t 300 -D $backup") || fail "the backup does not restore: $(as_postgres "cat $backup.log")"
    say "the restored backup has the writes up to $restored"
    [ "$restored" -ge "$writes_before_resume" ] || report_fault "the backup lacks the writes up to $writes_before_resume"
}

patroni_up --nodes 3 "$@"
before=$(fingerprint)
start_balancer
start_writer
start_reader
start_backup

run_start a
delay_catch_up
until_true 900 "the primary's turn is not due" is_primary_due
resume_backup
check_exit a 0
until_true 60 "HAProxy sends no reads to the former primary" balancer_reaches $read_address node1

check_reads
check_writes
check_report "$(report_of a)"
expect_as_before
check_messages a
check_backup
[ $faults = 0 ] || fail "$faults checks have failed; HAProxy has logged:"$'\n'"$(grep '^<' "$work/haproxy.log")"
say "passed${*:+: $*}"
