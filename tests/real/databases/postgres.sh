# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with databases.sh
# postgres.sh - PostgreSQL under PAF: an asynchronous pair, or three nodes with one synchronous standby.
# shellcheck source=tests/real/postgres_setup.sh
. "$real/postgres_setup.sh"
ports=(5432)
synchronous="synchronous_standby_names = 'ANY 1 (node1, node2, node3)'"
write="$pg_bin/psql -X 'host=$address user=postgres connect_timeout=2' -c \"insert into commits values (\$id)\""
sql() { outside "$pg_bin/psql" -XAtq "host=$1 user=postgres connect_timeout=2" -c "$2"; } # HOST SQL
stored() { sql "$1" 'select at from commits'; }
write_ballast() {
    sql "$address" "truncate ballast; insert into ballast select repeat('b', 1000000) from generate_series(1, $1)"
}
# The primary's monitor gives each connected standby a positive score. Only then can Pacemaker promote it.
is_replicating() { # NODE
    sql "$address" "select application_name from pg_stat_replication" | grep -x "$1" &&
        [ "$(outside crm_attribute --node "$1" --name master-db --query --quiet)" -gt 0 ]
}

require_standby() {
    local node
    for node in "${members[@]}"; do
        sql "$node" "alter system set $synchronous"
        sql "$node" 'select pg_reload_conf()' >/dev/null
    done
}

set_up() {
    local node
    if [ "$row" = postgres-sync ]; then cluster_up 3; else cluster_up 2; fi
    [ "$row" != postgres ] || last_case=refused
    install_postgres
    create_database "${members[@]:1}"
    for node in "${members[@]}"; do
        {
            echo "wal_retrieve_retry_interval = 1s"
            [ "$row" = postgres ] || echo "$synchronous"
        } | as_postgres "$node" tee -a "$pg_data/postgresql.conf" >/dev/null
    done
    sed "s|@BIN@|$pg_bin|; s|@DATA@|$pg_data|; s|@ADDRESS@|$address|; s|node3|${nodes[-1]}|
        /clone-max/s|\"2\"|\"${#members[@]}\"|; s|\"3s\"|\"10s\"|; s|\"4s\"|\"11s\"|" "$real/postgres.xml" | configure
}
