#!/bin/sh
# The gate `healthy` with a clone that failed to start, by Pacemaker's tools and in the simulator: SPEC 2.11.
. tests/cli/paper.sh
without_pictures

# The second gate is asked only if `healthy` is open, and ends the run at once.
check_gate() {
    start --nodes n2 --gate healthy --gate command=false --not-now-limit 1ms --max-retries-per-node 0
    wait "$coordinator" || :
    has_logged "$1"
}

echo "only the instance that a failure keeps stopped closes the gate"
cluster 3 "$(clone web)$(clone replaced Dummy clone-max=2)$(clone banned)$(clone surplus Dummy clone-max=5)$(clone disabled)$(primitive moved)"
for name in web replaced banned disabled moved; do
    fails_to_start "$name" n1
    set -- "$@" --op-inject "${name}_start_0@n1=1"
done
converge "$@"
crm_resource --resource disabled-clone --meta --set-parameter target-role --parameter-value Stopped >/dev/null
cibadmin --create --scope constraints --xml-text "$(location banned-clone n1 -INFINITY)"
cibadmin --create --scope constraints \
    --xml-text '<rsc_location id="never-promoted" rsc="web-clone" role="Promoted" node="n1" score="-INFINITY"/>'
check_gate 'healthy .*"not now".*: web@n1$'

echo "unless its node is in standby"
crm_attribute --node n1 --name standby --update on
converge
check_gate 'command.*"stop"'

# simulate_drains COUNT FILTER [OPTION]...: so many nodes are drained in a cluster with a clone, changed by a jq filter.
simulate_drains() {
    jq -n '{caucus: 1, cluster: {name: "c"}, nodes: 5, updates: [{id: "k", install: "10m"}],
        roles: [range(1; 6) | {name: "web\(.)", service: "web", clone: true, node: "node\(.)"}]} | '"$2" >"$tmp/s.json"
    count=$1
    shift 2
    rm -rf "$tmp/run"
    run "$tmp/run" "$tmp/s.json" --engine heap --gate healthy "$@"
    drained=$(find "$tmp/run" -name trace.txt -exec grep -ho 'node[0-9] -> Suspend' {} + | sort -u | wc -l)
    want "$count nodes must be drained, not $drained" [ "$drained" = "$count" ]
}

echo "simulated: the second run does not spread an update that broke an instance"
simulate_drains 1 '.updates[0].breaks = ["web"] | .coordinators = [{name: "c1"}, {name: "c2", start: "1d"}]'

echo "simulated: what our own standby stops does not close the gate"
simulate_drains 5 '.roles += [{name: "local", node: "node1", movable: false}]' \
    --max-parallel-nodes 2 --may-stop local --node-order node1 --not-now-limit 5m

finish "$checks checks"
