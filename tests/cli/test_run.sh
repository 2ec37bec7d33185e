#!/bin/sh
# What the commands of a real run say to wrong input before any cluster is asked: the exit code, one
# sentence, nothing on stdout, nothing left behind. And their help.
. tests/lib/checks.sh
run=$(dirname "$CAUCUS")/caucus-run
[ -x "$run" ] || {
    echo "caucus-run is not built here"
    exit 77
}
mkdir "$tmp/here"
cd "$tmp/here"
CAUCUS_RUNS=$tmp/here/runs
export CAUCUS_RUNS
unset CAUCUS_TESTBED
XDG_CACHE_HOME=$tmp/here/cache
export XDG_CACHE_HOME

echo '{"max_failed_nodes": 1, "reboot_timeout_minutes": 10, "cau_plugin_name": ["apt"],
       "cau_plugin_arguments": [{"Select": "security", "Query": ["lib*", "ssh"]}]}' >good.json
echo '{"max_failed_node": 1}' >unknown.json
echo '{"max_failed_nodes": "many"}' >wrong.json
echo '{"max_failed_nodes": 1, "max_failed_nodes": 1}' >twice.json
echo '[1]' >list.json
echo '{"a": ' >broken.json
echo '{"cau_plugin_arguments": [{"Select": {}}]}' >nested.json
echo '{"cau_plugin_arguments": {"Select": "all"}}' >table.json
echo '{"force_recovery": true, "node_order": ["n1"]}' >both.json
echo '{"caucus_cluster": 2}' >cluster.json
mkdir empty

state() {
    find . -type f -exec cksum {} + | sort
    find . -type d | sort
}
mkdir runs
state >"$tmp/before"

rows=0
# check WORDS EXIT FACTS: the message must name each of the facts.
check() {
    rows=$((rows + 1))
    words=$1 expected_code=$2 facts=$3
    eval "set -- $words"
    code=0
    "$CAUCUS" "$@" >"$tmp/stdout" 2>"$tmp/stderr" </dev/null || code=$?
    want "caucus $words: exit code must be $expected_code, is $code" [ "$code" -eq "$expected_code" ]
    want "caucus $words: stdout must be empty" [ ! -s "$tmp/stdout" ]
    want "caucus $words: one line is expected" [ "$(wc -l <"$tmp/stderr")" = 1 ]
    for fact in $facts; do expect_match "$tmp/stderr" -F -e "$fact"; done
    record_wording "caucus $words" <"$tmp/stderr"
    state >"$tmp/after"
    want "caucus $words: nothing may be left behind: $(diff "$tmp/before" "$tmp/after" | head -n 3)" \
        cmp -s "$tmp/before" "$tmp/after"
}

# ARGUMENTS | EXIT | FACTS
while IFS= read -r line; do
    case $line in
    '' | '#'*) continue ;;
    esac
    rest=${line#* | }
    check "${line%% | *}" "${rest%% | *}" "${rest#* | }"
done <<'END'
# words
run | 64 | CLUSTER
status | 64 | CLUSTER
lock show | 64 | CLUSTER
lock | 64 | CLUSTER
plugin c | 64 | CLUSTER
plugin test | 64 | CLUSTER
status c --wait soon | 64 | --wait: 30s 2h soon
report list | 64 | CLUSTER
report list c d | 64 | report:
report list c --since 2030-02-30 | 64 | --since: 2030-01-31 30d 2030-02-30
report show c --table run | 64 | --table: --format
report export c | 64 | --out DIR
report keep c 0 | 64 | 1..10000
run a b | 64 | b:
run c --no-such | 64 | --no-such:
run c --out | 64 | --out:
run c --out '' | 64 | --out:
run c --progress=1 | 64 | --progress:
run c --format xml | 64 | --format:
run c --backend windows | 64 | --backend: windows
status c --max-failed-nodes 1 | 64 | --max-failed-nodes:
scan c --force | 64 | --force:
# options: the same table as in files
run c --force --max-failed-nodes many | 64 | max_failed_nodes: 0..65534
run c --force --MaxRetriesPerNode 65 | 64 | max_retries_per_node: 0..64 65
run c --force --set policy.max_retries_per_node=65 | 64 | max_retries_per_node: 0..64 65
run c --force --set max_retries_per_node | 64 | --set: NAME=VALUE
run c --force --set policy.no_such=1 | 64 | policy.no_such=1:
run c --force --set policy.max_failed_node=1 | 64 | policy.max_failed_node=1: max_failed_nodes
run c --force --force-pause-no-drain --force-pause-and-drain | 64 | force_pause_and_drain: force_pause_no_drain force_pause
run c --what-if --take-over | 64 | --take-over: --what-if
run c --what-if --force-recovery | 64 | what_if: force_recovery
run c --force --cau-plugin-arguments Select | 64 | cau_plugin_arguments: Select
recover c --force --node-order n1 | 64 | node_order: force_recovery
run c --force --force-recovery --stop-after 1 | 64 | stop_after: force_recovery
# profiles
run c --force --profile nowhere.json | 65 | nowhere.json:
run c --force --profile unknown.json | 65 | unknown.json: max_failed_node max_failed_nodes
run c --force --profile wrong.json | 65 | wrong.json: max_failed_nodes 0..65534
run c --force --profile twice.json | 65 | twice.json: max_failed_nodes
run c --force --profile list.json | 65 | list.json:
run c --force --profile nested.json | 65 | nested.json: cau_plugin_arguments[0].Select
run c --force --profile table.json | 65 | table.json: cau_plugin_arguments
run c --force --profile both.json | 65 | both.json: node_order force_recovery
# asking, and what goes with what
run c | 64 | --force
recover c | 64 | --force
run c --force --resume empty --max-failed-nodes 1 | 64 | --resume:
run c --force --resume empty --profile good.json | 64 | --resume:
run c --force --resume empty --take-over | 64 | --resume: --take-over --when-expired
run c --force --take-over --when-expired | 64 | --take-over: --when-expired
run c --force --resume empty --out x | 64 | --out: --resume
run c --force --if-any | 64 | --if-any: --resume
run c --force --resume empty | 65 | empty/manifest.json:
run c --force --resume | 65 | --resume: continue
run --force --resume | 65 | --resume: continue
lock steal c | 64 | steal:
lock show c -- true | 64 | --:
lock take c -- | 64 | --:
lock take c --wait soon | 64 | --wait: 30s 2h soon
lock show c --wait 30s | 64 | --wait:
END

code=0
"$CAUCUS" run --resume --if-any --force >"$tmp/out" 2>&1 </dev/null || code=$?
want "run --resume --if-any: exit code must be 0, is $code" [ "$code" -eq 0 ]
want "run --resume --if-any: must say nothing" [ ! -s "$tmp/out" ]

# Every command has a help that names its flags, and the front knows it.
for command in run scan status stop pause continue recover lock plugin; do
    want "caucus $command --help must work" "$CAUCUS" "$command" --help >"$tmp/help" 2>&1
    want "caucus $command --help must show its use" grep -q "^usage: caucus $command" "$tmp/help"
    want "caucus $command --help must name --backend" grep -q -e "--backend" "$tmp/help"
done
"$CAUCUS" help commands >"$tmp/help"
for command in run scan status stop pause continue recover lock plugin testbed; do
    want "caucus help commands must name $command" grep -q "caucus $command " "$tmp/help"
done
want "caucus run --help must list the options" \
    sh -c '"$1" run --help | grep -q -e --max-failed-nodes' sh "$CAUCUS"

need 40 rows "$rows"
finish "$rows wrong inputs, each with its sentence"
