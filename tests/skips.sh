#!/bin/sh
# skips.sh BUILD COMMAND... - runs COMMAND, which calls ctest once in the build folder BUILD. Fails if COMMAND does, or
# if a test was skipped that tests/skips.txt does not list with the reason that the test printed.
set -eu
[ $# -ge 2 ] || { echo "usage: tests/skips.sh BUILD COMMAND..." >&2 && exit 64; }
list=$(dirname "$0")/skips.txt logs=$1/Testing/Temporary
shift

# ctest writes this file only if it skips something, and never removes it.
skipped=$logs/LastTestsDisabled.log
rm -f "$skipped"
code=0
"$@" || code=$?
[ -e "$skipped" ] || exit "$code"

while IFS=: read -r _ name; do
    output=$(awk -v name="$name" '
        $2 == "Test:" && $3 == name { found = 1 }
        found && $0 == "Output:" { getline; while ((getline) > 0 && $0 != "<end of output>") print; exit }' \
        "$logs/LastTest.log")
    listed=false
    while read -r names reason; do
        case $names in '#'* | '') continue ;; esac
        if echo "$name" | grep -Eqx -e "$names" && printf '%s\n' "$output" | grep -Eq -e "$reason"; then
            listed=true
        fi
    done <"$list"
    if ! $listed; then
        printf 'FAILED: %s was skipped for a reason that is not in %s:\n%s\n' "$name" "$list" "$output" >&2
        code=1
    fi
done <"$skipped"
exit "$code"
