#!/bin/bash
# role.sh - a cluster of three real nodes updates itself: started by its schedule, handed over before the turn of the
# role's own node, while Caucus itself is replaced on each. Then runs whose role is killed in the middle, is late, cannot
# move, is disabled during a rest, and loses its node.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"

refused() { expect_exit "$1" role "$2" testbed "${@:3}"; } # EXIT-CODE VERB [OPTION]...
logs() { for node in "${nodes[@]}"; do on "$node" cat /var/lib/caucus/role.log 2>/dev/null || true; done; }
told() { on "$1" grep -qsx "$2" /root/events; } # NODE EVENT
meta() { on node1 crm_resource -Q -r caucus-role --meta -p "$1" -v "$2"; }
kept() { on node1 sh -c "cat /var/lib/caucus/runs/????????-????-*/$1"; }

jq '.nodes = 3' "$real/four.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
remember_packages
refused 4 show
refused 64 add
refused 4 add --schedule 'Sat 22:00' # the nodes do not have Caucus yet
install_caucus
refused 4 add --schedule 'Sat 22:00' --pre-update-script /root/none
expect_named /root/none
refused 64 add --schedule 'Sat 22:00' --exclude node9
expect_named node9

mark
# shellcheck disable=SC2016 # the node's shell expands it
add_role --pre-update-script /root/renew --notify 'command=echo $CAUCUS_EVENT >>/root/events'
first=$(role_value .Node)
expect_exit 0 check testbed --skip bans # an untidy testbed has such constraints
on node2 mv /root/renew /root/gone
expect_exit 1 check testbed --format json
check_json "$work/stdout" 'any(.Findings[]; .Rule == "scripts" and .Node == "node2" and (.Message | contains("/root/renew")))'
on node2 mv /root/gone /root/renew
role set --schedule "$(date -u -d '20 seconds' '+%F %T UTC')" --max-failed-nodes 0 >/dev/null
role_is '.Options | .max_failed_nodes == 0 and .pre_update_script != null' || fail "set forgot an option: $(role show)"
until_true 120 "the role's run did not begin" told "$first" begin
"$caucus" status testbed --wait 10m --quiet || fail "status --wait ended with $?"
check_booted 1 # it has waited through the hand-over
await_role "the role's run did not end" '.LastEnd != null'
role_is '.LastExitCode == 0 and .NextRun == null' || fail "$(role show; logs)"
second=$(role_value .Node)
kept report.json >"$work/report.json"
[ "$(jq -s length "$work/report.json")" = 1 ] || fail "there is not one report"
check_report "$work/report.json"
kept 'records-*' | jq -es 'map(select(.Type == "ActivityIdMap")) |
    (map(.RunId) | unique | length) == 1 and (map(.OrchestratorGuid) | unique | length) == 2' >/dev/null ||
    fail "not two coordinators of one run: $(logs)"
! logs | grep 'caucus stop' || fail "the second coordinator took the hand-over for a canceled run"
events=$({ on "$first" cat /root/events; on "$second" cat /root/events; } | xargs)
[ "$events" = "begin rest continue end" ] || fail "the notices were: $events"
check_installed_once
check_booted 1
say "one run of $(jq -r .ClusterResult.RunDuration "$work/report.json"), begun on $first and ended on $second"

forget_updates
mark
window=$(($(date +%Y) + 2))-06-01
role set --window "$window UTC" --turn-time 1m --require-all-nodes-online >/dev/null
role run-now >/dev/null
until_true 120 "it does not wait for its window" on "$second" grep -q "$window 00:00" /var/lib/caucus/role.log
role set --window none >/dev/null
has_restarted() { [ "$(for node in "${nodes[@]}"; do facts "$node" power; done | sort -u)" != 0 ]; }
until_true 300 "the waiting run did not get the new options" has_restarted
refused 75 disable
# shellcheck disable=SC2016 # the node's shell expands it
on "$second" sh -c 'kill -KILL "$(cat /run/caucus-role.pid)"'
await_role "the run of the killed role did not end" '.RunningSince == null'
role_is '.LastExitCode == 0' || fail "$(role show; logs)"
check_installed_once
check_booted 1
say "the role was killed, and took its own run over"

