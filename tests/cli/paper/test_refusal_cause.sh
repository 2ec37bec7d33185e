#!/bin/sh
# The cause of a refusal reaches those who do not see the terminal: in the notice, in `role show` and in `status`.
. tests/cli/paper_plan.sh
. tests/cli/paper_role.sh
notify="command=jq -r .text >$tmp/notice"
short_window='daily 02:00-02:10 UTC'

# notice_has PATTERN: in its first line, which is all that most receivers get.
notice_has() {
    want "the notice must have '$1': $(cat "$tmp/notice")" [ "$(head -n 1 "$tmp/notice" | grep -c -e "$1")" = 1 ]
}

echo "the notice has the cause, but no note"
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
ends 4 run root@n1 --force --no-forecast --cau-plugin-name repo --window "$short_window" --notify "$notify"
expect_match "$tmp/err" 'note: '
notice_has 'could not start (exit code 4): window: a node needs'
expect_no_match "$tmp/notice" 'note: '

echo "the differences from a plan"
make_plan 0 --runs 10 --jobs 1 --notify "$notify"
refused_after 's/value="100"/value="77"/' 77
notice_has 'differs from the plan.* - .*100.* + .*77'

echo "several findings"
ends 4 run root@n1 --force --no-forecast --cau-plugin-name lost,gone --notify "$notify"
notice_has 'refused: .*lost.*; refused: .*gone'

echo "a message that repeats an argument of a plug-in"
ends 65 run root@n1 --force --no-forecast --cau-plugin-name repo --cau-plugin-arguments Site=hunter2 \
    --pre-update-script "$tmp/hunter2/token=swordfish" --notify "$notify"
expect_match "$tmp/err" 'hunter2.*swordfish'
notice_has '(hidden)/token=(hidden)'

echo "the role, after a run that has succeeded"
ends 0 run root@n1 --force --no-forecast --cau-plugin-name repo
role_add n2 --window "$short_window" --turn-time 30m --notify "$notify"
role_exits 4
is '.LastCause | test("^window: a node needs")' true
notice_has 'window: a node needs'
role show
expect_match "$tmp/out" '^Cause  *window: a node needs'
ends 0 status root@n1
expect_match "$tmp/out" '^Last run .*Succeeded'
expect_match "$tmp/out" '^Refused .*window: a node needs'

echo "a later run ends that line"
sleep 1 # the role's times are whole seconds
ends 0 run root@n1 --force --no-forecast --cau-plugin-name repo
ends 0 status root@n1 --format json
is .RoleRefusal null

echo "the core refuses the role's run"
role set --window none --require-all-nodes-online
dies n1
role_attribute due "$(date +%s)"
await role_has_ended
role_kill
notice_has NotAllNodesOnline
ends 0 status root@n2 --format json
is '.RoleRefusal | test("online")' true

finish "a refusal has its cause"
