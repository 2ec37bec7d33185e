#!/bin/sh
# The gate's declared times fit into two and a half hours on two processors, and its random tests get new seeds.
. tests/lib/checks.sh
fresh=$PWD/tests/fresh.sh

# The copy has no results, which would replace the declared times.
cp "$CAUCUS_BUILD/tests/CTestTestfile.cmake" "$tmp"
CAUCUS=tests/release.sh # for `ends`
ends 0 --build "$tmp" --list --jobs 2
seconds=$(awk -F: 'END { print $(NF - 2) * 3600 + $(NF - 1) * 60 + $NF }' "$tmp/out")
need 1 "seconds of the gate" "$seconds"
want "the gate must take at most 2:30:00: $(cat "$tmp/out")" [ "$seconds" -le 9000 ]

cd "$tmp"
CAUCUS=$fresh
export GIT_CONFIG_GLOBAL=/dev/null
commit() { git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change; }
print_fresh() { "$fresh" 3 echo "$@" | tail -n 1; }
git init -q && commit
first=$(print_fresh %FIRST)
want "a commit must keep its three seeds" \
    [ "$(print_fresh %FIRST..%LAST %ALL)" = "$first..$((first + 2)) $first $((first + 1)) $((first + 2))" ]
repeat=$("$fresh" 3 echo %FIRST | sed -n 1p)
commit
want "the next commit must have other seeds" [ "$(print_fresh %FIRST)" != "$first" ]
want "the printed command must repeat the earlier seeds" [ "$(sh -c "$repeat")" = "$first" ]
ends 1 3 false
ends 64 0 true
finish "the gate declares $seconds s"
