#!/bin/sh
# On a terminal, a run ends with one screen. A pipe and --details keep the long summary.
# shellcheck disable=SC2016 # backquotes of the text
. tests/cli/paper_packages.sh
unset COLUMNS
seen=$tmp/seen

on_terminal() {
    SHELL=/bin/sh TERM=dumb script -qec "stty cols 80 rows 24; '$CAUCUS' $1 2>/dev/null" /dev/null </dev/null | tr -d '\r' >"$seen"
}
# Records the screen's account, so that a sentence that does not belong there is noticed too.
account_wording() {
    unwrap "$seen" >"$tmp/account"
    expect_wording "$tmp/account" '^- '
}
# The last row is for the prompt. What the screen suggests must be accepted.
fits() {
    on_terminal "simulate $1 --engine ${2:-heap}"
    expect_match "$seen" '^How things stand$'
    expect_no_match "$seen" -iE '.{81}|CLUSTER`|console'
    want "$1 has too many rows: $(cat "$seen")" [ "$(wc -l <"$seen")" -le 23 ]
    expect_match "$seen" '^- try '
    sed -n 's/^- try `\([^`]*\)`.*/\1/p' "$seen" >"$tmp/flags"
    while read -r flags; do
        code=0
        sh -c "'$CAUCUS' simulate $1 --engine ${2:-heap} $flags" >/dev/null 2>"$tmp/refusal" || code=$?
        want "$1 $flags: $(tail -n 1 "$tmp/refusal")" [ "$code" -le 5 ]
    done <"$tmp/flags"
}

engine=simgrid
[ "${CAUCUS_WITH_SIMGRID:-1}" != 0 ] || engine=heap
for example in scenarios/*.json; do
    fits "$example" $engine
done

for size in 4:8m 48:40m 48:3h 12:40m; do
    "$CAUCUS" scenario new --nodes "${size%:*}" --sites 2 --witness --database >"$tmp/metro.json"
    loss="$tmp/metro.json --fault site_power:site=west,at=${size#*:}"
    fits "$loss"
    expect_match "$seen" "^- simulated: .*west.* ${size#*:}$"
    expect_match "$seen" '^- site west: down'
    account_wording
    expect_no_match "$seen" -iE 'suspect|left out|leaves out|fenced'
done
expect_match "$seen" '^- west6: .*standby'

for long in --details '| cat'; do
    on_terminal "simulate $loss --engine heap $long"
    expect_wording "$seen" '^Simulated .*west'
    expect_match "$seen" '^Cause  '
    expect_wording "$seen" '^east1  *Canceled '
    expect_wording "$seen" '^west1  *Canceled '
    expect_no_match "$seen" -iE 'suspect|left out|leaves out'
done

fits "$loss,lasts=5m"
expect_wording "$seen" '^- simulated: .*40m.*5m'

fits 'scenarios/two-sites.json --stop-after 1m'
expect_no_match "$seen" -iE 'suspect'
fits 'scenarios/update-breaks-a-service.json'
expect_match "$seen" '^- simulated: .*nginx.*web'
expect_match "$seen" '^- node1: .*marked'
account_wording
sed '/^ *\/\//d' scenarios/update-breaks-a-service.json | jq '.updates[].restart = true' >"$tmp/restarts.json"
fits "$tmp/restarts.json --fault no_return:node=node1"
account_wording
fits 'scenarios/update-breaks-a-service.json --auto-rollback'
expect_wording "$seen" '^- node1: '
fits "$tmp/metro.json --fault update_breaks:service=web --auto-rollback"
account_wording

jq '.updates = [{id: "app", fate: "fails"}]' "$tmp/restarts.json" >"$tmp/fails.json"
fits "$tmp/fails.json"
account_wording
fits "$tmp/metro.json --fault storage_degraded:node=east1,lasts=30d --suspend-cluster-node-timeout-minutes 60 --max-failed-nodes 0"
account_wording
expect_no_match "$seen" -iE 'try .--max-failed-nodes'

fits scenarios/cases/deleted-clone-opens-the-gate.json
expect_no_match "$seen" -i 'no spare copy'
account_wording

# The live table shows what an administrator does to a finished node.
SHELL=/bin/sh TERM=xterm script -qec "stty cols 80 rows 24; '$CAUCUS' simulate scenarios/canary.json --engine heap --speed 1000000 \
    --fault standby:node=node2,at=50m" /dev/null </dev/null >"$seen" || :
expect_match "$seen" '^node2 .*Succeeded.*standby'

# A real run.
cluster_with_repo 2
cibadmin --create --scope constraints --xml-text "$(location web n1 1000)"
converge
echo 'app 2' >"$paper/repo"
fails_to_start web n1
on_terminal "run root@n1 --force --no-forecast --cau-plugin-name repo --node-order n1,n2 --out $tmp/real"
expect_wording "$seen" '^- .*app=2$'
expect_wording "$seen" '^- n2: '
expect_match "$seen" '`caucus continue root@n1`'
want "the cause is given once: $(cat "$seen")" [ "$(grep -c ServiceFailed "$seen")" = 1 ]
want "a real run has too many rows: $(cat "$seen")" [ "$(fold "$seen" | wc -l)" -le 23 ]
want "the page gets the marks" [ "$(jq -r '.Marks[0].Reason' "$tmp/real/context.json")" = ServiceFailed ]
finish "the last screen: $checks checks"
