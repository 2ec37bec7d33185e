#!/bin/sh
# After a planned run has stopped, the advice keeps the plan, or makes a new one. `status` is short then, and
# between two windows it says when the run continues.
. tests/cli/paper_plan.sh
. tests/cli/paper_role.sh
. tests/cli/terminal.sh
mkdir "$tmp/bin" # without pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus

caucus() {
    "$CAUCUS" "$@" --force
}

# hold_at_n1 ARGUMENT...: starts a run, whose first installation lasts until $tmp/go exists.
hold_at_n1() {
    echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    coordinate "$@" --force
    await grep -qx n1 "$paper/updated"
}

echo "a stop, and then a newer package"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
make_plan 0 --node-order n1,n2 --runs 10 --jobs 1
hold_at_n1 --plan "$plan"
kill -TERM "$coordinator"
await sh -c "'$CAUCUS' status root@n1 --format json | jq -e .Stopping >/dev/null"
touch "$tmp/go"
exits 3
has_logged "^Next .*caucus continue root@n1"
echo 'lib 5' >>"$paper/repo"
converse 0 decline 'status root@n1'
want "status must be short: $(cat "$seen")" [ "$(wc -l <"$seen")" -le 12 ]
want "it must have one step: $(cat "$seen")" [ "$(grep -c '^Next' "$seen")" = 1 ]
expect_match "$seen" '^Pending .*n2'
expect_no_match "$seen" -E 'suspect|^Node '
converse 0 decline 'status root@n1 --details'
expect_match "$seen" '^Node '
ends 0 status root@n1
# shellcheck disable=SC2016 # backquotes of the text
command=$(sed -n 's/^Next  *`\([^`]*\)`.*/\1/p' "$tmp/out")
want "the advice must work: $(cat "$tmp/out")" eval "${command:-false}"
all_have app=2

echo "a planned update breaks a service: the run after a repair keeps the plan, and a move cannot"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
move_web n2
make_plan 0 --canary 1 --canary-soak 1ms --runs 10 --jobs 1
digest=$(jq -r '.Digest[:16]' "$plan/plan.json")
fails_to_start web n2
coordinate --plan "$plan" --force
exits 1
ends 0 status root@n1
grep -h '^Next .*caucus \(run\|continue\|plan\)' "$tmp/log" "$tmp/out" >"$tmp/steps"
"$CAUCUS" check root@n1 --format json | jq -r '.Findings[].Message | select(test("Next: "))' >>"$tmp/steps"
need 3 "steps with a run" "$(wc -l <"$tmp/steps")"
expect_no_match "$tmp/steps" -v -e "caucus continue" -e "caucus plan .*the plan $digest"

echo "the advice of a recovery keeps the plan too"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
make_plan 0 --node-order n1,n2 --runs 10 --jobs 1
hold_at_n1 --plan "$plan"
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
ends 0 recover root@n1 --force
expect_match "$tmp/out" '^Next .*caucus continue root@n1'
echo 'lib 5' >>"$paper/repo"
ends 0 continue root@n1 --force
all_have app=2

echo "between two windows"
cluster_with_repo 2
hold_at_n1 root@n1 --no-forecast --cau-plugin-name repo --node-order n1,n2
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
# In three days, and not adjacent to the daily window. Tokyo is nine hours ahead.
opens=$(date -u -d '+87 hours' '+%F %H:00')
closes=$(date -u -d "$opens UTC +6 hours" +%H:00)
start_repo --take-over --no-wait --turn-time 3h --window "$opens-$closes Asia/Tokyo" --window "$(hours -1 1)"
exits 5
ends 0 status root@n1
expect_match "$tmp/out" "^Continues .*$opens JST"
expect_match "$tmp/out" '^Next .*in that window.*caucus continue root@n1'
ends 0 status root@n1 --format json
is .ContinuesAt "\"$(date -u -d "$opens +0900" +%FT%T.000Z)\""
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --cau-plugin-name repo
role show
expect_match "$tmp/out" "^Continues .*$opens JST"

finish "$checks checks"
