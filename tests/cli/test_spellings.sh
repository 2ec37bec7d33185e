#!/bin/sh
# Other spellings of dates, flags and names give what the usual one gives; ambiguous ones are refused.
# shellcheck disable=SC2016 # $true and $false are PowerShell's
. tests/golden/rig.sh
cd "$tmp"

cat >two.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "sites": [{"name": "london"}, {"name": "paris"}],
 "nodes": [{"name": "lon1", "site": "london"}, {"name": "par1", "site": "paris"},
           {"name": "twin", "site": "paris"}, {"name": "Twin", "site": "paris"}],
 "roles": [{"name": "web", "node": "lon1"}], "updates": [{"id": "u"}]}
END

# ---- start

while IFS='|' read -r start utc; do
    jq --arg start "$start" '.start = $start' two.json >start.json
    if [ -n "$utc" ]; then
        ends 0 scenario expand start.json
        want "$start: must be $utc, is $(jq .start out)" [ "$(jq -r .start out)" = "$utc" ]
    else
        ends 65 scenario check start.json
        expect_wording err 'start: '
    fi
done <<'END'
2027-01-09T22:00:00Z|2027-01-09T22:00:00.000Z
2027-01-09T22:00:00+00:00|2027-01-09T22:00:00.000Z
2027-01-09T22:00:00.123456+01:00|2027-01-09T21:00:00.123Z
2027-01-09 22:00:30 -0330|2027-01-10T01:30:30.000Z
2027-01-09 22:00|2027-01-09T22:00:00.000Z
2027-01-09 9:00 UTC+1|2027-01-09T08:00:00.000Z
2027-07-09 22:00 europe/london|2027-07-09T21:00:00.000Z
2028-02-29|2028-02-29T00:00:00.000Z
2027-02-29|
2027-01-09 22|
2027-01-09 24:00|
2027-07-09 22:00 BST|
2027-01-09T22:00:00+25:00|
1970-01-01T00:00+01:00|
9999-12-31T23:00-02:00|
09/01/2027|
END

# ---- flags and names

# policy FILTER WANTED FLAG...: the run with these flags has that in its policy.
policy() {
    filter=$1 wanted=$2
    shift 2
    rm -rf run
    ends 0 simulate two.json --engine heap --out run "$@"
    got=$(jq -c ".policy | $filter" run/scenario.json)
    want "$*: must give $wanted, gives $got" [ "$got" = "$wanted" ]
}
policy '[.max_failed_nodes, .require_all_nodes_online]' '[2,true]' -MaxFailedNodes:2 '-RequireAllNodesOnline:$true'
policy '.separate_reboots == true' false -SeparateReboots '-SeparateReboots:$False'
policy .stop_after '"1h30m"' -StopAfter:01:30:00
policy .stop_after '"1h30m"' --stop-after=1h30
policy .reason '"a=b:c"' -Reason:a=b:c
policy .site_aware_updating_order '["paris","london"]' --site-aware-updating-order PARIS,London
policy '[.node_order, .exclude, .may_stop]' '[["par1"],["Twin"],["web"]]' --node-order Par1 --exclude Twin --may-stop WEB

expect_refusal 65 '"TWIN"' simulate two.json --exclude TWIN # fits two nodes
expect_refusal 64 'true.* false' simulate two.json -RequireAllNodesOnline: # what a shell leaves of $true
expect_refusal 65 '1h30m .*1m30s' simulate two.json --stop-after 01:30
jq '.updates[0].install = "01:30"' two.json >clock.json
expect_refusal 65 '1h30m .*1m30s' scenario check clock.json

ends 0 policy set profile.json -MaxFailedNodes:1 '-RequireAllNodesOnline:$true'
want "policy set: $(cat profile.json)" [ "$(jq -c '[.max_failed_nodes, .require_all_nodes_online]' profile.json)" = '[1,true]' ]
ends 64 policy set profile.json -MaxFailedNodes:

finish "spellings"
