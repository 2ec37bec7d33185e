#!/bin/sh
# The progress log announces only the retries that follow, and names the node that a later site waits for.
. tests/golden/rig.sh

for retries in 0 2; do
    ends 2 simulate scenarios/testbed/real-28-one-failback.json --engine heap --speed 100000 \
        --max-retries-per-node $retries
    count=$(cat "$tmp/out" "$tmp/err" | grep -c 'will be retried' || true)
    want "$retries retries must be announced, not $count" [ "$count" -eq $retries ]
done

ends 3 simulate scenarios/testbed/real-28-one-failback.json --engine heap --node-order node1 --stop-after 13500ms
want "a stop before the retry leaves web away: $(cat "$tmp/out")" grep -q '^node1: failback incomplete$' "$tmp/out"

sites=scenarios/testbed/real-27-first-site-not-now.json
ends 0 simulate $sites --engine heap --speed 100000
want "the log must name the node" grep -q 'p1 .*: node d1 of an earlier site is not finished' "$tmp/out" "$tmp/err"
ends 0 simulate $sites --engine heap --format json
want "the records must name each node in turn" \
    [ "$(jq -j 'select(.Reason == "SiteOrder").Message[5:8]' "$tmp/out")" = "d1 d2 " ]

ends 0 simulate $sites --engine heap --out "$tmp/run"
want "so must the report" grep -q 'node d2 of an earlier site' "$tmp/run/report.html"

cat >"$tmp/crash.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 5, "updates": [{"id": "kernel", "restart": true}],
 "faults": [{"kind": "crash", "nodes": ["node1"], "when": {"node": "node2", "state": "Installing"}}]}
END
"$CAUCUS" simulate "$tmp/crash.json" --engine heap --speed 100000 >"$tmp/log" 2>&1 || :
for line in 'node1  was updated, but is in doubt' 'node1  has failed after its turn' 'node1  at the end: is down' \
    '^Cause     node1: '; do
    want "a node that dies after its turn: the log must have '$line'" grep -q "$line" "$tmp/log"
done

finish "$checks checks"
