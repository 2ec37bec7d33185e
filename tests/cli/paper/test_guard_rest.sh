#!/bin/sh
# The service guard's notes outlast a rest between two windows, with Pacemaker's scheduler [SPEC 9.4].
. tests/cli/paper.sh

cluster 2 "$(clone web)"
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
start --node-order n1,n2
await grep -q n1 "$paper/updated"
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"

echo "a successor finishes the first node, and rests as the second does not fit"
start --node-order n1,n2 --take-over --no-wait --turn-time 3h --window "$(hours -1 1)" --window "$(hours 3 9)"
exits 5
expect_log_wording 'warning: .*options'
updated n1

echo "a service crashes on the first node meanwhile"
converge --op-inject web_monitor_10000@n1=7 --op-inject web_monitor_10000@n1=7 # one failure alone is only observed
start --node-order n1,n2
exits 1
expect_log_wording ': web .* n1'
updated n1
cib_lacks caucus-services

finish "the notes outlast a rest"
