#!/bin/sh
# `caucus compare` gives the first differing step and the order in JSON.
. tests/lib/checks.sh
scenario=scenarios/testbed/real-23-replica-catches-up.json
ends 0 simulate $scenario --engine heap --out "$tmp/a"

compare_with() { # SED-SCRIPT OPTION...: compares the run with a copy whose journal has that change
    cp -R "$tmp/a/." "$tmp/b"
    sed -i "$1" "$tmp/b/journal.ndjson"
    shift
    ends 1 compare "$tmp/a" "$tmp/b" "$@"
}
compare_with '0,/"state":"Scanning"/s//"state":"Waiting"/' --format json
is '[.SameOrder, .A.Nodes[].DiffersAtStep]' '[true,1,null,null]'
compare_with 's/"kind":"Install"/"kind":"Scan"/' --format json
is .SameOrder false

# Whether a poll still shows an installer that has just failed is no decision.
ends 1 simulate scenarios/testbed/real-08-too-many-failures.json --engine heap --out "$tmp/busy"
expect_match "$tmp/busy/journal.ndjson" NodeBusy
cp -R "$tmp/busy" "$tmp/not-busy"
sed -i 's/,"why":"NodeBusy"//' "$tmp/not-busy/journal.ndjson"
expect_no_match "$tmp/not-busy/journal.ndjson" NodeBusy
ends 0 compare "$tmp/busy" "$tmp/not-busy"

# Nor is the wait for a service after a canceled drain.
ends 1 simulate scenarios/testbed/real-22-bad-update-primitive.json --engine heap --out "$tmp/waits"
cp -R "$tmp/waits" "$tmp/no-wait"
sed -i '/"kind":"Cancel"/,$ { /"kind":"Resume"/,$ { /"why"/! s/"state":"Resuming"/&,"why":"NotIdle"/ } }' "$tmp/no-wait/journal.ndjson"
expect_match "$tmp/no-wait/journal.ndjson" '"Resuming","why":"NotIdle"'
ends 0 compare "$tmp/waits" "$tmp/no-wait"
finish "compare names the steps that differ"
