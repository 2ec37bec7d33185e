# shellcheck shell=bash disable=SC2154 # work and nodes are lib.sh's
# postgres_setup.sh - PostgreSQL 15 under PAF on a testbed. node1 and node2 replicate asynchronously,
# a floating address follows the primary, and node3 runs a client. Read after lib.sh.
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"
pg_bin=/usr/lib/postgresql/15/bin
pg_data=/srv/postgres
pg_address=10.77.0.101

query() { # SQL: on the primary, through the floating address
    on node3 "$pg_bin/psql" -XAtq "host=$pg_address user=postgres connect_timeout=2" -c "$1"
}
as_postgres() { # NODE COMMAND...
    on "$1" env -C / setpriv --reuid postgres --regid postgres --clear-groups "${@:2}"
}
primary() { on node3 crm_resource --resource address --locate --quiet; }
replica() { if [ "$(primary)" = node1 ]; then echo node2; else echo node1; fi; }
replica_ready() {
    local score
    score=$(on node3 crm_attribute --node "$(replica)" --name master-db --query --quiet 2>/dev/null) && [ "$score" -gt 0 ]
}

install_postgres() {
    local node
    unpack_database postgresql-15 resource-agents-paf
    for node in "${nodes[@]}"; do
        on "$node" useradd --system --home-dir / postgres
        on "$node" install -d -m 700 -o postgres -g postgres "$pg_data"
        on "$node" install -d -o postgres -g postgres /srv/sockets
    done
}

# A standby gets a copy of node1's stopped database. PAF promotes the instance that was not shut down as a standby.
create_database() { # STANDBY...
    local node
    as_postgres node1 "$pg_bin/initdb" --no-sync --auth trust --locale C --pgdata "$pg_data" >/dev/null
    as_postgres node1 "$pg_bin/postgres" --single -D "$pg_data" -c log_checkpoints=off postgres >/dev/null <<'END'
create table commits (at numeric primary key)
create table ballast (data text)
alter table ballast alter data set storage external
END
    for node; do
        on node1 tar -C "$pg_data" -c . | on "$node" tar -C "$pg_data" -x
        as_postgres "$node" touch "$pg_data/standby.signal"
    done
    for node in node1 "$@"; do
        as_postgres "$node" tee "$pg_data/postgresql.conf" >/dev/null <<END
listen_addresses = '*'
unix_socket_directories = '/srv/sockets'
primary_conninfo = 'host=$pg_address application_name=$node connect_timeout=2'
# So the replica always reconnects to the demoted primary before the address leaves it, which is the worst case.
wal_retrieve_retry_interval = 100ms
wal_keep_size = 256MB
shared_buffers = 8MB
logging_collector = on
jit = off
END
        as_postgres "$node" tee "$pg_data/pg_hba.conf" >/dev/null <<END
local all         all                trust
host  replication all $pg_address/32 reject
host  replication all $node          reject
host  replication all samenet        trust
host  all         all samenet        trust
END
    done
    for node; do
        as_postgres "$node" "$pg_bin/pg_ctl" --silent --pgdata "$pg_data" --log /dev/null start
        as_postgres "$node" "$pg_bin/pg_ctl" --silent --pgdata "$pg_data" stop
    done
}

# The client commits ten times a second and reconnects after each error. The key of a row is its time, and psql
# prints it once the commit is acknowledged.
client_start() {
    on node3 sh -c 'rm -f /run/client.stop && : >/run/client.log'
    # shellcheck disable=SC2016 # the node's shell expands it
    on node3 sh -c 'until [ -e /run/client.stop ]; do
        printf "%s\n" "insert into commits values (extract(epoch from clock_timestamp())) returning at \watch 0.1" |
            "$0" -XAtq "$1" >>/run/client.log 2>/dev/null
        sleep 0.1
    done' "$pg_bin/psql" "host=$pg_address user=postgres application_name=client connect_timeout=2 tcp_user_timeout=1000" &
    client=$!
    started+=("$client")
    until_true 30 "the client does not commit" client_committed_since 0
}
client_committed_since() { # SECONDS-SINCE-1970
    on node3 tail -n 3 /run/client.log | awk -v since="$1" '$1 > since { found = 1 } END { exit !found }'
}
client_ended() {
    query "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'client'" >/dev/null
    ! alive "$client"
}
# Sets gap, the seconds without commits (pauses above 1 s, added up), and lost, the acknowledged commits that are gone.
# shellcheck disable=SC2034 # the caller reads them
client_stop() {
    until_true 120 "the client does not commit after the run" client_committed_since "$EPOCHREALTIME"
    on node3 touch /run/client.stop
    until_true 30 "the client does not end" client_ended
    on node3 grep . /run/client.log | sort >"$work/acknowledged"
    query 'select at from commits' | sort >"$work/stored"
    gap=$(awk 'NR > 1 && $1 - last > 1 { sum += $1 - last } { last = $1 } END { printf "%.1f", sum }' "$work/acknowledged")
    lost=$(comm -23 "$work/acknowledged" "$work/stored" | wc -l)
}
