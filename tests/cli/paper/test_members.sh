#!/bin/sh
# Plain clones that keep data: which are at risk, and what their members' answers decide [SPEC 9.16]. The clients only
# shellcheck disable=SC2119,SC2120 # until_logged passes options to the helpers
# repeat an answer from a file here; tests/cli/rabbitmq.sh and tests/cli/etcd.sh run the servers.
. tests/cli/paper_check.sh
mask_wording 's/ \(.*\)//' # why a service is not measured depends on which nodes have answered

what_if() {
    coordinate root@n1 --what-if --no-forecast --cau-plugin-name exec --cau-plugin-arguments "Id=update;Command=$paper/bin/update" "$@"
    wait "$coordinator" || :
}
# serve NAME ARGUMENT...: each node gets a process of that name.
serve() {
    for node in n1 n2 n3; do
        mkdir -p "$paper/$node/proc/7"
        echo "$1" >"$paper/$node/proc/7/comm"
        printf '%s\0' "$@" >"$paper/$node/proc/7/cmdline"
    done
}
# until_logged PATTERN COMMAND...: a node that answers too late is asked again.
until_logged() {
    until_pattern=$1
    shift
    for _ in $(seq 50); do
        "$@"
        ! logged "$until_pattern" || break
    done
    has_logged "$until_pattern"
}
any_check() { "$CAUCUS" check root@n1 --skip packages,sources,proxy,room,restart,versions "$@" >"$tmp/log" 2>&1 || :; }

echo "an unknown clone is at risk, unless it is known or declared to keep no data"
delayed_pair "$(clone store unknown)$(clone sql mysql)$(clone proxy haproxy)$(clone locks controld)$(clone gateway ping)
    $(clone declared unknown caucus-stateless=true)$(clone lone unknown clone-max=1)"
check 0
want "exactly store and sql are at risk: $(cat "$tmp/log")" \
    [ "$(sed -n 's/.*crm_resource .* \([a-z]*\)-clone.*/\1/p' "$tmp/log" | xargs)" = 'store sql' ]
sh -c "$(grep -o 'crm_resource .*sql-clone' "$tmp/log")" >/dev/null
start --nodes n2
exits 0
expect_log_wording '^At risk .* store '
has_not_logged '\(warning:\|^At risk\) .*\bsql\b'
ends 0 capture root@n1 --out "$tmp/captured.json"
want "the capture must say so" \
    jq -e '[.roles[] | select(.unmeasured) | .service] | unique == ["store"]' "$tmp/captured.json" >/dev/null
jq '.updates = [{id: "app", restart: true}]' "$tmp/captured.json" >"$tmp/updates.json"
ends 0 plan "$tmp/updates.json" --runs 10
want "and so must the plan: $(cat "$tmp/out")" grep -q '^At risk  *store: ' "$tmp/out"

echo "an instance that a failed demotion keeps stopped"
cluster 3 "$(clone db galera promotable=true promoted-max=3)"
for node in n1 n2 n3; do score db $node 100; done
converge --op-inject db_demote_0@n3=1
check 2
expect_log_wording '^warning: .* db .* n3'

echo "etcd keeps its majority, and a turn lasts until the member is in sync"
cluster 3 "<clone id='all'><primitive id='kv' class='ocf' provider='heartbeat' type='anything'>
    $(pairs instance_attributes kv binfile=/usr/bin/etcd)</primitive></clone>"
serve etcd --listen-client-urls http://localhost:12379
cat >"$paper/bin/etcdctl" <<END
#!/bin/sh
case "\$*" in *--consistency=l*:12379) [ ! -e "$tmp/lags-\$(uname -n)" ] ;; *:12379) ;; *) exit 1 ;; esac
END
chmod +x "$paper/bin/etcdctl"
touch "$tmp/lags-n3"
until_logged 'n1 will wait before its drain: kv would have fewer .*; the replica on n3 has no leader' what_if
has_not_logged 'instances of kv are not measured'
rm "$tmp/lags-n3"
echo "touch $tmp/lags-n1" >"$paper/installer"
start --nodes n1,n2 --node-order n1,n2
await logged 'the replica on n1 has no leader'
updated n1
rm "$paper/installer" "$tmp/lags-n1"
exits 0
updated 'n1 n2'

echo "the suffix .service changes nothing"
cluster 3 "<clone id='all'><primitive id='kv' class='systemd' type='etcd.service'/></clone>"
serve etcd --listen-client-urls http://localhost:12379
touch "$tmp/lags-n3"
until_logged 'n1 will wait before its drain: kv would have fewer .*; the replica on n3 has no leader' what_if
rm "$tmp/lags-n3"

echo "a broker that a queue needs is not drained, and mirrors are synchronized only after a drain"
cluster 3 "$(clone mq rabbitmq-cluster)"
serve beam.smp -s rabbit boot
cat >"$paper/bin/rabbitmqctl" <<END
#!/bin/sh
case "\$*" in
*sync_mirrors*) printf 'peers 3\nmirrored synced 2 3 jobs in /\n' | tee "$tmp/n1" "$tmp/n2" >"$tmp/n3" ;;
cluster_status*) sed -n 's/^peers //p' "$tmp/\$(uname -n)" |
    $(command -v jq) '[range(.) | tostring] | {disk_nodes: ., running_nodes: ., feature_flags: [{name: "quorum_queue"}]}' ;;
*) sed 's/^peers.*/queues/' "$tmp/\$(uname -n)" ;;
esac
END
chmod +x "$paper/bin/rabbitmqctl"
printf 'peers 3\nmirrored synced 0 3 jobs in /\nstream none 0 0 log in /\n' >"$tmp/n1"
printf 'peers 3\nmirrored behind 1 3 jobs in /\n' >"$tmp/n2"
printf 'peers 1\n' >"$tmp/n3"
until_logged 'mq on n1 has the only synchronized copy of the queue jobs in /; .* n3 is not connected' what_if --may-lose-writes mq
until_logged 'instances of mq are not measured (Caucus cannot measure its streams)' any_check --may-lose-writes mq
want "nothing may be changed without a run" grep -q behind "$tmp/n2"
cp "$tmp/n2" "$tmp/n3"
start --nodes n1,n2 --may-lose-writes mq
exits 0
updated 'n2 n1'
has_logged '^At risk   mq: .*cluster_formation.classic_config.nodes'
has_logged 'a service at risk may have lost data'
has_not_logged 'No service was interrupted'

echo "brokers are refused until each reports that it joins the others before it serves"
printf 'peers 3\njoins\n' | tee "$tmp/n1" >"$tmp/n3"
any_check
has_logged '^error: mq: .*cluster_formation.*[a-z] n2)'
ends 0 capture root@n1 --out "$tmp/brokers.json"
jq '.updates = [{id: "app", restart: true}]' "$tmp/brokers.json" >"$tmp/updates.json"
ends 0 plan "$tmp/updates.json" --runs 10 --may-lose-writes mq
want "the plan must say so: $(cat "$tmp/out")" grep -q '^At risk  *mq: ' "$tmp/out"
ends 0 simulate "$tmp/updates.json" --may-lose-writes mq --out "$tmp/simulated"
want "and so must a simulation" grep -q 'mq: .*cluster_formation' "$tmp/simulated/report.json"
cp "$tmp/n1" "$tmp/n2"
sed -i '1a sleep 2' "$paper/bin/rabbitmqctl" # two calls take longer than a run waits for one answer
any_check
has_not_logged cluster_formation
has_not_logged 'has not answered'

finish "members of plain clones are measured, or at risk"
