#!/bin/sh
# What Pacemaker moves back despite NoFailback is predicted, reported and simulated, and the remedies work.
. tests/cli/paper.sh
without_pictures

no_failback() {
    start --nodes n1 --failback-mode NoFailback "$@"
    exits 0
}

has_notes() {
    want "$1 notes are expected: $(cat "$tmp/log")" [ "$(grep -c 'note: .*NoFailback' "$tmp/log")" = "$1" ]
}

cluster 2 "$(primitive app)$(primitive address)<group id='shop'>$(primitive disk)$(primitive web)</group>
    $(primitive stays)$(primitive ruled)$(primitive first Dummy priority=9)$(primitive loose Dummy resource-stickiness=0 priority=8)" \
    "$(location shop n1 500)$(location stays n1 50)
    <rsc_location id='cli-prefer-app' rsc='app' role='Started' node='n1' score='INFINITY'/>
    <rsc_colocation id='together' rsc='address' with-rsc='app' score='INFINITY'/>
    <rsc_location id='by-rule' rsc-pattern='^rul'><rule id='r' score='300'>
        <expression id='e' attribute='#uname' operation='ne' value='n2'/></rule></rsc_location>"
is_placed first@n1 stays@n1

echo "before and during the run, and in its report"
ends 0 capture --cib "$paper/cib"
mv "$tmp/out" "$tmp/captured.json"
no_failback
for event in '[^:]* n1 [^:]* n1\b[^:]*' '[^:]* n2 [^:]* n1'; do # the prediction, and the move
    has_logged "note: .*, app, address $event: .* cli-prefer-app; .*crm_resource --clear --resource app --node n1"
    has_logged "note: .*, shop $event: .* shop-on-n1; .*resource-stickiness .* 500"
    has_logged "note: .*, ruled $event: .* by-rule;"
    has_logged "note: .*, loose $event: .*resource-stickiness [^0-9]*0"
done
has_notes 8
has_logged '^Note .*app, address .* n2 .* n1: .*cli-prefer-app'
is_placed app@n1 web@n1 ruled@n1 loose@n1 stays@n2

echo "the simulation makes the same moves"
run "$tmp/simulated" "$tmp/captured.json" --engine heap --nodes n1 --failback-mode NoFailback
moves='[.ClusterResult.Services[] | select(.Name | IN("app", "address", "ruled", "loose", "stays")) | [.Name, .Moves, .LastNode]]'
simulated=$(jq -c "$moves" "$tmp/simulated/report.json") real=$(jq -c "$moves" "$tmp"/runs/*/report.json | tail -n 1)
want "simulated $simulated, real $real" [ "$simulated" = "$real" ]

echo "after the remedies, a dry run names only what is left"
crm_resource --clear --resource app --node n1
crm_resource --resource shop --meta --set-parameter resource-stickiness --parameter-value 501
crm_resource --resource loose --meta --set-parameter resource-stickiness --parameter-value 1
no_failback --what-if
has_logged 'note: .*NoFailback.*, ruled [^:]* n1'
has_notes 1

echo "a primary moves back for a constraint, but not for the score that it had as primary"
cluster 2 "$(clone db Stateful promotable=true)$(clone queue Stateful promotable=true)" \
    "<rsc_location id='primary-here' rsc='db-clone' role='Promoted' node='n1' score='INFINITY'/>"
for name in db queue; do
    score $name n1 1000
    score $name n2 5
done
no_failback --what-if --skip preferences
has_logged 'note: .*NoFailback.*, db-clone [^:]* n1 .* primary-here$'
has_notes 1

finish "$checks checks"
