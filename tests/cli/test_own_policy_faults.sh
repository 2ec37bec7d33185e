#!/bin/sh
# A faulty program gets a clear error, stored runs are kept, and no process stays behind.
. tests/golden/rig.sh
cp tests/cli/programs/scripted.py "$tmp"
cd "$tmp"
without_pictures
CAUCUS=$plain
export PIDS="$tmp/pids"
mask_wording 's/(Last message: .{40}).*( Reply:)/\1...\2/'
mask_wording 's/x{20,}/xxx/'

cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "three"}, "nodes": 3, "seed": 42, "updates": [{"id": "kernel", "restart": true}]}
END

# eventually COMMAND...: waits up to ten minutes for the command to succeed.
eventually() {
    for _ in $(seq 6000); do
        ! "$@" || return 0
        sleep 0.1
    done
    return 1
}
has_started() {
    [ -e pids ] && [ "$(wc -l <pids)" -ge "$1" ]
}
all_are_gone() {
    while read -r pid; do
        ! kill -0 "$pid" 2>/dev/null || return 1
    done <pids
}
# expect_cleanup WHAT: the processes in the file pids must end.
expect_cleanup() {
    want "$1: no process stays behind" eventually all_are_gone
    rm pids
}
# expect_fault FAULT FACT: simulates a run with that fault of scripted.py.
expect_fault() {
    expect_refusal 65 "seed 42, run 0: .*$2.* Last message: {.* Reply: " \
        simulate three.json --out run --decider "program:command=scripted.py,reply_timeout=1h,parameter=$1"
    want "$1: nothing is saved" [ ! -e run ]
    expect_cleanup "$1"
}

expect_fault exit 'code 3'
expect_fault crash 'signal 9'
expect_fault flood MiB
expect_fault 'hello' 'not a JSON object'
expect_fault '[]' 'not a JSON object'
expect_fault '{}|{}' 'more than one line'
expect_fault '{}' '"protocol": 1'
expect_fault '{"protocol": 2}' '"protocol" must'
expect_fault '{"protocol": 1, "begin": ["node9"]}' 'not exist: "node9"'
expect_fault '{"protocol": 1, "hold": ["node9"]}' 'not exist: "node9"'
expect_fault '{"protocol": 1, "begin": ["node1"]}' 'not pending'
expect_fault '{"protocol": 1, "begin": "node1"}' '"begin" must'
expect_fault '{"protocol": 1, "start": []}' '"start" is none'
expect_fault '{"protocol": 1, "ask_after": 0}' '"ask_after" must'
expect_fault '{"protocol": 1, "stop": true}' '"stop" must'
expect_fault '{"protocol": 1, "watch": ["all"]}' '"watch" must'
expect_fault '{"protocol": 1, "retry_after": 5}' 'no failure'

# This program never replies, so a slow machine changes nothing.
: >pids
expect_refusal 65 'seed 42, run 0: .*reply_timeout' \
    simulate three.json --decider program:command=scripted.py,parameter=hang,reply_timeout=2s
expect_cleanup 'a hang'

# ---- a file that cannot run

expect_refusal 64 settings.command simulate three.json --decider program
expect_refusal 65 ./true simulate three.json --decider program:command=true # PATH is not searched
echo 'print()' >plain.py
expect_refusal 65 chmod simulate three.json --decider program:command=plain.py
chmod +x plain.py
expect_refusal 65 '#!' simulate three.json --decider program:command=plain.py

# ---- campaigns

# write_plan FAULT ENGINE
write_plan() {
    jq -n --arg fault "$1" --arg engine "$2" '{campaign: 1, scenario: "three.json", seed: 5, runs: 6, engine: $engine,
        policies: [{name: "mine", decider: "program",
                    settings: {command: "scripted.py", parameter: $fault, reply_timeout: "1h"}}]}' >plan.json
    rm -rf study
}
engines=heap
[ "$CAUCUS_WITH_SIMGRID" = 0 ] || engines="heap simgrid"
for engine in $engines; do
    write_plan exit "$engine"
    export FAULTY_FROM=4
    ends 65 campaign plan.json --allow-programs --jobs 1 --out study
    expect_match err 'cell 0, seed 5, run 4: .*code 3.* Last message: {.* Reply: '
    expect_cleanup "a campaign on $engine"
    export FAULTY_FROM=6
    ends 0 campaign plan.json --allow-programs --jobs 1 --out study
    expect_match out '^6 runs .* 2 of them new'
    expect_cleanup "a finished campaign on $engine"
    unset FAULTY_FROM

    for signal in INT TERM KILL; do
        write_plan hang "$engine"
        # A shell would start a background job with SIGINT ignored.
        env --default-signal=INT "$CAUCUS" campaign plan.json --allow-programs --jobs 1 --out study 2>err &
        want "the program starts its children" eventually has_started 3
        kill -s "$signal" $!
        wait $! 2>/dev/null || true
        expect_cleanup "SIG$signal to a campaign on $engine"
    done
done

# As Ctrl-C and a job scheduler do, signal the whole process group.
for signal in INT KILL; do
    setsid env --default-signal=INT "$CAUCUS" simulate three.json \
        --decider program:command=scripted.py,parameter=hang,reply_timeout=1h 2>err &
    want "the program starts its children" eventually has_started 3
    kill -s "$signal" -- -$!
    wait $! 2>/dev/null || true
    expect_cleanup "SIG$signal to the group of a simulation"
done

finish "faulty programs are reported, and leave nothing behind"
