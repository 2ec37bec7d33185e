#!/bin/bash
# settings.sh [FLAG]... - a run restarts PostgreSQL for pending settings, and names what is left to do: a limit that was
# lowered, and outdated extensions. The flags are those of `caucus testbed up`.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"

patronictl() { on node1 patronictl -c /etc/patroni/config.yml "$@" >"$work/patronictl"; }
is_pending() { [ "$(sql_on "$1" "select pending_restart from pg_settings where name = 'max_connections'")" = t ]; }
expect_setting() { # NAME VALUE
    local node
    for node in "${copies[@]}"; do
        [ "$(sql_on "$node" "show $1")" = "$2" ] || fail "$1 is not $2 on $node"
    done
}
run_without_packages() { # NAME [OPTION]...
    run_start "$@" --cau-plugin-arguments 'Exclude=tb-*'
    check_exit "$1" 0
    jq -r '.ClusterResult.DatabaseNotes[]?.Message' "$(report_of "$1")" >"$work/$1/notes"
}
expect_restarted() { # NAME NODES: as JSON
    check_json "$(report_of "$1")" --argjson nodes "$2" '.ClusterResult.NodeResults |
        all(.Restarts == 0) and ([.[] | select(.InstallResults != []).Node] | sort) == $nodes'
}

patroni_up --nodes 2 --etcd-hosts 1 "$@"
sql "create extension hstore version '1.4'"
for name in 'a=b' "it's mine" münchen; do
    sql "create database \"$name\""
    (exec_outside psql -Xq -h "$(address_of node1)" -d "dbname='${name/\'/\\\'}'" -c "create extension citext version '1.4'")
done
sql 'create database closed allow_connections false'
# Segments that are only allocated must not spoil the proof of the switchover.
on node2 runuser -u postgres -- sh -c 'cd /var/lib/postgresql/*/testbed/pg_wal &&
    for i in $(seq 100 199); do truncate -s 16M "000000010000000F00000$i"; done'
patronictl edit-config --force -s loop_wait=2 -p max_connections=50 -p max_files_per_process=500
for node in "${copies[@]}"; do until_true 30 "nothing is pending on $node" is_pending "$node"; done
start_client

say "a run applies the setting that it can, without a reboot"
run_without_packages a
expect_no_loss
expect_restarted a '["node1", "node2"]'
expect_setting max_files_per_process 500
expect_setting max_connections 100
[ "$(on node1 cat /var/lib/caucus/postgresql-restart)" = max_files_per_process=500 ] || fail "the restart is not recorded"
grep -q '^max_connections=50 .*patronictl restart' "$work/a/notes" || fail "the limit is not named: $(cat "$work/a/notes")"
! "$caucus" status testbed | grep Resuming || fail "a node's last state is lost"

say "the summary's commands update the extensions"
"$caucus" report "$work/a/run" --format text >"$work/summary"
# shellcheck disable=SC2016 # backquotes
sed -n 's/.*`\(runuser [^`]*\)`.*/\1/p' "$work/summary" >"$work/commands"
[ "$(wc -l <"$work/commands")" = 4 ] || fail "four databases are expected: $(cat "$work/summary")"
on node2 sh -ec "cd /; $(cat "$work/commands")"

say "the next run restarts nothing for the lowered limit"
run_without_packages b
expect_restarted b '[]'
[ "$(grep -vc '^max_connections=50 ' "$work/b/notes")" = 0 ] && [ -s "$work/b/notes" ] ||
    fail "only the limit should remain: $(cat "$work/b/notes")"

say "after the advised restart of the primary, a run applies it to the replica"
patronictl restart --force testbed node2
await_streaming
run_without_packages c
expect_restarted c '["node1"]'
expect_setting max_connections 50
[ ! -s "$work/c/notes" ] || fail "nothing should remain: $(cat "$work/c/notes")"
say passed
