# shellcheck shell=sh disable=SC2154 # tmp is set by rig.sh
# Read after rig.sh by tests that compare the examples of a manual page with what the commands print.

# check_examples PAGE LEAST: runs each indented line "$ COMMAND" of PAGE, with its here-document if that ends with END.
# The indented lines after it must be what it prints on stdout; a line "[...]" leaves out any number of lines.
check_examples() {
    awk -v dir="$tmp" '
        document { print substr($0, 5) >(file ".sh"); document = $0 != "    END"; next }
        /^    \$ / {
            file = sprintf("%s/example%02d", dir, ++count)
            print substr($0, 7) >(file ".sh")
            printf "" >(file ".shown")
            document = /<<.END.$/
            next
        }
        /^[^ ]/ { file = "" }
        file != "" && $0 != "" { print substr($0, 5) >(file ".shown") }' "$1"
    examples=0
    for example in "$tmp"/example*.sh; do
        examples=$((examples + 1))
        code=0
        sh "$example" >"$tmp/out" 2>"$tmp/err" || code=$?
        want "$(head -n 1 "$example") ends with $code: $(cat "$tmp/err")" [ "$code" = 0 ]
        want "$(head -n 1 "$example") prints: $(cat "$tmp/out")" awk '
            FILENAME == ARGV[1] { shown[++count] = $0; next }
            $0 == "" { next }
            shown[done + 1] == "[...]" { done++; skipping = 1 }
            $0 == shown[done + 1] { done++; skipping = 0; next }
            !skipping { wrong = 1 }
            END { exit wrong || done < count }' "${example%.sh}.shown" "$tmp/out"
    done
    need "$2" examples "$examples"
}
