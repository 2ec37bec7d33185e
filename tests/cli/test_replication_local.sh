#!/bin/bash
# test_replication_local.sh - what the helper reports of real Redis and MariaDB replicas, by itself and by the probe
# in SERVICES.md. The primaries listen on a loopback address of their own.
set -euo pipefail
helper=$CAUCUS_BUILD/bin/caucus-node
for tool in "$helper" crm_resource redis-cli mariadbd mariadb /usr/lib/ocf/resource.d/heartbeat/redis; do
    if [ "$(id -u)" != 0 ] || ! command -v "$tool" >/dev/null; then
        echo "cannot run here: needs root and $tool"
        exit 77
    fi
done
work=$(mktemp -d /tmp/caucus-db.XXXXXX) # a socket's path must be short
host=127.$(($$ / 65536 + 1)).$(($$ / 256 % 256)).$(($$ % 256))
password=kept-out-of-reports
servers=()
# shellcheck source=tests/cli/replication.sh
. "$(dirname "$0")/replication.sh"
clean_up() {
    stop_session
    kill -KILL "${servers[@]}" || true
    wait
    mv "$work" "$work.old" # the helper's tools may still write to it by its path
    rm -rf "$work.old"
}
trap 'clean_up 2>/dev/null' EXIT
start() { # NAME COMMAND...: a server that creates NAME.sock
    "${@:2}" >"$work/$1.log" 2>&1 &
    servers+=($!)
    ln -s "/proc/$!" "$work/proc/"
    until [ -S "$work/$1.sock" ]; do
        kill -0 $! || fail "$1 does not start: $(cat "$work/$1.log")"
        sleep 0.1
    done
}
spy() { # NAME PROGRAM: a client that logs its command line
    printf '#!/bin/sh\necho "$*" >>%s/commands\nexec %s "$@"\n' "$work" "$(command -v "$2")" >"$work/bin/$1"
    chmod +x "$work/bin/$1"
}
spy redis-cli redis-cli
spy mysql mariadb

mkdir -p "$work/var/lib/pacemaker/lrm/secrets/db"
echo "$password" >"$work/var/lib/pacemaker/lrm/secrets/db/replication_passwd"
cat >"$work/cib.xml" <<END
<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes><resources>
$(resource cache redis client_bin="$work/bin/redis-cli" config=/redis.conf rundir=/)
$(resource db mysql socket=/replica.sock replication_user=repl replication_passwd=lrm://)
<primitive id="single" class="ocf" provider="heartbeat" type="mysql"/>
</resources><constraints/></configuration><status><node_state id="1" uname="node1"><lrm id="1"><lrm_resources>
$(history cache redis; history db mysql; history single mysql)
</lrm_resources></lrm></node_state></status></cib>
END
start_session

# ---- Redis ----

redis() { REDISCLI_AUTH=$password redis-cli -e -s "$work/$1.sock" "${@:2}" >/dev/null; }
ln -s "$(command -v redis-check-rdb)" "$work/redis-server" # one program; Debian's redis-server would start a service
printf '%s\n' "requirepass \"$password\"" "masterauth $password" "dir $work" "bind $host" "repl-diskless-sync-delay 0" \
    "repl-timeout 600" >"$work/redis.conf"
start source "$work/redis-server" "$work/redis.conf" --unixsocket "$work/source.sock" --port 16379
start redis "$work/redis-server" "$work/redis.conf" --unixsocket "$work/redis.sock" --port 0
reports "Redis: no link" cache . 'is not connected to the primary'
! grep ^single <<<"$report" || fail "a server that is no clone was queried"
redis redis replicaof "$host" 16379
reports "Redis: in sync" cache . ''
redis redis client pause 600000 write
head -c 5000000 /dev/zero | redis source -x set ballast
reports "Redis: a backlog" cache . 'is catching up, over 4 MB behind'
redis redis client unpause
reports "Redis: caught up" cache . ''
echo "requirepass wrong" >>"$work/redis.conf"
reports "Redis: a wrong password" cache . 'cannot be measured: NOAUTH.*'
chmod -x "$work/bin/redis-cli"
reports "Redis: no client" cache . 'cannot be measured: .*redis-cli: Permission denied'

# ---- MariaDB ----

sql() { mariadb --no-defaults -S "$work/$1.sock" -e "$2"; }
options=(--no-defaults --user=root --skip-name-resolve --innodb-log-file-size=8M --innodb-buffer-pool-size=16M)
mariadb-install-db "${options[@]}" --datadir="$work/primary" --skip-test-db >"$work/install.log" 2>&1
cp -a "$work/primary" "$work/replica"
start primary mariadbd "${options[@]}" --datadir="$work/primary" --socket="$work/primary.sock" --server-id=1 \
    --log-bin=bin --binlog-format=row --bind-address="$host" --port=13306
start replica mariadbd "${options[@]}" --datadir="$work/replica" --socket="$work/replica.sock" --server-id=2 --skip-networking
reports "MariaDB: no login" db . 'cannot be measured: ERROR 1(045|698) .*'
for server in primary replica; do
    sql $server "set sql_log_bin = 0; create user repl identified by '$password'; grant all on *.* to repl"
done
reports "MariaDB: no link" db . 'is not connected to the primary'

mkdir -p "$work/etc/caucus/replica-probes"
printf '%s\n' '[client]' user=repl "password=$password" "socket=$work/replica.sock" port=13306 >"$work/etc/caucus/login.cnf"
sed -n '/^### A probe for a database/,/^#/s/^    //p' "$(dirname "$0")/../../core/manual/SERVICES.md" |
    sed "s|/etc/|$work&|; s|primary.example.com|$host|" | install /dev/stdin "$work/etc/caucus/replica-probes/db"
reports "the probe: no link" db ! 'is not in sync: disconnected'

sql primary 'create database app; create table app.t (data longtext)'
sql replica "change master to master_host = '$host', master_port = 13306, master_user = 'repl', master_password = '$password'"
sql replica 'start slave'
reports "MariaDB: in sync" db . ''
reports "the probe: in sync" db ! ''
sql replica 'stop slave; start slave'
reports "MariaDB: in sync with an idle primary after a reconnect" db . ''
sql replica 'stop slave sql_thread'
reports "MariaDB: nothing is applied" db . 'has stopped applying the log'
sql replica 'stop slave; change master to master_delay = 3600; start slave'
sql primary "insert into app.t values (repeat('x', 5000000))"
reports "MariaDB: a backlog" db . 'is catching up, over 4 MB behind'
reports "the probe: a backlog" db ! 'is not in sync: behind'
sql primary 'flush logs'
reports "MariaDB: a backlog in another file" db . 'is catching up, in an earlier binary log'
sql replica 'stop slave; change master to master_delay = 0; start slave'
reports "MariaDB: caught up" db . ''
sql primary 'set global read_only = on'
reports "MariaDB: a demoted source" db . 'replicates from a server that is not the primary'
reports "the probe: caught up" db ! ''
freeze "${servers[2]}"
look
if has db . '' || has db ! ''; then fail "an old answer was used for a primary that hangs: $report"; fi

! grep -F "$password" "$work/commands" || fail "a password was on a command line"
