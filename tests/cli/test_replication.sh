#!/bin/bash
# test_replication.sh - what the helper reports of a real PostgreSQL primary and its standby. The two talk through
# sockets in the test's folder; Pacemaker's real tools read the resources from a file.
set -euo pipefail
helper=$CAUCUS_BUILD/bin/caucus-node
bin=$(find /usr/lib/postgresql -mindepth 2 -maxdepth 2 -name bin 2>/dev/null | sort -V | tail -n 1 || true)
if [ "$(id -u)" != 0 ] || [ ! -x "$helper" ] || [ ! -x "$bin/initdb" ] || ! command -v crm_resource >/dev/null; then
    echo "cannot run here: needs root, caucus-node, postgresql and pacemaker-cli-utils"
    exit 77
fi
work=$(mktemp -d /tmp/caucus-pg.XXXXXX) # a socket's path must be short
as_owner() { setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups env -C / HOME= "$@"; }
clean_up() {
    stop_session
    for data in primary standby; do as_owner "$bin/pg_ctl" -D "$work/$data" -m immediate stop >/dev/null 2>&1 || true; done
    mv "$work" "$work.old" # the helper's tools may still write to it by its path
    rm -rf "$work.old"
}
trap clean_up EXIT
start() { as_owner "$bin/pg_ctl" -D "$work/$1" -o "-p $2" -l "$work/$1.log" -w -t 600 start >/dev/null; }
sql() { as_owner "$bin/psql" -qAt -h "$work" -p "$1" -d postgres -c "$2"; }
write_mb() { sql 5440 "insert into t select repeat('x', 1048576) from generate_series(1, $1)"; }

# ---- the node: its files, its processes, its tools ----

# shellcheck source=tests/cli/replication.sh
. "$(dirname "$0")/replication.sh"
chown nobody "$work"
cat >"$work/cib.xml" <<END
<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes><resources>
<template id="paf-base" class="ocf" provider="heartbeat" type="pgsqlms">
$(pairs paf-base system_user=nobody bindir="$bin" pghost="$work")</template>
<clone id="paf-clone"><primitive id="paf" template="paf-base">$(pairs paf pgdata=/etc/pg datadir=/primary pgport=5440)</primitive></clone>
$(resource old pgsql rep_mode=async pgdba=nobody psql="$bin/psql" socketdir="$work" pgdata=/primary pgport=5440)
$(resource demoted pgsqlms system_user=nobody bindir="$bin" pghost="$work" pgdata=/standby pgport=5441)
$(resource wrong pgsql rep_mode=async pgdba=nobody psql="$bin/psql" pghost="$work" pgdata=/primary pgport=5440 \
    pgdb=none monitor_user=m monitor_password=secret)
$(resource plain pgsqlms system_user=nobody bindir="$bin" pgdata=/primary pgport=5440)
$(resource elsewhere pgsql rep_mode=async pgdata=/missing pghost="$work")
$(resource managed pgsql rep_mode=sync pgdba=nobody psql="$bin/psql" pghost="$work" pgdata=/standby pgport=5441)
$(resource alone pgsql pgdba=nobody psql="$bin/psql" pghost="$work" pgdata=/primary pgport=5440)
</resources><constraints/></configuration><status><node_state id="1" uname="node1"><lrm id="1"><lrm_resources>
$(history paf:0 pgsqlms; history old pgsql; history demoted pgsqlms; history wrong pgsql; history elsewhere pgsql)
$(history alone pgsql; history managed pgsql; history plain pgsqlms)
</lrm_resources></lrm></node_state></status></cib>
END

start_session
look
if [ -n "$report" ] || [ -e "$work/asked" ]; then fail "a node without PostgreSQL ran a tool, or reports: $report"; fi
echo "ok      a node without PostgreSQL runs no tool"

as_owner "$bin/initdb" -A peer -N -D "$work/primary" >/dev/null
printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$work'" "fsync = off" "wal_keep_size = 512MB" \
    "wal_level = logical" "shared_buffers = 8MB" "wal_sender_timeout = 0" "wal_receiver_status_interval = 1" >>"$work/primary/postgresql.conf"
start primary 5440
postmaster=$(head -n 1 "$work/primary/postmaster.pid")
ln -s "/proc/$postmaster" "$work/proc/"
sql 5440 'create table t (pad text); alter table t alter pad set storage external'
reports "no standby is connected" paf '*' 'is not connected to the primary'
has wrong '*' '.*: .*database "none" does not exist' || fail "the cause is missing: $report"
! grep -E 'secret|^elsewhere|^alone' <<<"$report" || fail "a secret, or an instance that has no replicas here"

as_owner "$bin/pg_basebackup" -c fast -N -R -D "$work/standby" -d "host=$work port=5440 application_name=node2"
start standby 5441
reports "in sync under PAF" paf node2 ''
reports "in sync under pgsql" old node2 ''
ln -s "$work" "$work/tmp"
reports "without pghost, a socket in /tmp is found" plain node2 ''
mkdir -p "$work/var/run"
mv "$work/tmp" "$work/var/run/postgresql"
reports "and one in /var/run/postgresql" plain node2 ''
rm "$work/var/run/postgresql" # each instance with a lagging standby adds a second to a look
reports "a standby does not pass for the primary" demoted '*' 'cannot be checked: .* in recovery'

freeze "$(sql 5441 'select pid from pg_stat_wal_receiver')"
write_mb 5
look
! has paf node2 '' || fail "a look that was asked for gave an old answer"
reports "a standby that receives nothing is behind" paf node2 '.* 4 MB.*'
thaw
next_report '.node.replication // "" | test("paf\tnode2\t\n")'
echo "ok      that it has caught up is reported unasked"

