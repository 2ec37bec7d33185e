#!/bin/sh
# A node that is away while the others get a newer Pacemaker is told that it cannot rejoin [SPEC 5.8].
. tests/cli/paper_undo.sh

# locked_out_are NODES UPDATE FAULT-TIME
locked_out_are() {
    cat >"$tmp/s.json" <<END
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 5, "updates": [{"id": "kernel", "restart": true}, $2],
 "faults": [{"kind": "crash", "nodes": ["node5"], "at": "$3", "repair": "30h"}]}
END
    ends 2 simulate "$tmp/s.json" --engine heap --force --out "$tmp/run"
    found=$(jq -c '[.ClusterResult.NodeResults[] | select(.Conditions | index("LockedOut")) | .Node]' "$tmp/run/report.json")
    want "locked out must be $1, is $found" [ "$found" = "$1" ]
}

locked_out_are '[]' '{"id": "pacemaker", "feature_set": "3.16.9", "cluster_stack": true}' 1m
not_printed "$(advice_pattern UPGRADE_PACEMAKER)"
for time in 0s 1m; do # the run never sees the node, or loses it
    locked_out_are '["node5"]' '{"id": "pacemaker", "feature_set": "3.19.0", "cluster_stack": true}' $time
    printed "^Next  *$(advice_pattern UPGRADE_PACEMAKER node5)\$"
done

echo "later runs and status repeat it, as long as the node stays away"
cluster_with_undo 3
dies n3
night 2
not_printed "$(advice_pattern UPGRADE_PACEMAKER)"
for report in "$paper"/n?/var/lib/caucus/runs/*/report.json; do # paper nodes have no feature sets
    jq '(.ClusterResult.NodeResults[] | select(.Node == "n3")).Conditions += ["LockedOut"]' "$report" >"$tmp/edited"
    cat "$tmp/edited" >"$report"
done
night 2
printed "^Next  *$(advice_pattern UPGRADE_PACEMAKER n3)\$"
ends 0 status root@n1
expect_wording "$tmp/out" '^Now  *n3 .*Pacemaker'

finish "$checks checks"