for node in "${nodes[@]}"; do
    on "$node" sh -c '/usr/local/bin/caucus run --resume; [ $? = 65 ]' 2>"$work/stderr" ||
        fail "$node resumes a run of the role: $(cat "$work/stderr")"
    on "$node" rm -f /root/events
done
host=$(role_value .Node)
meta caucus-schedule "$(date -u -d '2 hours ago' '+%F %T UTC')"
meta caucus-since "$(date -d '3 hours ago' +%s)"
await_role "a missed run is not on record" '.LastExitCode == 4'
until_true 120 "nobody hears of a missed run" told "$host" attention
say "a run that was missed is told"

# No other node may take the role, so that its run rests. It is dropped while the role is disabled.
others() { for node in "${nodes[@]}"; do [ "$node" = "$host" ] || on node1 crm_attribute -N "$node" -n standby "$@"; done; }
strand() {
    on "$host" rm /root/events
    role run-now >/dev/null
    until_true 120 "a role that cannot move calls nobody" told "$host" attention
}
disable() {
    expect_exit 0 role disable testbed --format json
    check_json "$work/stdout" '.Enabled == false and .RunningSince != null'
    expect_named 'caucus recover'
}
forget_updates
mark
role set --nodes "$host" --require-all-nodes-online=false >/dev/null
"$caucus" report keep testbed 1 >/dev/null
others -v on
strand
"$caucus" stop testbed
await_role "a run that cannot move ignores stop" '.LastExitCode == 3'
"$caucus" status testbed --format json >"$work/status"
jq -e '.Request == "None" and .Stopping == false' "$work/status" >/dev/null ||
    fail "the request outlives its run, and would cancel a later one: $(cat "$work/status")"
strand
disable
"$caucus" recover testbed --force >/dev/null
role enable >/dev/null
await_role "a run that was dropped is begun again" '.RunningSince == null and .LastExitCode == null'
strand
disable
[ "$(on "$host" sh -c 'ls -d /var/lib/caucus/runs/*.role | wc -l')" = 1 ] || fail "the role's directories pile up"
role enable >/dev/null
others -D >/dev/null
await_role "the run does not go on after enable" '.RunningSince == null and .LastExitCode == 0'
say "a role that cannot move calls somebody; its run outlasts disable, and stays dropped after recover"

# One node is done, and a script holds the next one in service, so that the cluster keeps its quorum.
mapfile -t order < <(printf '%s\n' "${nodes[@]}" | grep -vx "$(role_value .Node)")
forget_updates
for node in "${nodes[@]}"; do
    on "$node" sh -c 'cat >/root/hold' <<<'while [ -e /run/hold ]; do touch /run/held; sleep 1; done'
done
on "${order[1]}" touch /run/hold
host=$(role_value .Node)
echo '{}' | role set --profile - --pre-update-script /root/hold --node-order "${order[0]},${order[1]},$host" >/dev/null
role run-now >/dev/null
until_true 600 "the second node does not begin" on "${order[1]}" test -e /run/held
"$caucus" testbed order reset "$host"
on "${order[1]}" rm /run/hold
await_role "the run did not outlive the role's node" '.RunningSince == null'
role_is '.LastExitCode == 0' || fail "$(role show; logs)"
check_installed_once
say "the role's node crashed, and the run went on elsewhere"

role disable >/dev/null
refused 4 run-now
expect_exit 0 role enable testbed --format json
check_json "$work/stdout" '.Enabled and .Node != null'
role remove
! cib resources | grep -q caucus-role || fail "the role is still there"
check_at_rest
bed_down
say "all well"
