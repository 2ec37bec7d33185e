# shellcheck shell=bash disable=SC2034 # variables are shared with the tests
# lib.sh - a Patroni testbed, and a client that counts its writes. Includes ../lib.sh; needs `set -euo pipefail`.
#
# SQL and the client run in the testbed's outside network, where the coordinator is, so they survive any node's crash.
# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$(id -u)" = 0 ] || skip "must be root"
/usr/bin/python3 -c 'import psycopg2' 2>/dev/null && hash psql 2>/dev/null || skip "needs python3-psycopg2 and psql"
superuser_password=testbed-superuser

# patroni_up FLAG...: of `caucus testbed up --patroni`. Sets `nodes`, and `copies` to those that run Patroni.
patroni_up() {
    local file
    bed_up --patroni "$@"
    mapfile -t copies < <(printf '%s\n' "${nodes[@]}" | grep '^node')
    for file in "/proc/$(cat "$work/bed/pid")"/fd/*; do
        if [[ $(readlink "$file") = net:* && $(nsenter --net="$file" ip -4 -o address) = *" 10.77.0.1/"* ]]; then
            outside_network=$file
            return
        fi
    done
    fail "the testbed has no outside network"
}
await_streaming() { # until each copy that has power is the primary or streams from it
    "$caucus" testbed wait 180 || fail "the cluster does not settle"
}
offer_bad_update() { # like --bad-update, for a testbed that is already up
    local node
    for node in "${copies[@]}"; do
        on "$node" sh -c 'mkdir -p /usr/lib/testbed/breaks && echo patroni >/usr/lib/testbed/breaks/tb-app'
    done
}

# ---- SQL ----

address_of() { # NODE
    local i
    for i in "${!nodes[@]}"; do [ "${nodes[i]}" != "$1" ] || echo "10.77.0.$((11 + i))"; done
}
exec_outside() { # COMMAND...: replaces the shell
    PGUSER=postgres PGDATABASE=postgres PGPASSWORD=$superuser_password PGCONNECT_TIMEOUT=2 \
        exec nsenter --net="$outside_network" "$@"
}
sql_on() { # NODE STATEMENT
    (exec_outside psql -XqAt -v ON_ERROR_STOP=1 -h "$(address_of "$1")" -c "$2")
}
primary() { # prints the node that accepts writes; fails if there is none
    local node
    for node in "${copies[@]}"; do
        [ "$(sql_on "$node" 'select pg_is_in_recovery()' 2>/dev/null)" != f ] || { echo "$node" && return; }
    done
    return 1
}
sql() { # STATEMENT: on the primary
    local node
    node=$(primary) && sql_on "$node" "$1"
}

# ---- the client ----

writes() { wc -l <"$work/writes"; }
wrote_more_than() { [ "$(writes)" -gt "$1" ]; }
await_write() { until_true 180 "the client cannot write" wrote_more_than "$(writes)"; }
start_client() { # $work/writes gets "ID TIME" for each acknowledged write
    local node addresses=()
    for node in "${copies[@]}"; do addresses+=("$(address_of "$node")"); done
    start_client_at "${addresses[@]}"
}
start_client_at() { # ADDRESS...
    sql 'set client_min_messages = warning; drop table if exists writes; create table writes (id bigint primary key)' ||
        fail "cannot create the client's table"
    : >"$work/writes"
    exec_outside "$real/patroni/client.py" "$@" >>"$work/writes" </dev/null &
    client=$!
    started+=("$client")
    await_write
}
# Waits for one more write, so that the last pause has ended. Prints and sets `acknowledged`, `lost` (those that the
# primary lacks) and the array `pauses` (each gap of more than a second between two writes, in seconds).
stop_client() {
    await_write
    kill "$client"
    wait "$client" || true
    sql 'select id from writes' | sort >"$work/stored" || fail "cannot read the client's table"
    acknowledged=$(writes)
    lost=$(cut -d ' ' -f 1 "$work/writes" | sort | comm -23 - "$work/stored" | wc -l)
    mapfile -t pauses < <(awk 'NR > 1 && $2 - last > 1 { printf "%.1f\n", $2 - last } { last = $2 }' "$work/writes")
    say "acknowledged writes: $acknowledged; lost: $lost; pauses in seconds: ${pauses[*]:-none}"
}