sql 5441 'select pg_wal_replay_pause()' >/dev/null
write_mb 70
reports "a standby that does not replay is behind" paf node2 '.* 64 MB.*'
sql 5441 'select pg_wal_replay_resume()' >/dev/null
reports "in sync again" paf node2 ''

configure() { sql "$1" "alter system set $2" && sql "$1" 'select pg_reload_conf()' >/dev/null; } # PORT SETTING
for port in 5440 5441; do configure $port "synchronous_standby_names = 'ANY 1 (node2, far)'"; done
reports "the synchronous standbys" paf = 'ANY 1 .node2, far.'
reports "those that can acknowledge" paf + node2
reports "a standby's own setting" demoted = 'ANY 1 .*'
reports "rep_mode=sync relaxes the setting itself" managed = ''
configure 5440 "synchronous_commit = local"
reports "no commit waits" paf = ''
sql 5440 "create role careful; alter role careful set synchronous_commit = remote_apply"
reports "the commits of one role wait" paf = 'ANY 1 .*'

# ---- work in progress ----

configure 5440 "synchronous_standby_names = ''"
lacks() { # WHAT SERVICE SUBJECT: sooner or later
    local limit=$((SECONDS + 300))
    until look && has paf node2 '' && ! has "$2" "$3" '.*'; do
        [ $SECONDS -lt $limit ] || fail "$1: $report"
        sleep 0.2
    done
    echo "ok      $1"
}
end_sessions() { sql "$1" "select pg_terminate_backend(pid) from pg_stat_activity where $2" >/dev/null; } # PORT CONDITION
lacks "a quiet primary has no work in progress" paf %
as_owner "$bin/pg_basebackup" -D - -Ft -X none -c fast -r 32k -d "host=$work port=5440" >/dev/null 2>&1 &
reports "a base backup" paf % 'a base backup .process \d+.'
end_sessions 5440 "application_name = 'pg_basebackup'"
as_owner env PGAPPNAME='pgBackRest [backup]' "$bin/psql" -h "$work" -p 5441 -d postgres -c 'select pg_sleep(600)' >/dev/null 2>&1 &
reports "a backup of a standby" demoted % 'a backup by pgBackRest .process \d+.'
end_sessions 5441 "application_name ~ 'pgBackRest'"

sql 5440 "select pg_create_logical_replication_slot('feed', 'test_decoding')" >/dev/null
reports "a logical slot" paf '$' feed
as_owner "$bin/pg_recvlogical" -h "$work" -p 5440 -d postgres -S feed --start --no-loop -f "$work/feed" -s 1 -F 1 2>/dev/null &
until [ "$(sql 5440 "select active from pg_replication_slots")" = t ]; do sleep 0.2; done
lacks "a consumer that keeps up is no work in progress" paf %
sender=$(sql 5440 "select active_pid from pg_replication_slots")
freeze "$sender"
sql 5440 "insert into t values ('unconfirmed')"
end_session
start_session # a new helper has not seen it keep up
reports "a consumer that is behind" paf % 'a logical consumer that is behind .slot feed.'
thaw
lacks "that consumer has caught up" paf %
end_sessions 5440 "pid = $sender"
configure 5440 "wal_keep_size = 0"
for _ in 1 2 3; do sql 5440 "insert into t values (''); select pg_switch_wal()" >/dev/null; done
reports "an absent consumer that needs old WAL" paf '<' feed

# As Patroni copies a slot: the file alone, although the standby has removed the WAL.
configure 5441 "wal_keep_size = 0"
sql 5440 "select pg_switch_wal()" >/dev/null && sql 5440 checkpoint
until [ "$(sql 5441 'select pg_last_wal_replay_lsn()')" = "$(sql 5440 'select pg_current_wal_lsn()')" ]; do sleep 0.2; done
as_owner "$bin/pg_ctl" -D "$work/standby" -m fast -w -t 600 stop >/dev/null
cp -a "$work/primary/pg_replslot/feed" "$work/standby/pg_replslot/"
start standby 5441
[ "$(sql 5441 'select slot_name from pg_replication_slots')" = feed ] || fail "the slot was not copied"
reports "that standby answers" demoted = '.*'
! has demoted '$' feed || fail "a slot without its WAL counts: $report"
until sql 5440 "select pg_drop_replication_slot('feed')" >/dev/null 2>&1; do sleep 0.2; done

freeze "$postmaster"
next_report '.node.replication // "" | test("has not answered yet")'
echo "ok      a late answer is reported unasked"
look
has '\*' '*' 'cannot be checked: the primary has not answered yet' || fail "a primary that hangs: $report"
thaw
reports "a primary that hangs blocks no look" paf node2 ''

as_owner "$bin/pg_ctl" -D "$work/standby" -m fast -w -t 600 stop >/dev/null
for _ in 1 2 3; do sql 5440 "insert into t values (''); select pg_switch_wal()" >/dev/null && sql 5440 checkpoint; done
start standby 5441
reports "a standby that waits for WAL" demoted ']' '\d+'
wanted=$(grep -oP '^demoted\t]\t\K.*' <<<"$report")
[ "$wanted" -lt "$(grep -oP '^paf\t\[\t\K.*' <<<"$report")" ] || fail "the primary seems to have that WAL: $report"

as_owner "$bin/pg_ctl" -D "$work/primary" -m fast -w -t 600 stop >/dev/null
reports "a primary that is gone" paf '*' 'cannot be checked: the primary is not running'
