#!/bin/sh
# coverage.sh [PATH]... - after `ctest --preset coverage`: how many lines of each source file have been executed, of all
# files or of those whose path begins so. Counts add up until the *.gcda files in build-coverage are deleted.
#
# For single lines: gcov -t build-coverage/CMakeFiles/caucus_core.dir/core/guard/guard.c.gcda
set -eu
cd "$(dirname "$0")/.."
if [ -z "$(find build-coverage -name '*.gcda' 2>/dev/null)" ]; then
    echo "coverage.sh: no test has run in build-coverage; see tests/README.md" >&2
    exit 1
fi
[ $# -gt 0 ] || set -- ''

for path; do
    find build-coverage/CMakeFiles -path "*/caucus*.dir/$path*" -name '*.gcno'
done | sort -u | xargs -r gcov --stdout --json-format 2>build-coverage/gcov.log |
    jq -r --arg top "$PWD/" '.files[] | select(.file | endswith(".c")) |
        [(.file | ltrimstr($top)), ([.lines[] | select(.count > 0)] | length), (.lines | length)] | @tsv' |
    sort | awk -F'\t' '
        function row(name, executed, all) { printf "%5.1f %% %6d of %6d  %s\n", 100 * executed / all, executed, all, name }
        $3 > 0 { row($1, $2, $3); executed += $2; all += $3 }
        END {
            if (!all) { print "coverage.sh: no source file has such a path" >"/dev/stderr"; exit 1 }
            row("in all", executed, all)
        }'
