# shellcheck shell=sh disable=SC2154 # tmp is set by rig.sh
# Runs Caucus on a terminal of 80 columns. What it has printed is left in $seen.
unset COLUMNS
seen=$tmp/seen

# converse CODE ANSWER ARGUMENTS: if Caucus asks, the output of the command ANSWER is typed. It must exit with CODE.
converse() {
    rm -f "$tmp/code"
    : >"$tmp/raw"
    # shellcheck disable=SC2094 # the typist reads what the terminal has shown so far
    {
        until [ -s "$tmp/code" ] || grep -q 'y/N' "$tmp/raw"; do sleep 0.1; done
        [ -s "$tmp/code" ] || "$2"
        until [ -s "$tmp/code" ]; do sleep 0.1; done
    } | SHELL=/bin/sh TERM=dumb script -qc "stty cols 80 rows 24; '$CAUCUS' $3; echo \$? >$tmp/code" /dev/null >"$tmp/raw"
    tr -d '\r' <"$tmp/raw" >"$seen"
    want "$3 must exit with $1, not $(cat "$tmp/code"): $(cat "$seen")" [ "$(cat "$tmp/code")" = "$1" ]
}

agree() {
    echo y
}

decline() {
    echo n
}
