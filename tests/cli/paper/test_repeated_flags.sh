#!/bin/sh
# Repeated flags: every list in the table of options accumulates, and no value is replaced without a note.
. tests/cli/paper.sh

notes() { expect_wording "$tmp/err" -e "note: $1"; }

# A note about a lost value quotes a value, or gives the number of a table.
lost='note: [a-z_-]*: .*\("\|table [0-9]\)'
no_note() { expect_no_match "$tmp/err" "$lost"; }

# Two valid values of a list option.
values_of() {
    case $1 in
    --window) first=Sat second=Sun ;;
    --gate) first=idle second=healthy ;;
    --notify) first=journal second=mail=ops ;;
    --cau-plugin-arguments) first=A=1 second=B=2 ;;
    --min-instances) first=a=2 second=b=majority ;;
    --cve) first=CVE-2026-1001 second=CVE-2026-1002 ;;
    *) first=a second=b ;;
    esac
}

"$CAUCUS" help options | sed -n 's/^  \(--[a-z-]*\) [^ ]*\.\.\. .*/\1/p' >"$tmp/lists"
need 11 "list options" "$(wc -l <"$tmp/lists")"
while read -r flag; do
    values_of "$flag"
    name=$(echo "${flag#--}" | tr - _)
    rm -f "$tmp/profile.json"
    ends 0 policy set "$tmp/profile.json" "$flag" "$first" "$name=$second"
    want "$flag must keep both values: $(cat "$tmp/out")" [ "$(jq ".$name | length" "$tmp/out")" = 2 ]
    no_note
    "$CAUCUS" run "$tmp/missing.json" --profile "$tmp/profile.json" "$flag" "$second" 2>"$tmp/err" || :
    notes "$name: \\(\"$first\"\\|table 1\\) .*profile"
    "$CAUCUS" run "$tmp/missing.json" --profile "$tmp/profile.json" "$flag" "$second" --set "$name=$first" 2>"$tmp/err" || :
    no_note
    ends 0 policy set "$tmp/profile.json" "$flag" "$second"
    notes "$name: .*profile"
done <"$tmp/lists"

# A real cluster.
cluster 3 "$(primitive web)"
start --exclude n1 --exclude n3 --exclude n1
wait "$coordinator" || fail "the run must succeed: $(cat "$tmp/log")"
want "only n2 may be updated: $(cat "$paper/updated")" [ "$(cut -d' ' -f1 "$paper/updated")" = n2 ]
ends 0 scan root@n1 --nodes n1 --nodes n3 --cau-plugin-name exec --cau-plugin-arguments Command=/bin/true
want "scan must ask both nodes: $(cat "$tmp/out")" [ "$(grep -c '^n[13]: 1 ' "$tmp/out")" = 2 ]
ends 64 scan root@n1 --cau-plugin-name exec --cau-plugin-arguments Command=/bin/true --cau-plugin-arguments Id=second
ends 64 check root@n1 --skip no-such-rule --skip available
want "check must see the first --skip" grep -q no-such-rule "$tmp/err"
ends 64 role add root@n1 --schedule 'Sat 22:00 UTC' --exclude n1 --exclude n2 --exclude n3
expect_wording "$tmp/err" 'exclude: ' # together, they leave no node

# Simulations.
scenario=$tmp/scenario.json
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "k"}], "policy": {"exclude": ["node3"]}}' >"$scenario"
for command in "simulate $scenario" "forecast $scenario" "tune $scenario --out $tmp/tuned" \
    "policy validate --on $scenario" "policy rare --on $scenario --require P(failed)<0.1"; do
    # shellcheck disable=SC2086 # several words
    ends 65 $command --exclude node1 --exclude node2 --set exclude=node3
    expect_wording "$tmp/err" 'exclude: '
    no_note
done
echo '{"exclude": ["node2"]}' >"$tmp/profile.json"
ends 0 simulate "$scenario" --engine heap --profile "$tmp/profile.json" --exclude node1
notes 'exclude: "node3" .*scenario'
notes 'exclude: "node2" .*profile'
ends 0 forecast "$scenario" --runs 10 --gate idle --gate none
notes 'gate: "idle" .*flag'
ends 65 simulate "$scenario" --node-order node1,node2 --node-order node1

# Single values: the last one counts.
ends 3 simulate "$scenario" --engine heap --stop-after 1h --set stop_after=1s --seed 1 --seed 2
notes 'stop_after: .*"1s"'
notes '--seed: .*"2".*"1"'
ends 0 simulate "$scenario" --engine heap --engine heap --stop-after 1h --stop-after 60 --set soak=1 --set canary=1
no_note
ends 0 status root@n1 --format text --format json
notes '--format: '
echo '{}' >"$tmp/empty.json"
ends 0 policy validate "$tmp/profile.json" --profile "$tmp/empty.json" --on "$scenario" --runs 10 --require 'P(failed)<0.9' \
    --require 'P(canceled)<0.9'
notes '--profile: '
want "--require is a list" [ "$(grep -c "$lost" "$tmp/err")" = 1 ]

finish "$(wc -l <"$tmp/lists") list options; $checks checks"
