#!/bin/sh
# Runs every example of every help text that needs no cluster, and checks the order of the options.
. tests/golden/rig.sh
sed -n 's/^EXAMPLE("\([^"]*\)".*/\1/p' core/cli/examples.def >"$tmp/commands"
cp tests/cli/capture/cluster.xml "$tmp/cib.xml"
cd "$tmp"
mkdir bin
ln -s "$CAUCUS" bin/caucus
# A stand-in keeps the examples' names from any resolver.
cat >bin/ssh <<'END'
#!/bin/sh
while [ "$1" != -- ]; do shift; done
echo "ssh: Could not resolve hostname $2: Name or service not known" >&2
exit 255
END
chmod +x bin/ssh
export PATH="$tmp/bin:$PATH" CAUCUS_RUNS="$tmp/runs"

uniq commands | while read -r command; do
    # shellcheck disable=SC2086 # it can be two words
    caucus $command --help | sed -n 's/^  \$ //p'
done >examples
need "$(wc -l <commands)" "examples in the help texts" "$(wc -l <examples)"

# The files that the examples take for granted.
caucus scenario new --nodes 4 --sites 2 --witness >own.json
echo '{"campaign": 1, "scenario": "own.json", "runs": 10}' >study.json
for directory in may june before after; do
    ends 0 simulate own.json --engine heap --no-charts --out $directory
done

serves() {
    mkfifo address
    caucus serve --port 0 >address 2>&1 &
    serves_code=0
    grep -q -m 1 http:// address || serves_code=1
    kill $!
    return $serves_code
}

count=0
while read -r example; do
    # Fewer runs keep the test short. A verdict may be negative, and a simulated run may fail.
    shorter='' worst=0
    case $example in
    *root@* | 'caucus run '* | 'caucus testbed '*) continue ;;
    'caucus serve') example=serves ;;
    *'| man '*) command -v man >/dev/null || example=${example%|*} ;;
    'caucus plan '* | 'caucus forecast '* | 'caucus policy validate '*) shorter='--runs 20' ;;
    'caucus verify '*) shorter='--budget 20 --fault-kinds crash' ;;
    'caucus tune '*) shorter='--candidates 2 --runs 64 --held-out 100' ;;
    esac
    case $example in
    *--require* | 'caucus tune '* | 'caucus check '*) worst=1 ;;
    'caucus simulate '*) worst=2 ;;
    esac
    cp own.json mine.json
    code=0
    eval "$example $shorter" >out 2>err </dev/null || code=$?
    want "$example: exit code $code: $(cat err)" [ $code -le $worst ]
    want "$example: $(cat err)" [ "$(grep -c 'had no effect' err)" = 0 ]
    count=$((count + 1))
done <examples
need 25 "examples that were run" $count
for file in demo/index.html sites/tradeoff.png shop-run/report.html tuned/profile.json both.svg; do
    want "an example promises $file" [ -s $file ]
done

# precedes COMMAND FIRST SECOND
precedes() {
    caucus "$1" --help-all >out
    want "$1 --help-all: $2 must precede $3" [ "$(grep -o -m 1 -e "^  $2" -e "^  $3" out)" = "  $2" ]
}
for command in plan forecast verify tune simulate; do precedes $command --out --seed; done
precedes simulate --fault --engine
finish "$count examples"
