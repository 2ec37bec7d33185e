#!/bin/sh
# `caucus run --plan` does what was planned, whoever coordinates it, or refuses with the difference.
. tests/cli/paper_plan.sh
mask_wording 's/\b[0-9a-f]{12,}\b/DIGEST/g'

cluster_with_repo 2
move_web n1
echo 'app 2' >"$paper/repo"
printf '#!/bin/sh\n' >"$tmp/pre"

echo "secrets, trust and damage"
crm_resource --resource power --set-parameter community --parameter-value hunter2
cp "$tmp/pre" "$tmp/a gate"
make_plan 0 --gate "command=sh '$tmp/a gate' hunter2" --pre-update-script "$tmp/pre"
want "only the private profile may have secrets" [ "$(grep -rl hunter2 "$plan" | xargs stat -c '%n %a')" = "$plan/profile.json 600" ]
chmod 777 "$plan" && refused 65 'chmod .*/plan' && chmod 755 "$plan"
# refused_after_edit FILE CODE FACT
refused_after_edit() {
    cp "$1" "$tmp/original" && echo '#' >>"$1" && refused "$2" "$3"
    cp "$tmp/original" "$1"
}
refused_after_edit "$plan/index.html" 65 'index.html: '
refused_after_edit "$tmp/a gate" 4 "+ program $tmp/a gate"
refused_after_edit "$paper/n2/usr/local/lib/caucus/plugins/repo" 4 'n2: program .*/repo'
want "the page must show the plan's digest" grep -q "$(jq -r .Digest "$plan/plan.json")" "$plan/index.html"
echo true >>"$tmp/pre" && refused 4 "+ script $tmp/pre"
refused_worded 4 '^caucus run: ' --digest 0123456789abcdef
sed -i s/app=2/app=3/ "$plan/updates.ndjson" && refused_worded 65 'updates.ndjson: '

echo "the program of the plug-in exec"
printf '#!/bin/sh\n' >"$tmp/flash" && chmod 755 "$tmp/flash"
ends 0 plan root@n1 --cau-plugin-name exec --cau-plugin-arguments "Command=$tmp/flash" --runs 10 --out "$plan" --skip "$skipped"
refused_after_edit "$tmp/flash" 4 "n1: program $tmp/flash"

echo "a plan that is not ready"
make_plan 1 --window 'Sat 22:00-22:01' --turn-time 1h --gate 'command=false hunter2' --require 'P(failed)<1%' --runs 10
want "the check and the dry run must object" jq -e '.Obstacles | join(" ") | test("gates.*longest window")' "$plan/plan.json"
want "advice must not repeat a secret" [ "$(grep -rl hunter2 "$plan")" = "$plan/profile.json" ]
refused_worded 4 'refused: '

echo "a service has moved, and a requirement fails"
make_plan 0 --nodes n2 --assume typical --require 'P(down:web>1s)<20%' --runs 100
move_web n2
refused_worded 4 'refused: '
# A copy of the programs whose simulator only records its arguments.
mkdir "$tmp/spy" && cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$tmp/spy"
printf '#!/bin/sh\necho "$*" >>"%s"\n' "$tmp/spy/asked" >"$tmp/spy/caucus-sim"
chmod +x "$tmp/spy/caucus-sim"
"$tmp/spy/caucus" run --plan "$plan" --what-if >/dev/null 2>&1 || :
expect_match "$tmp/spy/asked" -e --require
expect_no_match "$tmp/spy/asked" -e --full-search # a probability does not need it
move_web n1

