#!/bin/sh
# update_wording.sh [TEST]... - runs these tests, such as cli.plan, and rewrites their files in tests/wording/.
# The default is every test that has such a file. A test with a failed check rewrites nothing.
#
# Build first, in build-ci or in $CAUCUS_BUILD. Afterwards, read `git diff tests/wording`: a message that now gives
# another reason or figure is a change of behaviour.
set -eu
cd "$(dirname "$0")/.."
case ${1-} in
-*)
    echo "usage: tests/update_wording.sh [TEST]..." >&2
    exit 64
    ;;
esac
[ $# -gt 0 ] || set -- tests/wording/*.txt
names=$(basename -a "$@" | cut -d . -f 1,2 | sort -u | paste -sd '|' -)
CAUCUS_UPDATE_WORDING=1 exec ctest --test-dir "${CAUCUS_BUILD:-build-ci}" -R "^($names)\$" \
    -j "${CTEST_PARALLEL_LEVEL:-$(nproc)}" --no-tests=error --output-on-failure
