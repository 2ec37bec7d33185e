#!/bin/bash
# tools.sh [crmsh] [pcs] - Caucus shares a cluster with the real crmsh and pcs: standby, maintenance, move, ban and
# clear, each before a run and after one. The run succeeds or names the obstacle, and the tool works afterwards.
# Downloads Debian's packages.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"

# act ACTION ARGUMENT...: with $tool on node1, until the cluster is at rest
act() {
    local words
    case $tool:$1 in
    pcs:standby | pcs:maintenance) words=(pcs node "$1" "$2") ;;
    pcs:online) words=(pcs node unstandby "$2") ;;
    pcs:ready) words=(pcs node unmaintenance "$2") ;;
    pcs:move) words=(pcs resource move-with-constraint "$2" "$3") ;;
    pcs:ban | pcs:clear) words=(pcs resource "$@") ;;
    crmsh:move | crmsh:ban | crmsh:clear) words=(crm resource "$@") ;;
    crmsh:*) words=(crm node "$@") ;;
    esac
    on node1 "${words[@]}" >"$work/tool" 2>&1 </dev/null || fail "${words[*]}: $(cat "$work/tool")"
    on node1 crm_resource --wait --timeout 120s >/dev/null || fail "the cluster does not settle after ${words[*]}"
}
state_is() { # NODE standby|maintenance true|false
    on node1 crm_mon -1 --output-as=xml | grep "<node name=\"$1\" .* $2=\"$3\"" >/dev/null || fail "$tool: $2 of $1 is not $3"
}
place_of() { on node1 crm_resource --resource "$1" --locate --quiet; }

# update EXIT-CODE OPTION...: a run with an update that is always due, and fails where a role still runs
runs=0
update() {
    local want=$1 name=run$((++runs)) drained='! crm_mon -1 | grep ocf:.*Started.$(uname -n)'
    shift
    [[ " $* " != *" --force-pause-no-drain "* ]] || drained=true
    for node in "${nodes[@]}"; do
        printf '#!/bin/sh\n%s\n' "$drained" | on "$node" sh -c 'cat >/root/update && chmod 755 /root/update'
    done
    run_start "$name" --no-forecast --cau-plugin-name exec --cau-plugin-arguments "Id=$name;Command=/root/update" \
        --max-retries-per-node 0 --drain-limit 60s "$@"
    run_wait "$pid"
    [ "$code" = "$want" ] || { show_run "$name"; fail "$tool: $name ended with $code, not $want"; }
    "$caucus" check testbed --format json >"$work/check" || true
    check_json "$work/check" 'all(.Findings[]; .Rule != "duplicates")'
}
node_error() { # NODE CONDITION: on its error in the last run
    check_json "$work/run$runs/run/report.json" "any(.ClusterResult.NodeResults[]; .Node == \"$1\" and (.ErrorRecordData | $2))"
}
out_and_back() { # NODE standby|maintenance online|ready
    act "$2" "$1"
    state_is "$1" "$2" true
    act "$3" "$1"
    state_is "$1" "$2" false
}

try_standby() {
    out_and_back node2 standby online
    on node1 crm_attribute --node node1 --set-name inventory --name rack --update 7
    if [ "$tool" = crmsh ]; then # leaves a transient "off"
        act standby node3 reboot
        act online node3
    fi
    update 0
    check_at_rest
    for node in "${nodes[@]}"; do out_and_back "$node" standby online; done
    act standby node2
    update 0 --nodes node2
    state_is node2 standby true
    act online node2
    check_at_rest
}

try_maintenance() {
    act maintenance node2
    update 1 --nodes node2 --reboot-timeout-minutes 5s # it also bounds the wait for a node that is not fit
    node_error node2 '.FullyQualifiedErrorId == "NodeMaintenance"'
    check_json "$work/check" 'any(.Findings[]; .Rule == "available" and .Node == "node2")'
    state_is node2 maintenance true
    act ready node2
    update 0 --nodes node2 --force-pause-no-drain
    check_at_rest
    out_and_back node2 maintenance ready
}

move_and_ban() {
    act move web node3
    act ban mail node2
    placed
}
placed() {
    [ "$(place_of web)" = node3 ] || fail "$tool: web is on $(place_of web), not where it was moved"
    [ "$(place_of mail)" != node2 ] || fail "$tool: mail is where it was banned"
}
clear_both() {
    act clear web
    act clear mail
    ! cib constraints | grep 'id="cli-' || fail "$tool: clear has left constraints"
}
try_constraints() {
    move_and_ban
    update 0
    placed
    check_json "$work/check" 'any(.Findings[]; .Rule == "bans" and (.Remedy | contains("--resource mail --node node2")))'
    act ban web node1
    act ban web node2
    update 1 --nodes node3 --quorum-wait-minutes 5s --suspend-retries-per-node 0
    node_error node3 '.FullyQualifiedErrorId == "ServiceWouldStop" and (.Message | contains("web"))'
    placed
    clear_both
    update 0 --nodes node3
    move_and_ban
    clear_both
    check_at_rest
}

[ $# -gt 0 ] || set -- crmsh pcs
bed_up "$real/tools.json"
unpack_packages node1 '^(ruby|libruby|fonts|libjs)' "$@"
on node1 mkdir -p /var/log/crmsh /var/log/pcsd /var/cache/crm # the packages' scripts would
for tool; do
    on node1 cibadmin --delete-all --force --xpath '//nodes/node/instance_attributes' # as in a new cluster
    for part in standby maintenance constraints; do
        "try_$part"
        say "$tool: $part"
    done
done
bed_down
say "passed, with $runs runs"
