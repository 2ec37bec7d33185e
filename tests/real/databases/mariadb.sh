# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with handover.sh and primary_crash.sh
# mariadb.sh - MariaDB under the agents mysql (asynchronous), mariadb (semi-synchronous) and galera.
ports=(3306) galera_members=3 mariadb_members=2
write="mariadb --connect-timeout=2 -h $address -u app -e \"insert into app.commits values (\$id)\""
sql() { outside mariadb --connect-timeout=2 -N -h "$1" -u app app -e "$2"; } # HOST SQL
stored() { sql "$1" 'select id from commits'; }
write_ballast() {
    sql "$address" "truncate ballast; $(seq -f "insert into ballast values (%g, repeat('x', 1000000));" "$1")"
}
is_replicating() { on "$1" mariadb -e 'show slave status\G' | grep 'Slave_IO_Running: Yes'; } # NODE

# Replaces a replica's data and its position in the binary log with those of the primary.
rebuild_replica() { # REPLICA PRIMARY
    on "$1" mariadb -e 'stop slave'
    on "$2" mariadb-dump --all-databases --single-transaction --master-data |
        on "$1" mariadb --init-command='set sql_log_bin=0'
    on "$1" mariadb -e 'start slave'
}

create_servers() { # COUNT SETTING...
    local node
    cluster_up "$1"
    unpack_database mariadb-server bc
    for node in "${members[@]}"; do
        on "$node" sh -c 'useradd -rmd /var/lib/mysql mysql && install -do mysql /var/log/mysql && mkdir -p /etc/mysql'
        printf '%s\n' '[mysqld]' "server_id=${node#node}" "wsrep_node_address=$(ip_of "$node")" skip_name_resolve \
            binlog_format=ROW innodb_buffer_pool_size=32M innodb_log_file_size=16M innodb_use_native_aio=0 "${@:2}" |
            on "$node" sh -c 'cat >/etc/mysql/my.cnf'
    done
    on node1 sh -c 'cat >/tmp/init.sql && mariadb-install-db --no-defaults --user=mysql --datadir=/var/lib/mysql \
        --skip-test-db --innodb-log-file-size=16M --innodb-use-native-aio=0 --extra-file=/tmp/init.sql' >"$work/install" <<END
flush privileges;
create database app;
create table app.commits (id bigint primary key);
create table app.ballast (id int primary key, data longtext);
grant super, replication slave, replication client, slave monitor, process, reload, read_only admin, select
    on *.* to repl identified by '$password';
grant all on app.* to app;
END
    for node in "${members[@]:1}"; do on node1 tar -C /var/lib -c mysql | on "$node" tar -C /var/lib -x; done
}

set_up_galera() {
    local group
    group=gcomm://$(seq -s , -f node%g "$galera_members")
    ports=(4444 4567 4568)
    create_servers "$galera_members" wsrep_on=ON wsrep_provider=/usr/lib/galera/libgalera_smm.so wsrep_provider_options=gcache.size=64M \
        "wsrep_cluster_address=$group" innodb_autoinc_lock_mode=2
    add_clone galera "promotable=true promoted-max=$galera_members ordered=true" "wsrep_cluster_address=$group"
    add_address Optional
}

set_up() {
    local node parameters=(replication_user=repl "replication_passwd=$password" test_user=repl "test_passwd=$password")
    local settings=(log_bin=bin sync_binlog=1 relay_log=relay read_only)
    [ "$row" != galera ] || { set_up_galera; return; }
    # A third copy gets its missing writes from the new primary's log. The agent's own option for that has no effect.
    [[ $row != mariadb || $mariadb_members = 2 ]] || settings+=(log_slave_updates)
    create_servers "$mariadb_members" "${settings[@]}"
    if [ "$row" = mariadb ]; then
        parameters+=("node_list=${members[*]}")
        for node in "${members[@]}"; do # this agent elects nobody until there is a GTID
            on "$node" mariadbd --user=mysql --bootstrap --skip-log-bin 2>>"$work/install" \
                <<<'insert into mysql.gtid_slave_pos values (0, 1, 1, 1);'
            on "$node" sh -c 'echo 0-1-1 | install -o mysql /dev/stdin /var/lib/mysql/bin.state'
        done
    fi
    add_clone "$row" "promotable=true notify=true" "${parameters[@]}"
    add_address Mandatory
}
