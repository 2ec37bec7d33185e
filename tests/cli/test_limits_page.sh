#!/bin/sh
# The numbers of core/manual/LIMITS.md equal the constants that it names.
. tests/golden/rig.sh
sed -n 's/^|[^|]*| \([0-9,]*\) *\([A-Za-z]*\) *|.*| `\([^`:]*\): \([A-Z_]*\)` |$/\3 \4 \1 \2/p' core/manual/LIMITS.md |
    tr -d , >"$tmp/rows"
want "each row with a constant has a number" [ "$(wc -l <"$tmp/rows")" = "$(grep -c '[A-Z]` |$' core/manual/LIMITS.md)" ]
while read -r file name stated unit; do
    case $unit in
    KiB) stated=$((stated << 10)) ;;
    MiB) stated=$((stated << 20)) ;;
    esac
    value=$(sed -n "s/^#define $name  *//p" "$file" | sed 's|/\*.*||; s/(size_t)//; s/UINT[0-9]*_C//; s/\([0-9]\)u/\1/g')
    # shellcheck disable=SC2004 # an expression, which dash evaluates only when it is expanded
    want "$file: $name is '$value', and the page has $stated" [ "$((${value:--1}))" = "$stated" ]
done <"$tmp/rows"
need 40 limits "$checks"
finish "$checks limits agree with the sources"
