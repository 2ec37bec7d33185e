# shellcheck shell=sh
# A paper cluster with a replicated database, for the tests of bans.
. tests/cli/paper.sh
. tests/cli/advice.sh
mask_wording 's/^[0-9:]{8} +//; s/[0-9-]{10}T[0-9:]{8}Z/TIME/; s/caucus-ban-[0-9]+\.[0-9a-z]+/caucus-ban-ID/'

caucus() { timeout 300 "$CAUCUS" "$@" --force; }
keep_score() { crm_attribute --node "$1" --name master-db --update "$2" && converge; } # it survives a crash, as PAF's does

# The primary is to be on n2. An installation lasts until $tmp/go exists, and the replica on n1 then lags while $tmp/lag
# exists. Before that, its probe answers "in sync".
add_replication() {
    rm -f "$tmp/lag" "$tmp/go" "$tmp/notices"
    while read -r node; do
        mkdir -p "$paper/$node/etc/caucus/replica-probes"
        printf '#!/bin/sh\n[ %s = n3 ] || [ ! -e "%s/lag" ]\n' "$node" "$tmp" >"$paper/$node/etc/caucus/replica-probes/db"
        chmod 755 "$paper/$node/etc/caucus/replica-probes/db"
    done <"$paper/nodes"
    keep_score n2 100
    keep_score n1 50
    echo "touch '$tmp/lag'; until [ -e '$tmp/go' ]; do sleep 0.1; done" >"$paper/installer"
}

# pair AGENT [META=VALUE]: the primary's address is on n2 too, and so is web.
pair() {
    cluster 2 "$(clone db "$@" promotable=true)$(primitive address)$(primitive web)" "$(location web n2 1000)
        <rsc_colocation id='with' rsc='address' with-rsc='db-clone' with-rsc-role='Master' score='INFINITY'/>"
    add_replication
}

# bundle_pair [CONSTRAINTS]: the same with a bundle, and without web.
bundle_pair() {
    cluster 2 "<bundle id='db-bundle'><podman image='localhost/db' replicas='2' promoted-max='1'/><network control-port='3124'/>
        $(primitive db Stateful container-attribute-target=host)</bundle>$(primitive address)" "${1:-}
        <rsc_colocation id='with' rsc='address' with-rsc='db-bundle' with-rsc-role='Master' score='INFINITY'/>"
    add_replication
}

install_on_replica() { # OPTION...
    start --nodes n1 "$@"
    await test -e "$tmp/lag"
}
return_lagging() { # OPTION...
    install_on_replica "$@"
    touch "$tmp/go"
    await recorded n1 ReplicaBehind
}
kill_coordinator() {
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    for _ in $(seq 100); do # a write that is still under way would land in the next case's CIB
        lifters=$(awk 1 "$paper"/*/run/caucus/lift.* 2>/dev/null || :) # those stay
        pgrep -f 'caucus-node.* session' | grep -qvxF "$lifters" || break
        sleep 0.1
    done
}
has_ended() { ! kill -0 "$coordinator" 2>/dev/null; }
run_exits() { await has_ended && exits "$1"; } # CODE: the wait has a limit
primary_returns() {
    echo n2 >>"$paper/members"
    converge --node-up n2
}
eventually() { # COMMAND...: like await, without a coordinator
    for _ in $(seq 600); do
        ! "$@" || return 0
        sleep 0.2
    done
    fail "waited in vain for $*"
}
has_no_lifter() { ! pgrep -f 'caucus-node.* session' >/dev/null; }
has_no_ban() { cibadmin --query >"$tmp/now" && ! grep -q caucus-ban- "$tmp/now"; }
runs() { placement | grep -qF " $1 "; }
report_is() { want "the report must satisfy $1: $(cat "$tmp/log")" jq -se "last.ClusterResult | $1" "$tmp"/runs/*/report.json; }
