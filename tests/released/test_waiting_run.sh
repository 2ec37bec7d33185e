#!/bin/sh
# Continues a run that 255a3ab3 left waiting for its next window on a paper cluster. Its site order is dr (n3, n4), then
# prod (n1, n2). n3 is done and has its service note; a gate answered "not now" for the other nodes.
#
# 255a3ab3/left/ has the CIB, the files that all nodes stored alike (runs/), and those of n3 alone.
. tests/cli/paper.sh
left=$PWD/tests/released/255a3ab3/left
run_id=$(ls "$left/runs")

load_cluster() {
    cluster 4 ''
    for node in n1 n2 n3 n4; do
        mkdir -p "$paper/$node/var/lib/caucus"
        cp -r "$left/runs" "$paper/$node/var/lib/caucus/"
    done
    cp -r "$left/n3/." "$paper/n3/var/lib/caucus/"
    cp "$left/cib.xml" "$paper/cib"
    converge "$@"
}

echo "the run is continued, and finishes the first site first"
load_cluster
ends 0 status root@n1
mask_wording 's/ ([0-9]+[dhms]+)+ / AGE /'
expect_wording "$tmp/out" "^Run .*$run_id"
start --site-aware-updating-order dr,prod
exits 0
updated 'n4 n1 n2'
cib_lacks caucus-services
ends 0 report show root@n1 "$run_id" --format json
want "the same run must have one update on each node: $(cat "$tmp/out")" jq -e '.ClusterResult |
    .Status == "Succeeded" and [.NodeResults[].NumberOfSucceededUpdates] == [1, 1, 1, 1]' "$tmp/out"

echo "its service note still counts: a service that has failed on n3 meanwhile stops the run"
load_cluster --op-inject web_monitor_10000@n3=7 --op-inject web_monitor_10000@n3=7 # one failure alone is only observed
start --site-aware-updating-order dr,prod
exits 1
expect_log_wording ': web .* n3'
updated ''

finish "$checks answers about what 255a3ab3 left"
