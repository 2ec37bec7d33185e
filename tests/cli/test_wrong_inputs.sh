#!/bin/sh
# What every command says to wrong input: the exit code, and one sentence with what, where and what
# was expected. Nothing goes to stdout, nothing is left behind, nothing crashes.
. tests/golden/rig.sh
without_pictures
scenarios=$PWD/scenarios
wrong_scenarios=$PWD/tests/unit/scenarios/wrong_scenarios.txt

# What a row may name, in a directory of its own.
chmod 755 "$tmp" "$tmp/bin"
mkdir "$tmp/here"
cd "$tmp/here"
here=$(pwd -P)
cp "$scenarios/contoso-fc1.json" "$scenarios/cases/two-nodes-plain.json" .
run "$here/rundir" contoso-fc1.json || fail "contoso-fc1.json must run"
echo '{"caucus": 1,' >broken.json
: >empty.json
printf '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3}\0' >zero.json
head -c 100000 /dev/zero | tr '\0' '[' >deep.json
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 2, "policy": {"max_failed_nodes": 2}}' >policy.json
echo '{"campaign": 1, "scenario": "contoso-fc1.json"}' >plan.json
mkdir empty holds-a-file
mkdir -m 555 bare
echo x >holds-a-file/file
long=$(head -c 300 /dev/zero | tr '\0' a)
# shellcheck disable=SC2034 # a row of the table names it
text=$(head -c 5000 /dev/zero | tr '\0' a)

state() {
    find . -type f -exec cksum {} + | sort
    find . -type d | sort
}
state >"$tmp/before"

# row ARGUMENTS EXIT FACTS: the arguments are words of the shell. The message must name each of the facts, and is
# recorded. "+usage" stands for the lines that show how the command is used.
rows=0
row() {
    call "$1"
    judge "$@"
}

program=$plain
call() {
    eval "set -- $1"
    code=0
    "$program" "$@" >"$tmp/stdout" 2>"$tmp/stderr" </dev/null || code=$?
}

# judge WHAT EXIT FACTS: what came of a call.
judge() {
    rows=$((rows + 1))
    want "caucus $1: exit code must be $2, is $code" [ "$code" -eq "$2" ]
    want "caucus $1: stdout must be empty" [ ! -s "$tmp/stdout" ]
    if [ "$3" = +usage ]; then
        want "caucus $1: must show how it is used" [ "$(head -c 14 "$tmp/stderr")" = 'usage: caucus ' ]
    else
        want "caucus $1: one line is expected" [ "$(wc -l <"$tmp/stderr")" = 1 ]
        for fact in $3; do expect_match "$tmp/stderr" -F -e "$fact"; done
        record_wording "caucus $1" <"$tmp/stderr"
    fi
    state >"$tmp/after"
    want "caucus $1: nothing may be left behind: $(diff "$tmp/before" "$tmp/after" | head -n 3)" \
        cmp -s "$tmp/before" "$tmp/after"
}

