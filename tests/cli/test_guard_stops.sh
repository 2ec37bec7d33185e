#!/bin/sh
# The service guard after a drain and after a return, with Pacemaker's scheduler: a bad update stops the run
# [SPEC 9.3, 9.4].
. tests/cli/paper.sh

echo "a clone does not start on the updated node"
cluster 3 "$(clone web)"
fails_to_start web n1
start --node-order n1,n2,n3
exits 1
updated n1
error_of n1 ServiceFailed
has_logged 'web failed to start'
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
has_logged 'db has not recovered on n2 (the replica on n2 has no usable promotion score)'
always ' db\*n1 '

finish "a bad update costs one node"
