#!/bin/sh
# The service guard with two nodes at once, a dead peer and a dead coordinator, with Pacemaker's scheduler
# [SPEC 9.2, 9.4, 9.5].
. tests/cli/paper.sh

# The installation on each node lasts until $tmp/go is there.
hold_installer() {
    rm -f "$tmp/go"
    echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
}

echo "the peer dies: the node returns as soon as its installer has ended"
cluster 2 "$(primitive web)" "$(location web n2 10)"
hold_installer
start --nodes n1 --max-retries-per-node 0
await grep -q n1 "$paper/updated"
dies n2
await grep -q '"service_waiting":[1-9]' "$tmp"/runs/*/journal.ndjson
touch "$tmp/go"
exits 1
error_of n1 ServiceNeedsNode
is_placed web@n1

echo "a successor finds the note"
cluster 2 "$(clone web)"
hold_installer
start --node-order n1,n2
await grep -q n1 "$paper/updated"
kill -KILL "$coordinator"
wait "$coordinator" || :
fails_to_start web n1
touch "$tmp/go"
start --node-order n1,n2 --take-over
exits 1
! logged 'warning: .*options' || fail 'the options are the same'
expect_log_wording ': web .* n[0-9]'
never standby@n2
cib_lacks caucus-services

echo "two nodes at once do not count on each other"
cluster 5 "$(clone web)" "$(location web-clone n3 -INFINITY)$(location web-clone n4 -INFINITY)$(location web-clone n5 -INFINITY)"
start --nodes n1,n2 --max-parallel-nodes 2
exits 0
always ' web@'
want "both must be updated" [ "$(wc -l <"$paper/updated")" = 2 ]

finish "the guard survives faults"
