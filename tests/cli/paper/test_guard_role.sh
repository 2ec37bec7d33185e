#!/bin/sh
# The service guard outlasts the move of the self-updating role [SPEC 4.8, 9.4]. The role begins on n2, updates n1 and
# moves there. Its successor drains n2.
. tests/cli/paper.sh
. tests/cli/paper_role.sh

until_it_moves() {
    role_add n2 --node-order n1,n2,n3
    role_follow
    await role_has_moved
    role_kill
    updated n1
    is_placed caucus-role@n1
    : >"$tmp/log" # what follows is the successor's
}

echo "a service crashes on the node that the first coordinator has updated"
cluster 3 "$(clone web)"
until_it_moves
converge --op-inject web_monitor_10000@n1=7 --op-inject web_monitor_10000@n1=7 # one failure alone is only observed
role_exits 1
expect_log_wording ': web .* n1'
! logged '`caucus stop`' || fail 'the successor took the hand-over for a canceled run'
updated n1
cib_lacks caucus-services

echo "a service does not start on the first coordinator's own node"
cluster 3 "$(clone web)"
until_it_moves
fails_to_start web n2
role_exits 1
expect_log_wording ': web .* n[0-9]'
error_of n2 ServiceFailed
updated 'n1 n2'
always ' web@n3 '

finish "the role's successor guards the services"
