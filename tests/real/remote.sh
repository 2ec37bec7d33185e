#!/bin/bash
# remote.sh - the manual's recipe (DISTRIBUTIONS.md) updates and restarts a Pacemaker Remote node, which is not fenced.
# The testbed's fourth node becomes that node.
# shellcheck disable=SC2016 # the nodes' shells expand them
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

(cd "$work" && apt-get -qq download pacemaker-remote && dpkg-deb -x pacemaker-remote_*.deb remote) >/dev/null 2>&1 ||
    skip "pacemaker-remote cannot be downloaded"
jq '.nodes = 4 | .updates |= map(select(.id == "kernel")) | .roles |= .[:1]' "$real/three.json" >"$work/scenario.json"
bed_up "$work/scenario.json"

is_connected() { on node1 crm_mon -1 | grep -q 'RemoteOnline.*node4'; }
web_is_remote() { on node1 crm_resource --locate --resource web | grep -q node4; }
on node4 install /dev/stdin /usr/sbin/pacemaker-remoted <"$work/remote/usr/sbin/pacemaker-remoted"
on node4 sh -c 'systemctl stop corosync && systemctl disable corosync pacemaker'
head -c 256 /dev/urandom >"$work/authkey"
for node in "${nodes[@]}"; do
    on "$node" install -D /dev/stdin /etc/pacemaker/authkey <"$work/authkey"
    on "$node" perl -0pi -e 's/node\s*\{[^}]*name: node4[^}]*\}//' /etc/corosync/corosync.conf
done
on node1 sh -c 'corosync-cfgtool -R && sleep 2 && crm_node --force --remove node4' >/dev/null
printf '#!/bin/sh\nsetsid -f pacemaker-remoted </dev/null >/dev/null 2>&1 3>&-\n' |
    on node4 install /dev/stdin /etc/testbed-first-boot
on node4 /etc/testbed-first-boot
on node1 cibadmin --create --scope resources --xml-text '<primitive id="node4" class="ocf" provider="pacemaker" type="remote">
    <operations><op id="node4-monitor" name="monitor" interval="10s" timeout="30s"/></operations></primitive>'
until_true 90 "the remote node connects" is_connected
on node1 crm_resource --move --resource web --node node4
until_true 60 "web moves to the remote node" web_is_remote
before=$(boot_of node4)

say "the recipe"
on node1 sh -e <<'END'
crm_attribute --node node4 --name standby --update on
crm_resource --wait
crm_resource --resource node4 --meta --set-parameter target-role --parameter-value Stopped
crm_resource --wait
END
jq 'del(.name, .nodes) | .contacts = ["node4"]' "$work/bed/cluster.json" >"$work/bed/node4.json"
XDG_STATE_HOME=$work "$caucus" run "$work/bed/node4.json" --backend local --force --out "$work/run" >"$work/talk" 2>&1 ||
    fail "the run has failed: $(cat "$work/talk")"
on node1 sh -e <<'END'
crm_resource --resource node4 --meta --delete-parameter target-role
crm_attribute --node node4 --name standby --delete
END

until_true 90 "web returns to the remote node" web_is_remote
[ "$(boot_of node4)" != "$before" ] || fail "node4 was not restarted"
check_json "$work/run/report.json" '.ClusterResult.NodeResults | map(.NumberOfSucceededUpdates) == [1]'
on node1 stonith_admin --history '*' --output-as=xml >"$work/fencing"
! grep -q '<fence_event' "$work/fencing" || fail "a node was fenced: $(cat "$work/fencing")"
say "all well"
