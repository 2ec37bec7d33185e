#!/bin/sh
# crowded.sh [NODES]... - compares verdicts with crm_simulate on clusters of 7 to 16 nodes that have little room.
#
# For each size there are clusters with tight capacity and with anti-colocation, with room for the loss of one node or
# of two. Two nodes are updated. Pacemaker's scheduler is asked what stays stopped while one of them is drained and any
# other has crashed. No such service may get a PASS, and if there is none, the verdict must be PASS.
cd "$(dirname "$0")/../.." || exit 1
CAUCUS=${CAUCUS:-${CAUCUS_BUILD:-$PWD/build}/bin/caucus}
. tests/golden/rig.sh
. tests/cli/capture/cib.sh
cd "$tmp"
[ $# -gt 0 ] || set -- 7 9 12 16

list_stopped() { # NODES DRAINED
    cp cib.xml standby.xml
    CIB_file=standby.xml crm_attribute -N "n$2" -n standby -v on
    crm_simulate -x standby.xml -S -O drained.xml >/dev/null
    for crashed in $(seq "$1"); do
        [ "$crashed" != "$2" ] || continue
        crm_simulate -x drained.xml -S --node-fail "n$crashed" >answer
        sed -n '/^Revised/,$s/.*\(vm[0-9]*\).*Dummy.*Stopped.*/\1/p' answer
    done
}

compare() { # NAME NODES SPARE
    name="$2 nodes, $1, $3 spare" updated=n2,n$2
    { list_stopped "$2" 2 && list_stopped "$2" "$2"; } >all
    sort -u all >stopped
    need $((2 - $3)) "stopped services" "$(wc -l <stopped)"
    ends 0 capture --cib cib.xml --fencing-time 5s --out captured.json
    jq 'del(.measured, .roles[].unknown)' captured.json >c.json # only placement counts
    set -- verify ./c.json --nodes "$updated" --faults 1 --fault-kinds crash --jobs 1
    [ -s stopped ] || ends 0 "$@" --require 'down<=1m'
    sed 's/.*/--require=down:&<=1m/' stopped | xargs -r -n 16 >batches # one search judges up to 16 requirements
    while read -r requirements; do
        # shellcheck disable=SC2086 # several arguments
        ends 1 "$@" $requirements --format json
        is '[.Requirements[].Verdict] | unique' '["FAIL"]'
    done <batches
    echo "$name: Pacemaker can leave $(wc -l <stopped) services stopped; $failures differences so far"
}

fence=$(device fence fence_apc) # unlike a management board, it can fence a node without power
for size; do
    for spare in 1 2; do
        cluster "$size" "$fence$(machines $((2 * (size - spare))))" "" placement-strategy=balanced
        compare capacity "$size" $spare
        cluster "$size" "$fence$(machines $((size - spare)))" "$(apart $((size - spare)))"
        compare anti-colocation "$size" $spare
    done
done
finish "no PASS where Pacemaker leaves a service stopped"
