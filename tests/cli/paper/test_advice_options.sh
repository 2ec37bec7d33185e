#!/bin/sh
# An advised command carries the options of the update, but no secret; the role's runs name the role's command.
. tests/cli/paper_undo.sh
. tests/cli/paper_role.sh

echo "a pasted command leaves the excluded package alone"
cluster_with_undo 1
offer 2 2
touch "$paper/n1/offline"
night 1 --cau-plugin-arguments 'LockWait=5;Exclude=tls' --reason "it's Tuesday"
rm "$paper/n1/offline"
not_printed 'same options\|--force'
followed RUN_AGAIN "$tmp/out" 0
versions_are app 2
versions_are tls 1

echo "a rollback gets the gate, but not the selection; the run after it gets both, also from status"
offer 3 2
breaks 3 n1
night 1 --profile "$tmp/profile.json" --cau-plugin-arguments 'LockWait=5;Exclude=tls'
printed '^Next  *.caucus rollback root@n1 --partial --profile [^ ]* .* LockWait=5. '
printed '^Next  *[a-z].*`caucus run .*Exclude=tls'
expect_wording "$tmp/out" -o '^Next  *[a-z][^`]*`caucus run'
followed ROLL_BACK "$tmp/out" 0
want "the rollback must advise the update's options" grep -q '^Next .*caucus run .*Exclude=tls' "$tmp/out.followed"
offer 4 2
ends 0 status root@n1
followed AFTER_ROLLBACK "$tmp/out" 0
versions_are app 4
versions_are tls 1

echo "a rollback that follows by itself is not advised"
offer 4.1 2
breaks 4.1 n1
night 1 --profile "$tmp/profile.json" --cau-plugin-arguments Exclude=tls --auto-rollback
versions_are app 4
not_printed '^Next .*caucus rollback'
printed '^Next  *.caucus run .*Exclude=tls --auto-rollback`'
printed "^Next  *$(advice_pattern AFTER_ROLLBACK)\$"

echo "a secret is a variable, without which the command does not start"
cluster_with_undo 1
offer 5 2
touch "$paper/n1/offline"
night 1 --cau-plugin-arguments 'Token=s3cret;Exclude=tls'
rm "$paper/n1/offline"
printed "^Next  *$(advice_pattern SET_SECRETS)\$"
want "no file may have the secret" [ -z "$(grep -rl s3cret "$tmp/out" "$tmp/runs" "$paper/cib" "$paper/n1/var")" ]
(follow RUN_AGAIN "$tmp/out" 0) >/dev/null 2>&1 && fail "the command must need the variable"
versions_are app 1
export CAUCUS_SECRET1='Token=s3cret;Exclude=tls'
followed RUN_AGAIN "$tmp/out" 0
versions_are app 5
versions_are tls 1

echo "the role"
cluster_with_undo 2
offer 2 2
breaks 2 n1
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --profile "$tmp/profile.json" --cau-plugin-name zypper \
    --cau-plugin-arguments 'LockWait=5;Exclude=tls' --max-failed-nodes 0 --node-order n1,n2 --max-retries-per-node 0
cibadmin --create --scope constraints --xml-text "$(location caucus-role n2 INFINITY)"
role run-now
role_follow
await logged '^Saved in'
role_kill
expect_log_wording '^Next .*`caucus role run-now local`'
ends 0 status root@n1
expect_wording "$tmp/out" '^Next .*`caucus role run-now root@n1`'
printed '^Next  *.caucus rollback root@n1 --partial --max-failed-nodes 0 .*--node-order n1 --node-order n2 --gate "'
CAUCUS_SECRET1="command=$tmp/gate"
followed ROLL_BACK "$tmp/out" 0
versions_are app '1 1'

finish "$checks checks"
