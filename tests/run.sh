#!/bin/sh
# run.sh                - installs what is missing, builds with warnings as errors, runs the tests.
# run.sh --sanitizers   - those that need no cluster, under AddressSanitizer and UndefinedBehaviorSanitizer.
# run.sh --packaged     - only builds, with the packages' optimization, under which the compiler finds more warnings.
# run.sh --long LABEL   - builds, and runs the tests of one label, including the long ones. See also release.sh.
#
# One line a phase; its output is in build-ci/NAME.log (or build-debug, build-packaged), and shown if it fails.
# The last lines are the ten slowest tests, after ctest's summary.
set -eu
top=$(cd "$(dirname "$0")/.." && pwd)
cd "$top"
. tests/phase.sh

jobs=$(nproc)
case $#:${1-} in
0:) preset=ci target=all jobs=$((2 * jobs)) && set -- --preset ci ;; # many of these tests mostly wait
1:--sanitizers) preset=debug target=tests_sanitized && set -- --preset debug ;;
1:--packaged) preset=packaged target=all ;;
2:--long) preset=ci target=all jobs=1 && set -- --preset long -L "^$2\$" ;;
*)
    echo "usage: tests/run.sh [--sanitizers | --packaged | --long LABEL]" >&2
    exit 64
    ;;
esac

logs=build-$preset
phase install sh tests/install.sh test
phase configure cmake --preset "$preset"
phase build cmake --build --preset "$preset" --target "$target"
[ "$preset" != packaged ] || exit 0
code=0
ctest "$@" -j "$jobs" --output-log "$logs/tests.log" || code=$?
printf '\nThe slowest tests:\n'
sed -n 's/.* Test *#[0-9]*: \([^ ]*\) .* \([0-9.]*\) sec$/\2 \1/p' "$logs/tests.log" | LC_ALL=C sort -rn |
    awk 'NR <= 10 { printf "%8s s  %s\n", $1, $2 }'
exit "$code"
