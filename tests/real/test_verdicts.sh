#!/bin/sh
# Both backends describe the same CIB to the service guard, and must get the same verdict on each drain [SPEC 9.1, 9.2].
. tests/cli/paper.sh

# Prints the simulation's verdict on draining only this node of the captured cluster.
simulated_verdict() {
    "$CAUCUS" simulate "$tmp/scenario.json" --engine heap --nodes "$1" --recover-limit 5m 2>&1 |
        awk -v node="$1" '$1 == node { print $2 == "Succeeded" ? "Allowed" : $NF }'
}

# verdicts_are VERDICT...: one for each node. After an allowed drain, the services must recover too.
verdicts_are() {
    real=$(PATH=$paper/real:$PATH "$CAUCUS_BUILD/tests/verdicts" "$paper/cib" |
        awk -F '\t' '{ print $2 == "Allowed" ? $2 $3 : $2 }' | xargs)
    want "the real verdicts must be '$*', are '$real'" [ "$real" = "$*" ]
    PATH=$paper/real:$PATH ends 0 capture --cib "$paper/cib"
    # In a file, a replica that is behind stays so.
    jq '.updates = [{id: "patch"}] | (.roles[] | select(.in_sync == false)).catch_up = "never"' "$tmp/out" >"$tmp/scenario.json"
    simulated=$(while read -r node; do simulated_verdict "$node"; done <"$paper/nodes" | xargs)
    want "the simulated verdicts must be '$*', are '$simulated'" [ "$simulated" = "$*" ]
}

echo "a ban"
cluster 2 "$(primitive web)" "$(location web n2 -INFINITY)"
verdicts_are ServiceWouldStop Allowed

echo "an unmanaged service, which is reported before the ban"
crm_resource --resource web --meta --set-parameter is-managed --parameter-value false >/dev/null
verdicts_are RoleFixed Allowed

echo "a service that would push out one on another node"
cluster 2 "$(primitive big Dummy priority=10)$(primitive small)" \
    "$(location big n1 10)<rsc_colocation id='apart' rsc='small' with-rsc='big' score='-INFINITY'/>"
verdicts_are ServiceWouldStop ServiceWouldStop

echo "a replica without a score, and an address that follows the primary"
cluster 2 "$(primitive address)$(clone db Stateful promotable=true)" \
    "<rsc_colocation id='follows' rsc='address' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>"
score db n1 100
verdicts_are NothingToPromote Allowed

echo "the same with a score"
score db n2 100
verdicts_are Allowed Allowed

echo "instances that move and stay away"
cluster 3 "$(clone web Dummy clone-max=2)$(clone shard Dummy globally-unique=true clone-node-max=3)"
verdicts_are Allowed Allowed Allowed

finish "both backends get the same verdicts"
