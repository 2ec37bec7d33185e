#!/bin/sh
# Each check of tests/lib can fail, and only a test without failed checks rewrites its wording.
. tests/lib/checks.sh
mkdir -p "$tmp/a [copy]/tests/cli" "$tmp/a [copy]/tests/wording"
ln -s "$PWD/tests/lib" "$tmp/a [copy]/tests/"
cd "$tmp/a [copy]"
stored=tests/wording/cli.sample.txt

# sample CODE CHECKS [UPDATE]: a test with these checks must exit with that code.
sample() {
    printf '%s\n' '. tests/lib/checks.sh' "$2" 'finish ok' >tests/cli/test_sample.sh
    code=0
    CAUCUS_UPDATE_WORDING=${3:-} sh tests/cli/test_sample.sh >log 2>&1 || code=$?
    want "$2: the exit code must be $1, is $code: $(cat log)" [ "$code" = "$1" ]
}

echo '{"a": 1}' >data
: >empty
sample 0 'expect_match data a; expect_no_match data -F .; expect_json data ".a == 1"'
for check in 'expect_match data b' 'expect_no_match data a' 'expect_no_match missing a' 'expect_no_match data "["' \
    'expect_json data .a' 'expect_json data "false, true"' 'expect_json empty true' 'expect_wording data b' \
    'cp data "$tmp/out"; expect_json_wording .b' 'expect_refusal 65 meteor meteor' 'expect_refusal 64 comet meteor'; do
    sample 1 "$check" 1
done
want "a failed test must write no wording" [ ! -e $stored ]

message() { echo "echo \"\$tmp/a \$PWD/b pid=\$\$: $1\" >text; mask_wording 's/pid=[0-9]+/PID/'; expect_wording text -w n1"; }
sample 3 "$(message 'n1 is down')"
sample 0 "$(message 'n1 is down')" 1
expect_match $stored -x 'TMP/a TOP/b PID: n1 is down'
sample 0 "$(message 'n1 is down')"
sample 3 "$(message 'n1 is offline')"
expect_match log '^-.*n1 is down$'
expect_match log '^+.*n1 is offline$'
sample 1 "$(message 'n2 is down')" 1
sample 3 : # the check was lost

sample 0 "wording_part extra; expect_wording data a; wording_part; $(message 'n1 is down')" 1
sample 0 "$(message 'n1 is down')"
sample 3 "$(message 'n1 is down'); wording_part extra; expect_wording data 1"
finish "$checks checks of the checks"
