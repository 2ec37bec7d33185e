#!/bin/sh
# The commands of the self-updating role on a paper cluster: add, show, set, disable, enable and remove.
. tests/cli/paper.sh
. tests/cli/paper_role.sh
year=$(($(date +%Y) + 2))

# refused CODE MESSAGE VERB [OPTION]...: and the cluster's configuration is as it was.
refused() {
    refused_code=$1 refused_message=$2 refused_verb=$3
    shift 3
    cp "$paper/cib" "$tmp/before"
    ends "$refused_code" role "$refused_verb" root@n1 "$@"
    want "role $refused_verb must print '$refused_message': $(cat "$tmp/err")" grep -qF -e "$refused_message" "$tmp/err"
    want "a refused role $refused_verb must change nothing" cmp -s "$paper/cib" "$tmp/before"
}

# shows FILTER VALUE: of the JSON that the last command printed.
shows() {
    want "$1 must be $2: $(cat "$tmp/out")" [ "$(jq -c "$1" "$tmp/out")" = "$2" ]
}

echo "wrong commands"
cluster 2 "$(primitive web)"
refused 64 'expected add, set, show' start
refused 64 'needs a schedule' add
refused 64 'contains no time in the future' add --schedule '2020-01-01 03:00 UTC'
refused 64 'accepts neither a schedule nor options' enable --max-retries-per-node 1
refused 64 'only Pacemaker starts this subcommand' watch
refused 4 'has no self-updating role' show
refused 64 n7 add --schedule 'Sun 03:00 UTC' --node-order n7
refused 4 "n1 could not coordinate a run: $tmp/missing" add --schedule 'Sun 03:00 UTC' --pre-update-script "$tmp/missing"

echo "add"
role add --schedule "$year-01-01 03:00 UTC" --max-retries-per-node 1
want "add must show the role: $(cat "$tmp/out")" [ "$(cat "$tmp/out")" = "Role      enabled, on $(role_placed)
Schedule  $year-01-01 03:00 UTC
Next run  $(date -u -d "$year-01-01" '+%a %F') 03:00 UTC
Options   max_retries_per_node = 1" ]
for node in n1 n2; do
    want "$node must have the agent" cmp real-backend/run/role/agent.sh "$paper/$node/usr/lib/ocf/resource.d/caucus/update"
done
refused 4 'already has the role' add --schedule 'Sun 03:00 UTC'

echo "set changes what it names, and keeps the rest"
role set --schedule "$year-03-01 04:00 UTC" --schedule "$year-02-01 04:00 UTC" --stop-after 2h --format json
shows '[.Schedule, .NextRun]' "[[\"$year-03-01 04:00 UTC\",\"$year-02-01 04:00 UTC\"],\"$year-02-01T04:00:00.000Z\"]"
shows '.Options | [.max_retries_per_node, .stop_after, length]' '[1,"2h",2]'

role set --canary auto --format json
shows '.Options.canary' '"auto"'

echo "a profile replaces all options"
echo '{"max_failed_nodes": 1}' >"$tmp/profile.json"
role set --profile "$tmp/profile.json" --format json
shows '[.Options, (.Schedule | length)]' '[{"max_failed_nodes":1},2]'

echo "disable and enable"
role disable --format json
shows '[.Enabled, .Node, .NextRun]' '[false,"",null]'
want "a disabled role must be stopped: $(placement)" [ -z "$(role_placed)" ]
refused 4 'the role is not running' run-now
role enable --format json
shows '[.Enabled, .Node, .NextRun]' "[true,\"$(role_placed)\",\"$year-02-01T04:00:00.000Z\"]"

echo "an enabled role that runs nowhere"
cibadmin --create --scope constraints --xml-text "$(location caucus-role n1 -INFINITY)"
cibadmin --create --scope constraints --xml-text "$(location caucus-role n2 -INFINITY)"
refused 4 'caucus check root@n1' run-now
role_attribute due 1
refused 75 'has not ended yet' run-now

echo "somebody has edited the schedule"
role_attribute schedule 'Sun 03:00; Caturday'
role show --format json
shows '[.Schedule, .NextRun]' '[[],null]'
want "show must say why: $(cat "$tmp/err")" grep -q 'the role has no usable schedule' "$tmp/err"

echo "remove"
role remove
cib_lacks '<primitive [^>]*caucus-role'
cib_lacks '<rsc_location [^>]*caucus-role'
want "the other resources must stay: $(placement)" [ "$(placement | grep -c ' web@')" = 1 ]

finish "the role is added, changed and removed"
