#!/bin/bash
# replicas.sh [FLAG]... - a turn keeps its replica able to catch up, and names one that cannot catch up or take over.
# The flags are those of `caucus testbed up`.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
patroni_up --nodes 3 "$@"
config=/etc/patroni/config.yml

slots() { sql_on node1 "select count(*) from pg_replication_slots where slot_name ~ '$1'"; } # PATTERN
begin_slow_turn() { # NAME: returns while node2 is out, and has no slot of Patroni's
    on node2 touch /var/lib/slow
    run_start "$1" --nodes node2 --cau-plugin-name exec \
        --cau-plugin-arguments 'Command=["/bin/sh","-c","until test ! -e /var/lib/slow\ndo sleep 1\ndone"]'
    until_true 180 "node2 is not drained" is_drained node2
    until_true 90 "Patroni keeps the slot" is 0 slots '^node2'
}
write_wal() {
    for _ in 1 2 3; do sql_on node1 'insert into notes values (1); select pg_switch_wal()' >/dev/null && sql_on node1 checkpoint; done
}
summarize() { "$caucus" report "$work/$1/run" --format text | tee /dev/stderr | tr -s ' \n' ' ' >"$work/$1/summary"; }

sql 'create table notes (n int)'
ctl edit-config --force -p wal_keep_size=16MB -p autovacuum=off -s member_slots_ttl=0 >/dev/null
on node2 sh -c "printf 'tags:\n  clonefrom: true\n... # the end\n' >>$config"
on node3 sh -ec "sed -i 's/^postgresql:/&\n  recovery_conf:\n    recovery_min_apply_delay: 1h/' $config
    printf 'tags:\n  nofailover: true\n' >>$config; systemctl reload patroni"
until_true 90 "node3 is not delayed" is 1h sql_on node3 'show recovery_min_apply_delay'
write_wal
before=$(fingerprint)

say "check tries the ban on a copy of the configuration"
check_answer 0 '.Findings == []' check testbed --skip auto-updates
on node2 sh -c "cp -p $config /var/lib/config.yml && sed -i 's/^[a-z ]/  &/' $config"
check_answer 1 'any(.Findings[]; tostring | test("node2.*unindented"))' check testbed --skip auto-updates
on node2 sh -c "cat /var/lib/config.yml >$config"

say "a replica is found in sync although the primary writes nothing"
sql 'insert into notes select generate_series(1, 50000)' && sql checkpoint
sleep 16 # for the last record of the background writer
run_start idle --nodes node2 --recover-limit 60s --cau-plugin-name exec --cau-plugin-arguments 'Command=["/bin/true"]'
check_exit idle 0

say "the primary keeps the WAL, also without a coordinator"
begin_slow_turn kept
kill -KILL "$pid"
write_wal && write_wal
on node2 rm /var/lib/slow
run_again kept --resume "$work/kept/run"
check_exit kept 0
until_true 60 "the slot for node2 stays" is 0 slots '^caucus'

say "a replica that lacks WAL is named with its remedy"
begin_slow_turn lost
sql_on node1 "select pg_terminate_backend(active_pid) from pg_replication_slots where temporary" >/dev/null
write_wal && write_wal
on node2 rm /var/lib/slow
run_wait "$pid"
summarize lost
check_json "$(report_of lost)" '.ClusterResult | tostring | test("CopyNeedsRebuild")'
expect_text 'removed WAL.*patronictl reinit' "$work/lost/summary"
! grep -iE 'rollback|suspect|marked' "$work/lost/summary" || fail "the update is blamed"
"$caucus" status testbed | tee "$work/lost/status" || true
expect_text 'patronictl reinit' <(tr -s ' \n' ' ' <"$work/lost/status")
ctl reinit --force testbed node2 >/dev/null
is_lifted() { ! is_banned node2; }
until_true 180 "the ban stays" is_lifted
diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"

say "a delayed replica need only run"
run_start delayed --nodes node3
check_exit delayed 0
expect_versions 1.0 1.0 2.0

say "a replica that Patroni would not promote stops the run, and a member whose disk fills up keeps no WAL for it"
on node3 sh -ec 'systemctl stop patroni; cd /var/lib/postgresql/*/testbed; mv pg_wal wal; mkdir pg_wal
    mount -t tmpfs -o size=600m,mode=700,uid=postgres tmpfs pg_wal; cp -a wal/* pg_wal; systemctl start patroni'
until_true 120 "node3 does not start" is_replica node3
on node2 sh -ec "install -o postgres /dev/null /run/watchdog
    sed -i '1i watchdog: {mode: required, driver: testing, device: /run/watchdog}' $config"
run_start unfit --nodes node2,node1 --recover-limit 45s
count_kept='select count(*) from pg_replication_slots where temporary'
until_true 120 "node3 keeps no WAL" is 1 sql_on node3 "$count_kept"
on node3 sh -ec 'cd /var/lib/postgresql/*/testbed/pg_wal; fallocate -l $(($(df --output=avail . | tail -n 1) * 6 / 10))K filler'
until_true 20 "node3 still keeps the WAL" is 0 sql_on node3 "$count_kept"
run_wait "$pid"
expect_text 'keeps no WAL for node2: half of the free disk space' "$work/unfit/talk"
summarize unfit
expect_text 'watchdog has failed' "$work/unfit/summary"
expect_versions 1.0 2.0 2.0

say "a node whose psql is broken can still be rolled back"
on node2 sh -c 'chmod -x /usr/lib/postgresql/*/bin/psql'
"$caucus" rollback testbed --partial --force --recover-limit 10s >"$work/rollback" 2>&1 || true # its watchdog is still missing
[ "$(version_on node2)" = 1.0 ] || fail "node2 was not rolled back: $(cat "$work/rollback")"
say "passed: $*"
