#!/bin/bash
# work.sh [FLAG]... - a run destroys no work in progress and no logical slot. The flags are those of `caucus testbed up`.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
patroni_up --nodes 2 --etcd-hosts 1 "$@"

has_pending_restarts() { [ "$(ctl list -f json | grep -o '"Pending restart": "\*"' | wc -l)" = 2 ]; }
has_slot() { is 1 sql_on "$1" "select count(*) from pg_replication_slots where slot_name = 'feed'"; }
start_consumer() { # NODE
    exec_outside "$real/patroni/consumer.py" "$(address_of "$1")" feed </dev/null >/dev/null 2>&1 &
    consumer=$!
    started+=("$consumer")
    until_true 60 "no consumer" is t sql "select active from pg_replication_slots where slot_name = 'feed'"
    sql 'insert into notes values (1)' && sql 'insert into notes values (2)'
}

ctl edit-config --force -p wal_level=logical -s 'ignore_slots=[{name: feed}]' >/dev/null
until_true 60 "wal_level is not pending" has_pending_restarts
ctl restart --force testbed >/dev/null
await_streaming
sql 'create table notes (n int)'
sql "select pg_create_logical_replication_slot('feed', 'test_decoding')" >/dev/null
before=$(fingerprint)
start_client

say "a logical slot that the replica lacks refuses the run"
run_start slot
check_exit slot 4
expect_text 'logical slot feed.*--may-lose-writes postgresql' "$work/slot/talk"
expect_versions 1.0 1.0

say "a transaction, a consumer and a scheduled switchover keep the primary's turn waiting"
ctl edit-config --force -s 'ignore_slots=null' -s 'slots={feed: {type: logical, database: postgres, plugin: test_decoding}}' >/dev/null
until_true 120 "Patroni does not copy the slot" has_slot node2
await_streaming
exec_outside psql -h "$(address_of node1)" -c begin -c 'insert into notes values (0)' -c 'select pg_sleep(3600)' >/dev/null 2>&1 &
transaction=$!
started+=("$transaction")
start_consumer node1
ctl switchover --force --leader node1 --candidate node2 --scheduled "$(date -u -d '+7 days' +%FT%H:%M:00+00:00)" >/dev/null
run_start waits --not-now-limit 45s
run_wait "$pid"
"$caucus" report "$work/waits/run" --format text | tee "$work/waits/summary"
[ "$code" != 0 ] || fail "the run has succeeded"
expect_versions 1.0 2.0
for cause in 'old transaction' 'consumer that is behind .slot feed' 'switchover that is scheduled'; do
    expect_text "$cause" <(tr -s ' \n' ' ' <"$work/waits/summary")
done
alive "$transaction" || fail "the transaction was ended"
ctl list | grep scheduled >/dev/null || fail "the scheduled switchover is gone"

say "a slow consumer does not hold up the switchover, and a failback returns the primary"
sql "select pg_terminate_backend(pid) from pg_stat_activity where query ~ '^select pg_sleep'" >/dev/null
ctl flush --force testbed switchover >/dev/null
kill -USR1 "$consumer"
run_start moves --nodes node1 --failback-mode Immediate
check_exit moves 0
"$caucus" report "$work/moves/run" --format text
expect_no_loss
[ "$(primary)" = node1 ] || fail "the primary has not returned"
has_slot node1 || fail "the slot is lost"
expect_versions 2.0 2.0
[ "${#pauses[@]}" -le 2 ] && [ "$(longest_pause | cut -d . -f 1)" -lt 30 ] || fail "the writes have paused for too long"
until_true 120 "Patroni does not copy the slot back" has_slot node2
expect_as_before
check_messages moves
say "passed: $*"
