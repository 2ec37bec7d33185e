# shellcheck shell=sh disable=SC2154 # apt_box.sh or the test sets said, checked and failed
# The wording files of tests/lib/wording.sh, for tests that use the checks of apt_box.sh. Such a test reads this file in
# the top folder of the sources, once $said is set, and ends with `finish_said`.
tmp=$(dirname "$said")
. tests/lib/wording.sh

# record_said [FILTER]: records a text from the plug-in's lines, by default that of the result, under the name of the
# last `check`.
record_said() {
    jq -rs "${1:-.[-1].text}" "$said" | record_wording "$checked"
}

# record_note KIND
record_note() {
    record_said ".[] | select(.note == \"$1\").text"
}

# Exits with 1 if a check has failed, and with 3 if only the wording differs.
finish_said() {
    [ "$failed" = 0 ] || exit 1
    compare_wording || exit 3
}
