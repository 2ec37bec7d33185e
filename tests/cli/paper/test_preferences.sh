#!/bin/sh
# What a move has left is named if it may promote an outdated copy in a bundle [SPEC 9.24].
# shellcheck disable=SC2119 # the options of the helpers are optional
. tests/cli/paper_check.sh

# pair RESOURCE XML: the address runs with that resource's primary, and a move has left it a preference.
pair() {
    delayed_pair "$2$(primitive address)" "<rsc_location id='cli-prefer-address' rsc='address' node='n1' score='INFINITY'/>
        <rsc_colocation id='with' rsc='address' with-rsc='$1' with-rsc-role='Promoted' score='INFINITY'/>"
    score db n1 10000
    score db n2 10000
}

echo "in a bundle it is named once, and its remedy is enough"
pair db-bundle "<bundle id='db-bundle'><podman image='localhost/db' replicas='2' promoted-max='1'/>
    <network control-port='3124'/>$(primitive db Stateful container-attribute-target=host)</bundle>"
check 2
expect_log_wording '^warning: n1: .*cli-prefer-address.*\[preferences\]'
has_not_logged '\[bans\]'
sed -n 's/^ *on n1: \(crm_resource --clear.*\)/\1/p' "$tmp/log" | sh -e
check 0

echo "a clone has a ban, which no constraint outweighs"
pair db-clone "$(clone db Stateful promotable=true)"
check 2
has_not_logged '\[preferences\]'
start
exits 0

finish "$checks checks"
