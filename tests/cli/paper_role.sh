# shellcheck shell=sh disable=SC2154 # tmp and paper are set by paper.sh
# Read after paper.sh: the self-updating role on a paper cluster. The test does the work of Pacemaker's executor and of
# the agent: it starts `caucus role watch` on the node where the scheduler has placed the role.

# The nodes' own `caucus`. While $tmp/hold exists, a coordinator does not get going.
cat >"$paper/bin/caucus" <<END
#!/bin/sh
while [ "\$1" = run ] && [ -e "$tmp/hold" ]; do touch "$tmp/held" && sleep 0.2; done
exec "$CAUCUS" "\$@"
END
chmod 755 "$paper/bin/caucus"
role_node=

# role VERB [OPTION]...: must succeed.
role() {
    role_verb=$1
    shift
    xargs -I NODE mkdir -p "$paper/NODE/usr/lib/ocf/resource.d" <"$paper/nodes"
    ends 0 role "$role_verb" "root@$(head -n 1 "$paper/nodes")" "$@"
}

# role_add NODE [OPTION]...: a role on that node whose run is due now.
role_add() {
    role_first=$1
    shift
    role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --cau-plugin-name exec \
        --cau-plugin-arguments "Id=update;Command=$paper/bin/update" "$@"
    cp "$tmp/err" "$tmp/add"
    cibadmin --create --scope constraints --xml-text "$(location caucus-role "$role_first" INFINITY)"
    cibadmin --delete --xml-text "<rsc_location id='caucus-role-on-$role_first'/>"
    role run-now
    : >"$tmp/log"
}

# role_attribute NAME VALUE: edits its meta attribute caucus-NAME without Caucus.
role_attribute() {
    crm_resource --resource caucus-role --meta --set-parameter "caucus-$1" --parameter-value "$2" >/dev/null
}

role_placed() {
    placement | sed -n 's/.* caucus-role@\([^ ]*\) .*/\1/p'
}

# Its coordinator dies with it.
role_kill() {
    [ -z "$role_node" ] || { kill -KILL "$coordinator" && wait "$coordinator" 2>/dev/null; } || :
    role_node=
}

# Starts the role where it is placed, unless it runs there. Its process is $coordinator, its log $tmp/log.
role_follow() {
    [ "$(role_placed)" != "$role_node" ] || return 0
    role_kill
    role_node=$(role_placed)
    # shellcheck disable=SC2016 # for the inner shell
    CAUCUS_NODE_ROOT=$paper/$role_node unshare --uts sh -c \
        'hostname "$1" && exec caucus role watch local --as-role "$1"' - "$role_node" >>"$tmp/log" 2>&1 &
    coordinator=$!
}

role_has_moved() {
    [ "$(role_placed)" != "$role_node" ]
}

role_has_ended() {
    role_follow
    grep -q 'name="caucus-due" value="0"' "$paper/cib"
}

# role_exits CODE: follows the role until its run has ended so; null: without the role.
role_exits() {
    await role_has_ended
    role_kill
    role show --format json
    want "the role's run must end with $1: $(cat "$tmp/out" "$tmp/log")" [ "$(jq .LastExitCode "$tmp/out")" = "$1" ]
    want "no node may stay in standby: $(placement)" [ "$(placement | grep -c standby@)" = 0 ]
}
