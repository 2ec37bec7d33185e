#!/bin/sh
# Writes each cluster of archetypes/ in each way that rewrite_cib.py knows. Where Pacemaker's scheduler decides alike, so
# must `capture`, `check`, the dry run and the comparison of plans.
# FORMS replaces the list of forms, and CASES that of pairs NUMBER:FORM[+FORM...].
. tests/cli/paper.sh
update="Id=update;Command=$paper/bin/update"
skipped=packages,sources,proxy,room,restart,versions # they would describe this machine

# schedule: prints what the scheduler does now, and after the loss of each node.
schedule() {
    for event in '' $(sed 's/^/--node-down=/' "$paper/nodes"); do
        # shellcheck disable=SC2086 # the first one is no argument
        crm_simulate --xml-file "$paper/cib" --simulate $event 2>&1 | sed -n '/^Transition Summary/,$p'
    done
}

# observe NAME COMMAND...: writes the output and the exit code of `caucus COMMAND` to NAME.
observe() {
    observed=$tmp/$1
    shift
    observe_code=0
    "$CAUCUS" "$@" >"$observed" 2>&1 || observe_code=$?
    echo "exit code $observe_code" >>"$observed"
}

# make_plan: fails if the plan is not ready. It updates one node, but records the whole configuration.
make_plan() {
    rm -rf "$tmp/plan"
    "$CAUCUS" plan "$contact" --out "$tmp/plan" --nodes "$(tail -n 1 "$paper/nodes")" --runs 10 --jobs 1 \
        --skip "$skipped" --cau-plugin-name exec --cau-plugin-arguments "$update" >"$tmp/planning" 2>&1
}

# answers PREFIX: all that Caucus says about the cluster. A plan that is not ready is never compared with its cluster,
# so then a new plan must record the same configuration, apart from digests, which have a random key.
answers() {
    observe "$1.capture" capture --cib "$paper/cib" --corosync-conf "$conf" --questions 0
    observe "$1.check" check "$contact" --skip "$skipped" --cau-plugin-name exec --cau-plugin-arguments "$update"
    observe "$1.dry" run "$contact" --what-if --no-forecast --skip "$skipped" --cau-plugin-name exec \
        --cau-plugin-arguments "$update"
    sed -i -E "/^(Run|Started|Duration) /d; s|$CAUCUS_RUNS/[^ ]*||" "$tmp/$1.dry"
    if $ready; then
        "$CAUCUS" run --plan "$tmp/plan" --what-if >"$tmp/out" 2>&1 || fail "$case: the plan must run: $(cat "$tmp/out")"
        : >"$tmp/$1.plan"
    else
        [ "$1" = expected ] || make_plan || :
        jq -r '.Configuration[]' "$tmp/plan/plan.json" | sed 's/(digest [0-9a-f]*)//' >"$tmp/$1.plan"
    fi
}

# load NUMBER: the paper cluster becomes this archetype, and gets a plan.
load() {
    xml=$(ls tests/cli/archetypes/"$1"-*.xml)
    conf=${xml%.xml}.conf
    cluster 1 ''
    awk '$1 == "name:" { print $2 }' "$conf" | tee "$paper/nodes" >"$paper/members"
    while read -r name; do mkdir -p "$paper/$name"; done <"$paper/nodes"
    contact=root@$(head -n 1 "$paper/nodes")
    sed 's/validate-with="[^"]*"/validate-with="none"/' "$xml" >"$paper/cib"
    # Its default depends on the version of Pacemaker, which the form new_spelling changes.
    grep -q concurrent-fencing "$paper/cib" || crm_attribute --name concurrent-fencing --update true
    converge
    cp "$paper/cib" "$tmp/original"
    ready=true
    make_plan || ready=false
    schedule >"$tmp/expected.schedule"
    answers expected
}

mixed='tag+id_ref resource_set+other_tag+old_spelling inherited+default+template pattern+rule+new_spelling'
# The mixed forms contain every form. The archetypes also take turns to get one form by itself.
all_cases() {
    for number in $(seq -w 16); do
        single=$(tests/cli/rewrite_cib.py | awk -v turn="$number" '{ print $(turn % NF + 1) }')
        for form in ${FORMS:-$single $mixed}; do
            echo "$number:$form"
        done
    done
}

loaded='' compared=0 unlike=0
for case in ${CASES:-$(all_cases)}; do
    [ "${case%:*}" = "$loaded" ] || load "${case%:*}"
    loaded=${case%:*}
    tests/cli/rewrite_cib.py "${case#*:}" <"$tmp/original" >"$paper/cib" || { [ $? = 3 ] && continue; } ||
        fail "$case: it cannot be rewritten"
    if ! schedule | diff "$tmp/expected.schedule" - >"$tmp/difference"; then
        echo "$case: the scheduler decides otherwise: $(head -n 4 "$tmp/difference")"
        unlike=$((unlike + 1))
        continue
    fi
    answers actual
    for answer in capture check dry plan; do
        want "$case: $answer must not change" diff "$tmp/expected.$answer" "$tmp/actual.$answer"
    done
    compared=$((compared + 1))
    echo "$case: compared; the plan is ready: $ready"
done
need $((1 + 10 * unlike)) "comparisons" "$compared"
finish "$compared equivalent configurations get the same answers; for $unlike the scheduler decides otherwise"
