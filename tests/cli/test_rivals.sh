#!/bin/sh
# Rivals in campaigns and in single runs: the same nights for everybody, the same table however it was
# made, each row again by itself, as one run whole; what is wrong is said in one sentence.
. tests/golden/rig.sh
scenarios=$PWD/scenarios
# shellcheck disable=SC2034 # rig.sh's
cd "$tmp"

without_pictures
complete=$CAUCUS

# call CODE WORDS...: `caucus campaign WORDS`. Only `report` draws pictures.
call() {
    call_want=$1
    shift
    [ "$1" = report ] || CAUCUS=$plain
    ends "$call_want" campaign "$@"
    CAUCUS=$complete
}
# field POLICY RUN NAME: a value of a row
field() {
    awk -F, -v policy="$1" -v run="$2" -v name="$3" \
        'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } $2 == policy && $4 == run { print $at }' whole/results.csv
}
# total POLICY NAME: over its runs
total() {
    awk -F, -v policy="$1" -v name="$2" \
        'NR == 1 { for (i = 1; i <= NF; i++) if ($i == name) at = i } $2 == policy { n += $at } END { printf "%d", n }' whole/results.csv
}

# ---- the plan that is shipped, in small

jq --arg scenario "$scenarios/sixteen-on-a-bad-night.json" '.runs = 12 | .scenario = $scenario' \
    "$scenarios/campaigns/rivals.json" >plan.json
call 0 check plan.json
want "no note" [ "$(wc -l <out)" = 1 ]
jq '.policies[0].set = {max_parallel_nodes: 9}' plan.json >many.json
call 0 check many.json
expect_wording out '^many.json: note: cell 0 (caucus): .* 8 .*max_parallel_nodes 9' # more than quorum allows
jq '.factors = [{name: "most", path: "policy.max_parallel_nodes", values: [1, 9]}]' plan.json >many.json
call 0 check many.json
expect_wording out '^many.json: note: cell 8 (caucus, most=9): .* 8 '
call 0 plan.json --out whole --jobs 1
expect_wording out '^[0-9].* violations' # those of rivals are no defect
call 0 plan.json --out two --jobs 2
want "two processes: the same table" cmp whole/results.csv two/results.csv
for i in 1 2 3; do call 0 plan.json --out "part$i" --shard "$i/3" --jobs 1; done
call 0 merge merged part1 part2 part3
want "three parts: the same table" cmp whole/results.csv merged/results.csv
call 0 verify whole --format json
is '[.Same, .Runs]' '[true,8]'
call 0 verify whole 5 3
rm whole/results.csv
call 0 plan.json --out whole # goes on with nothing
want "called again: the same table" cmp two/results.csv whole/results.csv

want "no invariant is broken by the core" [ "$(total caucus violations)$(total caucus-three violations)" = 00 ]
want "all of them are out at once: ansible as it is" [ "$(total ansible-as-it-is violations)" -gt 0 ]
want "ansible as it is ends soonest" [ "$(total ansible-as-it-is length_ms)" -lt "$(total caucus-three length_ms)" ]
want "and leaves roles without a place" [ "$(total ansible-as-it-is role_down_ms)" -gt "$((10 * $(total caucus role_down_ms)))" ]
want "the same weather in each row" [ "$(cut -d, -f4,5 whole/results.csv | sed 1d | awk -F, '$1 != $2' | wc -l)" = 0 ]
if command -v gnuplot >/dev/null; then
    call 0 report whole
    wording_part gnuplot
    expect_wording out '^- ansible-as-it-is .* 12 .* 12 .* 0 '
    expect_wording out '^Keep caucus[:;] .* rejects caucus-three, .* 2 .* 8 ' # the choice, and how many rows are ruled out
    wording_part
    want "the fastest tool is not among the best trade-offs" [ "$(grep -c '^front,.*ansible-as-it-is' whole/figures/risk.csv)" = 0 ]
    want "each is compared with the first" grep -q '^6,mco,caucus,12,' whole/comparison.csv
fi

# ---- a row as a run

code=0
"$plain" campaign night whole 4 3 --out night >out 2>err || code=$?
want "a run of a rival is no defect: $code" [ "$code" -lt 4 ]
want "who decided the night" [ "$(jq -r .decider night/manifest.json)" = ansible:serial=2,max_fail_percentage=50,retries=3 ]
want "the night has the row's outcome" [ "$(jq -r .ClusterResult.Status night/report.json)" = "$(field ansible 3 outcome)" ]
call 0 cell whole 4
cp out cell.json
want "who decides in the cell: $(cat err)" grep -q -- '--run R --decider ansible:serial=2,max_fail_percentage=50,retries=3`$' err
"$plain" simulate cell.json --engine heap --run 3 --decider ansible:serial=2,max_fail_percentage=50,retries=3 --out by-hand >out 2>err || :
want "the cell's scenario gives the same night" cmp night/trace.txt by-hand/trace.txt
CAUCUS=$plain sh night/cmd.sh --out again >out 2>err || :
want "made again by its own command" cmp night/trace.txt again/trace.txt
expect_refusal 65 ansible: replay night

# ---- a setting that varies

jq '.policies |= map(select(.name == "caucus" or .name == "ansible")) | .runs = 6 | .factors =
    [{name: "batch", path: "settings.serial", values: [1, "25%"]}]' plan.json >batches.json
