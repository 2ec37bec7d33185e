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

# row ARGUMENTS EXIT SENTENCE: the arguments are words of the shell. The sentence is all that is
# said; "+usage" after it stands for the lines that show how the command is used, "{here}" for this
# directory.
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

# judge WHAT EXIT SENTENCE: what came of a call.
judge() {
    rows=$((rows + 1))
    want "caucus $1: exit code must be $2, is $code" [ "$code" -eq "$2" ]
    want "caucus $1: stdout must be empty" [ ! -s "$tmp/stdout" ]
    case $3 in
    *+usage)
        sed '/^usage: /,$d' "$tmp/stderr" >"$tmp/said"
        want "caucus $1: must show how it is used" grep -q '^usage: caucus ' "$tmp/stderr"
        ;;
    *) cp "$tmp/stderr" "$tmp/said" ;;
    esac
    printf '%s' "${3%+usage}" | sed "s|{here}|$here|" >"$tmp/expected"
    [ ! -s "$tmp/expected" ] || echo >>"$tmp/expected"
    cmp -s "$tmp/expected" "$tmp/said" || {
        fail "caucus $1: another sentence was expected"
        diff "$tmp/expected" "$tmp/said" | cut -c 1-300 || true
    }
    state >"$tmp/after"
    want "caucus $1: nothing may be left behind: $(diff "$tmp/before" "$tmp/after" | head -n 3)" \
        cmp -s "$tmp/before" "$tmp/after"
}

