#!/bin/sh
# Opens what 1bbd10a left in a real cluster of three nodes: one finished run, and the self-updating role on node3, whose
# run has updated node2 and rests until its next window.
#
# 1bbd10a/left/ has the CIB, the files that all nodes stored alike (runs/), those of node2 alone, and what that version
# printed for `role show` and `report list`. They are loaded into a paper cluster.
. tests/cli/paper.sh
. tests/cli/paper_role.sh
left=$PWD/tests/released/1bbd10a/left
finished=$(jq -r '.Runs[0].RunId' "$left/list.json") resting=$(jq -r '.Runs[1].RunId' "$left/list.json")

cluster 3 ''
seq -f 'node%g' 3 | tee "$paper/nodes" >"$paper/members"
for node in node1 node2 node3; do
    mkdir -p "$paper/$node/var/lib/caucus"
    cp -r "$left/runs" "$paper/$node/var/lib/caucus/"
done
cp -r "$left/node2/." "$paper/node2/var/lib/caucus/"
cp "$left/cib.xml" "$paper/cib"
converge

echo "it is shown"
ends 0 status root@node1
mask_wording 's/ ([0-9]+[dhms]+)+ / AGE /'
expect_wording "$tmp/out" "^Run .*$resting"
role show --format json
expect_json "$tmp/out" --slurpfile was "$left/role.json" 'contains($was[0] | del(.NextRun))'
ends 0 report list root@node1 --format json
expect_json "$tmp/out" --slurpfile was "$left/list.json" 'contains($was[0])'
ends 0 report show root@node1 "$finished" --format json
expect_json "$tmp/out" --slurpfile was "$left/runs/$finished/report.json" 'contains($was[0])'

echo "the role continues its run, and moves on the way"
role set --window none --soak 0s
: >"$tmp/log"
role_exits 0
want "node2 must not be updated again" cmp "$left/node2/exec-done" "$paper/node2/var/lib/caucus/exec-done"
is_placed web@node1

echo "both runs are exported"
ends 0 report export root@node1 --out "$tmp/export"
for run in "$finished" "$resting"; do
    want "$run must have a page" [ -s "$tmp/export/$run/report.html" ]
    cp "$tmp/export/$run/report.json" "$tmp/out"
    expect_json "$tmp/out" '.ClusterResult | .Status == "Succeeded" and
        [.NodeResults[].NumberOfSucceededUpdates] == [1, 1, 1]'
done
want "there must be no third run" [ "$(jq '.Runs | length' "$tmp/export/runs.json")" = 2 ]

# shellcheck disable=SC2154 # rig.sh counts them
finish "$checks answers about what 1bbd10a left"
