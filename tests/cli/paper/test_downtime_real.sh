#!/bin/sh
# Downtime and the guard's waits as a real run shows them, with Pacemaker's scheduler: status, notices, metrics
# and the history on the nodes. Transitions take no time here; tests/real/databases.sh measures them.
. tests/cli/paper.sh
mask_wording 's/\b[0-9][0-9.hm]*[ms]\b/DURATION/g'
has_change() { grep -qs "$1" "$tmp"/runs/*/services.ndjson; }
is_saved() { grep -qs '"mail"' "$paper"/n2/var/lib/caucus/runs/*/services.ndjson; }
shows_wait() { "$CAUCUS" status root@n2 >"$tmp/status" 2>&1 && grep -q '^Waiting' "$tmp/status"; }

echo "a wait names its service and the remedy on other machines"
cluster 2 "$(clone db Stateful promotable=true)"
score db n1 100
start --nodes n1
await shows_wait
expect_wording "$tmp/status" '^Waiting  *n1: .*db'
ends 0 status root@n2 --format json
expect_match "$tmp/out" -E '"Reason":"NothingToPromote","Service":"db"'
expect_wording "$tmp/log" -o -m 1 'n1  .* db .*'
score db n2 100
exits 0
want "its switchover is planned" jq -e '.ClusterResult.Services[0] |
    .Name == "db" and .LastNode == "n2" and .Moves == 1 and .NoSpare != [] and (.Unexpected | not)' "$tmp"/runs/*/report.json

echo "a failure under a dead coordinator's successor, which is elsewhere"
cluster 3 "$(primitive web)$(primitive mail Dummy caucus-client-recovery=1m)" "$(location web n1 1)$(location mail n3 1)$(location mail n2 -INFINITY)"
cat >"$paper/installer" <<END
while [ ! -e "$tmp/go" ]; do sleep 0.2; done
END
start --nodes n1 --failback-mode NoFailback
await test -s "$paper/updated"
await is_saved
kill -9 "$coordinator"
rm -r "$tmp/runs"
start --failback-mode NoFailback --take-over --notify "metrics=$tmp" --notify "command=cat >>$tmp/notices"
await has_change '"web","State":"Up","Node":"n[23]"'
converge --op-inject mail_monitor_10000@n3=7
await has_change '"mail","State":"Down".*"Failed":true'
sleep 1 # Pacemaker records whole seconds, and an outage within one has no length
cibadmin --delete --xml-text "$(location mail n2 -INFINITY)"
await has_change '"mail","State":"Up","Node":"n2"'
touch "$tmp/go"
exits 0
expect_wording "$tmp/log" '^WARNING .*mail'
want "the first coordinator's part is there" jq -e '.ClusterResult.Services[] | select(.Name == "web") |
    .FirstNode == "n1" and .Moves == 1 and (.Unexpected | not)' "$tmp"/runs/*/report.json
want "its clients' recovery counts" jq -e '.ClusterResult.Services[] | select(.Name == "mail") |
    .ClientRecoveryDuration == "00:01:00.000" and .DownDuration > .ClientRecoveryDuration' "$tmp"/runs/*/report.json
expect_match "$tmp/caucus-paper.prom" -E '^caucus_run_unsuccessful.* 1$'
expect_match "$tmp/caucus-paper.prom" -E '^caucus_service_unexpected_downtime.cluster="paper",service="mail". 1$'
expect_match "$tmp/caucus-paper.prom" -E '^caucus_service_unexpected_downtime.cluster="paper",service="web". 0$'
expect_match "$tmp/notices" -E '"Reason":"UnexpectedDowntime","Status":"Succeeded","Service":"mail".*UNEXPECTED'
ends 0 report list root@n2
expect_match "$tmp/out" -E 'Succeeded .* UNEXPECTED: mail$'
ends 0 report show root@n2 --format csv --table roles
expect_match "$tmp/out" -E '^web,n1,n[23],1,'
finish "real runs show waits and downtime"
