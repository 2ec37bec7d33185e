#!/bin/sh
# The service guard after a drain and after a return, with Pacemaker's scheduler: a bad update stops the run
# [SPEC 9.3, 9.4].
. tests/cli/paper.sh

# exit_reason TEXT: what agents report with a failure.
exit_reason() {
    echo "sed -i '/rc-code=\"1\"/s/exit-reason=\"[^\"]*\"/exit-reason=\"$1\"/' $paper/cib" >"$paper/agent"
}

echo "a clone does not start on the updated node"
cluster 3 "$(clone web)"
fails_to_start web n1
start --node-order n1,n2,n3
exits 1
updated n1
error_of n1 ServiceFailed
expect_log_wording '^n1: web '
always ' web@n2 '
always ' web@n3 '
cib_lacks caucus-services

echo "a service does not arrive: its node returns untouched"
cluster 2 "$(primitive web)" "$(location web n1 10)"
fails_to_start web n2
start --nodes n1
exits 1
updated ''
error_of n1 DrainLostService
is_placed web@n1

echo "the last node is not done while its replica cannot be promoted, although another has caught up"
cluster 3 "$(clone db Stateful promotable=true)"
score db n1 100
score db n2 50
cat >"$paper/installer" <<END
crm_attribute --node n2 --lifetime reboot --name master-db --update=-1
crm_attribute --node n3 --lifetime reboot --name master-db --update=50
END
start --nodes n2 --recover-limit 3s
exits 1
error_of n2 ServiceNotRecovered
expect_log_wording '^n2: db .* n2'
always ' db\*n1 '

echo "a former primary does not rejoin: the report quotes its agent, and warns of its data"
cluster 2 "$(clone db Stateful promotable=true)"
score db n1 100
score db n2 50
fails_to_start db n1
exit_reason 'error 1236'
start --nodes n1
exits 1
error_of n1 ServiceFailed
expect_log_wording '^n1: .* db .*"error 1236"'

echo "a stop fails without fencing: the node is unclean, not fenced"
cluster 2 "$(primitive datafs)" "$(location datafs n1 10)"
crm_attribute --name stonith-enabled --update false
echo --op-fail=datafs_stop_0@n1=1 >"$paper/broken"
exit_reason 'device is busy'
start --nodes n1
await logged 'datafs .*("device is busy")'
expect_log_wording 'datafs .*("device is busy")'
: >"$paper/broken"
await recorded n1 DrainUnclean
cibadmin --delete-all --force --xpath '//lrm_resource[@id="datafs"]'
exits 1
error_of n1 DrainUnclean
updated ''

finish "a bad update costs one node"
