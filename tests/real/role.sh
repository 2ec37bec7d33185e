#!/bin/bash
# role.sh - a cluster of four real nodes updates itself: started by its schedule, handed over before the turn of the
# role's own node, while Caucus itself is replaced on each. Then a run whose role is killed in the middle.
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
until_true 600 "the role's run did not end" role_is .LastEnd
role_is '.LastExitCode == 0 and .NextRun == null' || fail "$(role show; logs)"
second=$(role_node)
kept report.json >"$work/report.json"
[ "$(jq -s length "$work/report.json")" = 1 ] || fail "there is not one report"
check_report "$work/report.json"
kept 'records-*' | jq -es 'map(select(.Type == "ActivityIdMap")) |
    (map(.RunId) | unique | length) == 1 and (map(.OrchestratorGuid) | unique | length) == 2' >/dev/null ||
    fail "not two coordinators of one run: $(logs)"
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
is_restarting() { on "$second" tail -n 3 /var/lib/caucus/role.log | grep -q ' restarts$' || { sleep 1 && false; }; }
until_true 300 "the waiting run did not get the new options" is_restarting
refused 75 "is updating the cluster" disable
# shellcheck disable=SC2016 # the node's shell expands it
on "$second" sh -c 'kill -KILL "$(cat /run/caucus-role.pid)"'
until_true 600 "the run of the killed role did not end" role_is '.RunningSince == null'
role_is '.LastExitCode == 0' || fail "$(role show; logs)"
check_installed_once
check_booted 1
say "the role was killed, and took its own run over"

role disable >/dev/null
refused 4 "does not run" run-now
role enable | grep -q 'enabled, on node' || fail "the role does not start again"
role remove
! cib resources | grep -q caucus-role || fail "the role is still there"
check_at_rest
bed_down
say "all well"
