#!/bin/sh
# tests/skips.sh, with a real ctest: a skip fails CI unless both the test and its reason are listed.
. tests/golden/rig.sh

# try CODE NAME COMMANDS: ctest has this one test, and skips.sh must exit with CODE.
try() {
    printf 'add_test(%s sh -c "%s")\nset_tests_properties(%s PROPERTIES SKIP_RETURN_CODE 77)\n' "$2" "$3" "$2" \
        >"$tmp/CTestTestfile.cmake"
    code=0
    tests/skips.sh "$tmp" ctest --test-dir "$tmp" >"$tmp/out" 2>&1 || code=$?
    want "$2 ($3): the exit code must be $1, is $code: $(cat "$tmp/out")" [ "$code" = "$1" ]
}

try 0 cli.slurm 'echo first; echo skipped: munged does not start here; exit 77'
try 0 unit.node_self 'exit 77'
try 1 cli.slurm 'echo skipped: sbatch is missing; exit 77'
want "the reason must be printed: $(cat "$tmp/out")" grep -q 'sbatch is missing' "$tmp/out"
try 1 unit.quorum 'echo does not start here; exit 77'
try 0 unit.quorum 'true' # its skip of a moment ago is forgotten
try 8 unit.quorum 'false'

finish "only listed skips pass"
