#!/bin/sh
# Continues the runs that 01855ae4 left with version 1 of the progress record: its coordinator was killed at four stages
# of n2's turn, and one run waits for a window. record_interrupted.sh has made them [SPEC 4.7, 4.8].
. tests/released/booting_cluster.sh

# load STAGE: the cluster as it was left. The lock's time stamp becomes the present, whatever this machine's clock shows.
load() {
    echo "$1"
    left=$PWD/tests/released/01855ae4/left/$1
    run_id=$(ls "$left/runs")
    new_cluster
    for node in n1 n2 n3; do
        mkdir -p "$paper/$node/var/lib/caucus"
        cp -r "$left/runs" "$paper/$node/var/lib/caucus/"
        cp -r "$left/$node/." "$paper/$node/"
    done
    sed "s/\(name=\"caucus-lock\" value=\"[^\"]*:\)[0-9]*\"/\1$(date +%s000)\"/" "$left/cib.xml" >"$paper/cib"
    converge
    want "the stored progress must begin with CAUP and version 1" grep -q '"caucus-progress" value="Q0FVUAEA' "$paper/cib"
    ends 0 status root@n1
    want "status must name the run: $(cat "$tmp/out")" grep -q "$run_id" "$tmp/out"
}

# completes UPDATED RESTARTED: the same run succeeds, and today's coordinator works on these nodes only.
completes() {
    exits 0
    updated "$1"
    want "the restarted nodes must be '$2', are '$(xargs <"$paper/rebooted")'" [ "$(xargs <"$paper/rebooted")" = "$2" ]
    is_placed web@n2
    cib_lacks 'name="caucus-services"'
    ends 0 report show root@n1 "$run_id" --format json
    is '.ClusterResult | [.Status, (.NodeResults[] | "\(.Node) \(.Status) \(.NumberOfSucceededUpdates) \(.Restarts)")]' \
        '["Succeeded","n1 Succeeded 1 1","n2 Succeeded 1 1","n3 Succeeded 1 1"]'
}

load draining
start_update --take-over
completes 'n2 n3' 'n2 n3'

load installing
start_update --take-over
completes n3 'n2 n3'

load restarting
start_update --take-over
completes n3 n3

load soaking
start_update --take-over --soak 1s
completes n3 n3
want "n2 must soak" recorded n2 Soaking

load waiting
start_update
completes 'n2 n3' 'n2 n3'

# shellcheck disable=SC2154 # rig.sh counts them
finish "$checks answers about what 01855ae4 left"
