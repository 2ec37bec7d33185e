# shellcheck shell=sh disable=SC2154 # checks.sh reads this file, and sets tmp
# Keeps the product's sentences out of test scripts. A test selects a message by a fact that survives rewording: a name,
# a number, an option or the label of a line. The whole message is recorded, and `finish` compares the record with
# tests/wording/LABEL.NAME.txt. tests/update_wording.sh rewrites those files.
wording_top=$PWD
wording_test=$(basename "$(dirname "$0" | sed 's|/paper$||')").$(basename "$0" .sh | sed 's/^test_//')
wording_record=$tmp/.wording/$wording_test.txt
wording_masks=

# expect_wording FILE [GREP-OPTION]... FACT: a line must match, and what grep prints is recorded.
expect_wording() {
    expect_match "$@"
    wording_source=$1
    shift
    grep "$@" -- "$wording_source" | record_wording "${wording_source#"$tmp"/}: $*"
}

# expect_json_wording FILTER [FACT]: the same for a string in the JSON output of `ends`.
expect_json_wording() {
    jq -r "$1 | strings" "$tmp/out" >"$tmp/.string" || fail_with_file "$tmp/out" "must have $1"
    want "$1 must match ${2:-.}, is: $(cat "$tmp/.string")" grep -q -e "${2:-.}" "$tmp/.string"
    grep -e "${2:-.}" "$tmp/.string" | record_wording "$*"
}

# expect_refusal CODE FACT ARGUMENT...: `caucus ARGUMENT...` must exit with that code. Its message must match the
# pattern FACT, and is recorded.
expect_refusal() {
    refusal_code=$1 refusal_fact=$2
    shift 2
    ends "$refusal_code" "$@"
    expect_match "$tmp/err" -e "$refusal_fact"
    grep -e "$refusal_fact" "$tmp/err" | record_wording "caucus $*"
}

# record_wording TITLE: records the standard input.
record_wording() {
    [ -d "$tmp/.wording" ] || mkdir "$tmp/.wording"
    { printf '## %s\n' "$1" && cat; } >>"$wording_record"
}

# mask_wording SED-COMMAND: applies this command of `sed -E` to all that the test records. It is for what differs
# between machines or runs, such as clock times and the messages of other programs.
mask_wording() {
    wording_masks="$wording_masks$1
"
}

# wording_part [PART]: records into LABEL.NAME.PART.txt from now on, or into the main file again. It is for checks that
# only some machines run: the file of a part that has not run is neither compared nor rewritten.
wording_part() {
    wording_record=$tmp/.wording/$wording_test${1:+.$1}.txt
}

# apply_masks FILE: prints a record with TMP for the temporary directory, TOP for the sources, and the test's own masks.
apply_masks() {
    REAL_TMP=$(cd "$tmp" && pwd -P) TMP=$tmp TOP=$wording_top/ awk '
        function replace(text, old, new,    at) {
            at = index(text, old)
            return at ? substr(text, 1, at - 1) new replace(substr(text, at + length(old)), old, new) : text
        }
        { print replace(replace(replace($0, ENVIRON["REAL_TMP"], "TMP"), ENVIRON["TMP"], "TMP"), ENVIRON["TOP"], "TOP/") }
    ' <"$1" | sed -E "$wording_masks" | uniq
}

# Prints how the records differ from their files, and returns 1 if they do. With CAUCUS_UPDATE_WORDING=1, saves them instead.
compare_wording() {
    wording_code=0
    if [ -e "$wording_top/tests/wording/$wording_test.txt" ]; then # also if nothing is recorded any more
        mkdir -p "$tmp/.wording"
        touch "$tmp/.wording/$wording_test.txt"
    fi
    for wording_new in "$tmp"/.wording/*.txt; do
        [ -e "$wording_new" ] || continue
        wording_file=tests/wording/${wording_new##*/}
        [ "${CAUCUS_UPDATE_WORDING:-}" != 1 ] || apply_masks "$wording_new" >"$wording_top/$wording_file"
        apply_masks "$wording_new" | diff -uN --label "$wording_file" --label now "$wording_top/$wording_file" - ||
            wording_code=1
    done
    [ "$wording_code" = 0 ] ||
        echo "Only the wording differs. If each message still means the same, run: tests/update_wording.sh $wording_test"
    return "$wording_code"
}

# unwrap FILE: prints the file with each indented line joined to the line before it.
unwrap() {
    sed -z 's/\n  */ /g' "$1"
}

# chart_labels FILE: prints the texts of an SVG chart, one on each line.
chart_labels() {
    sed -n 's/.*<tspan[^>]*>\([^<]*\)<.*/\1/p; s/.*<text>\([^<][^<]*\)<.*/\1/p' "$1"
}
