#!/bin/bash
# shared_etcd.sh [FLAG]... - node3 has a member of etcd and the primary of another cluster. The other two nodes know only
# that member, and a wrapper starts their Patroni in a unit of another name.
# shellcheck disable=SC2016 # the nodes' shells expand these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"
. "$(dirname "$0")/install.sh"

# The paths are relative, only the wrapper has a password, and only the store knows where PostgreSQL's programs are.
wrapped() {
    unit=database config=/var/lib/postgresql/ha.yml
    put_config "$1" $config 600 postgres
    on "$1" sed -i 's/^  hosts: .*,/  host: /; /testbed-superuser/d; /bin_dir:/d; s|data_dir: /var/lib/postgresql/|data_dir: |' $config
    printf '%s\n' '#!/bin/sh' 'cd /var/lib/postgresql' 'export PATRONI_SUPERUSER_PASSWORD=testbed-superuser' \
        'exec /usr/bin/python3 -m patroni ha.yml' | on "$1" sh -c 'cat >$0 && chmod 755 $0' /usr/local/bin/start-database
    put_unit "$1" /etc /usr/local/bin/start-database
}
has_own_primary() { [ "$(sql_on node3 'select pg_is_in_recovery()' 2>/dev/null)" = f ]; }
has_bin_dir() { on "$1" sh -c 'grep -q bin_dir /var/lib/postgresql/*/testbed/patroni.dynamic.json'; }
await_streaming() { until_true 180 "the replica does not stream" streams; } # `caucus testbed wait` knows one cluster
streams() {
    [ "$(sql "select count(*) from pg_stat_replication where state = 'streaming'" 2>/dev/null)" = 1 ] &&
        [ "$(on node1 patronictl -c /etc/patroni/config.yml list | grep -cE 'running|streaming')" = 2 ]
}

patroni_up --nodes 3 "$@"
copies=(node1 node2)
on node3 sh -ec 'systemctl stop patroni && rm -r /var/lib/postgresql/*/testbed && sed -i "s/^scope: .*/scope: billing/" $0
    echo "bootstrap: {dcs: {ttl: 30}, initdb: [no-locale]}" >>$0 && systemctl start patroni
    etcdctl del /service/testbed/members/node3 >/dev/null' /etc/patroni/config.yml
on node1 sh -c 'patronictl -c /etc/patroni/config.yml edit-config --force --set postgresql.bin_dir=$(echo /usr/lib/postgresql/*/bin)' >/dev/null
for node in "${copies[@]}"; do until_true 60 "$node does not know bin_dir" has_bin_dir "$node"; done
install_layouts wrapped wrapped
until_true 120 "the other cluster has no primary" has_own_primary
jq '.contacts = ["node1", "node2"]' "$work/bed/cluster.json" >"$work/cluster.json"
cp "$work/cluster.json" "$work/bed/cluster.json"
other_start=$(sql_on node3 'select pg_postmaster_start_time()')

say "the only configured member of etcd is down when Caucus first runs"
on node3 systemctl stop etcd
until_true 90 "Caucus cannot read the cluster" eval '"$caucus" status testbed >"$work/status" 2>&1'
on node3 systemctl start etcd

say "a planned run leaves the other cluster's machine out"
before=$(fingerprint)
check_answer 0 '[.Findings[] | tostring | test("node3") and test("billing")] == [true]' check testbed --skip auto-updates
"$caucus" plan testbed --profile "$work/bed/profile.json" --out "$work/plan" >"$work/plan.txt" 2>&1 ||
    fail "no plan: $(cat "$work/plan.txt")"
check_json "$work/plan/scenario.json" '[.nodes[] | select(.updating_suspended) | .name] == ["node3"]'
start_client
mkdir -p "$work/a"
run_again a --plan "$work/plan" --out "$work/a/run"
check_exit a 0
expect_no_loss
expect_versions 2.0 2.0
[ "$(version_on node3)" != 2.0 ] || fail "node3 was updated"
[ "$(sql_on node3 'select pg_postmaster_start_time()')" = "$other_start" ] || fail "the other cluster's primary was stopped"
await_streaming
diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"

say "the record of the wrapper is private, and is removed"
[ "$(on node1 stat -c '%a %U' /var/lib/caucus/patroni)" = '600 root' ] || fail "others can read the record"
"$caucus" remove testbed --force --delete-history --delete-old-packages >"$work/removed" 2>&1 || fail "$(cat "$work/removed")"
for node in "${copies[@]}"; do on "$node" test ! -e /var/lib/caucus -a ! -e /run/caucus || fail "files are left on $node"; done
say passed
