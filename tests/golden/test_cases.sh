#!/bin/sh
# The regression cases of the core: each scenario ends as it expects, and breaks no invariant.
. tests/golden/rig.sh

count=0
for scenario in scenarios/cases/*.json; do
    count=$((count + 1))
    "$CAUCUS" scenario test --engine heap "$scenario" >"$tmp/out" 2>&1 ||
        fail "$scenario: $(cat "$tmp/out")"
done
need 2 "cases" "$count"
finish "$count cases as expected"
