#!/bin/sh
# The self-updating role must not count for priority-fencing-delay, whatever the default priority is.
. tests/cli/paper.sh
. tests/cli/paper_role.sh

# delay_is SECONDS WHEN: of fencing n1, according to the scheduler.
delay_is() {
    converge
    crm_simulate -x "$paper/cib" --node-fail n1 --run --save-graph "$tmp/graph" >/dev/null 2>&1
    delay=$(sed -n 's/.*priority_fencing_delay="\([0-9]*\)".*/\1/p' "$tmp/graph")
    want "$2, the delay must be $1, is $delay" [ "$delay" = "$1" ]
}

cluster 2 "$(primitive db Dummy priority=2)" "$(location db n1 INFINITY)$(location power n2 INFINITY)"
cibadmin --modify --xml-text "$(pairs meta_attributes defaults priority=1)"
crm_attribute --name priority-fencing-delay --update 15
role add --schedule 'Sun 03:00 UTC'
cibadmin --create --scope constraints --xml-text "$(location caucus-role n2 INFINITY)"
delay_is 15 "with a new role"

crm_resource --resource caucus-role --meta --delete-parameter priority >/dev/null
delay_is 0 "with the role of an earlier version"
role set
delay_is 15 "after role set"

crm_resource --resource caucus-role --meta --set-parameter priority --parameter-value 5 >/dev/null
role set
delay_is 0 "with a priority that the user has chosen"
finish "the role has no priority"
