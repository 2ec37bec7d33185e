#!/bin/sh
# Studies name the services that no canary runs, and pass no requirement for a run that a mark stops.
. tests/lib/checks.sh
cd "$tmp"
export COLUMNS=500
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": [{"name": "a"}, {"name": "b"}, {"name": "c"}],
       "roles": [{"name": "web", "node": "a"}, {"name": "wiki", "node": "b"}],
       "updates": [{"id": "k"}]}' >s.json

equal() { # EXPECTED WHAT ACTUAL
    want "$2: expected '$1', got '$3'" [ "$1" = "$3" ]
}

while read -r canaries order untested; do
    set -- s.json --canary "$canaries" --node-order "$order"
    ends 0 forecast "$@" --runs 10 --out forecast
    equal "$untested" "text, $*" "$(sed -n 's/^Untested .*: //p' out)"
    equal "$untested" "page, $*" "$(sed -n 's/.*no canary runs[^:]*: \([^<]*\).*/\1/p' forecast/index.html)"
    equal "$untested" "JSON, $*" "$(jq -r '[.Services[] | select(.NotOnCanary).Name] | join(", ")' forecast/forecast.json)"
    ends 0 simulate "$@" --engine heap --out run --force
    equal "$untested" "report, $*" \
        "$(jq -r '.. | objects | select(.Id == "NotOnCanary").Message | sub(".*: "; "")' run/report.json)"
done <<END
0 a,b,c
1 a,b,c wiki
1 c,a,b web, wiki
2 a,b,c
END
ends 0 plan s.json --canary 1 --node-order b,a,c --runs 10
expect_match out '^Untested .*: web$'

for state in broken undone; do
    jq --arg state "$state" '.updates[0].suspect = true |
        .nodes[2] += {mark: "ServiceFailed", mark_service: "web", mark_state: $state}' s.json >marked.json
    for command in forecast verify plan; do
        set -- "$command" marked.json
        [ "$command" != verify ] || set -- "$@" --faults 1
        ends 1 "$@" --runs 100 --require quorum --require 'out<=1' --require 'duration<1h' \
            --require 'down:web<1h' --require 'P(quorum_lost)<10%' --require 'P(longer:1h)<10%'
        expect_wording out -E '^(quorum:|Fails|No fault) '
        equal "" "$command, $state" "$(grep -e PASS -e 'for example' out || true)"
    done
    ends 1 plan marked.json --runs 10
    expect_match out '^Not ready'
done

# The fix for a clone instance that the capture omits, and a retry after a cleanup.
jq '.roles[] += {service: "web", clone: true} | .roles[0].name = "web0" |
    .updates = [{id: "bad", suspect: true}, {id: "fix", replaces: ["bad"]}] |
    .nodes[2] += {mark: "ServiceFailed", mark_service: "web"}' s.json >fix.json
ends 0 plan fix.json --runs 10
expect_match out '^Assumed'
for change in 'del(.updates[1].replaces)' '.updates[1].breaks = ["web"]'; do
    jq "$change" fix.json >no-fix.json
    ends 1 plan no-fix.json --runs 10 --format json
    expect_json_wording '.Obstacles[]'
done
jq '.coordinators = [{name: "update"}, {name: "undo", start: "2h", policy: {rollback: true}}]' s.json >undo.json
ends 1 plan undo.json --runs 10
ends 1 forecast undo.json --runs 100 --require 'P(failed)<10%'
expect_match out INCONCLUSIVE
jq '.nodes[2].mark_state = "unproven"' marked.json >unproven.json
ends 1 plan unproven.json --runs 10
ends 0 plan unproven.json --runs 10 --retry-suspects
finish "forecasts of bad updates: $checks checks"
