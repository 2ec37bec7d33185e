#!/bin/sh
# The progress log announces only the retries that follow, and names the node that a later site waits for.
. tests/golden/rig.sh

# message REASON: the first message for that reason in the records that `ends` has left.
message() { jq -rn --arg reason "$1" 'first(inputs | select(.Reason == $reason).Error.Message | strings)' "$tmp/out"; }
mask_wording 's/^[0-9:]{8} +//'

# A stop before the retry leaves web away.
failing=scenarios/testbed/real-28-one-failback.json
ends 3 simulate $failing --engine heap --node-order node1 --stop-after 13500ms
expect_wording "$tmp/out" '^node1: '
ends 3 simulate $failing --engine heap --node-order node1 --stop-after 13500ms --format json
is 'select(.Reason == "FailbackIncomplete").Node' '"node1"'

# The announcement of a retry follows the reason.
reason=$(message UpdateFailed)
for retries in 0 2; do
    ends 2 simulate $failing --engine heap --speed 100000 --max-retries-per-node $retries
    grep -hF "$reason; " "$tmp/out" "$tmp/err" >"$tmp/announced" || :
    want "$retries retries must be announced: $(cat "$tmp/announced")" [ "$(wc -l <"$tmp/announced")" -eq $retries ]
    record_wording "$retries retries" <"$tmp/announced"
done

sites=scenarios/testbed/real-27-first-site-not-now.json
ends 0 simulate $sites --engine heap --speed 100000
cat "$tmp/out" "$tmp/err" >"$tmp/log"
expect_wording "$tmp/log" 'p1 .*: .*\bd1\b'
ends 0 simulate $sites --engine heap --format json
expect_json "$tmp/out" -s 'map(select(.Reason == "SiteOrder").Message | strings | scan("d[0-9]")) == ["d1", "d2"]'
reason=$(jq -rs 'map(select(.Reason == "SiteOrder").Message | strings)[-1]' "$tmp/out")

ends 0 simulate $sites --engine heap --out "$tmp/run"
expect_match "$tmp/run/report.html" -F "${reason%%;*}" # without the advice

cat >"$tmp/crash.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 5, "updates": [{"id": "kernel", "restart": true}],
 "faults": [{"kind": "crash", "nodes": ["node1"], "when": {"node": "node2", "state": "Installing"}}]}
END
"$CAUCUS" simulate "$tmp/crash.json" --engine heap --speed 100000 >"$tmp/log" 2>&1 || :
# A node that dies after its turn is first in doubt, then fails, and is down at the end.
ends 2 simulate "$tmp/crash.json" --engine heap --format json
expect_json "$tmp/out" -s 'map(select(.Node == "node1"))[-3:] |
    [.[0].Status, .[0].Reason, .[1].Revised, .[2].Conditions] == ["Succeeded", "NodeCrashed", true, ["Down"]]'
want "the log must have the doubt and the failure" [ "$(grep '^[0-9]' "$tmp/log" | grep -cF "$(message NodeCrashed)")" = 2 ]
expect_match "$tmp/log" "^$(jq -r 'select(.Node == "node1" and .Conditions).Timestamp[11:19]' "$tmp/out")  node1 "
expect_wording "$tmp/log" '^[0-9:]*  node1  .*: '
expect_wording "$tmp/log" '^Cause  *node1: '

finish "$checks checks"
