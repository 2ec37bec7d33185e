#!/bin/sh
# The service guard before a drain, with Pacemaker's scheduler: what it refuses, and what holds nobody up
# [SPEC 9.1, 9.2, 9.7].
. tests/cli/paper.sh
mask_wording 's/^[0-9:]{8} +//'

echo "a leftover ban"
cluster 2 "$(primitive web)" "$(location web n2 -INFINITY)"
start --what-if
exits 1
expect_wording "$tmp/log" 'n1 .*web-on-n2.* n2.*--may-stop web'
start --what-if --may-stop web
exits 0
want "--may-stop must silence the warning" [ "$(grep -c 'cannot be drained\|will fail' "$tmp/log")" = 0 ]
start --may-stop wbe
exits 64
has_logged wbe
start --nodes n1
exits 1
error_of n1 ServiceWouldStop
want "the report must name the constraint" grep -q web-on-n2 "$tmp"/runs/*/report.json
never standby@
start --nodes n1 --may-stop web
exits 0
updated n1
is_placed web@n1

echo "an unmanaged service is refused; an unmanaged ping clone and a banned fencing device are not"
cluster 2 "$(primitive web)$(clone gateway ping)" "$(location web n1 10)$(location power n1 -INFINITY)"
for resource in web gateway-clone; do
    crm_resource --resource "$resource" --meta --set-parameter is-managed --parameter-value false >/dev/null
done
converge
start
exits 1
expect_wording "$tmp/log" -m 1 'n1 .*web.*unmanaged'
error_of n1 RoleFixed
updated n2
never standby@n1

echo "the guest nodes of a bundle"
cluster 2 "<bundle id='shop'><podman image='shop' replicas='2'/><network control-port='3121'/>$(primitive cart)</bundle>"
want "the bundle must run" grep -q ' cart@shop-1 ' "$paper/history"
start --nodes n1
exits 0
always ' cart@'
want "they have no result" jq -e '[.ClusterResult.NodeResults[].Node] == ["n1", "n2"]' "$tmp"/runs/*/report.json >/dev/null
start --what-if
exits 0
start --what-if --exclude shop-0,shop-1
exits 0
want "nobody logs in there" [ "$(grep -c shop "$paper/logins")" = 0 ]

echo "dlm without a drain"
cluster 2 "$(clone dlm controld)"
echo 'exit 194' >"$paper/installer" # a restart is needed
start --nodes n1 --force-pause-no-drain --max-retries-per-node 0
exits 1
expect_wording "$tmp/log" -m 1 'n1 .*: dlm'
expect_wording "$tmp/log" -m 1 'n1: dlm (dlm)'
want "the node must not restart" [ "$(grep -c 'reboot\|kexec' "$paper/systemctl")" = 0 ]
"$CAUCUS" capture root@n1 2>/dev/null | jq '.updates = [{id: "kernel", restart: true}] |
    .policy = {nodes: ["n1"], force_pause_no_drain: true} | .expect = {nodes: {n1: "PartiallyFailed"}, restarts: 0}' >"$tmp/dlm.json"
ends 0 scenario test "$tmp/dlm.json" --engine heap

echo "a single node"
cluster 1 "$(primitive web)"
start
exits 0
expect_wording "$tmp/log" 'note: .*guard'
updated n1

finish "the guard refuses what it must, and nothing else"
