#!/bin/sh
# `caucus status` and the metrics name a service that began to fail after its update had succeeded.
. tests/cli/paper_undo.sh
. tests/cli/paper_role.sh
metrics=$tmp/caucus_services-paper.prom

# crashes NODE...: a monitor of web fails there, in a later second than the last run. Pacemaker repairs it.
crashes() {
    second=$(date +%s)
    until [ "$(date +%s)" -gt "$second" ]; do sleep 0.1; done
    for node; do converge --op-inject "web_monitor_10000@$node=7"; done
}

# failing_are 'NODE RUN...': by the metrics.
failing_are() {
    found=$(sed -n 's/^caucus_service_failing_since_update{cluster="paper",service="web",node="\(.*\)",run="\(.*\)"} 1$/\1 \2/p' \
        "$metrics" | xargs)
    want "the metrics must have '$1': $(cat "$metrics")" [ "$found" = "$1" ]
}

status_has() { # IDS: of the items about the cluster's health, and of the steps
    ends 0 status root@n1 --format json --notify "metrics=$tmp"
    is '[.Items[] | select(.Step or .Id == "Healthy" or .Id == "FailingSinceUpdate").Id]' "$1"
}

cluster_with_undo 2
cibadmin --replace --scope resources --xml-text \
    "<resources><primitive id='power' class='stonith' type='fence_dummy'/>$(clone web Dummy migration-threshold=99)</resources>"
converge
ends 64 status root@n1 --notify journal

echo "n2 fails before any update, and n1 only once"
crashes n2 n2
offer 2 1
night 1
printed ServiceKeepsFailing
night 0 --out "$tmp/first" --allow-failing-services
first=$(jq -r .ClusterResult.RunId "$tmp/first/report.json")
crashes n1 n2
status_has '["Healthy"]'
failing_are ''

echo "n1 fails again"
crashes n1
status_has '["FailingSinceUpdate","RollBackLate"]'
is '.Items[] | select(.Id == "FailingSinceUpdate") | [.Nodes, .Services]' '[["n1"],["web"]]'
failing_are "n1 $first"

echo "failures that ended a day ago do not count, although the update is older"
cp "$paper/cib" "$tmp/cib"
sed -i "s/Timestamp\": *\"20../Timestamp\":\"2020/g" "$paper"/n?/var/lib/caucus/runs/"$first"/report.json \
    "$paper"/n?/var/lib/caucus/runs/"$first"/records*
sed -i "/_last_failure_0/s/last-rc-change=\"[0-9]*\"/last-rc-change=\"$(($(date +%s) - 90000))\"/" "$paper/cib"
status_has '["Healthy"]'
cp "$tmp/cib" "$paper/cib"

echo "a run writes the metrics too, and so does the role between runs"
rm "$metrics"
coordinate root@n1 --force --no-forecast --cau-plugin-name zypper --notify "metrics=$tmp" --allow-failing-services
await [ -e "$metrics" ]
exits 0
failing_are "n1 $first"
rm "$metrics"
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --notify "metrics=$tmp"
role_follow
await [ -e "$metrics" ]
role_kill
role remove
failing_are "n1 $first"

echo "no run begins; it blames no update, and prints what status prints [SPEC 10.10]"
offer 2 2
night 1
printed "^Now  *web .* n1 .*$(printf %.8s "$first")"
printed '^Next .*--allow-failing-services'
printed "^Next .*caucus rollback root@n1 $(printf %.8s "$first") --partial"
versions_are tls '1 1'
cp "$tmp/out" "$tmp/refused"
want "the advice must work" follow REPAIR_FAILING "$tmp/refused" 0
status_has '["FailingSinceUpdate","RollBackLate"]'

echo "a later update may be the fix; if it is not, the first one is still named"
night 0 --allow-failing-services
status_has '["Healthy"]'
crashes n1
status_has '["FailingSinceUpdate","RollBackLate"]'
failing_are "n1 $first"

echo "the advice undoes it"
ends 0 status root@n1
printed "^Now  *web .* n1 .*$(printf %.8s "$first")"
followed ROLL_BACK_LATE "$tmp/out" 0
versions_are app '1 1'
ends 0 status root@n1 --quiet --notify "metrics=$tmp"
failing_are ''

finish "$checks checks"
