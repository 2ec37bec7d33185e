#!/bin/sh
# The commands of the self-updating role on a paper cluster: add, show, set, disable, enable and remove.
. tests/cli/paper.sh
. tests/cli/paper_role.sh
year=$(($(date +%Y) + 2))

# role_is_refused CODE FACT VERB [OPTION]...: and the cluster's configuration is as it was.
role_is_refused() {
    refused_code=$1 refused_fact=$2 refused_verb=$3
    shift 3
    cp "$paper/cib" "$tmp/before"
    expect_refusal "$refused_code" "$refused_fact" role "$refused_verb" root@n1 "$@"
    want "a refused role $refused_verb must change nothing" cmp -s "$paper/cib" "$tmp/before"
}

echo "wrong commands"
cluster 2 "$(primitive web)"
role_is_refused 64 'add, set, show' start
role_is_refused 64 --schedule add
role_is_refused 64 schedule add --schedule '2020-01-01 03:00 UTC'
role_is_refused 64 enable enable --max-retries-per-node 1
role_is_refused 64 watch watch
role_is_refused 4 'caucus role add' show
role_is_refused 64 n7 add --schedule 'Sun 03:00 UTC' --node-order n7
role_is_refused 4 "n1 .*$tmp/missing" add --schedule 'Sun 03:00 UTC' --pre-update-script "$tmp/missing"

echo "add offers a canary, unless the runs are watched already"
for watch in --soak=1m --canary=1; do
    role add --schedule "$year-01-01 03:00 UTC" "$watch"
    expect_no_match "$tmp/err" -e --canary-soak
    role remove
done
role add --schedule "$year-01-01 03:00 UTC" --max-retries-per-node 1
expect_match "$tmp/err" -e 'role set root@n1 --canary auto --canary-soak 6m'
want "add must show the role: $(cat "$tmp/out")" [ "$(cat "$tmp/out")" = "Role      enabled, on $(role_placed)
Schedule  $year-01-01 03:00 UTC
Next run  $(date -u -d "$year-01-01" '+%a %F') 03:00 UTC
Options   max_retries_per_node = 1" ]
for node in n1 n2; do
    want "$node must have the agent" cmp real-backend/run/role/agent.sh "$paper/$node/usr/lib/ocf/resource.d/caucus/update"
done
role_is_refused 4 'caucus role set' add --schedule 'Sun 03:00 UTC'

echo "set changes what it names, and keeps the rest"
role set --schedule "$year-03-01 04:00 UTC" --schedule "$year-02-01 04:00 UTC" --stop-after 2h --format json
is '[.Schedule, .NextRun]' "[[\"$year-03-01 04:00 UTC\",\"$year-02-01 04:00 UTC\"],\"$year-02-01T04:00:00.000Z\"]"
is '.Options | [.max_retries_per_node, .stop_after, length]' '[1,"2h",2]'

role set --canary auto --format json
is '.Options.canary' '"auto"'

echo "a profile replaces all options"
echo '{"max_failed_nodes": 1}' >"$tmp/profile.json"
role set --profile "$tmp/profile.json" --format json
is '[.Options, (.Schedule | length)]' '[{"max_failed_nodes":1},2]'

echo "disable and enable"
role disable --format json
is '[.Enabled, .Node, .NextRun]' '[false,"",null]'
want "a disabled role must be stopped: $(placement)" [ -z "$(role_placed)" ]
role_is_refused 4 'caucus role enable' run-now
role enable --format json
is '[.Enabled, .Node, .NextRun]' "[true,\"$(role_placed)\",\"$year-02-01T04:00:00.000Z\"]"

echo "an enabled role that runs nowhere"
cibadmin --create --scope constraints --xml-text "$(location caucus-role n1 -INFINITY)"
cibadmin --create --scope constraints --xml-text "$(location caucus-role n2 -INFINITY)"
role_is_refused 4 'caucus check root@n1' run-now
role_attribute due 1
role_is_refused 75 . run-now

echo "somebody has edited the schedule"
role_attribute schedule 'Sun 03:00; Caturday'
role show --format json
is '[.Schedule, .NextRun]' '[[],null]'
expect_wording "$tmp/err" schedule

echo "remove"
role remove
cib_lacks '<primitive [^>]*caucus-role'
cib_lacks '<rsc_location [^>]*caucus-role'
want "the other resources must stay: $(placement)" [ "$(placement | grep -c ' web@')" = 1 ]

finish "the role is added, changed and removed"
