#!/bin/sh
# No successor of a planned run drains a node of a changed cluster, or leaves one out of service. A plan's
# retry_suspects covers only the marks that it shows.
. tests/cli/paper_plan.sh
mask_wording 's/\b[0-9a-f]{16}\b/DIGEST/g'
constrain="s|<constraints/>|<constraints>$(location web n2 5)</constraints>|"
difference='+ location web on n2: score 5'
echo 'app 2' >"$paper/repo"

# interrupt [OPTION]...: on a new cluster, the plan's coordinator dies while n1 installs.
interrupt() {
    cluster_with_repo 3
    [ -e "$plan" ] || make_plan 0 --node-order n1,n2,n3 --runs 10
    interrupt_here "$@"
}

interrupt_here() {
    echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    coordinate --plan "$plan" --force "$@"
    await grep -qx n1 "$paper/updated"
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    touch "$tmp/go"
}

add_constraint() {
    cibadmin --create --scope constraints --xml-text "$(location web n2 5)"
}

# stops FACT: the successor only returns n1 to service.
stops() {
    exits 3
    has_logged "^Cause .*$1"
    has_logged '^Because  *StopRequested'
    never 'standby@n[23]'
    updated n1
}

echo "a takeover without --plan"
interrupt && add_constraint
coordinate root@n2 --take-over --force
stops "$difference"
[ -z "${FIRST_CASE_ONLY-}" ] || { finish "$checks checks" && exit; }
wording_part all

echo "--resume"
interrupt && add_constraint
coordinate --resume
stops "$difference"

echo "the role"
interrupt --as-role n3 && add_constraint
coordinate root@n3 --force --as-role n3
stops "$difference"

echo "a version is gone from the last node"
interrupt && : >"$paper/n3/repo"
coordinate root@n2 --take-over --force
stops 'n3: app=2 '

echo "it is gone from both, so that no drain follows"
interrupt && : >"$paper/n2/repo" && : >"$paper/n3/repo"
coordinate root@n2 --take-over --force
exits 2
has_logged 'n2: app=2 '

echo "the scan of that check fails once"
interrupt
# Unlike the scans of the run itself, it has no run id.
echo "if ask -e '.run == \"\"' >/dev/null && mkdir $tmp/failed; then exit 1; fi" >"$paper/n3/on-scan"
coordinate root@n2 --take-over --force
exits 0
want "the scan must have failed" [ -e "$tmp/failed" ]

echo "--resume before the cluster answers, and another version is offered"
interrupt && echo 'app 3' >"$paper/n3/repo"
: >"$paper/members"
coordinate --resume
await logged 'n3: No route to host' # from ssh
expect_log_wording 'note: '
cp "$paper/nodes" "$paper/members"
stops 'n3: app=3 .* 2'

echo "no node has the plan"
digest=$(jq -r '.Digest[:16]' "$plan/plan.json")
interrupt
find "$paper" -name 'plan.json*' -delete
coordinate root@n2 --take-over --force --cau-plugin-name repo
stops "$digest"
expect_log_wording '^Cause '

echo "no node has its key"
interrupt
find "$paper" -name 'plan.key*' -delete
coordinate root@n2 --take-over --force --cau-plugin-name repo
stops "$digest"
expect_log_wording '^Cause '

echo "a successor leaves out a missing version if the plan allows it"
printf 'app 2\nlib 2\n' >"$paper/repo"
make_plan 0 --node-order n1,n2,n3 --runs 10 --leave-out-missing
interrupt && echo 'app 2' >"$paper/n3/repo"
coordinate root@n2 --take-over --force --out "$tmp/successor"
exits 0
updated 'n1 n2 n3'
want "the report must name it" jq -e '[.ClusterResult.NodeResults[] | select(any(.LeftOut[]?; .Kind == "blocked")).Node] == ["n3"]' \
    "$tmp/successor/report.json"
echo 'app 2' >"$paper/repo"

echo "a service has moved, and a requirement fails"
cluster_with_repo 3
move_web n3
# Any outage must break the requirement: the successor may measure the move below, which takes milliseconds here, and
# then forecasts with that duration instead of the assumed one.
make_plan 0 --nodes n1,n2 --node-order n1,n2 --assume typical --require 'P(down:web>0s)<20%' --runs 100
interrupt_here && move_web n2
coordinate root@n2 --take-over --force
stops 'P(down:web>0s)<20%: FAIL'

echo "a further drain is due while the inherited node still installs"
cluster_with_repo 5
make_plan 0 --node-order n1,n2,n3,n4,n5 --max-parallel-nodes 2 --runs 10 --assume typical --require 'P(failed)<90%'
echo "until [ -e $tmp/go ] || [ -e $tmp/go-\$1 ]; do sleep 0.2; done" >"$paper/installer"
coordinate --plan "$plan" --force
await grep -qx n1 "$paper/updated"
await grep -qx n2 "$paper/updated"
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go-n2"
coordinate root@n3 --take-over --force
await logged 'warning: .* n1'
expect_log_wording 'warning: .* n1'
touch "$tmp/go"
exits 0

echo "no node is out"
cluster_with_repo 2
make_plan 0 --node-order n1,n2 --runs 10
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
coordinate --plan "$plan" --force --format json
await grep -qx n1 "$paper/updated"
ends 0 pause root@n1
touch "$tmp/go"
await logged '"NodeResult"'
ends 0 pause root@n1 # acknowledged after the next write of the lock
kill -KILL "$coordinator"
wait "$coordinator" || :
cp "$paper/cib" "$tmp/cib"
sed -i "$constrain" "$paper/cib"
refused 4 "$difference" --take-over
ends 4 run --resume
want "the advice must free the lock: $(cat "$tmp/err")" grep -q 'caucus recover root@n1`' "$tmp/err"
cp "$tmp/cib" "$paper/cib"
: >"$paper/n2/repo"
refused 4 'n2: app=2 ' --take-over
ends 4 run --resume

echo "the cluster changes during the first scan"
cluster_with_repo 2
echo "flock $paper/lock sed -i '$constrain' $paper/cib" >"$paper/n2/on-scan"
coordinate --plan "$plan" --force
exits 4
has_logged "$difference"
cib_lacks caucus-lock

echo "a plan with retry_suspects breaks a node"
cluster_with_repo 2
move_web n2
set -- --retry-suspects --canary 1 --canary-soak 1ms --runs 10
make_plan 0 "$@"
fails_to_start web n2
coordinate --plan "$plan" --force
exits 1
: >"$paper/broken"
crm_resource --cleanup --node n2
refused 4 '+ n2 (.*web'
move_web n2
make_plan 0 "$@"
want "the page must show the mark" grep -q 'Overrides.*n2 (' "$plan/index.html"
coordinate --plan "$plan" --force
exits 0
all_have app=2
ends 0 run --plan "$plan" --what-if
finish "$checks checks"