# ARGUMENTS | EXIT | FACTS
while IFS= read -r line; do
    case $line in
    '' | '#'*) continue ;;
    esac
    rest=${line#* | }
    row "${line%% | *}" "${rest%% | *}" "${rest#* | }"
done <<'END'
# simulate: words
simulate | 64 | SCENARIO
simulate contoso-fc1.json two-nodes-plain.json | 64 | two-nodes-plain.json: contoso-fc1.json
simulate contoso-fc1.json --nonsense | 64 | --nonsense:
simulate contoso-fc1.json --nonsense 1 | 64 | --nonsense:
simulate contoso-fc1.json -x | 64 | -x:
simulate contoso-fc1.json --seed | 64 | --seed:
simulate contoso-fc1.json --out | 64 | --out:
simulate contoso-fc1.json --set | 64 | --set:
simulate contoso-fc1.json --seed -1 | 64 | --seed: 0..18446744073709551615 -1
simulate contoso-fc1.json --seed 1x | 64 | --seed: 0..18446744073709551615 1x
simulate contoso-fc1.json --seed 0x10 | 64 | --seed: 0..18446744073709551615 0x10
simulate contoso-fc1.json --seed " 1" | 64 | --seed: 0..18446744073709551615 1
simulate contoso-fc1.json --seed 18446744073709551616 | 64 | --seed: 0..18446744073709551615 18446744073709551616
simulate contoso-fc1.json --engine fast | 64 | --engine: fast
simulate contoso-fc1.json --engine heap --context-factory raw | 64 | --context-factory: --engine heap
simulate contoso-fc1.json --speed | 64 | --speed:
simulate contoso-fc1.json --speed 0 | 64 | --speed: 0
simulate contoso-fc1.json --speed -1 | 64 | --speed: 0 -1
simulate contoso-fc1.json --speed nan | 64 | --speed: 0
simulate contoso-fc1.json --speed inf | 64 | --speed: 0
simulate contoso-fc1.json --speed 1e999 | 64 | --speed: 0 1e999
simulate contoso-fc1.json --speed 0x10 | 64 | --speed: 0 0x10
simulate contoso-fc1.json --speed fast | 64 | --speed: 0 fast
simulate contoso-fc1.json --speed "" | 64 | --speed: 0
simulate contoso-fc1.json --speed "6 0" | 64 | --speed: 0 6
simulate contoso-fc1.json --format xml | 64 | --format:

# simulate: files
simulate plan.json | 65 | plan.json: 1
campaign contoso-fc1.json --out new | 65 | contoso-fc1.json: 1
simulate missing.json | 65 | missing.json:
simulate ./empty | 65 | ./empty:
simulate contoso-fc1.json/x | 65 | contoso-fc1.json/x:
simulate broken.json | 65 | broken.json: 2 1
simulate empty.json | 65 | empty.json: 1
simulate zero.json | 65 | zero.json: 1 52 0x00
simulate deep.json | 65 | deep.json: 1 65 64
simulate /dev/zero | 65 | /dev/zero: 256
simulate policy.json | 65 | policy.json: policy.max_failed_nodes 0..1 2
simulate policy.json --set policy.max_failed_nodes=3 | 65 | policy.max_failed_nodes: 0..1 2 3

# simulate: options of the run
simulate contoso-fc1.json --set policy.max_failed_nodes | 65 | policy.max_failed_nodes NAME=VALUE
simulate contoso-fc1.json --set "" | 65 | NAME=VALUE
simulate contoso-fc1.json --set cluster.nonsense=5 | 65 | cluster.nonsense
simulate contoso-fc1.json --set policy.nonsense=1 | 65 | policy.nonsense:
simulate contoso-fc1.json --max-failed-nodes x | 65 | --max-failed-nodes: 0..65534
simulate contoso-fc1.json --max-failed-nodes 4 | 65 | --max-failed-nodes: 0..3 4
forecast contoso-fc1.json --exclude X | 65 | --exclude: X
simulate contoso-fc1.json --set policy.max_failed_nodes= | 65 | policy.max_failed_nodes: 0..65534
simulate contoso-fc1.json --set policy.max_failed_nodes=1.5 | 65 | policy.max_failed_nodes: 0..65534
simulate contoso-fc1.json --set policy.max_failed_nodes=4 | 65 | policy.max_failed_nodes: 0..3 4
simulate contoso-fc1.json --set policy.max_retries_per_node=65 | 65 | policy.max_retries_per_node: 0..64 65
simulate contoso-fc1.json --set policy.max_parallel_nodes=0 | 65 | policy.max_parallel_nodes: 1..65535 0
simulate contoso-fc1.json --set policy.stop_after=tomorrow | 65 | policy.stop_after: 1h30m 01:30:00
simulate contoso-fc1.json --set policy.stop_after=0 | 65 | policy.stop_after: 1ms..3650d
simulate contoso-fc1.json --set policy.force=yes | 65 | policy.force:
simulate contoso-fc1.json --set policy.failback_mode=later | 65 | policy.failback_mode:
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1,X | 65 | policy.node_order:
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1,CONTOSO-N1 | 65 | policy.node_order: CONTOSO-N1
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1, | 65 | policy.node_order:
simulate contoso-fc1.json --set policy.site_aware_updating_order=X | 65 | policy.site_aware_updating_order:
simulate contoso-fc1.json --set policy.cau_plugin_name=Microsoft.WindowsUpdatePlugin,X | 65 | policy.cau_plugin_name:
simulate contoso-fc1.json --set policy.cluster_name=OTHER | 65 | policy.cluster_name: CONTOSO-FC1 OTHER
simulate contoso-fc1.json --set policy.exclude=CONTOSO-N1,CONTOSO-N2,CONTOSO-N3,CONTOSO-N4 | 65 | policy.exclude:
simulate contoso-fc1.json --set policy.reason=$text | 65 | policy.reason: 4096 5000
# ... that do not go together
simulate contoso-fc1.json --set policy.force_pause_no_drain=true --set policy.force_pause_and_drain=true | 65 | policy.force_pause_and_drain: force_pause_no_drain force_pause
simulate contoso-fc1.json --set policy.force_recovery=true --set policy.max_failed_nodes=1 | 65 | policy.max_failed_nodes: force_recovery
# ... that this version does not do
simulate contoso-fc1.json --set policy.attempt_soft_reboot=true --set policy.reboot_mode=SoftReboot | 65 | policy.attempt_soft_reboot: reboot_mode
simulate contoso-fc1.json --set policy.reboot_mode=PluginCustomReboot | 65 | policy.reboot_mode:
simulate contoso-fc1.json --set policy.only_failed_of=/nowhere | 65 | policy.only_failed_of: /nowhere/report.json
simulate contoso-fc1.json --set policy.credential=me: | 65 | policy.credential: USER USER:KEYFILE
simulate contoso-fc1.json --set policy.suspend_node=true | 65 | policy.suspend_node: updating_suspended
simulate contoso-fc1.json --set policy.what_if=perhaps | 65 | policy.what_if:

# simulate: the run directory
simulate contoso-fc1.json --out "" | 64 | --out:
simulate contoso-fc1.json --out rundir | 65 | rundir: --force
simulate contoso-fc1.json --out holds-a-file | 65 | holds-a-file:
simulate contoso-fc1.json --out holds-a-file --force | 65 | holds-a-file:
simulate contoso-fc1.json --out . --force | 65 | here:
simulate contoso-fc1.json --out empty.json | 65 | empty.json:
simulate contoso-fc1.json --out empty.json --force | 65 | empty.json:
simulate contoso-fc1.json --out missing/new | 65 | missing/new:
simulate contoso-fc1.json --out empty.json/new | 65 | empty.json/new:
simulate broken.json --out rundir --force | 65 | broken.json: 2 1
simulate contoso-fc1.json --set policy.force=maybe --out new | 65 | policy.force:
simulate contoso-fc1.json --seed x --out new | 64 | --seed: 0..18446744073709551615

# scenario
scenario | 64 | +usage
scenario nonsense contoso-fc1.json | 64 | nonsense:
scenario check | 64 | check: FILE
scenario test --engine heap | 64 | test: FILE
scenario test --engine | 64 | --engine:
scenario test --engine fast contoso-fc1.json | 64 | --engine: fast
scenario check --engine heap contoso-fc1.json | 64 | --engine:
scenario expand contoso-fc1.json two-nodes-plain.json | 64 | expand:
scenario check missing.json | 65 | missing.json:
scenario expand broken.json | 65 | broken.json: 2 1
scenario test ./empty | 65 | ./empty:

# replay
replay | 64 | DIR
replay rundir rundir | 64 | rundir:
replay missing | 65 | missing: journal.ndjson
replay empty | 65 | empty: journal.ndjson
replay empty.json | 65 | empty.json: journal.ndjson
replay holds-a-file | 65 | holds-a-file: journal.ndjson

# policy, man, and the front itself
nonsense | 64 | nonsense:
simluate x.json | 64 | simluate: simulate
--nonsense | 64 | --nonsense:
policy | 64 | +usage
policy nonsense | 64 | nonsense:
policy explain force confirm | 64 | confirm: force
policy explain max_failed_node | 64 | max_failed_node: max_failed_nodes
policy explain nonsense | 64 | nonsense:
policy set | 64 | set: FILE NAME=VALUE
policy set force=true | 64 | set: FILE NAME=VALUE
policy set new.json | 64 | set: new.json NAME=VALUE
policy set new.json force | 64 | force: NAME=VALUE
policy set new.json max_failed_node=1 | 64 | max_failed_node: max_failed_nodes
policy set new.json nonsense=1 | 64 | nonsense:
policy set new.json max_retries_per_node=65 | 65 | max_retries_per_node: 0..64 65
policy set new.json node_order=b1,b2,b1 | 65 | node_order: b1
policy set new.json exclude=b1,b1 | 65 | exclude: b1
policy set broken.json force=true | 65 | broken.json: 2 1
policy set missing/new.json force=true | 65 | missing/new.json:
policy set empty force=true | 65 | empty:
policy validate | 64 | --on:
policy validate --on | 64 | --on:
policy validate --on contoso-fc1.json --fast 1 | 64 | --fast:
policy validate a.json b.json --on contoso-fc1.json | 64 | b.json:
policy validate --on contoso-fc1.json --runs 0 | 64 | --runs: 1..10000000 0
policy validate --on contoso-fc1.json --jobs many | 64 | --jobs: 1..1024 many
policy validate --on contoso-fc1.json --seed -1 | 64 | --seed: 0..18446744073709551615 -1
policy validate --on contoso-fc1.json --format csv | 64 | --format:
policy validate --on contoso-fc1.json --require quorum_lost | 64 | --require quorum_lost P(quorum_lost)<1e-4
policy validate --on contoso-fc1.json --require "P(nonsense)<1%" | 64 | --require P(nonsense)<1% partially_failed node_failed
policy validate --on contoso-fc1.json --require "P(failed)<0" | 64 | --require P(failed)<0 1e-6 1
policy validate --on contoso-fc1.json --require "P(longer:soon)<1%" | 64 | --require P(longer:soon)<1% 2m 90s
policy validate --on contoso-fc1.json --engine fast | 64 | --engine: fast
policy validate --on missing.json | 65 | missing.json:
policy validate missing.json --on contoso-fc1.json | 65 | missing.json:
policy validate broken.json --on contoso-fc1.json | 65 | broken.json: 2 1
simulate contoso-fc1.json --decider kured --set policy.force=true | 64 | --decider: kured NAME:SETTING=VALUE
policy rare | 64 | --on:
policy rare --on contoso-fc1.json | 64 | --require:
policy rare --on contoso-fc1.json --require "P(failed)<1e-3" --require "P(failed)<1e-4" | 64 | --require:
policy rare --on contoso-fc1.json --require failed | 64 | --require failed P(quorum_lost)<1e-4
policy rare --on contoso-fc1.json --half-width 0.1% | 64 | --half-width: 1% 100% 20%
policy rare --on contoso-fc1.json --half-width wide | 64 | --half-width: 1% 100% 20%
policy rare --on contoso-fc1.json --levels crashes | 64 | --levels: crashes
policy rare --on contoso-fc1.json --roots 1 | 64 | --roots: 2..10000000 1
policy rare --on contoso-fc1.json --jobs 2000 | 64 | --jobs: 1..1024 2000
policy rare --on contoso-fc1.json --seed x | 64 | --seed: 0..18446744073709551615
policy rare --on contoso-fc1.json --format csv | 64 | --format:
policy rare --on contoso-fc1.json --require "P(down>1m)<1%" | 64 | --require:
policy rare a.json b.json --on contoso-fc1.json | 64 | b.json:
policy rare --on missing.json --require "P(failed)<1%" | 65 | missing.json:
policy rare missing.json --on contoso-fc1.json --require "P(failed)<1%" | 65 | missing.json:
simulate contoso-fc1.json --profile broken.json | 65 | broken.json: 2 1
simulate contoso-fc1.json --run x | 64 | --run: 0..18446744073709551615
man nonsense | 64 | nonsense:
"" | 64 | caucus:
END

row "simulate contoso-fc1.json --out $long" 65 "$long:"
row "" 64 +usage
if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    wording_part simgrid
    row "simulate contoso-fc1.json --context-factory fast --out new" 65 "SimGrid:"
else
    wording_part without_simgrid
    row "simulate contoso-fc1.json --engine simgrid --out new" 65 "engine: simgrid"
    row "scenario test --engine simgrid contoso-fc1.json" 65 "engine: simgrid"
fi
wording_part

# Each wrong scenario that the reader's own test knows, as a file of a user.
while IFS= read -r line; do
    case $line in
    '' | '#'* | '> '* | '~ '*) continue ;;
    '+ '*) line="{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3, ${line#+ }}" ;;
    esac
    printf '%s' "$line" >"$tmp/wrong.json"
    row "scenario expand ../wrong.json" 65 ../wrong.json:
