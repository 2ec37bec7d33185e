#!/bin/bash
# six_nights.sh - the role with --auto-rollback takes three real nodes through the nights of scenarios/six-nights.json, and
# nobody helps. Each run must end as it does in the simulation. A client counts the servers throughout.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/shop.sh
. "$real/shop.sh"
export CAUCUS_RUNS=$work/runs

release() { # NAME VERSION [LINE]: the repository has only the newest version
    rm -f "$work/repo/$1"_*
    build_package "$@"
    publish_packages
}

# The server of an unstable version dies a few seconds after each start. Any server dies once if /run/dies-with holds
# a line of the configuration of tls.
add_monitor() {
    local node
    for node in "${nodes[@]}"; do
        on "$node" sh -e <<'END'
agent=/usr/lib/ocf/resource.d/test/shop
cp $agent $agent-plain
cat >$agent <<'AGENT'
#!/bin/sh
if [ "$1" = monitor ] && [ -e /run/shop.pid ]; then
    age=$(($(date +%s) - $(stat -c %Y /run/shop.pid)))
    if grep -qsxFf /run/dies-with /usr/share/tls/config || { grep -q unstable /usr/share/shop/config && [ $age -ge 4 ]; }; then
        rm -f /run/dies-with
        "$0-plain" stop
    fi
fi
exec "$0-plain" "$@"
AGENT
END
    done
    on node1 cibadmin --modify --xml-text '<primitive id="shop"><operations>
        <op id="shop-monitor" name="monitor" interval="2s"/></operations></primitive>'
    on node1 crm_resource --wait
}

has_fail_count() { on node3 crm_failcount --query --resource shop --node "$1" | grep -q 'value=[1-9]'; }

fail_once() { # NODE
    on "$1" sh -c 'echo Port 2200 >/run/dies-with'
    until_true 60 "the monitor must fail on $1" has_fail_count "$1"
    on node1 crm_resource --wait
    sleep 2
    until_true 30 "3 servers must answer" servers_are 3
}

role() { "$caucus" role show testbed --format json | jq -r "$1"; }
ended_after() { sleep 4 && [ "$(role .LastEnd)" != "$1" ]; }

night() { # EXIT-CODE SHOP TLS MARKS: the versions that all nodes have afterwards
    local last versions
    last=$(role .LastEnd)
    "$caucus" role run-now testbed >/dev/null
    until_true 900 "the role's run must end" ended_after "$last"
    [ "$(role .LastExitCode)" = "$1" ] || fail "the role's run must exit with $1: $("$caucus" report show testbed)"
    versions="$(versions_of shop) $(versions_of tls)"
    [ "$versions" = "$2 $2 $2 $3 $3 $3" ] || fail "shop and tls must be $2 and $3, are $versions: $("$caucus" report show testbed)"
    until_true 30 "3 servers must answer" servers_are 3
    "$caucus" status testbed --format json >"$work/status"
    [ "$(jq '.Marks | length' "$work/status")" = "$4" ] || fail "there must be $4 marks: $(cat "$work/status")"
    say "exit code $1, shop $2, tls $3, $4 marked"
}

# Reads reports, and prints for each run its status, its reason, and how many updates each node has installed or undone.
decisions() {
    jq -rs 'map(.ClusterResult) | sort_by(.StartTimestamp)[] | [.Status, .ErrorRecordData.FullyQualifiedErrorId // "-",
        (.NodeResults | sort_by(.Node)[] | .InstallResults // [] | length)] | join(" ")'
}

"$caucus" simulate "$real/../../scenarios/six-nights.json" --engine heap --no-charts --out "$work/simulated" >/dev/null
cat "$work"/simulated/{,coordinators/*/}report.json | decisions >"$work/foreseen"

shop_bed_up apt
release shop 1
release tls 1
start_shop
add_monitor
for node in "${nodes[@]}"; do on "$node" sh -c 'cd /opt/caucus/bin && cp caucus caucus-run caucus-node /usr/local/bin/'; done
"$caucus" role add testbed --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --auto-rollback \
    --node-order node1,node2,node3 --soak 10s --recover-limit 30s >/dev/null

release shop 2
night 0 2 1 0

release tls 2 '# second'
on node1 sh -c 'echo "# second" >/run/dies-with'
night 0 2 2 0
has_fail_count node1 || fail "the monitor must have failed on node1"

fail_once node2
fail_once node3
release shop 3 '# unstable'
night 1 2 2 1

release tls 3
night 1 2 3 1

release shop 4
night 0 4 3 0

release tls 4
night 0 4 4 0
stop_client

"$caucus" report list testbed --format json | jq -r '.. | .RunId? // empty' | while read -r id; do
    "$caucus" report show testbed "$id" --format json </dev/null
done | decisions >"$work/decided"
diff "$work/foreseen" "$work/decided" || fail "the simulation (<) and the cluster (>) must decide alike"
say "the simulation decides alike in $(wc -l <"$work/decided") runs: $(paste -sd, "$work/decided")"

"$caucus" role remove testbed >/dev/null
check_at_rest
