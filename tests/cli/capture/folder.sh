#!/bin/sh
# Captures each saved configuration of a folder, and simulates what comes of it.
#
#   CAUCUS=build/bin/caucus tests/cli/capture/folder.sh FOLDER [TABLE]
#
# JOBS at a time, else as many as there are processors. Prints how many were captured and why others were
# refused; TABLE gets a line for each file: its name, what became of it, and the sentence. Exit code 1: one
# crashed, took more than ten minutes, was refused without a sentence, or cannot be simulated.
set -eu
: "${CAUCUS:?must name the program, like build/bin/caucus}"
[ $# -ge 1 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 64; }
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# one CAUCUS FOLDER FILE: a line of the table.
cat >"$tmp/one" <<'END_OF_ONE'
name=$(basename "$3")
own=$2/$name
timeout 600 "$1" capture --cib "$3" --out "$own.json" 2>"$own.err" </dev/null
code=$?
told=$(grep -Ev '^caucus capture: (assumed|asking .* scheduler): ' "$own.err" | sed "s|^caucus capture: ||; s|^$3: ||")
lines=$(printf '%s' "$told" | grep -c '')
if [ $code -eq 65 ] && [ "$lines" -eq 1 ]; then
    printf '%s\trefused\t%s\n' "$name" "$told"
elif [ $code -ne 0 ] || [ "$lines" -ne 0 ]; then
    printf '%s\tBROKEN\texit code %s, %s\n' "$name" "$code" "$(printf %s "$told" | tr '\n\t' '  ')"
else
    timeout 600 "$1" simulate "$own.json" --engine heap >"$own.out" 2>&1 </dev/null
    code=$?
    case $code in
    [0-4] | 69 | 75) printf '%s\tcaptured\tsimulated with %s\n' "$name" "$code" ;;
    *) printf '%s\tBROKEN\tits scenario ends with %s: %s\n' "$name" "$code" "$(tail -n 1 "$own.out")" ;;
    esac
fi
rm -f "$own".*
END_OF_ONE
find "$1" -type f \( -name '*.xml' -o -name '*.cib' \) -print0 | sort -z |
    xargs -0 -n 1 -P "${JOBS:-$(nproc)}" sh "$tmp/one" "$CAUCUS" "$tmp" >"$tmp/table" || true
cut -f 2 "$tmp/table" | sort | uniq -c
awk -F '\t' '$2 != "captured" {print $2 ": " $3}' "$tmp/table" | sort | uniq -c | sort -rn
[ $# -lt 2 ] || sort "$tmp/table" >"$2"
! grep -q '	BROKEN	' "$tmp/table"