done <"$wrong_scenarios"

# report is a program of its own; where it is not, the front says so.
row "report rundir" 70 "report:"
if [ -x "$(dirname "$CAUCUS")/caucus-report" ]; then
    program=$CAUCUS
    row "report" 64 "report:"
    row "report rundir rundir" 64 "rundir:"
    row "report rundir --format pdf" 64 "--format:"
    row "report rundir --format" 64 "--format:"
    row "report rundir --table nodes" 64 "--table: --format"
    row "report rundir --format csv --table node" 64 "--table:"
    row "report rundir --dictionary" 64 "--dictionary:"
    row "report rundir --colour" 64 "--colour:"
    row "report missing --format csv" 65 "missing: records.ndjson"
    row "report missing" 65 "missing: records.ndjson"
    row "report /dev/null" 65 "/dev/null: records.ndjson"
    row "report empty" 65 "empty: records.ndjson"
    program=$plain
fi

# Where one may not write. Root may everywhere, so it becomes somebody else.
as_nobody="setpriv --reuid 65534 --regid 65534 --clear-groups"
nobody=
if [ "$(id -u)" -ne 0 ]; then
    nobody='env'
elif $as_nobody true 2>"$tmp/err"; then
    nobody=$as_nobody
fi
# without_permission FACTS ARGUMENT...
without_permission() {
    refused_with=$1
    shift
    code=0
    # shellcheck disable=SC2086
    $nobody timeout 60 "$plain" "$@" >"$tmp/stdout" 2>"$tmp/stderr" || code=$?
    judge "$* without permission" 65 "$refused_with"
}
if [ -n "$nobody" ]; then
    wording_part unprivileged
    chmod 555 .
    without_permission "new: denied" simulate contoso-fc1.json --out new
    without_permission "new: denied" campaign plan.json --out new
    without_permission "--out new: denied" tune contoso-fc1.json --out new
    chmod 755 .
    # Before the search, which would take hours.
    without_permission "--out bare: denied" tune contoso-fc1.json --out bare --runs 1000000 --held-out 10000000
    install -m 000 broken.json ../closed.json # not here, where what is left behind is looked for
    without_permission "../closed.json: denied" simulate ../closed.json
    wording_part
else
    echo "left out: what happens without permission (no setpriv)"
fi

# A result that cannot be written is no success.
for arguments in "simulate contoso-fc1.json" "simulate contoso-fc1.json --format json" \
    "scenario expand contoso-fc1.json" "scenario check contoso-fc1.json" \
    "scenario test contoso-fc1.json" "replay rundir" "policy explain" man --help --version; do
    : >"$tmp/stdout"
    code=0
    # shellcheck disable=SC2086
    "$plain" $arguments >/dev/full 2>"$tmp/stderr" || code=$?
    sort -u -o "$tmp/stderr" "$tmp/stderr" # a test of two engines says it twice
    judge "$arguments, on a full disk" 70 output
done

need 100 "wrong inputs" "$rows"
finish "$rows wrong inputs, $checks checks"
