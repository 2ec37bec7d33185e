#!/bin/sh
# tests/release.sh in a small project of its own: selection, results, continuation, interruption, scheduling and wrong arguments.
. tests/golden/rig.sh
project="$tmp/a project"
mkdir -p "$project/tests"
cp -r tests/release.sh tests/runner tests/phase.sh tests/install.sh "$project/tests"
cp CMakePresets.json "$project"
cd "$project"
CAUCUS=tests/release.sh # for `ends`
state=build-ci/release
printf 'dash sh %s\n' build test extra >tests/packages.txt
cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(sample NONE)
enable_testing()
function(sample name labels script)
    add_test(NAME ${name} COMMAND sh -c "${script}" WORKING_DIRECTORY "${CMAKE_SOURCE_DIR}")
    set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT 120 ${ARGN})
endfunction()
sample(a.passes a "test $SETTING = a=b" ENVIRONMENT SETTING=a=b)
sample(a.fails a "echo the evidence; test -e fixed")
sample(a.skips "minutes;needs:extra" "echo noise; echo 'skipped: no tape drive'; exit 77")
sample(b.waits part:long "trap 'touch cleaned; exit 0' TERM; touch waiting; until test -e go; do sleep 0.1; done")
sample(b.later part:vm true COST 7200)
sample(c.left part:real "touch left; until test -e right; do sleep 0.1; done; sleep 0.3; touch left.done")
sample(c.right part:real "touch right; until test -e left; do sleep 0.1; done")
sample(c.alone part:real "test -e left.done" RUN_SERIAL ON)
sample(d.hangs part:clean "sleep 600" TIMEOUT 1)
sample(e.gate "part:long;gate" true COST 60 ENVIRONMENT CAUCUS_COVERS=core/)
sample(e.advisory "part:clean;gate;advisory" false COST 30)
sample(e.subject part:long true COST 600 ENVIRONMENT "CAUCUS_COVERS=node/restart LIMITS.md")
sample(f.slow part:long "sleep 1.2" COST 0.2)
sample(f.waits part:long true COST 0.1)
add_test(NAME d.missing COMMAND not-built)
END
export GIT_CONFIG_GLOBAL=/dev/null
commit() { git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change; }
mkdir core node && echo code >node/restart.c
git init -q && git add . && commit
first=$(git rev-parse --short=8 HEAD)

