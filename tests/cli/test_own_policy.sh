#!/bin/sh
# The decider `program`: its results, what it is told, and when a campaign may start it.
# cli.own_policy_faults covers faulty programs.
. tests/golden/rig.sh
top=$PWD
programs=$top/tests/cli/programs
examples=$top/scenarios/campaigns
cd "$tmp"
without_pictures
complete=$CAUCUS
CAUCUS=$plain
export PIDS="$tmp/pids"

# column FILE POLICY NAME: prints that column of the policy's rows.
column() {
    awk -F, -v policy="$2" -v name="$3" \
        'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } $2 == policy { print $at }' "$1"
}
# rows FILE POLICY: prints the policy's rows without cell, policy and digest.
rows() {
    awk -F, -v policy="$2" 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "digest") at = i }
        $2 == policy { $1 = $2 = $at = ""; print }' "$1"
}
# starts: prints how many programs were started since the last call.
starts() {
    touch pids && wc -l <pids && rm pids
}

# ---- an imitation of the Ansible loop; only the digest differs, because it hashes the decider's memory

"$top/tests/cli/programs/generate_plans.py" 20
for i in $(seq 20); do
    ends 0 campaign "plan$i.json" --allow-programs --shard 1/1 --jobs 1 --out "ansible$i"
    rows "ansible$i/results.csv" built-in >expected
    rows "ansible$i/results.csv" imitation >actual
    need 10 runs "$(wc -l <expected)"
    want "cluster $i: the imitation has the same results" cmp expected actual
    column "ansible$i/results.csv" imitation outcome >>outcomes
done
need 3 "different outcomes" "$(sort -u outcomes | wc -l)"

# A coordinator that dies within a turn and resumes from its journal must not confuse the program.
cat >resumed.json <<'END'
{"caucus": 1, "cluster": {"name": "six"}, "nodes": 6, "updates": [{"id": "kernel", "restart": true}],
 "coordinators": [{"name": "first"},
                  {"name": "second", "resumes": "first", "when": {"node": "node3", "state": "Restarting", "after": "20s"}}],
 "faults": [{"kind": "coordinator_death", "coordinator": "first", "when": {"node": "node4", "state": "Restarting"},
             "part": "sync"}]}
END
ends 0 simulate resumed.json --engine heap --format json --decider ansible:serial=2
mv out expected
ends 0 simulate resumed.json --engine heap --format json \
    --decider "program:command=$programs/ansible_loop.py,drain_first=1,parameter=2 100 5 0,reply_timeout=1h"
want "the resumed imitation has the same records" cmp expected out

# ---- the example: equal bytes with any --jobs, and in parts

want "the example has at most 30 lines" [ "$(wc -l <"$examples/own-policy.py")" -le 30 ]
sed -n '/cat >policy.py/,/^    END/p' "$top/core/manual/OWN-POLICY.md" | sed '1d; $d; s/^    //' >printed.py
want "the manual prints the example" cmp printed.py "$examples/own-policy.py"
cp -r "$examples/own-policy" "$examples/own-policy.py" .
jq '.runs = 70 | .factors[0].values = [0.01, 0.3] | .policies[1].settings.reply_timeout = "1h"' \
    "$examples/own-policy.json" >example.json
ends 0 campaign example.json --allow-programs --jobs 1 --out one
ends 0 campaign example.json --allow-programs --jobs 3 --out three
want "any --jobs gives equal bytes" cmp one/results.csv three/results.csv
for harm in violations writes_lost; do
    want "the example has no $harm" [ "$(column one/results.csv least-loaded "$harm" | sort -u)" = 0 ]
done
ends 0 campaign example.json --allow-programs --shard 1/2 --out part1
ends 0 campaign example.json --allow-programs --shard 2/2 --out part2
expect_refusal 64 --allow-programs campaign merge merged part1 part2
ends 0 campaign merge merged part1 part2 --allow-programs
want "parts give equal bytes" cmp one/results.csv merged/results.csv

# ---- what a program is told