call 0 batches.json --out batches
call 0 verify batches --format json
is '[.Same, .Runs]' '[true,4]'
# of POLICY BATCH: what its runs were
of() {
    awk -F, -v policy="$1" -v batch="$2" '$2 == policy && $3 == batch' batches/results.csv | cut -d, -f5-
}
want "a rival takes another batch" [ "$(of ansible 1)" != "$(of ansible 25%)" ]
want "the core has none" [ "$(of caucus 1)" = "$(of caucus 25%)" ]
code=0
"$plain" campaign night batches 3 2 --out batch-night >out 2>err || code=$?
want "a night of it: $code" [ "$code" -lt 4 ]
want "with its setting" [ "$(jq -r .decider batch-night/manifest.json)" = "ansible:serial=25%,max_fail_percentage=50,retries=3" ]

# ---- single runs

ends 0 simulate "$scenarios/contoso-fc1.json" --engine heap --decider by-hand
ends 0 simulate "$scenarios/contoso-fc1.json" --engine heap --decider core
ends 0 simulate "$scenarios/contoso-fc1.json" --engine heap --decider ansible
expect_wording err '^caucus simulate: ansible .* S2: '
call 0 deciders
expect_wording out '^  maxUnavailable  *1 '

# ---- many runs, counted

night=$scenarios/a-bad-night.json
counted() {
    ends 0 policy validate --on "$night" --runs 300 "$@"
}
counted --decider ansible:serial=2 --format json --jobs 1
cp out one.json
counted --decider ansible:serial=2 --format json --jobs 3
want "as many processes as there may be" cmp one.json out
want "who decides" [ "$(jq -r .Decider out)" = ansible:serial=2 ]
want "what it breaks is a finding" [ "$(jq .Violations out)" -gt 0 ]
counted --decider ansible:serial=1 --format json
want "its settings matter" [ "$(jq -c .Events out)" != "$(jq -c .Events one.json)" ]
counted --format json
want "the core breaks nothing" [ "$(jq -c '[.Decider, .Violations]' out)" = '["core",0]' ]
counted --decider ansible:serial=2
expect_wording out "^Decider  *ansible:serial=2.* $(jq .Violations one.json) "
grep '^Example ' out | sed "s|^Example *caucus|'$CAUCUS'|" >named.sh
code=0
sh named.sh >named.txt 2>&1 || code=$?
want "$(cat named.sh): must not go well: $code" [ "$((code >= 1 && code < 4))" = 1 ]

# ---- wrong

# wrong FACT JQ: the plan changed like this
wrong() {
    jq "$2" plan.json >wrong.json
    call 65 check wrong.json
    expect_wording err -e "$1"
}
wrong 'policies\[3].decider: .*core, cau, kured, ansible, mco.* by-hand.*"kuredd"' '.policies[3].decider = "kuredd"'
wrong 'policies\[4].settings.seriall: .*ansible.* give_up, serial' '.policies[4].settings = {seriall: 2}'
wrong 'policies\[4].settings.serial: .*1\.\.65535.*"25%".* 0' '.policies[4].settings.serial = 0'
wrong 'policies\[6].settings: ' '.policies[6].settings = 3'
wrong 'policies\[6].set: .*settings' '.policies[6].set = {max_failed_nodes: 1}'
wrong 'factors\[0].path: .*"seriall".*`caucus campaign deciders`' '.factors = [{name: "x", path: "settings.seriall", values: [1]}]'
wrong 'settings.serial: .*1\.\.65535.*"25%".* 0' '.factors = [{name: "x", path: "settings.serial", values: [1, 0]}]'
wrong 'policies\[0].settings: ' '.policies[0].settings = {serial: 1}'
ends 64 simulate "$scenarios/contoso-fc1.json" --decider
ends 64 simulate "$scenarios/contoso-fc1.json" --decider nobody
ends 64 simulate "$scenarios/contoso-fc1.json" --decider kured:period=soon
expect_wording err '^caucus simulate: --decider: settings.period: .*"1s".."7d".*"soon"'
ends 64 simulate "$scenarios/contoso-fc1.json" --decider mco --speed 60
jq '.policy.what_if = true' "$scenarios/contoso-fc1.json" >what-if.json
expect_refusal 64 'mco .*what_if.* force_recovery' simulate what-if.json --decider mco
expect_refusal 64 'what_if.* force_recovery' policy validate --on what-if.json --decider mco
expect_refusal 64 '^caucus policy: --decider: .*core, cau, kured, ' policy validate --on "$night" --decider nobody
echo '{"max_failed_nodes": 1}' >profile.json
expect_refusal 64 '^caucus policy: --decider: .*NAME:SETTING=VALUE' policy validate profile.json --on "$night" --decider mco
expect_refusal 64 '^caucus policy: --decider: .*heap' policy rare --on "$night" --require 'P(failed)<1e-3' --decider mco
expect_refusal 64 '^caucus tune: --decider: ' tune "$night" --out tuned --decider mco
want "nothing half-done" [ ! -e tuned ]

# ---- what the service guard is worth

jq --arg scenario "$scenarios/campaigns/guard/cluster.json" '.runs = 5 | .scenario = $scenario' \
    "$scenarios/campaigns/guard.json" >guard.json
rm -r whole
call 0 guard.json --out whole
want "one switchover in each of five good runs: $(total caucus service_down_ms)" [ "$(total caucus service_down_ms)" = 85000 ]
want "no service is lost" [ "$(total caucus services_lost)" = 0 ]
want "the bad update costs a playbook its web server" [ "$(total ansible services_lost)" = 5 ]
want "and it does not wait for the replica" [ "$(total ansible service_down_ms)" -gt 3000000 ]
call 0 report whole --format json
is '[.DependsOnCase, .Cases[1]]' '[true,{"Name":"breaks=[web]","Best":["caucus"]}]'
is '[.Rows[].ServiceLeftDown]' '[0,0.5,0.5,0.5,0.5]'
finish "rivals: $checks checks"