release() { ends "$@" --build build-ci; } # CODE ARGUMENT...
attempts() {                              # TEST RESULTS
    actual=$(jq -r .result "$state/$1"/*.json | xargs)
    want "$1 must have the attempts '$2', has '$actual'" [ "$actual" = "$2" ]
}
row() { # PATTERN: of a row of the tables, without padding
    tr -s ' ' <"$tmp/out" | grep -q "^| $1" || fail "no row '$1' in $(cat "$tmp/out")"
}

ends 1 'a.*'
row 'total | 1 | 0 | 1 | 1 | 0 |'
row "a.fails | failed | .* $state/a.fails/1.log"
row 'a.skips | skipped | .* | no tape drive |'
want "the log must be kept" grep -q 'the evidence' $state/a.fails/1.log
want "the test's packages must be installed" [ -e $state/install-extra.log ]
release 77 minutes
attempts a.skips 'skipped skipped'
release 0 --list minutes
row 'a.skips | minutes | 0:00:00' # so it uses up no budget

# A failure is repeated at the next commit, and a pass only on request.
release 1 a.passes a.fails
attempts a.fails failed
touch fixed && commit
release 0 a.passes a.fails
row 'total | 1 | 1 | 0 | 0 | 0 |'
row "a.fails | passed | .* failed at $first"
release 0 --older a.passes a.fails
attempts a.passes 'passed passed'
attempts a.fails 'failed passed'
release 0 --again a.passes
attempts a.passes 'passed passed passed'
echo '# an uncommitted change' >>CMakeLists.txt
release 0 --table a.fails
row 'a.fails | passed | .*(older)'

# An interrupted test cleans up, and has not passed although it exits with 0.
tests/release.sh --build build-ci a.passes 'b.*' >"$tmp/interrupted" 2>&1 &
until [ -e waiting ]; do kill -0 $! && sleep 0.1 || exit; done
release 75 a.passes
kill -INT $!
code=0
wait $! || code=$?
want "an interruption must exit with 130, not $code" [ $code = 130 ]
want "the test must have cleaned up" [ -e cleaned ]
want "the time left must include the waiting test" grep -q ' 2:00:0' "$tmp/interrupted"
release 1 --table 'b.*'
row 'total | 0 | 0 | 0 | 0 | 2 |'
touch go
release 0 a.passes 'b.*'
attempts a.passes 'passed passed passed'
attempts b.waits 'unfinished passed'
attempts b.later passed

release 0 --jobs 3 real
release 1 'd.*'
row 'd.hangs | failed | .* timeout'
attempts d.missing failed

expect_listed() { # TESTS ARGUMENT...
    wanted=$1 && shift
    release 0 --list "$@"
    actual=$(awk '$1 == "|" && $2 ~ /[.]/ { print $2 }' "$tmp/out" | xargs)
    want "--list $* must print '$wanted', prints '$actual'" [ "$actual" = "$wanted" ]
}

# The gate is the default, and an advisory test does not fail it.
expect_listed 'e.gate e.advisory'
want "the list must have the total time" grep -q 0:01:30 "$tmp/out"
release 0
row 'total | 1 | 0 | 1 | 0 | 0 |'
row 'e.advisory | failed | .* advisory'
release 1 --all --table
row 'e.subject | not run'

# Changes select tests, also if a file is untracked or was moved away. A pass holds until the test's subject changes.
touch core/README.md
expect_listed '' --since "$first" --again
release 0 --since "$first"
touch LIMITS.md
expect_listed e.subject --since "$first"
rm LIMITS.md && git mv node/restart.c moved.c && commit
expect_listed '' --since "$first" real
release 0 --since "$first"
row 'e.subject | long | 0:10:00 | node/restart.c'
attempts e.subject passed
touch core/new.c && git add core && commit
expect_listed e.gate --since "$first"

# A budget goes to the tests whose last pass is oldest, by a record that a new checkout has too.
git add CMakeLists.txt && commit
release 0 --again a.passes 'e.*'
want "a pass must be recorded with its commit" grep -q "^e.subject  *20.*Z [0-9a-f]\{8\}\$" tests/passes.txt
want "neither a test of CI nor a failure is recorded" [ "$(grep -c '^a[.]\|^e.advisory' tests/passes.txt)" = 0 ]
rm -r $state
printf '%s\r\n' 'e.gate 2020-03-01T00:00Z abc' 'e.subject 2020-02-01T00:00Z abc' 'gone.test 2020-01-01T00:00Z abc' >tests/passes.txt
git add tests/passes.txt && commit
expect_listed 'e.advisory e.subject' --budget 11m --jobs 1 'e.*'
expect_listed 'e.advisory e.gate' --budget 2m --jobs 1 'e.*'
release 0 --budget 11m --jobs 1 'e.*'
row 'total | 1 | 0 | 1 | 0 | 0 |'
want "the record must forget a deleted test" [ "$(grep -c gone.test tests/passes.txt)" = 0 ]
expect_listed e.gate --budget 11m --jobs 1 'e.*' # the changed record does not count as another commit
rm -r $state
expect_listed 'e.advisory e.gate e.subject' --budget 1h 'e.*'
echo '# an uncommitted change' >>CMakeLists.txt
release 0 e.gate
want "a pass with uncommitted changes is not recorded" grep -q '^e.gate 2020\|^e.gate  *2020' tests/passes.txt

# No test begins once the budget is spent, even if the declared times promised that it would fit.
release 0 --budget 1s --jobs 1 'f.*'
attempts f.slow passed
want "the second test must wait for the next call" [ ! -e $state/f.waits ]
echo 'e.gate yesterday abc' >tests/passes.txt
release 64 --budget 1h
want "a damaged line must be named" grep -q passes.txt:1 "$tmp/err"
git checkout -q tests/passes.txt

for wrong in --budget=3 --budget=0m --budget=-1h --since=no-such --since= --since=--cached no.such --jobs=0 --jobs=many --unknown; do
    release 64 a.passes $wrong
    want "$wrong must get one message" [ "$(wc -l <"$tmp/err")" = 1 ]
done
ends 64 --build nowhere
want "a wrong directory must not be created" [ ! -e nowhere ]
mkdir -p $state/a.passes && echo '{' >$state/a.passes/1.json
release 64 --table
want "a damaged record must be named" grep -q a.passes/1.json "$tmp/err"
finish "$checks checks"
