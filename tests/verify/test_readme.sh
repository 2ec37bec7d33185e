#!/bin/sh
# The output that the README shows for `caucus verify` is true. A line "[...]" leaves out any number
# of lines.
. tests/golden/rig.sh

# One file for each command: the command, then its output.
awk -v dir="$tmp" '
    /^    \$ caucus verify / { file = dir "/example" ++count }
    /^[^ ]/ { file = "" }
    file != "" && $0 != "" { print substr($0, 5) >file }' README.md

examples=0
for example in "$tmp"/example*; do
    examples=$((examples + 1))
    # shellcheck disable=SC2046 # the words of the command
    ends 0 $(sed -n '1s/^\$ caucus //p' "$example")
    sed 1d "$example" >"$tmp/shown"
    want "$(head -n 1 "$example") prints: $(cat "$tmp/out")" awk '
        NR == FNR { shown[++count] = $0; next }
        $0 == "" { next }
        shown[done + 1] == "[...]" { done++; skipping = 1 }
        $0 == shown[done + 1] { done++; skipping = 0; next }
        !skipping { exit 1 }
        END { exit done < count }' "$tmp/shown" "$tmp/out"
done
need 2 examples "$examples"
finish "the README shows true answers"
