#!/bin/bash
# role.sh - a cluster of four real nodes updates itself: started by its schedule, handed over before the turn of the
# role's own node, while Caucus itself is replaced on each. Then runs whose role is killed in the middle, is late, cannot
# move, is disabled during a rest, and loses its node.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

role() { "$caucus" role "$1" testbed "${@:2}"; }
role_is() { role show --format json 2>/dev/null | jq -e "$1" >/dev/null || { sleep 3 && false; }; }
role_node() { role show --format json | jq -r .Node; }
refused() { # CODE WORDS VERB...
    local code=0
    role "${@:3}" 2>"$work/said" || code=$?
    if [ $code != "$1" ] || ! grep -q "$2" "$work/said"; then fail "role ${*:3}: $code, $(cat "$work/said")"; fi
}
logs() { for node in "${nodes[@]}"; do on "$node" cat /var/lib/caucus/role.log 2>/dev/null || true; done; }
told() { on "$1" grep -qsx "$2" /root/events || { sleep 1 && false; }; } # NODE EVENT
meta() { on node1 crm_resource -Q -r caucus-role --meta -p "$1" -v "$2"; }
kept() { on node1 sh -c "cat /var/lib/caucus/runs/????????-????-*/$1"; }

bed_up "$real/four.json"
remember_packages
refused 4 "has no self-updating role" show
refused 64 "needs a schedule" add
refused 4 "install it on every node" add --schedule 'Sat 22:00'
for node in "${nodes[@]}"; do # as a package would: new files in place of the old ones
    on "$node" sh -c 'cat >/root/renew && sh /root/renew' <<'END'
cd /opt/caucus/bin && cp --remove-destination caucus caucus-run caucus-node /usr/local/bin/
END
done
refused 4 "/root/none" add --schedule 'Sat 22:00' --pre-update-script /root/none
refused 64 "node9" add --schedule 'Sat 22:00' --exclude node9

mark
# shellcheck disable=SC2016 # the node's shell expands it
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --pre-update-script /root/renew --notify 'command=echo $CAUCUS_EVENT >>/root/events'
first=$(role_node)
"$caucus" check testbed || fail "check finds fault with the role"
on node2 mv /root/renew /root/gone
{ "$caucus" check testbed || true; } | grep 'node2.*/root/renew is missing' || fail "check does not know the role's options"
on node2 mv /root/gone /root/renew
role set --schedule "$(date -u -d '20 seconds' '+%F %T UTC')" --max-failed-nodes 0 >/dev/null
role_is '.Options | .max_failed_nodes == 0 and .pre_update_script != null' || fail "set forgot an option: $(role show)"
until_true 120 "the role's run did not begin" told "$first" begin
"$caucus" status testbed --wait 10m --quiet || fail "status --wait ended with $?"
check_booted 1 # it has waited through the hand-over
until_true 60 "the role's run did not end" role_is .LastEnd
role_is '.LastExitCode == 0 and .NextRun == null' || fail "$(role show; logs)"
second=$(role_node)
kept report.json >"$work/report.json"
[ "$(jq -s length "$work/report.json")" = 1 ] || fail "there is not one report"
check_report "$work/report.json"
kept 'records-*' | jq -es 'map(select(.Type == "ActivityIdMap")) |
    (map(.RunId) | unique | length) == 1 and (map(.OrchestratorGuid) | unique | length) == 2' >/dev/null ||
    fail "not two coordinators of one run: $(logs)"
! logs | grep 'nothing was changed' || fail "the second coordinator took the hand-over for a canceled run"
events=$({ on "$first" cat /root/events; on "$second" cat /root/events; } | xargs)
[ "$events" = "begin rest continue end" ] || fail "the notices were: $events"
check_installed_once
check_booted 1
say "one run of $(jq -r .ClusterResult.RunDuration "$work/report.json"), begun on $first and ended on $second"

