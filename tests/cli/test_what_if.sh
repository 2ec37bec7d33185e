#!/bin/sh
# What `what_if` prints: who restarts for an update of earlier, and whose roles have no other place.
. tests/golden/rig.sh

# foreseen SCENARIO [SETTING...]: prints what would be done.
foreseen() {
    "$CAUCUS" simulate "$@" --engine heap --set policy.what_if=true >"$tmp/out" 2>"$tmp/err" || :
    sed '1,/^What would be done/d' "$tmp/out"
}

cat >"$tmp/owed.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"},
 "nodes": [{"name": "n1", "restart_needed": true}, {"name": "n2"}, {"name": "n3"}],
 "updates": [{"id": "kernel", "restart": true, "nodes": ["n3"]}]}
END
foreseen "$tmp/owed.json" >"$tmp/now"
expect_wording "$tmp/now" .
want "n1 and n3 must get a turn" [ "$(awk 'NF > 1 { print $1, $2 }' "$tmp/now" | xargs)" = '1 n1 - n2 2 n3' ]

cat >"$tmp/stuck.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "kernel", "nodes": ["node1"]}],
 "roles": [{"name": "db", "node": "node1", "movable": false}, {"name": "log", "node": "node1", "movable": false}]}
END
foreseen "$tmp/stuck.json" >"$tmp/now"
expect_wording "$tmp/now" 'node1 .* db '
foreseen "$tmp/stuck.json" --set policy.force_pause_and_drain=true >"$tmp/now"
expect_wording "$tmp/now" 'db, log .*node1'

without_pictures
run "$tmp/run" "$tmp/stuck.json"
want "the failure must name the service" \
    jq -e '.ClusterResult.NodeResults[] | select(.Node == "node1") | .ErrorRecordData |
        .FullyQualifiedErrorId == "ServiceWouldStop" and (.Message | test("\\bdb\\b"))' \
    "$tmp/run/report.json"
finish "the plan says who restarts, and what cannot move"
