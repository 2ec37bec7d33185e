#!/bin/sh
# `caucus continue` finishes the last run with its stored options, and never takes the lock from a live coordinator.
. tests/cli/paper_continue.sh

mask_wording 's/\b[0-9a-f]{8}\b/RUN/; s/[0-9]{4}-[0-9]{2}-[0-9]{2}/DATE/'

lock() {
    crm_attribute --name caucus-lock --query --quiet
}

coordinator_is() {
    ends 0 status root@n1 --format json
    expect_json "$tmp/out" ".Coordinator == \"$1\""
}

echo "without a run, and after one that has succeeded"
echo 'app 2' >"$paper/repo"
cluster_with_repo 3
ends 4 continue root@n1
start_repo
exits 0
echo 'tls 2' >>"$paper/repo"
ends 0 continue root@n1 --force --soak 1s
expect_wording "$tmp/out" 'nothing remains'
echo 'app 2' >"$paper/repo"

echo "a run that waits for its first window is known only to its machine"
start_repo --window "daily $(date -u -d '+5 hours' +%H:%M)-$(date -u -d '+8 hours' +%H:%M) UTC" --turn-time 1m
await grep -q caucus-waiting- "$paper/cib"
ends 0 continue root@n1
expect_wording "$tmp/out" 'on this machine'
CAUCUS_RUNS=$tmp/other ends 4 continue root@n1
ends 0 stop root@n1
exits 3

echo "a live coordinator keeps its lock, also for another account; a dead one's is taken, although a node has left"
cluster_with_repo 3
echo "[ \$1 != n2 ] || until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
start_repo --soak 1s
await grep -qx n2 "$paper/updated"
owner=$(lock | cut -c 1-60)
coordinator_is Alive
CAUCUS_RUNS=$tmp/other coordinator_is Alive
CAUCUS_RUNS=$tmp/other ends 0 continue root@n1 --force
ends 75 continue root@n1 --force --max-failed-nodes 2
want "the lock must keep its owner" [ "$(lock | cut -c 1-60)" = "$owner" ]
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
coordinator_is Dead
CAUCUS_RUNS=$tmp/other coordinator_is Dead
ends 0 status root@n1
expect_wording "$tmp/out" 'has died'
ends 64 continue root@n1
remove_node n3
echo 'app 3' >"$paper/repo"
ends 0 continue root@n1 --force
expect_wording "$tmp/err" 'options: .*soak'
have 'app=2,app=2'
updated 'n1 n2'

echo "a coordinator that only seems silent, because the clocks differ, is asked first"
cluster_with_repo 2
start_repo --step
await logged paused
move_coordinator 10
CAUCUS_RUNS=$tmp/other ends 0 continue root@n1 --force --step=false
expect_match "$tmp/out" 'the run continues'
ends 0 stop root@n1
wait "$coordinator" || :

echo "a coordinator elsewhere is waited for; of two successors only one gets the lock"
cluster_with_repo 3
dies_at n1 --exclude n3
lose_machine 5
coordinator_is Unknown
ends 1 continue root@n1
before=$(lock)
for name in first second; do
    (CAUCUS_RUNS=$tmp/$name "$CAUCUS" continue root@n1 --force >"$tmp/$name.log" 2>&1 && echo 0 || echo $?) >"$tmp/$name.code" &
done
until grep -qs 'silent for 6 minutes' "$tmp/first.log" || [ -s "$tmp/first.code" ]; do sleep 0.2; done
want "the lock must stay while its coordinator may be alive" [ "$(lock)" = "$before" ]
lose_machine 2
wait
want "one must succeed: $(cat "$tmp"/*.log)" grep -qx 0 "$tmp/first.code" "$tmp/second.code"
want "only one may have had the lock: $(cat "$tmp"/*.log)" [ "$(find "$tmp/first" "$tmp/second" -name manifest.json | wc -l)" = 1 ]
have 'app=3,app=3,'

