# shellcheck shell=sh
# The checks of shell tests. A test reads this file first, in the top folder of the sources, and ends with `finish`.
# It gets the temporary directory $tmp. A failed check is printed and counted, and the test continues.
set -eu
: "${CAUCUS:?must name the program, like build/bin/caucus}"
unset LANG LC_ALL TZ # the caller's settings must not change any output
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
failures=0
checks=0
. tests/lib/wording.sh

# fail MESSAGE...
fail() {
    failures=$((failures + 1))
    printf 'FAILED: %s\n' "$*"
}

# want WHAT COMMAND...: the command must succeed.
want() {
    want_what=$1
    shift
    checks=$((checks + 1))
    "$@" || fail "$want_what"
}

# need MINIMUM WHAT COUNT: guards against a loop or a search that has found nothing to test.
need() {
    [ "$3" -ge "$1" ] || fail "at least $1 $2 were expected, but there are $3"
}

# ends CODE ARGUMENT...: `caucus ARGUMENT...` must exit with that code. Its output is left in $tmp/out and $tmp/err.
ends() {
    ends_code=0
    ends_want=$1
    shift
    "$CAUCUS" "$@" >"$tmp/out" 2>"$tmp/err" || ends_code=$?
    checks=$((checks + 1))
    [ "$ends_code" -eq "$ends_want" ] || fail "$*: exit code must be $ends_want, is $ends_code: $(cat "$tmp/err")"
}

# is FILTER JSON: the jq filter must give that value for the output of `ends`.
is() {
    is_actual=$(jq -c "$1" "$tmp/out") || is_actual="an error"
    want "$1 must be $2, is $is_actual" [ "$is_actual" = "$2" ]
}

# expect_json FILE [JQ-OPTION]... CONDITION: the condition must give `true`, exactly once.
expect_json() {
    expect_file=$1 checks=$((checks + 1))
    shift
    expect_result=$(jq "$@" <"$expect_file") && [ "$expect_result" = true ] || fail_with_file "$expect_file" "must satisfy $*"
}

# expect_match FILE [GREP-OPTION]... PATTERN: a line must match. This is for data; sentences need expect_wording.
expect_match() {
    expect_file=$1 checks=$((checks + 1))
    shift
    grep -q "$@" -- "$expect_file" || fail_with_file "$expect_file" "must match $*"
}

# expect_no_match FILE [GREP-OPTION]... PATTERN: the file must exist, and no line may match.
expect_no_match() {
    expect_file=$1 checks=$((checks + 1))
    shift
    [ "$(grep -c "$@" -- "$expect_file")" = 0 ] || fail_with_file "$expect_file" "must not match $*"
}

# fail_with_file FILE MESSAGE: fails, and prints the beginning of the file.
fail_with_file() {
    fail "$1 $2, but contains: $(head -c 6000 "$1")"
}

# hours FROM TO: prints a daily window, in hours from now.
hours() {
    echo "$(date -u -d "$1 hours" +%H:%M)-$(date -u -d "$2 hours" +%H:%M) UTC"
}

# finish SUMMARY...: exits with 1 if a check has failed, and with 3 if only the wording differs.
finish() {
    if [ "$failures" -gt 0 ]; then
        echo "$failures failed"
        exit 1
    fi
    compare_wording || exit 3
    echo "$*"
}
