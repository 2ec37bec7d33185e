#!/bin/sh
# When an automatic rollback follows, and within which limits [SPEC 10.7], in simulations.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
cat >"$tmp/base.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "start": "2030-01-01T00:00:00Z",
 "roles": [{"name": "w1", "node": "node1", "service": "web", "clone": true},
           {"name": "w2", "node": "node2", "service": "web", "clone": true},
           {"name": "w3", "node": "node3", "service": "web", "clone": true}],
 "updates": [{"id": "app", "breaks": ["web"], "install": "10m"}], "policy": {"auto_rollback": true}}
END

# simulate CODE FILTER [OPTION]...: the scenario as jq changes it. $tmp/out gets an object with the result of each
# coordinator that has started: its status, its reason, and the nodes on which it has installed or undone something.
simulate() {
    code=$1
    jq "$2" "$tmp/base.json" >"$tmp/scenario.json"
    shift 2
    rm -rf "$tmp/run"
    ends "$code" simulate "$tmp/scenario.json" --engine heap --out "$tmp/run" "$@"
    jq -r '.coordinators[] | "\(.name) \(.directory)"' "$tmp/run/manifest.json" | while read -r name directory; do
        [ ! -e "$tmp/run/$directory/report.json" ] || jq --arg name "$name" '.ClusterResult | {($name): [.Status,
            .ErrorRecordData.FullyQualifiedErrorId, (.NodeResults[] | select(.InstallResults | length > 0).Node)]}' \
            "$tmp/run/$directory/report.json"
    done | jq -s add >"$tmp/out"
}

echo "it follows a broken node, also from the saved scenario"
simulate 1 .
is . '{"c1":["Failed","ServiceFailed","node1"],"c1-rollback":["Succeeded",null,"node1"]}'
ends 1 simulate "$tmp/run/scenario.json" --engine heap --out "$tmp/again"
want "the saved scenario must give the same rollback" cmp "$tmp/run/coordinators/1/trace.txt" "$tmp/again/coordinators/1/trace.txt"
two_marked='.nodes = [({name: ("node1", "node2")} + {mark: "ServiceFailed", mark_service: "web"}), {name: "node3"}] |
    .updates[0].suspect = true'
simulate 1 "$two_marked"
is '."c1-rollback"' '["Succeeded",null,"node1","node2"]'
simulate 1 '.updates[0].nodes = ["node2"] | .updates += [{id: "tls"}]' --nodes node1,node2
is '."c1-rollback"' '["Succeeded",null,"node2"]'

echo "after a rollback that has kept a good kernel, no further rollback or repair is advised"
jq '.updates[0].used_by = ["web"] | .updates += [{id: "kernel", restart: true, undo: "unavailable"}]' "$tmp/base.json" >"$tmp/scenario.json"
ends 1 simulate "$tmp/scenario.json" --engine heap
expect_wording "$tmp/out" '^Next '

echo "a forecast reports the update's failure, not the rollback's success"
ends 0 forecast "$tmp/base.json" --runs 10 --format json
is .Error '"ServiceFailed"'
ends 1 plan "$tmp/base.json" --runs 10 --out "$tmp/plan"

echo "it follows nothing else"
simulate 1 . --auto-rollback=false
is keys '["c1"]'
simulate 0 'del(.updates[0].breaks)'
is keys '["c1"]'
simulate 1 '.nodes = [{name: "node1", mark: "ServiceFailed", mark_service: "web"}, {name: "node2"}, {name: "node3"}] |
    .updates[0].suspect = true' --what-if
is keys '["c1"]'
simulate 1 '.nodes = [{name: "node1", mark: "Unchecked"}, {name: "node2"}, {name: "node3"}] | .updates[0].suspect = true'
is keys '["c1"]'
simulate 1 '.requests = [{kind: "stop", when: {run_state: "Stopping"}}] | .updates[0].install = "1m" |
    .scripts.post.duration = "1m"' --post-update-script /post
is keys '["c1"]'

echo "it keeps the update's window and deadlines"
simulate 1 . --window '00:00-00:15 UTC' --turn-time 11m
is keys '["c1"]'
simulate 1 . --begin-until 5m
is keys '["c1"]'
simulate 1 . --stop-after 15m
is '."c1-rollback"[:2]' '["Canceled","StopAfter"]'
simulate 1 "$two_marked" --window '00:00-00:15 UTC' --turn-time 11m
is '."c1-rollback"' '["Canceled","NoWindow","node1"]'

echo "the next run rolls back if the coordinator has died"
simulate 1 '.coordinators = [{name: "c1"}, {name: "r", undoes: "c1"}, {name: "c2", start: "7d"}] |
    .faults = [{kind: "coordinator_death", coordinator: "r", at: "619s"}]'
is '[.r[0] == "Succeeded", ."c2-rollback"]' '[false,["Succeeded",null,"node1"]]'
simulate 1 '.coordinators = [{name: "c1", policy: {auto_rollback: false}}, {name: "c2", start: "7d"}]'
is '[.c2, ."c2-rollback"]' '[["Failed","StillBroken"],["Succeeded",null,"node1"]]'

echo "a rollback that does not repair the node is not repeated"
simulate 1 '.updates[0].undo = "stays_broken" | .coordinators = [{name: "c1"}, {name: "c2", start: "7d"}]'
is keys '["c1","c1-rollback","c2"]'

echo "studies count the update's result, and the rollback's time"
ends 1 simulate "$tmp/base.json" --engine heap --out "$tmp/with"
ends 1 simulate "$tmp/base.json" --engine heap --out "$tmp/without" --auto-rollback=false
jq -s 'map(.result)' "$tmp/with/manifest.json" "$tmp/without/manifest.json" >"$tmp/out"
is 'map([.outcome, .nodes_unpatched, .unpatched_ms - .length_ms]) | unique | length' 1
is '.[0].length_ms - .[1].length_ms > 600000' true

echo "wrong scenarios"
jq '.coordinators = [{name: "c1", undoes: "c1"}]' "$tmp/base.json" >"$tmp/wrong.json"
ends 65 scenario check "$tmp/wrong.json"
jq '.coordinators = [{name: "c1"}, {name: "r", undoes: "c1", start: "1h"}]' "$tmp/base.json" >"$tmp/wrong.json"
ends 65 scenario check "$tmp/wrong.json"

echo "what a person has rolled back is not tried again when its run's other package is replaced"
cat >"$tmp/by-hand.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"},
 "nodes": [{"count": 3, "name": "node%", "mark": "RolledBack", "mark_state": "undone"}],
 "roles": [{"count": 3, "name": "web%", "service": "web", "node": "node%", "clone": true}],
 "updates": [{"id": "app-2", "suspect": true}, {"id": "tzdata-2", "suspect": true},
             {"id": "tzdata-3", "appears": "1h", "replaces": ["tzdata-2"]}],
 "policy": {"auto_rollback": true}, "coordinators": [{"name": "first", "start": "1d"}]}
END
"$CAUCUS" simulate "$tmp/by-hand.json" --engine heap --format json >"$tmp/by-hand.ndjson" 2>/dev/null || :
want "only the new version may be installed" [ "$(jq -cs \
    'map(select(.Type == "UpdateInstallResult").UpdateId) | unique' "$tmp/by-hand.ndjson")" = '["tzdata-3"]' ]

finish "$checks checks"