echo "the cluster has changed"
make_plan 0 --require 'out<=2' --max-retries-per-node 1 --node-order n1,n2
refused_after 's/value="paper"/value="other"/' 'paper.* other\b'
refused_after "s|<constraints/>|<constraints>$(location web n2 5)</constraints>|" '+ location web on n2: score 5'
refused_after 's/hunter2/hunter3/' '- resource power parameter community'
echo n3 >>"$paper/nodes" && refused 4 '- corosync quorum.two_node' && sed -i /n3/d "$paper/nodes"
echo 'app 3' >"$paper/n2/repo" && refused_worded 4 'n2: app=3 ' && rm "$paper/n2/repo"
: >"$paper/n2/repo" && refused_worded 4 'n2: app=2 '
want "the refusal must name the option" grep -q -e --leave-out-missing "$tmp/err"
echo 'app 3' >"$paper/n2/repo" && echo 2 >"$paper/n2/old" # installed by hand
ends 0 run --plan "$plan" --what-if
rm "$paper/n2/repo" "$paper/n2/old"
chmod -x "$paper/n2/usr/local/lib/caucus/plugins/repo"
ends 4 run root@n1 --force --cau-plugin-name repo --approved "$plan/updates.ndjson"
want "one failed scan must refuse --approved too: $(cat "$tmp/err")" grep -q 'refused: n2: .*repo' "$tmp/err"
chmod +x "$paper/n2/usr/local/lib/caucus/plugins/repo"

echo "newer updates appear, a service moves, and a successor does not have the plan"
printf 'app 3\nlib 5\n' >"$paper/repo"
move_web n2
"$tmp/spy/caucus" run --plan "$plan" --what-if >/dev/null 2>&1 || :
want "a worst case needs the full search" grep -q -e --full-search "$tmp/spy/asked"
sed -i 's/$/\r/' "$plan"/*json
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
coordinate --plan "$plan" --force
await grep -qx n1 "$paper/updated"
has_logged 'requirements still pass'
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
coordinate root@n2 --take-over --force --out "$tmp/second"
exits 0
has_logged 'checked later'
has_logged 'requirements still pass'
all_have app=2
has_logged 'not approved: lib=5'
digest=$(jq -r .Digest "$plan/plan.json")
want "the options must be the plan's" jq -e '.policy.max_retries_per_node == 1' "$tmp/second/scenario.json"
want "the report must name the plan" jq -e ".ClusterResult.Plan.Digest == \"$digest\"" "$tmp/second/report.json"
want "and its prediction" grep -q "$(printf %.8s "$digest").* predicted" "$tmp/second/report.html"

echo "a plan that was partly carried out, in a run that is handed over"
: >"$paper/n2/installed"
coordinate --plan "$plan" --force --digest "$digest" --as-role n2
exits 5
refused_after 's/hunter2/hunter3/' '- resource power parameter community'
make_plan 1 --out "$tmp/other"
coordinate root@n1 --force
exits 0
all_have app=2
ends 0 run --plan "$plan" --what-if
want "a recorded installation needs no warning: $(cat "$tmp/err")" [ "$(grep -c 'n2: app=2' "$tmp/err")" = 0 ]

echo "a plan may leave out versions that are gone"
cluster_with_repo 2
printf 'app 2\nlib 2\nzones 2\n' >"$paper/repo"
make_plan 0 --runs 10 --leave-out-missing
expect_wording "$plan/index.html" '>Allows<'
printf 'app 2\nzones 3\n' | tee "$paper/n1/repo" >"$paper/n2/repo"
ends 0 run --plan "$plan" --force --out "$tmp/partial"
all_have app=2
want "each node must report both" jq -e '[.ClusterResult.NodeResults[] | [.LeftOut[] | select(.Kind == "blocked").Message[:7]]]
    == [range(2) | ["lib=2 i", "zones=2"]]' "$tmp/partial/report.json"

echo "a suspect update makes a plan not ready, until the service runs on the marked node"
cluster_with_repo 2
move_web n2
fails_to_start web n2
coordinate root@n1 --force --no-forecast --cau-plugin-name repo --canary 1 --canary-soak 1ms
exits 1
: >"$paper/broken"
crm_resource --cleanup --node n2
make_plan 1
want "the mark must be shown: $(cat "$tmp/out")" grep -q '^Marked  *n2' "$tmp/out"
move_web n2
make_plan 0
finish "$checks checks"
