#!/bin/sh
# The checks of the manual refuse bad pages, execute nothing that is marked, and can rewrite output.
. tests/golden/rig.sh

# reports TEXT: the last check printed a line that contains TEXT.
reports() {
    want "missing: $1, in: $(cat "$tmp/out")" grep -qF -e "$1" "$tmp/out"
}

# refuses SCRIPT ARGUMENT...
refuses() {
    script=$1
    shift
    if python3 -B "tests/manual/$script" "$@" >"$tmp/out"; then fail "$script $* accepts a bad page"; fi
}

cat >"$tmp/wrong.md" <<'END'
See [a file](missing.md), [a heading](#missing) and `caucus simulat`.

    caucus simulate shop
    $ caucus simulate shop
    $ echo one
    two
    $ echo one    # exit code 3

    # needs a real cluster
    $ caucus simulate shop --no-such-flag
    $ caucus scenario no-such-verb
    $ mkdir executed

Nothing in that block has run:

    $ ls executed    # exit code 2
END
# These are harmless even if the check fails to refuse them.
cat >"$tmp/unmarked.md" <<'END'
    $ caucus status
    $ caucus verify ./missing
    $ caucus report list
    $ caucus campaign --scheduler slurm
    $ echo $(true)
    $ echo '#'; true
    $ ls /
    $ caucus check ./missing
    $ python3 - <<'PROGRAM'
    import math
    PROGRAM
END
refuses examples.py "$CAUCUS_BUILD" "$tmp/wrong.md" "$tmp/unmarked.md"
reports "wrong.md:1: there is no command"
reports "wrong.md:3: a command must start with"
reports "wrong.md:4: the exit code is 2, not 0"
reports "wrong.md:5: the output differs"
reports "wrong.md:7: the exit code is 0, not 3"
reports "wrong.md:10: the help of"
reports "wrong.md:11: there is no command"
want "a marked block was executed" [ "$(grep -c 'wrong.md:1[2-6]:' "$tmp/out")" = 0 ]
for line in 1 2 3 4 5 6 7 8 9; do reports "unmarked.md:$line: this command might"; done

refuses pages.py links --top "$tmp"
reports "missing.md: no such file"
reports "#missing: no such heading"

mkdir -p "$tmp/core/manual" "$tmp/sim"
echo '[one](core/A.md) [two](sim/A.md)' >"$tmp/README.md"
touch "$tmp/core/manual/README.md" "$tmp/core/A.md" "$tmp/sim/A.md" "$tmp/core/manual/B.md"
refuses pages.py index --top "$tmp"
reports "core/manual/B.md: is listed neither"
reports "sim/A.md: README.md links another page"

echo '<a href="gone.html"></a><a href="#gone"></a><script src="https://example.org/x.js"></script>' >"$tmp/index.html"
refuses pages.py site --top "$tmp"
reports "gone.html: no such file"
reports "#gone: no such anchor"
reports "x.js: needs a network"

page() {
    printf '    %s\n' "\$ cat <<'END'" first second third fourth END '[...]' "$1" '[...]'
}
page thirds >"$tmp/old.md"
python3 -B tests/manual/examples.py --rewrite "$CAUCUS_BUILD" "$tmp/old.md" >"$tmp/out"
want "the page is rewritten as: $(cat "$tmp/old.md")" [ "$(cat "$tmp/old.md")" = "$(page third)" ]
finish "bad pages are refused"