forget_updates
mark
role set --window "$(($(date +%Y) + 2))-01-01 UTC" --turn-time 1m --require-all-nodes-online >/dev/null
role run-now >/dev/null
until_true 120 "it does not wait for its window" on "$second" grep -q 'next window opens' /var/lib/caucus/role.log
role set --window none >/dev/null
is_restarting() { on "$1" tail -n 3 /var/lib/caucus/role.log | grep -q ' restarts$' || { sleep 1 && false; }; }
until_true 300 "the waiting run did not get the new options" is_restarting "$second"
refused 75 "is updating the cluster" disable
# shellcheck disable=SC2016 # the node's shell expands it
on "$second" sh -c 'kill -KILL "$(cat /run/caucus-role.pid)"'
until_true 600 "the run of the killed role did not end" role_is '.RunningSince == null'
role_is '.LastExitCode == 0' || fail "$(role show; logs)"
check_installed_once
check_booted 1
say "the role was killed, and took its own run over"

for node in "${nodes[@]}"; do
    on "$node" caucus run --resume 2>"$work/said" && fail "$node resumes a run of the role"
    grep -q 'no interrupted run' "$work/said" || fail "$(cat "$work/said")"
    on "$node" rm -f /root/events
done
host=$(role_node)
meta caucus-schedule "$(date -u -d '2 hours ago' '+%F %T UTC')"
meta caucus-since "$(date -d '3 hours ago' +%s)"
until_true 60 "a missed run is not on record" role_is '.LastExitCode == 4'
told "$host" attention || fail "nobody hears of a missed run"
say "a run that was missed is told"

# No other node may take the role, so that its run rests. It is dropped while the role is disabled.
others() { for node in "${nodes[@]}"; do [ "$node" = "$host" ] || on node1 crm_attribute -N "$node" -n standby "$@"; done; }
strand() {
    on "$host" rm /root/events
    role run-now >/dev/null
    until_true 120 "a role that cannot move calls nobody" told "$host" attention
}
disable() { role disable 2>&1 | grep 'not finished' || fail "disable does not mention the run"; }
forget_updates
mark
role set --nodes "$host" --require-all-nodes-online=false >/dev/null
"$caucus" report keep testbed 1 >/dev/null
others -v on
strand
"$caucus" stop testbed
until_true 120 "a run that cannot move ignores stop" role_is '.LastExitCode == 3'
"$caucus" status testbed --format json >"$work/status"
jq -e '.Request == "None" and .Stopping == false' "$work/status" >/dev/null ||
    fail "the request outlives its run, and would cancel a later one: $(cat "$work/status")"
strand
disable
"$caucus" recover testbed --force >/dev/null
role enable >/dev/null
until_true 60 "a run that was dropped is begun again" role_is '.RunningSince == null and .LastExitCode == null'
strand
disable
[ "$(on "$host" sh -c 'ls -d /var/lib/caucus/runs/*.role | wc -l')" = 1 ] || fail "the role's directories pile up"
role enable >/dev/null
others -D >/dev/null
until_true 300 "the run does not go on after enable" role_is '.RunningSince == null and .LastExitCode == 0'
say "a role that cannot move calls somebody; its run outlasts disable, and stays dropped after recover"

echo '{}' | role set --profile - >/dev/null
host=$(role_node)
role run-now >/dev/null
until_true 300 "no node restarted" is_restarting "$host"
"$caucus" testbed wait >/dev/null # two of four nodes have no quorum
"$caucus" testbed order reset "$host"
until_true 900 "the run did not outlive the role's node" role_is '.RunningSince == null'
role_is '.LastExitCode == 0' || fail "$(role show; logs)"
say "the role's node crashed, and the run went on elsewhere"

role disable >/dev/null
refused 4 "is not running" run-now
role enable | grep -q 'enabled, on node' || fail "the role does not start again"
role remove
! cib resources | grep -q caucus-role || fail "the role is still there"
check_at_rest
bed_down
say "all well"