# ARGUMENTS | EXIT | SENTENCE
while IFS= read -r line; do
    case $line in
    '' | '#'*) continue ;;
    esac
    rest=${line#* | }
    row "${line%% | *}" "${rest%% | *}" "${rest#* | }"
done <<'END'
# simulate: words
simulate | 64 | caucus simulate: SCENARIO is missing; see `caucus simulate --help`
simulate contoso-fc1.json two-nodes-plain.json | 64 | caucus simulate: two-nodes-plain.json: unexpected argument; the scenario is contoso-fc1.json
simulate contoso-fc1.json --nonsense | 64 | caucus simulate: --nonsense: no such option; see `caucus simulate --help`
simulate contoso-fc1.json --nonsense 1 | 64 | caucus simulate: --nonsense: no such option; see `caucus simulate --help`
simulate contoso-fc1.json -x | 64 | caucus simulate: -x: no such option; see `caucus simulate --help`
simulate contoso-fc1.json --seed | 64 | caucus simulate: --seed: expected a value
simulate contoso-fc1.json --out | 64 | caucus simulate: --out: expected a value
simulate contoso-fc1.json --set | 64 | caucus simulate: --set: expected a value
simulate contoso-fc1.json --seed -1 | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is -1
simulate contoso-fc1.json --seed 1x | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is 1x
simulate contoso-fc1.json --seed 0x10 | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is 0x10
simulate contoso-fc1.json --seed " 1" | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is  1
simulate contoso-fc1.json --seed 18446744073709551616 | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is 18446744073709551616
simulate contoso-fc1.json --engine fast | 64 | caucus simulate: --engine: must be simgrid or heap, is fast
simulate contoso-fc1.json --engine heap --context-factory raw | 64 | caucus simulate: --context-factory: works only with --engine simgrid, not heap
simulate contoso-fc1.json --speed | 64 | caucus simulate: --speed: expected a value
simulate contoso-fc1.json --speed 0 | 64 | caucus simulate: --speed: expected a number above 0, got 0
simulate contoso-fc1.json --speed -1 | 64 | caucus simulate: --speed: expected a number above 0, got -1
simulate contoso-fc1.json --speed nan | 64 | caucus simulate: --speed: expected a number above 0, got nan
simulate contoso-fc1.json --speed inf | 64 | caucus simulate: --speed: expected a number above 0, got inf
simulate contoso-fc1.json --speed 1e999 | 64 | caucus simulate: --speed: expected a number above 0, got 1e999
simulate contoso-fc1.json --speed 0x10 | 64 | caucus simulate: --speed: expected a number above 0, got 0x10
simulate contoso-fc1.json --speed fast | 64 | caucus simulate: --speed: expected a number above 0, got fast
simulate contoso-fc1.json --speed "" | 64 | caucus simulate: --speed: expected a number above 0, got 
simulate contoso-fc1.json --speed "6 0" | 64 | caucus simulate: --speed: expected a number above 0, got 6 0
simulate contoso-fc1.json --format xml | 64 | caucus simulate: --format: must be text or json, is xml

# simulate: files
simulate plan.json | 65 | caucus simulate: plan.json: is a campaign's plan, but the file that is expected here contains "caucus": 1
campaign contoso-fc1.json --out new | 65 | caucus campaign: contoso-fc1.json: is a scenario, but the file that is expected here contains "campaign": 1
simulate missing.json | 65 | caucus simulate: missing.json: No such file or directory
simulate ./empty | 65 | caucus simulate: ./empty: Is a directory
simulate contoso-fc1.json/x | 65 | caucus simulate: contoso-fc1.json/x: Not a directory
simulate broken.json | 65 | caucus simulate: broken.json: line 2, column 1: expected a key in quotes, found the end
simulate empty.json | 65 | caucus simulate: empty.json: line 1, column 1: expected a value, found the end
simulate zero.json | 65 | caucus simulate: zero.json: line 1, column 52: expected nothing more, found byte 0x00
simulate deep.json | 65 | caucus simulate: deep.json: line 1, column 65: expected at most 64 levels, found '['
simulate /dev/zero | 65 | caucus simulate: /dev/zero: File too large: exceeds the limit of 256 MiB
simulate policy.json | 65 | caucus simulate: policy.json: policy.max_failed_nodes: must be 0..1 with 2 nodes, is 2
simulate policy.json --set policy.max_failed_nodes=3 | 65 | caucus simulate: policy.max_failed_nodes: must be 0..1 with 2 nodes, is 3

# simulate: options of the run
simulate contoso-fc1.json --set policy.max_failed_nodes | 65 | caucus simulate: "policy.max_failed_nodes" must be NAME=VALUE
simulate contoso-fc1.json --set "" | 65 | caucus simulate: "" must be NAME=VALUE
simulate contoso-fc1.json --set nodes=5 | 65 | caucus simulate: "nodes=5" refers to a key of the scenario; to set the option, write policy.nodes
simulate contoso-fc1.json --set policy.nonsense=1 | 65 | caucus simulate: policy.nonsense: unknown option
simulate contoso-fc1.json --set policy.max_failed_nodes= | 65 | caucus simulate: policy.max_failed_nodes: must be a whole number, 0..65534
simulate contoso-fc1.json --set policy.max_failed_nodes=1.5 | 65 | caucus simulate: policy.max_failed_nodes: must be a whole number, 0..65534
simulate contoso-fc1.json --set policy.max_failed_nodes=4 | 65 | caucus simulate: policy.max_failed_nodes: must be 0..3 with 4 nodes, is 4
simulate contoso-fc1.json --set policy.max_retries_per_node=65 | 65 | caucus simulate: policy.max_retries_per_node: must be 0..64, is 65
simulate contoso-fc1.json --set policy.max_parallel_nodes=0 | 65 | caucus simulate: policy.max_parallel_nodes: must be 1..65535, is 0
simulate contoso-fc1.json --set policy.stop_after=tomorrow | 65 | caucus simulate: policy.stop_after: must be minutes as a number, or "1h30m", "01:30:00" or "never", is "tomorrow"; units are d, h, m, s, ms, us, ns
simulate contoso-fc1.json --set policy.stop_after=0 | 65 | caucus simulate: policy.stop_after: must be 1ms..3650d
simulate contoso-fc1.json --set policy.force=yes | 65 | caucus simulate: policy.force: must be true or false
simulate contoso-fc1.json --set policy.failback_mode=later | 65 | caucus simulate: policy.failback_mode: must be one of Immediate, NoFailback, Policy, KeepPromoted
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1,X | 65 | caucus simulate: policy.node_order: there is no node "X"
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1,CONTOSO-N1 | 65 | caucus simulate: policy.node_order: node "CONTOSO-N1" appears twice
simulate contoso-fc1.json --set policy.node_order=CONTOSO-N1, | 65 | caucus simulate: policy.node_order: must not contain an empty name
simulate contoso-fc1.json --set policy.site_aware_updating_order=X | 65 | caucus simulate: policy.site_aware_updating_order: there is no site "X"
simulate contoso-fc1.json --set policy.cau_plugin_name=Microsoft.WindowsUpdatePlugin,X | 65 | caucus simulate: policy.cau_plugin_name: the scenario has no plug-in "X"
simulate contoso-fc1.json --set policy.cluster_name=OTHER | 65 | caucus simulate: policy.cluster_name: must be the name of the scenario's cluster, "CONTOSO-FC1", is "OTHER"
simulate contoso-fc1.json --set policy.exclude=CONTOSO-N1,CONTOSO-N2,CONTOSO-N3,CONTOSO-N4 | 65 | caucus simulate: policy.exclude: leaves no node to update
simulate contoso-fc1.json --set policy.reason=$text | 65 | caucus simulate: policy.reason: must have at most 4096 bytes, has 5000
simulate contoso-fc1.json --set policy.pre_update_script=/x | 65 | caucus simulate: policy.pre_update_script: needs scripts.pre, which describes how the script behaves in the simulation
# ... that do not go together
simulate contoso-fc1.json --set policy.force_pause_no_drain=true --set policy.force_pause_and_drain=true | 65 | caucus simulate: policy.force_pause_and_drain: cannot be used with force_pause_no_drain: at most one force_pause option
simulate contoso-fc1.json --set policy.force_recovery=true --set policy.max_failed_nodes=1 | 65 | caucus simulate: policy.max_failed_nodes: cannot be used with force_recovery
# ... that this version does not do
simulate contoso-fc1.json --set policy.attempt_soft_reboot=true --set policy.reboot_mode=SoftReboot | 65 | caucus simulate: policy.attempt_soft_reboot: cannot be used with a reboot_mode other than OrchestratorDefault
simulate contoso-fc1.json --set policy.reboot_mode=PluginCustomReboot | 65 | caucus simulate: policy.reboot_mode: PluginCustomReboot needs a plug-in that restarts nodes itself; set plugins[].reboot for one of the run's plug-ins
simulate contoso-fc1.json --set policy.only_failed_of=/nowhere | 65 | caucus simulate: policy.only_failed_of: /nowhere/report.json: cannot be read: No such file or directory
simulate contoso-fc1.json --set policy.credential=me: | 65 | caucus simulate: policy.credential: must be USER or USER:KEYFILE, is "me:"
simulate contoso-fc1.json --set policy.suspend_node=true | 65 | caucus simulate: policy.suspend_node: applies only to real clusters; for a simulated node, set updating_suspended
simulate contoso-fc1.json --set policy.what_if=perhaps | 65 | caucus simulate: policy.what_if: must be true or false

# simulate: the run directory
simulate contoso-fc1.json --out "" | 64 | caucus simulate: --out: the value is empty
simulate contoso-fc1.json --out rundir | 65 | caucus simulate: {here}/rundir: is not empty; --force replaces the simulated run in it
simulate contoso-fc1.json --out holds-a-file | 65 | caucus simulate: {here}/holds-a-file: must be new, empty, or contain earlier results of simulate
simulate contoso-fc1.json --out holds-a-file --force | 65 | caucus simulate: {here}/holds-a-file: must be new, empty, or contain earlier results of simulate
simulate contoso-fc1.json --out . --force | 65 | caucus simulate: {here}: must be new, empty, or contain earlier results of simulate
simulate contoso-fc1.json --out empty.json | 65 | caucus simulate: {here}/empty.json: must be an empty directory, or not exist: Not a directory
simulate contoso-fc1.json --out empty.json --force | 65 | caucus simulate: {here}/empty.json: must be an empty directory, or not exist: Not a directory
simulate contoso-fc1.json --out missing/new | 65 | caucus simulate: missing/new: a run directory cannot be created there: No such file or directory
simulate contoso-fc1.json --out empty.json/new | 65 | caucus simulate: empty.json/new: must be an empty directory, or not exist: Not a directory
simulate broken.json --out rundir --force | 65 | caucus simulate: broken.json: line 2, column 1: expected a key in quotes, found the end
simulate contoso-fc1.json --set policy.force=maybe --out new | 65 | caucus simulate: policy.force: must be true or false
simulate contoso-fc1.json --seed x --out new | 64 | caucus simulate: --seed: must be a whole number, 0..18446744073709551615, is x

# scenario
scenario | 64 | +usage
scenario nonsense contoso-fc1.json | 64 | caucus scenario: nonsense: must be list, new, check, expand, schema or test
scenario check | 64 | caucus scenario: check: FILE is missing; see `caucus scenario --help`
scenario test --engine heap | 64 | caucus scenario: test: FILE is missing; see `caucus scenario --help`
scenario test --engine | 64 | caucus scenario: --engine: expected a value
scenario test --engine fast contoso-fc1.json | 64 | caucus scenario: --engine: must be simgrid, heap or both, is fast
scenario check --engine heap contoso-fc1.json | 64 | caucus scenario: --engine: no such option; see `caucus scenario --help`
scenario expand contoso-fc1.json two-nodes-plain.json | 64 | caucus scenario: expand: only one file can be given
scenario check missing.json | 65 | caucus scenario: missing.json: No such file or directory
scenario expand broken.json | 65 | caucus scenario: broken.json: line 2, column 1: expected a key in quotes, found the end
scenario test ./empty | 65 | caucus scenario: ./empty: Is a directory

# replay
replay | 64 | caucus replay: DIR is missing; see `caucus replay --help`
replay rundir rundir | 64 | caucus replay: rundir: unexpected argument; the run directory is rundir
replay missing | 65 | caucus replay: missing: not a run directory: it has no journal.ndjson
replay empty | 65 | caucus replay: empty: not a run directory: it has no journal.ndjson
replay empty.json | 65 | caucus replay: empty.json: not a run directory: it has no journal.ndjson
replay holds-a-file | 65 | caucus replay: holds-a-file: not a run directory: it has no journal.ndjson

# policy, man, and the front itself
nonsense | 64 | caucus: nonsense: no such command; `caucus help` lists them
simluate x.json | 64 | caucus: simluate: no such command; did you mean simulate?
--nonsense | 64 | caucus: --nonsense: no such command; `caucus help` lists them
policy | 64 | +usage
policy nonsense | 64 | caucus policy: nonsense: must be explain or set
policy explain force confirm | 64 | caucus policy: confirm: unexpected argument; the option is force
policy explain max_failed_node | 64 | caucus policy: max_failed_node: no such option; `caucus help options` lists them; did you mean max_failed_nodes?
policy explain nonsense | 64 | caucus policy: nonsense: no such option; `caucus help options` lists them
policy set | 64 | caucus policy: set: FILE is missing; expected: caucus policy set FILE NAME=VALUE...
policy set force=true | 64 | caucus policy: set: FILE is missing; expected: caucus policy set FILE NAME=VALUE...
policy set new.json | 64 | caucus policy: set: nothing to set in new.json; expected NAME=VALUE
policy set new.json force | 64 | caucus policy: force: expected NAME=VALUE
policy set new.json max_failed_node=1 | 64 | caucus policy: max_failed_node: no such option; `caucus help options` lists them; did you mean max_failed_nodes?
policy set new.json nonsense=1 | 64 | caucus policy: nonsense: no such option; `caucus help options` lists them
policy set new.json max_retries_per_node=65 | 65 | caucus policy: max_retries_per_node: must be 0..64, is 65
policy set new.json node_order=b1,b2,b1 | 65 | caucus policy: node_order: "b1" is given twice
policy set new.json exclude=b1,b1 | 65 | caucus policy: exclude: "b1" is given twice
policy set broken.json force=true | 65 | caucus policy: broken.json: line 2, column 1: expected a key in quotes, found the end
policy set missing/new.json force=true | 65 | caucus policy: missing/new.json: cannot be written: No such file or directory
policy set empty force=true | 65 | caucus policy: empty: Is a directory
policy validate | 64 | caucus policy: --on: a scenario must be given
policy validate --on | 64 | caucus policy: --on: expected a value
policy validate --on contoso-fc1.json --fast 1 | 64 | caucus policy: --fast: no such option; see `caucus policy validate --help`
policy validate a.json b.json --on contoso-fc1.json | 64 | caucus policy: b.json: only one profile can be given
policy validate --on contoso-fc1.json --runs 0 | 64 | caucus policy: --runs: must be a whole number, 1..10000000, is 0
policy validate --on contoso-fc1.json --jobs many | 64 | caucus policy: --jobs: must be a whole number, 1..1024, is many
policy validate --on contoso-fc1.json --seed -1 | 64 | caucus policy: --seed: must be a whole number, 0..18446744073709551615, is -1
policy validate --on contoso-fc1.json --format csv | 64 | caucus policy: --format: must be text or json, is csv
policy validate --on contoso-fc1.json --require quorum_lost | 64 | caucus policy: --require 'quorum_lost': must be P(EVENT)<X, like 'P(quorum_lost)<1e-4'; `caucus verify` checks worst cases
policy validate --on contoso-fc1.json --require "P(nonsense)<1%" | 64 | caucus policy: --require 'P(nonsense)<1%': "nonsense" is not an outcome that P() can count; expected one of failed, partially_failed, canceled, refused, node_failed, quorum_lost, left_suspended, not_ended, longer:TIME, down:SERVICE>TIME
policy validate --on contoso-fc1.json --require "P(failed)<0" | 64 | caucus policy: --require 'P(failed)<0': X must be at least 1e-6 and less than 1, like 0.05 or 5%
policy validate --on contoso-fc1.json --require "P(longer:soon)<1%" | 64 | caucus policy: --require 'P(longer:soon)<1%': "soon" must be a duration with a unit, like 2m or 90s
policy validate --on contoso-fc1.json --engine fast | 64 | caucus policy: --engine: must be heap or simgrid, is fast
policy validate --on missing.json | 65 | caucus policy: missing.json: No such file or directory
policy validate missing.json --on contoso-fc1.json | 65 | caucus policy: missing.json: No such file or directory
policy validate broken.json --on contoso-fc1.json | 65 | caucus policy: broken.json: line 2, column 1: expected a key in quotes, found the end
simulate contoso-fc1.json --decider kured --set policy.force=true | 64 | caucus simulate: --decider: kured ignores profiles and options; its own settings are given as NAME:SETTING=VALUE
policy rare | 64 | caucus policy: --on: a scenario must be given
policy rare --on contoso-fc1.json | 64 | caucus policy: --require: must be given exactly once
policy rare --on contoso-fc1.json --require "P(failed)<1e-3" --require "P(failed)<1e-4" | 64 | caucus policy: --require: must be given exactly once
policy rare --on contoso-fc1.json --require failed | 64 | caucus policy: --require 'failed': must be P(EVENT)<X, like 'P(quorum_lost)<1e-4'; `caucus verify` checks worst cases
policy rare --on contoso-fc1.json --half-width 0.1% | 64 | caucus policy: --half-width: must be at least 1% and less than 100%, like 20%
policy rare --on contoso-fc1.json --half-width wide | 64 | caucus policy: --half-width: must be at least 1% and less than 100%, like 20%
policy rare --on contoso-fc1.json --levels crashes | 64 | caucus policy: --levels: must be votes or failures, is crashes
policy rare --on contoso-fc1.json --roots 1 | 64 | caucus policy: --roots: must be a whole number, 2..10000000, is 1
policy rare --on contoso-fc1.json --jobs 2000 | 64 | caucus policy: --jobs: must be a whole number, 1..1024, is 2000
policy rare --on contoso-fc1.json --seed x | 64 | caucus policy: --seed: must be a whole number, 0..18446744073709551615, is x
policy rare --on contoso-fc1.json --format csv | 64 | caucus policy: --format: must be text or json, is csv
policy rare --on contoso-fc1.json --require "P(down>1m)<1%" | 64 | caucus policy: --require: this method cannot estimate downtime; use `caucus forecast --require`
policy rare a.json b.json --on contoso-fc1.json | 64 | caucus policy: b.json: only one profile can be given
policy rare --on missing.json --require "P(failed)<1%" | 65 | caucus policy: missing.json: No such file or directory
policy rare missing.json --on contoso-fc1.json --require "P(failed)<1%" | 65 | caucus policy: missing.json: No such file or directory
simulate contoso-fc1.json --profile broken.json | 65 | caucus simulate: broken.json: line 2, column 1: expected a key in quotes, found the end
simulate contoso-fc1.json --run x | 64 | caucus simulate: --run: must be a whole number, 0..18446744073709551615, is x
man nonsense | 64 | caucus man: nonsense: unexpected argument; only options are allowed
"" | 64 | caucus: : no such command; `caucus help` lists them
END

row "simulate contoso-fc1.json --out $long" 65 \
    "caucus simulate: $long: must be an empty directory, or not exist: File name too long"
row "" 64 +usage
if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    row "simulate contoso-fc1.json --context-factory fast --out new" 65 \
        "caucus simulate: SimGrid: the context factory must be raw, boost, ucontext or thread"
else
    row "simulate contoso-fc1.json --engine simgrid --out new" 65 \
        "caucus simulate: engine: this program was built without simgrid"
    row "scenario test --engine simgrid contoso-fc1.json" 65 \
        "caucus scenario: engine: this program was built without simgrid"
fi

# Each wrong scenario that the reader's own test knows, as a file of a user.
sentence=
while IFS= read -r line; do
    case $line in
    '' | '#'*) continue ;;
    '> '* | '~ '*)
        sentence=${line#[~>] }
        continue
        ;;
    '+ '*) line="{\"caucus\": 1, \"cluster\": {\"name\": \"c\"}, \"nodes\": 3, ${line#+ }}" ;;
    esac
    printf '%s' "$line" >"$tmp/wrong.json"
    row "scenario expand ../wrong.json" 65 "caucus scenario: ../wrong.json: $sentence"
