#!/bin/sh
# with_builds.sh [--old COMMIT] COMMAND... - brings build-bench up to date, and runs COMMAND with that build in CAUCUS and
# CAUCUS_BUILD. With --old, it also builds that commit in build-old/COMMIT/build-bench, and sets OLD to its program.
set -eu
cd "$(dirname "$0")/../.."
. tests/phase.sh
case $#:${1-} in
0: | [12]:--old) echo "usage: tests/bench/with_builds.sh [--old COMMIT] COMMAND..." >&2 && exit 64 ;;
esac

sh tests/install.sh bench
if [ "$1" = --old ]; then
    logs=build-old/$2
    if [ ! -e "$logs/complete" ]; then
        git cat-file -e "$2^{commit}" || { echo "skipped: needs a git checkout with commit $2" && exit 77; }
        mkdir -p "$logs"
        git archive "$2" | tar -x -C "$logs"
        phase configure-old env -C "$logs" cmake --preset bench -DCAUCUS_TESTS=OFF
        phase build-old cmake --build "$logs/build-bench"
        touch "$logs/complete"
    fi
    export OLD="$PWD/$logs/build-bench/bin/caucus"
    shift 2
fi
logs=build-bench
phase configure cmake --preset bench
phase build cmake --build --preset bench
export CAUCUS_BUILD="$PWD/build-bench" CAUCUS="$PWD/build-bench/bin/caucus"
exec "$@"
