#!/bin/sh
# The advice while suspects are undone and withheld.
. tests/cli/paper_undo.sh

echo "the newer tls is innocent: app is tried once on the marked node, and not after it has failed"
cluster_with_undo 2
offer 2 2
breaks 2 n1
night 1 --profile "$tmp/profile.json" --node-order n1,n2
followed ROLL_BACK "$tmp/out" 0
offer 2 3
followed AFTER_ROLLBACK_OF_SEVERAL "$tmp/out.followed" 1
versions_are app '2 1'
followed ROLL_BACK "$tmp/out.followed.followed" 0
night 1 --profile "$tmp/profile.json" --node-order n1,n2
versions_are app '1 1'
versions_are tls '3 3'
ends 0 status root@n1
printed '^Updated  *n2: BEHIND.*(LeftOut)'
printed '^Left out .*n2: .*app=2'
printed '^n2  *online  *behind '
not_printed '^Next .*--keep-suspects tls'

echo "a later run with other updates is not what a rollback undoes"
offer 2 4
night 1 --profile "$tmp/profile.json" --node-order n1,n2
ends 4 rollback root@n1 --force
versions_are app '1 1'
versions_are tls '4 4'

echo "only a recent failure of a service that runs needs a cleanup"
crm_resource --resource web --move --node n1 >/dev/null
crm_resource --resource web --meta --set-parameter migration-threshold --parameter-value 9 >/dev/null
converge --op-inject web_monitor_10000@n1=7
for age in 60:1 90000:0; do
    sed -i "/_last_failure_0/s/last-rc-change=\"[0-9]*\"/last-rc-change=\"$(($(date +%s) - ${age%:*}))\"/" "$paper/cib"
    ends 0 status root@n1 --format json
    is '.Next | map(select(test("--cleanup"))) | length' "${age#*:}"
done

echo "a withdrawn update leaves no node behind, and stays withheld if it returns"
offer 1 4
night 0 --profile "$tmp/profile.json"
ends 0 status root@n1 --format json
is '[.Marks, (.Nodes | map(.Update.State))]' '[[],["Complete","Complete"]]'
offer 2 4
night 1
versions_are app '1 1'
printed '^Next .*--retry-suspects. installs app=2$'
ends 0 status root@n1
printed '^Next .*--retry-suspects. installs app=2$'
# The advice is the same if only the records of that run were stored.
grep -rl --include=report.json '"Withheld"' "$paper"/n?/var/lib/caucus/runs | xargs rm
ends 0 status root@n1
followed RETRY_SUSPECTS "$tmp/out" 0
versions_are app '2 2'

echo "a try that is due needs only the next run"
cluster_with_undo 1
offer 3 3
# The marks that 0.5.0 has left after several bad nights. tls 2 has been replaced since.
updates=$(jq -nc '[["app", 2], ["tls", 2], ["app", 3]] | map({plugin: "zypper", id: join("="), name: .[0], version: "\(.[1])"})')
marks=$(echo "{\"version\": 1, \"updates\": $updates,
    \"marks\": [{\"node\": \"n1\", \"reason\": \"ServiceFailed\", \"service\": \"web\", \"states\": \"uuu\"}]}" | base64 -w0)
night 0 --cau-plugin-arguments Query=none
crm_attribute --set-name caucus-lock --id caucus-lock-marks --name caucus-marks --update "$marks"
night 0 --cau-plugin-arguments Query=tls
versions_are app 1
versions_are tls 3
touch "$paper/n1/offline"
night 1
rm "$paper/n1/offline"
not_printed '^Next .*-suspects'
followed TRY_AGAIN "$tmp/out" 0
versions_are app 3

finish "$checks checks"
