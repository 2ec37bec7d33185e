#!/bin/sh
# An advised command works with the stored options of the update, and names those that hold a secret.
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
printed '^Next  *.caucus rollback root@n1 --partial --same-options. '
expect_wording "$tmp/out" -o '^Next  *[a-z][^`]*`caucus continue'
followed ROLL_BACK "$tmp/out" 0
expect_match "$tmp/out.followed" 'options: .*gate'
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
printed "^Next  *$(advice_pattern AFTER_ROLLBACK)\$"

echo "a secret must be given again, unless a profile has it"
cluster_with_undo 1
offer 5 2
touch "$paper/n1/offline"
night 1 --cau-plugin-arguments 'Token=s3cret;Exclude=tls'
expect_wording "$tmp/out" '^Next .*--cau-plugin-arguments'
followed RUN_AGAIN "$tmp/out" 4
(umask 077 && echo '{"cau_plugin_arguments": [{"Token": "s3cret", "Exclude": "tls"}]}' >"$tmp/secret.json")
ends 1 continue root@n1 --force --profile "$tmp/secret.json"
want "no file may have the secret" [ -z "$(grep -rl s3cret "$tmp/out" "$tmp/err" "$tmp/runs" "$paper/cib" "$paper/n1/var")" ]
rm "$paper/n1/offline"
followed RUN_AGAIN "$tmp/out" 0
versions_are app 5
versions_are tls 1

echo "a rollback that was stopped is continued as one, with its selection"
cluster_with_undo 2
offer 2 2
night 0
: >"$paper/updated"
echo "until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
"$CAUCUS" rollback root@n1 --force --nodes n1,n2 --cau-plugin-name zypper --cau-plugin-arguments Query=tls >"$tmp/log" 2>&1 &
coordinator=$!
await [ -s "$paper/updated" ]
ends 0 stop root@n1
touch "$tmp/go"
exits 3
followed FINISH_ROLLBACK "$tmp/log" 0
: >"$tmp/log"
versions_are tls '1 1'
versions_are app '2 2'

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
await grep -q 'name="caucus-due" value="0"' "$paper/cib"
role_kill
expect_log_wording '^Next .*`caucus continue local`'
export CAUCUS_RUNS="$tmp/desk"
ends 0 status root@n1
expect_wording "$tmp/out" "^Next  *.caucus rollback root@n1 --partial --same-options. with the role's --gate"
ends 0 rollback root@n1 --force --partial --same-options --gate "command=$tmp/gate"
versions_are app '1 1'
ends 0 continue root@n1 --force
cib_has 'name="caucus-due" value="[1-9]'

finish "$checks checks"
