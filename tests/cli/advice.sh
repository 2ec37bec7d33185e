# shellcheck shell=sh
# Executes the advice that Caucus has printed. A test that reads this file defines the function `caucus`, which adds --force.
advice_table=$PWD/core/driver/report/advice.def

# advice_pattern ROW [NODES]: prints a pattern for that row of advice.def.
advice_pattern() {
    sed -n "/^ADVICE($1,/{n;s/^ *\"//;s/\",.*//;s/\[[^]]*]/.*/g;s/{nodes}/${2:-.*}/;s/{[^}]*}/.*/g;p}" "$advice_table"
}

# follow ROW FILE CODE...: FILE must have that row of advice.def. Each of its commands is executed as printed, and must
# exit with its CODE. Their output is left in FILE.followed. Returns 1 after a message otherwise.
follow() {
    follow_row=$1 follow_file=$2
    shift 2
    follow_pattern=$(advice_pattern "$follow_row")
    follow_line=$(grep -m 1 -e "^Next  *\([a-z, ]*, \)\?${follow_pattern:?no such row}\$" "$follow_file") ||
        { echo "FAILED: the advice $follow_row is wanted in: $(cat "$follow_file")" && return 1; }
    : >"$follow_file.followed"
    while [ "${follow_line#*\`}" != "$follow_line" ]; do
        follow_line=${follow_line#*\`}
        follow_command=${follow_line%%\`*} follow_line=${follow_line#*\`} follow_code=0
        eval "$follow_command" >>"$follow_file.followed" 2>&1 || follow_code=$?
        if [ "$follow_code" != "${1:-}" ]; then
            echo "FAILED: \`$follow_command\` must exit with ${1:-a code}, not $follow_code: $(cat "$follow_file.followed")"
            return 1
        fi
        shift
    done
    [ $# = 0 ] || { echo "FAILED: the advice $follow_row has too few commands" && return 1; }
}