batches="program:command=$programs/scripted.py,reply_timeout=1h,parameter"
jq '.updates[0].failure = 0 | .roles[0].catch_up = "20m"' own-policy/cluster.json >lagging.json
MESSAGES=$tmp/messages "$CAUCUS" simulate lagging.json --seed 7 --run 2 --decider "$batches=1" >out 2>err
expect_json messages -s '.[0] | .start == {protocol: 1, seed: "7/2", parameter: "1"} and (.nodes | length) == 12 and
    .votes == {quorate: true, total: 12, needed: 7, expected: 12} and .nodes.b1.site == "rack-b" and
    .nodes.b1.roles == 1 and .nodes.b1.storage_ok and
    .services.web.instances == [{node: "a2", primary: false, in_sync: null}] and
    .services.db == {configured: 2, up: true, instances: [{node: "a1", primary: true, in_sync: true},
                                                          {node: "b1", primary: false, in_sync: true}]}'
expect_json messages -s 'any(.[].services.db.instances[]?; .in_sync == false) and all(.[1:][]; .start == null)'

# A replica that nothing measures is behind in the simulation, but no coordinator can know that.
jq '.roles[0, 1] += {probed: false, unmeasured: true}' lagging.json >unmeasured.json
MESSAGES=$tmp/unmeasured "$CAUCUS" simulate unmeasured.json --decider "$batches=1" >out 2>err
expect_json unmeasured -s '[.[].services.db.instances[]? | select(.primary | not) | .in_sync] | unique == [null]'

# ---- the other replies

cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "three"}, "nodes": 3, "updates": [{"id": "kernel", "restart": true}]}
END
cat >replies.sh <<'END'
#!/bin/sh
# Answers with the lines of $REPLIES, and then with {}.
while read -r message; do
    echo "$message" >>"$REPLIES.messages"
    read -r reply <&3 || reply={}
    echo "$reply"
done 3<"$REPLIES"
END
chmod +x replies.sh
# replay CODE SCENARIO REPLY...: leaves the messages in replies.messages.
replay() {
    replay_code=$1 replay_scenario=$2
    shift 2
    printf '%s\n' "$@" >replies
    rm -f replies.messages
    export REPLIES="$tmp/replies"
    ends "$replay_code" simulate "$replay_scenario" --decider program:command=replies.sh,reply_timeout=1h
}
replay 3 three.json '{"protocol": 1, "ask_after": 90}' '{"stop": "canceled"}'
expect_json replies.messages -s 'length == 2 and (.[1].time - .[0].time | round) == 90'
replay 3 three.json '{"protocol": 1}' # give_up ends it
jq '.updates[0].failure = 1' three.json >failing.json
replay 1 failing.json '{"protocol": 1, "begin": ["node1"]}' '{"retry_after": 600}' '{"ignore_failure": true}' \
    '{"stop": "failed"}'
expect_json replies.messages -s '.[1].failure == {node: "node1", step: "install", reason: "UpdateFailed"} and
    .[2].failure == .[1].failure and .[2].time > .[1].time + 600 and .[3].nodes.node1.state == "failed"'
expect_no_match out 'out of service'
replay 3 three.json '{"protocol": 1, "begin": ["node1"], "watch": ["cluster"]}' '{"stop": "canceled"}'
expect_json replies.messages -s '.[1].nodes.node1 | .standby and .state == "updating"'

# ---- an unsafe policy is no error, and its report names the harm

cp "$programs/scripted.py" "my policy, v2.py"
ends 0 simulate three.json --decider "program:command=my policy, v2.py,parameter=2,reply_timeout=1h" --out single
expect_wording err 'violated an invariant'
expect_match single/report.json QuorumLost
(cd / && sh "$tmp/single/cmd.sh" --out "$tmp/again" >/dev/null 2>&1) || fail "cmd.sh must work from any directory"
want "cmd.sh repeats the run" cmp single/records.ndjson again/records.ndjson

