#!/bin/sh
# The account of real runs and of `caucus status`: each advised command is executed where it is printed.
. tests/cli/paper_plan.sh
. tests/cli/advice.sh
mkdir "$tmp/bin" # without pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus

caucus() {
    case $* in
    run* | continue*) "$CAUCUS" "$@" --force --no-forecast ;;
    plan*) "$CAUCUS" "$@" --out "$tmp/new-plan" ;;
    *) "$CAUCUS" "$@" ;;
    esac
}

mask_wording 's/^[0-9:]{8} +//; s/\("[^"]*"\)/("REASON")/' # the reasons are Pacemaker's

followed() {
    want "the advice $1 must work" follow "$@"
}

status() {
    ends 0 status root@n1
}

echo "each row that has a command is followed by some test"
# shellcheck disable=SC2013 # one word on each line
for row in $(sed -n '/^ADVICE(/{N;/`/s/^ADVICE(\([A-Z_]*\),.*/\1/p}' "$advice_table"); do
    want "no test follows the advice $row" grep -rqE "follow(ed)? $row " tests/cli tests/plugin
done

echo "a failure that has passed blocks the next run, until its fail count is cleared"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
cibadmin --create --scope resources --xml-text "$(clone cache)"
fails_to_start cache n1
start_repo
exits 1
expect_wording "$tmp/log" '^Cause     n1: .*cache'
expect_wording "$tmp/log" '^Now .*cache'
expect_wording "$tmp/log" '^Now       n2 '
has_logged '^Next .*crm_resource --cleanup'
: >"$paper/broken"
status
expect_match "$tmp/out" '^Last run  ........ .*Failed'
expect_wording "$tmp/out" '^Cause     n1: .*cache'
expect_wording "$tmp/out" '^Now .*cache'
"$CAUCUS" status root@n1 --format json >"$tmp/status.json"
expect_json "$tmp/status.json" '[.Items[] | select(.Step) | .Id] == ["CleanUp", "AfterRepair"]'
followed CLEAN_UP "$tmp/out" 0
followed AFTER_REPAIR "$tmp/out" 0
all_have app=2
expect_no_match "$tmp/out.followed" -E '^(Cause|Next) '
expect_wording "$tmp/out.followed" '^Now '
ends 0 report list root@n1
expect_wording "$tmp/out" '^          n1: .*cache'

echo "while a dead coordinator has the lock, nothing is advised that would be refused"
cluster_with_repo 1
dies_at n1
status
expect_wording "$tmp/out" '^Now       n1 '
want "only the run's continuation is advised: $(cat "$tmp/out")" [ "$(grep -c '^Next' "$tmp/out")" = 1 ]
followed RESUME "$tmp/out" 0

echo "its machine is lost"
cluster_with_repo 1
dies_at n1
rm -r "$tmp/runs"
stamp=$(grep -o 'name="caucus-lock" value="[^"]*' "$paper/cib" | grep -oE '\b[0-9]{13}\b')
sed -i "/name=\"caucus-lock\"/s/$stamp/$((stamp - 600000))/" "$paper/cib"
status
followed RESUME "$tmp/out" 0
cib_lacks 'name="standby" value="on"'

echo "a run that loses the lock, and the node that it leaves in standby"
cluster_with_repo 1
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
start_repo
await grep -qx n1 "$paper/updated"
ends 0 recover root@n1 --force
touch "$tmp/go"
wait "$coordinator" || :
has_logged '^Now .*\(unknown\|last known\)'
followed SHOW_STATUS "$tmp/log" 0
expect_wording "$tmp/log.followed" '^Now       n1 '
expect_wording "$tmp/log.followed" '^Now .*web'
followed SHOW_FAILURES "$tmp/log.followed" 0
followed CHECK_AGAIN "$tmp/log.followed" 0
cib_lacks 'name="standby" value="on"'

echo "a pause; then the coordinator's disk fills while a node is in standby"
cluster_with_repo 3
mkdir "$tmp/disk"
mount -t tmpfs -o size=4m,mode=700 tmpfs "$tmp/disk"
start_repo --out "$tmp/disk/run"
exits 4
expect_wording "$tmp/log" "$tmp/disk"
mount -o remount,size=32m "$tmp/disk"
start_repo --out "$tmp/disk/run" --step
await logged paused
status
echo "[ \$1 != n2 ] || cat /dev/zero >$tmp/disk/filler || :" >"$paper/installer"
followed CONTINUE "$tmp/out" 0
exits 3
expect_wording "$tmp/log" '^Cause '
ends 0 lock show root@n1 --quiet
want "the report must be written" [ "$(jq -c '.ClusterResult | [.DiskFull, .ExitCode]' "$tmp/disk/run/report.json")" = '[true,3]' ]
want "the reserve must be freed" [ "$(du -sk "$tmp/disk/run" | cut -f1)" -lt 4000 ]
rm "$paper/installer"
umount "$tmp/disk"
sed -i 's/continue root@n1/& --step=false/' "$tmp/log" # nobody would end the next pause
followed RUN_AGAIN "$tmp/log" 0
expect_match "$paper/n3/installed" app=2
want "the run's scenario must have its limits" [ "$(jq -s 'map(.coordinators[0].policy.max_failed_nodes) | all(. != 0)' \
    "$tmp"/runs/*/scenario.json)" = true ]

echo "a node is off, and quorum can spare no other"
dies n3
echo 'app 3' >"$paper/repo"
start_repo --what-if --exclude n3
exits 1
expect_match "$tmp/log" '^Next .*n3'
status
expect_wording "$tmp/out" '^Now       n3 '

echo "a pair without two_node can spare no vote"
cluster_with_repo 2
touch "$paper/no_two_node"
start_repo --what-if
exits 1
followed CHECK_VOTES "$tmp/log" 1
expect_match "$tmp/log.followed" 'quorum'
rm "$paper/no_two_node"

resume_without_version() { # OPTION...
    cluster_with_repo 2
    rm -f "$tmp/go" "$tmp/notices"
    make_plan 0 --node-order n1,n2 --notify "command=cat >>$tmp/notices"
    echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    coordinate --plan "$plan" --force
    await grep -qx n1 "$paper/updated"
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    : >"$paper/n2/repo"
    touch "$tmp/go"
    coordinate --resume "$@"
    exits 2
}
echo "a planned version vanishes while the coordinator is dead: record and exit code agree"
resume_without_version
has_logged '^Status    PartiallyFailed$'
expect_wording "$tmp/log" '^Cause .* n2: app=3'
expect_match "$tmp/notices" '"Status":"PartiallyFailed".*n2: app=3'
ends 0 report list root@n1 --format json
is '.Runs | map([.Status, (.Cause | test("n2: app=3"))])' '[["PartiallyFailed",true]]'
rm "$paper/n2/repo"
followed PLAN_AGAIN "$tmp/log" 0
resume_without_version --format json
has_logged '"ClusterResult".*"Status":"PartiallyFailed"'

finish "$checks checks"
