#!/bin/bash
# departures.sh [CASE...] - an updated node that runs no resource leaves the cluster during the next node's turn.
#   kill, hang   together with the DC: Pacemaker then does not fence it, and records it like a shutdown. It has failed.
#   off, off-dc  an orderly shutdown, of an ordinary member or of the DC. That is no failure.
# CAUCUS_TESTBED_SUITE=trixie selects Debian 13.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
[ $# != 0 ] || set -- off off-dc kill hang

cat >"$work/scenario.json" <<'END'
{"caucus": 1, "cluster": {"name": "five", "detection": "15s", "fencing": {"delay": "1s"}},
 "nodes": [{"name": "node%", "count": 5}], "node_defaults": {"boot": "3s", "shutdown": "1s", "startup": "1s"},
 "plugins": [{"name": "apt"}], "updates": [{"id": "tb-lib", "install": "1s"}]}
END
has_left() { on "$last" cibadmin --query | grep -E "<node_state .*\"$victim\".*in_ccm=\"(false|0)\".*expected=\"down\"" >/dev/null; }

repeats=0
while [ $# != 0 ]; do
    case=$1
    bed_up "$work/scenario.json"
    dc=$(on node1 crmadmin -D | grep -o 'node[0-9]')
    mapfile -t others < <(printf '%s\n' "${nodes[@]}" | grep -vx "$dc")
    victim=${others[0]} last=${others[1]}
    [ "$case" != off-dc ] || victim=$dc
    on node1 cibadmin --delete --xml-text '<clone id="everywhere"/>'
    on node1 cibadmin --create --scope constraints \
        --xml-text "<rsc_location id='idle' rsc-pattern='.*' node='${others[3]}' score='INFINITY'/>"
    on node1 crm_resource --wait --timeout 300s
    on "$last" sh -c 'cat >/etc/apt/apt.conf.d/hold' <<'END'
DPkg::Pre-Invoke {"touch /var/tmp/held; until [ -e /var/tmp/go ]; do sleep 1; done";};
END
    rm -rf "${work:?}/$case"
    run_start "$case" --no-forecast --nodes "$victim,$last" --node-order "$victim,$last" --max-failed-nodes 0 \
        --reboot-timeout-minutes 2
    on "$last" timeout 600 sh -c 'until [ -e /var/tmp/held ]; do sleep 1; done' ||
        { show_run "$case"; fail "$case: $last does not install"; }
    case $case in
    off*) expected='0 Succeeded ShutDown' ;;
    *) expected='1 PartiallyFailed Down' && "$caucus" testbed order "$case" "$dc" >/dev/null ;;
    esac
    "$caucus" testbed order "${case%-dc}" "$victim" >/dev/null
    until_true 300 "$case: Pacemaker does not record $victim as down" has_left
    on "$last" touch /var/tmp/go
    run_wait "$pid"
    fenced=$(facts "$victim" fenced)
    result="$code $(jq -r --arg node "$victim" '.ClusterResult.NodeResults[] | select(.Node == $node) |
        [.Status, (.Conditions[] | select(endswith("Down")))] | join(" ")' "$work/$case/run/report.json")"
    [ "$result" = "$expected" ] || { show_run "$case"; fail "$case: expected '$expected', got '$result'"; }
    check_replay "$work/$case/run"
    say "$case: exit code and result of $victim: $result"
    bed_down
    # Sometimes Pacemaker does fence the node. The result must be the same, but the case is then still to be shown.
    if [ "$fenced" = 0 ]; then
        shift
    elif [ $((repeats += 1)) -le 2 ]; then
        say "$case: $victim was fenced; repeating the case"
    else
        fail "$case: $victim was fenced again, so the case proves nothing"
    fi
done
