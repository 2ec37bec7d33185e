#!/bin/sh
# The gate's declared times fit into two and a half hours on two processors, and those of all long tests into twelve hours.
. tests/lib/checks.sh

# The copy has no results, which would replace the declared times.
cp "$CAUCUS_BUILD/tests/CTestTestfile.cmake" "$tmp"
CAUCUS=tests/release.sh # for `ends`
ends 0 --build "$tmp" --list --jobs 2
seconds=$(awk -F: 'END { print $(NF - 2) * 3600 + $(NF - 1) * 60 + $NF }' "$tmp/out")
need 1 "seconds of the gate" "$seconds"
want "the gate must take at most 2:30:00: $(cat "$tmp/out")" [ "$seconds" -le 9000 ]

all=$(ctest --test-dir "$tmp" --show-only=json-v1 -L '^long$' | jq '[.tests[].properties[] | select(.name == "COST").value] | add')
need "$seconds" "seconds of all long tests" "$all"
want "the long tests must declare at most 43,200 s, not $all; merge or delete some" [ "$all" -le 43200 ]
ends 0 --build "$tmp" --list --budget 1h # it refuses a damaged tests/passes.txt
finish "the gate declares $seconds s, and all long tests $all s"