done <"$wrong_scenarios"

# report is a program of its own; where it is not, the front says so.
row "report rundir" 70 \
    "caucus report: the program caucus-report is missing; install it in the same directory as caucus: No such file or directory"
if [ -x "$(dirname "$CAUCUS")/caucus-report" ]; then
    program=$CAUCUS
    row "report" 64 "caucus report: a run directory must be specified"
    row "report rundir rundir" 64 "caucus report: rundir: unexpected argument; the run directory is rundir"
    row "report rundir --format pdf" 64 "caucus report: --format: must be html, text, json, csv or junit, is pdf"
    row "report rundir --format" 64 "caucus report: --format: expected a value"
    row "report rundir --table nodes" 64 "caucus report: --table: requires --format csv"
    row "report rundir --format csv --table node" 64 \
        "caucus report: --table: must be nodes, run, states, updates, errors, events, votes, roles, services or outages"
    row "report rundir --dictionary" 64 "caucus report: --dictionary: cannot be combined with other arguments"
    row "report rundir --colour" 64 "caucus report: --colour: no such option; see \`caucus report --help\`"
    row "report missing --format csv" 65 "caucus report: missing: expected the directory of a run, which contains records.ndjson"
    row "report missing" 65 "caucus report: missing: expected the directory of a run, which contains records.ndjson"
    row "report /dev/null" 65 "caucus report: /dev/null: expected the directory of a run, which contains records.ndjson"
    row "report empty" 65 "caucus report: empty: expected the directory of a run, which contains records.ndjson"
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
# refused SENTENCE WORDS...: what he is told.
refused() {
    refused_with=$1
    shift
    code=0
    # shellcheck disable=SC2086
    $nobody timeout 60 "$plain" "$@" >"$tmp/stdout" 2>"$tmp/stderr" || code=$?
    judge "$* without permission" 65 "$refused_with"
}
if [ -n "$nobody" ]; then
    chmod 555 .
    refused "caucus simulate: new: a run directory cannot be created there: Permission denied" \
        simulate contoso-fc1.json --out new
    refused "caucus campaign: new: a run directory cannot be created there: Permission denied" \
        campaign plan.json --out new
    refused "caucus tune: --out new: Permission denied" tune contoso-fc1.json --out new
    chmod 755 .
    # Before the search, which would take hours.
    refused "caucus tune: --out bare: Permission denied" \
        tune contoso-fc1.json --out bare --runs 1000000 --held-out 10000000
    install -m 000 broken.json ../closed.json # not here, where what is left behind is looked for
    refused "caucus simulate: ../closed.json: Permission denied" simulate ../closed.json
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
    judge "$arguments, on a full disk" 70 "caucus: standard output: cannot write everything"
done

need 100 "wrong inputs" "$rows"
finish "$rows wrong inputs, $checks checks"