cat >unsafe.json <<'END'
{"campaign": 1, "scenario": "three.json", "runs": 100, "policies": [{"name": "caucus"},
 {"name": "pairs", "decider": "program", "settings": {"command": "my policy, v2.py", "parameter": 2, "reply_timeout": "1h"}}]}
END

# A promise of determinism is tested.
cat >promising.py <<'END'
#!/usr/bin/env python3
import json, os, sys
for line in sys.stdin:
    message, reply = json.loads(line), {}
    if "start" in message:
        nodes, reply = message["nodes"], {"protocol": 1, "deterministic": True}
        width = 1 + (int(message["start"]["seed"][-1]) % 2 if "RANDOM_WIDTH" in os.environ else 0)
    nodes.update(message["nodes"])
    if all(node["state"] != "updating" for node in nodes.values()):
        reply["begin"] = [name for name, node in nodes.items() if node["state"] == "pending"][:width]
    print(json.dumps(reply), flush=True)
END
chmod +x promising.py
jq '.policies = [{name: "mine", decider: "program", settings: {command: "promising.py"}}]' unsafe.json >promising.json
ends 0 campaign promising.json --allow-programs --shard 1/1 --out kept
export RANDOM_WIDTH=1
expect_refusal 65 deterministic campaign promising.json --allow-programs --shard 1/1 --out broken
unset RANDOM_WIDTH

starts >/dev/null
ends 0 campaign unsafe.json --allow-programs --jobs 1 --shard 1/1 --out unsafe
want "one process serves all runs" [ "$(starts)" = 1 ]
want "each run loses quorum" [ "$(column unsafe/results.csv pairs quorum_losses | grep -c '^[1-9]')" = 100 ]
ends 0 campaign unsafe.json --allow-programs --out unsafe
if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    jq '.engine = "simgrid" | .runs = 3' unsafe.json >simgrid.json
    starts >/dev/null
    ends 0 campaign simgrid.json --allow-programs --jobs 1 --shard 1/1 --out simgrid
    want "one process serves all runs on SimGrid" [ "$(starts)" = 1 ]
fi

# ---- nothing starts a program by surprise

starts >/dev/null
"$complete" campaign report unsafe >out
expect_wording out 'pairs has a safety violation.*(.*quorum'
ends 0 campaign check unsafe.json
ends 0 campaign cell unsafe 1
expect_refusal 64 --allow-programs campaign unsafe.json --out refused
want "a refused campaign leaves no directory" [ ! -e refused ]
ends 64 campaign unsafe.json --out unsafe
ends 64 campaign repeat unsafe 1 0 --out run
ends 64 campaign verify unsafe
ends 0 campaign repeat unsafe 0 0 --out run
! sh unsafe/cmd.sh --out refused 2>err || fail "a campaign's cmd.sh must not allow programs"
expect_refusal 64 'cannot use a program' verify three.json --decider "$batches=1"
for command in forecast tune 'policy validate'; do
    # shellcheck disable=SC2086 # one or two words
    ends 64 $command three.json "--decider=$batches=1"
    expect_match err 'cannot use a program'
done
want "no program was started" [ "$(starts)" = 0 ]
ends 0 campaign verify unsafe --allow-programs
ends 0 campaign repeat unsafe 1 0 --out run --force --allow-programs

# ---- stored results are reused only for the same program

ends 0 campaign unsafe.json --allow-programs --out unsafe
expect_match out ' 0 of them new'
echo '# edited' >>"my policy, v2.py"
expect_refusal 65 'program has changed' campaign unsafe.json --allow-programs --out unsafe
echo '# edited' >>"unsafe/inputs/program-pairs/my policy, v2.py"
ends 0 campaign unsafe.json --allow-programs --out unsafe
expect_match out ' 200 of them new'
want "the earlier runs are kept" [ -s unsafe/earlier/results.csv ]

jq '.factors = [{name: "file", path: "settings.command", values: ["a", "b"]}]' unsafe.json >factor.json
expect_refusal 65 'vary the command' campaign check factor.json

finish "a program decides as it should, and only where it is allowed"
