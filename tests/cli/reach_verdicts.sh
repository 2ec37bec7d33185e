#!/bin/sh
# Healthy clusters get a PASS: the archetypes for a deadline of four hours, after at most one further command, and
# clusters of 8, 16 and 32 nodes for quorum from a plain plan. Prints the CPU time of those plans. ARCHETYPES selects
# some archetypes by their numbers, and SIZES replaces the numbers of nodes.
. tests/golden/rig.sh
. tests/cli/verdict_commands.sh

healthy=0
for number in ${ARCHETYPES:-$(seq -w 16)}; do
    xml=$(ls tests/cli/archetypes/"$number"-*.xml)
    ends 0 capture --cib "$xml" --corosync-conf "${xml%.xml}.conf" --out "$tmp/captured.json"
    "$CAUCUS" plan "$tmp/captured.json" --runs 10 >/dev/null 2>&1 || continue
    healthy=$((healthy + 1))
    for requirement in 'P(longer:4h)<5%' 'duration<=4h'; do
        follow 1 plan "$tmp/captured.json" --require "$requirement"
        echo "$(basename "$xml" .xml): $requirement: $verdict after '${followed#*--format json}': $(jq -r .Detail "$tmp/verdict")"
        want "$xml: $requirement must pass" [ "$verdict" = PASS ]
    done
    rm "$tmp/captured.json"
done
need 1 "healthy archetype" "$healthy"
[ -n "${ARCHETYPES-}" ] || need 10 "healthy archetypes" "$healthy"

for nodes in ${SIZES:-8 16 32}; do
    jq -n --argjson nodes "$nodes" '{caucus: 1, cluster: {name: "c"}, nodes: $nodes,
        node_defaults: {boot: {lognormal: {median: "3m", sigma: 0.25}}},
        roles: [range(3 * $nodes) | {name: "app\(.)", service: "app\(.)", node: "node\(. % $nodes + 1)"}],
        updates: [{id: "kernel", restart: true, install: {lognormal: {median: "4m", sigma: 0.3}}}]}' >"$tmp/equal.json"
    (
        "$CAUCUS" plan "$tmp/equal.json" --require quorum --jobs 1 >"$tmp/out" || true
        times >"$tmp/times"
    )
    echo "$nodes nodes: user and system time $(tail -n 1 "$tmp/times"); $(grep '^Searched' "$tmp/out")"
    want "$nodes nodes: $(head -n 3 "$tmp/out")" grep -q 'quorum: PASS' "$tmp/out"
done
finish "$checks checks"
