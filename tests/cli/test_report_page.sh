#!/bin/sh
# The page of a run: its first sheet, the lanes of its timeline, and the picture of several runs.
. tests/lib/checks.sh
command -v gnuplot >/dev/null || { echo "skipped: gnuplot is missing"; exit 77; }
scenarios=$PWD/scenarios
cd "$tmp" || exit 1

# matches_are FILE PATTERN EXPECTED: the matches of the pattern, in order and separated by "|".
matches_are() {
    found=$(grep -Eo "$2" "$1" | tr -d '<>"' | paste -sd '|' -)
    want "$1 must show '$3', not '$found'" [ "$found" = "$3" ]
}

echo "lanes are grouped by site, and a service that lost a copy has one"
jq -n '{caucus: 1, cluster: {name: "c"}, sites: [{name: "east"}, {name: "west"}], updates: [{id: "a", install: "5m"}],
    nodes: [range(1; 6) | {name: "n\(.)", site: (if . % 2 == 1 then "east" else "west" end)}],
    roles: [range(1; 6) | {name: "db\(.)", service: "db", node: "n\(.)", clone: true}]}' >mixed.json
lanes_are() { # DIRECTORY LANES: also records what the chart says about copies
    matches_are "$1/timeline.svg" '>(site [a-z0-9]+|n[0-9]|db)<' "$2"
    chart_labels "$1/timeline.svg" | grep -Ew 'cop(y|ies)' | record_wording "$1/timeline.svg"
}
nodes='site east|n1|n3|n5|site west|n2|n4'
ends 0 simulate mixed.json --engine heap --out calm
lanes_are calm "$nodes"
ends 2 simulate mixed.json --engine heap --fault crash:node=n4,at=1m --out lost
lanes_are lost "$nodes|db"
ends 0 simulate mixed.json --engine heap --fault crash:node=n4,at=1m,repair=1m --out back
lanes_are back "$nodes|db"

echo "the page begins with the verdict, the timeline and three cards"
grep -Eo '"outcome|Chart: timeline|<h2>[^<]*' lost/report.html | head -n 6 | record_wording "the beginning of the page"
want "a card names the fault" grep -q '^<li>simulated: n4 ' lost/report.html
jq 'del(.expect) | .coordinators |= .[:3]' "$scenarios/six-nights.json" >undone.json
ends 1 simulate undone.json --engine heap --out undone
want "the cards include the automatic rollback" grep -q '^<li>automatic rollback.*Succeeded' undone/report.html

echo "lanes from the records alone, as after a real run"
rm lost/world.ndjson calm/world.ndjson calm/scenario.json
ends 0 report lost
lanes_are lost "$nodes|db"
ends 0 report calm
lanes_are calm "$nodes"

echo "six nights: behind on day 6, from day 13 to 28, and on day 34"
behind='behind for [0-9]+d|still is'
ends 0 simulate "$scenarios/six-nights.json" --engine heap --out six
matches_are six/report.html "$behind" 'behind for 17d|behind for 17d|behind for 17d'
matches_are six/report.html 'row">night[34][^<]*' 'rownight3|rownight3-rollback|rownight4'
matches_are six/timeline.svg 'night[0-9]|>site ' night6

echo "without the vendor's fix, only a node that never needed the bad update catches up"
jq 'del(.expect, .updates[4]) | .updates[2].nodes = ["node1", "node2"]' "$scenarios/six-nights.json" >unfixed.json
ends 1 simulate unfixed.json --engine heap --out six --force
matches_are six/runs.svg "$behind" 'behind for 23d|still is|behind for 23d|still is|behind for 3d'

echo "an installation that outlived its coordinator counts once the next run finds nothing to do"
ends 0 simulate "$scenarios/cases/installer-of-a-recovered-run.json" --engine heap --out orphan
matches_are orphan/runs.svg 'behind for|still is' 'behind for|behind for|behind for'

echo "a damaged earlier run does not cost the page"
echo '{"Type": "NodeResult"}' >six/coordinators/0/records.ndjson
ends 0 report six
want "the page names the file" grep -q 'coordinators/0/records.ndjson:' six/report.html

echo "a takeover is one run"
ends 0 simulate "$scenarios/coordinator-dies.json" --engine heap --out six --force
want "it has no picture of several, not even a stale one" [ ! -e six/runs.svg ]

finish "the page of a run: $checks checks"
