#!/bin/sh
# run.sh                - installs what is missing, adds the tests to the build of quickstart.sh, runs the basic ones.
# run.sh --werror       - the same in build-ci, where warnings are errors.
# run.sh --sanitizers   - those that need no cluster, under AddressSanitizer and UndefinedBehaviorSanitizer.
#                         With --build-only, it does not run them.
# run.sh --packaged     - only builds, with the packages' optimization, under which the compiler finds more warnings.
#                         With --since COMMIT, it compiles only the files that changed.sh prints, and links nothing.
# run.sh --long LABEL   - builds, and runs the tests of one label, including the long ones. See also release.sh.
#
# One line a phase; its output is in build/NAME.log (or build-ci, build-debug, build-packaged), and shown if it fails.
# The last lines are the ten slowest tests, after ctest's summary.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
cd "$top"
. tests/phase.sh

# Compiles the C files of this build that have changed since the commit $since.
# shellcheck disable=SC2317 # phase calls it
compile_changed() {
    tests/changed.sh "$since" >"$logs/changed.txt" &&
        jq -r --arg top "$top/" '.[].file | ltrimstr($top)' "$logs/compile_commands.json" >"$logs/sources.txt" &&
        grep -Fxf "$logs/changed.txt" "$logs/sources.txt" | sed "s|.*|$top/&^|" | xargs -r -d '\n' ninja -C "$logs"
}

jobs=$(nproc) since=
case $#:${1-}:${2-} in
0::) preset=release target=all jobs=$((2 * jobs)) && set -- --preset basic ;; # many of these tests mostly wait
1:--werror:) preset=ci target=all jobs=$((2 * jobs)) && set -- --preset ci -L '^basic$' ;;
1:--sanitizers:) preset=debug target=tests_sanitized && set -- --preset debug ;;
2:--sanitizers:--build-only) preset=debug target=tests_sanitized && set -- ;;
1:--packaged:) preset=packaged target=all && set -- ;;
3:--packaged:--since) preset=packaged since=$3 && set -- ;;
2:--long:*) preset=ci target=all jobs=1 && set -- --preset long -L "^$2\$" ;;
*)
    echo "usage: tests/run.sh [--werror | --sanitizers [--build-only] | --packaged [--since COMMIT] | --long LABEL]" >&2
    exit 64
    ;;
esac

logs=build-$preset
[ "$preset" != release ] || logs=build
phase install sh tests/install.sh test
phase configure cmake --preset "$preset"
if [ -n "$since" ]; then
    phase build compile_changed
else
    phase build cmake --build --preset "$preset" --target "$target"
fi
[ $# -gt 0 ] || exit 0 # there is nothing for ctest
code=0
ctest "$@" -j "$jobs" --output-log "$logs/tests.log" || code=$?
printf '\nThe slowest tests:\n'
sed -n 's/.* Test *#[0-9]*: \([^ ]*\) .* \([0-9.]*\) sec$/\2 \1/p' "$logs/tests.log" | LC_ALL=C sort -rn |
    awk 'NR <= 10 { printf "%8s s  %s\n", $1, $2 }'
exit "$code"