echo "a successor that is still being asked does not take the lock from one that was faster"
cluster_with_repo 2
dies_at n1
lose_machine 10
rm "$tmp/go"
echo "until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
(until [ -e "$tmp/answer" ]; do sleep 0.1; done && echo y) |
    CAUCUS_RUNS=$tmp/slow script -qec "$CAUCUS continue root@n1" /dev/null >"$tmp/slow.log" &
slow=$!
until grep -qs 'y/N' "$tmp/slow.log"; do sleep 0.1; done
"$CAUCUS" continue root@n1 --force >"$tmp/log" 2>&1 &
coordinator=$!
await grep -qx n2 "$paper/updated"
touch "$tmp/answer"
wait "$slow" && code=0 || code=$?
want "the slower one must exit with 75, not $code: $(cat "$tmp/slow.log")" [ "$code" = 75 ]
touch "$tmp/go"
exits 0

echo "programs come from this machine or the command line, never from a node; approved versions stay in force"
cluster_with_repo 2
printf '#!/bin/sh\necho "$CAUCUS_NODE" >>%s\n' "$tmp/asked" | install /dev/stdin "$tmp/gate"
echo '{"caucus_approved": 1, "updates": [{"Plugin": "repo", "UpdateId": "app=3"}]}' >"$tmp/approved.json"
start_repo --gate idle --gate "command=$tmp/gate" --approved "$tmp/approved.json" --step
await logged paused
ends 0 stop root@n1
exits 3
want "no node may have the program's name" [ -z "$(grep -rl "$tmp/gate" "$paper"/n?/var "$paper/cib")" ]
echo 'tls 2' >>"$paper/repo"
rm "$tmp/asked" "$tmp/approved.json"
for file in "$paper"/n?/var/lib/caucus/runs/*/advice-options.json; do
    jq --arg gate "command=touch $tmp/planted" '.Options.Profile.gate += [$gate] | .Options.Omitted = []' "$file" >"$tmp/edited"
    cp "$tmp/edited" "$file"
done
CAUCUS_RUNS=$tmp/other ends 0 status root@n1
expect_wording "$tmp/out" '^Next .*--gate'
CAUCUS_RUNS=$tmp/other ends 4 continue root@n1 --force
expect_wording "$tmp/err" 'refused.*--gate'
CAUCUS_RUNS=$tmp/other ends 0 continue root@n1 --what-if --no-forecast --gate "command=$tmp/gate"
expect_match "$tmp/err" 'options: .*"idle"'
want "a node's command must not be run" [ ! -e "$tmp/planted" ]
ends 0 continue root@n1 --force --step=false
expect_match "$tmp/asked" n2
have 'app=3,app=3'

echo "a plan is kept from another machine, and its options and the content of its script are fixed"
echo 'app 2' >"$paper/repo"
cluster_with_repo 3
printf '#!/bin/sh\n' | tee "$tmp/copy.sh" >"$tmp/pre.sh"
make_plan 0 --runs 10 --node-order n1,n2,n3 --pre-update-script "$tmp/pre.sh"
echo "until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
coordinate --plan "$plan" --force
await grep -qx n1 "$paper/updated"
ends 0 stop root@n1
touch "$tmp/go"
exits 3
rm -r "$plan" "$tmp/runs"
echo 'tls 2' >>"$paper/repo"
add_node
ends 4 continue root@n1 --force --pre-update-script "$tmp/copy.sh" --max-failed-nodes 3
ends 4 continue root@n1 --force --pre-update-script "$tmp/gate"
ends 0 continue root@n1 --force --pre-update-script "$tmp/copy.sh"
expect_wording "$tmp/err" 'nodes have changed'
have 'app=2,app=2,app=2,app=2'

echo "a node is lost for good: the advice excludes it, beside the node that was excluded before"
echo 'app 2' >"$paper/repo"
cluster_with_repo 5
dies n5
start_repo --max-failed-nodes 0 --exclude n2,n3,n4
exits 1
ends 0 status root@n1
want "the advice must work" follow RUN_WITHOUT "$tmp/out" 0
have 'app=2,,,,'

finish "$checks checks"
