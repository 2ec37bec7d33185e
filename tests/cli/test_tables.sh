#!/bin/sh
# For every shipped scenario: the summary's table has one line of at most 80 columns for each node, and no remedy is
# given twice. The reports of the runs that went wrong are held to the same, and their pages show no backquotes.
. tests/golden/rig.sh
unset COLUMNS
without_pictures

# The hints of all reasons.
sed -n 's/.*"\([^"]\{16,\}\)")$/\1/p' core/reasons.def | sort -u >"$tmp/remedies"
need 30 remedies "$(wc -l <"$tmp/remedies")"

# table_fits NAME FILE NODES: of the first table, since that of an automatic rollback may follow.
table_fits() {
    sed -n '/^Node  *\(Status\|Result\) /,/^$/{p;/^$/q;}' "$2" | grep . >"$tmp/table" || :
    want "$1: the table must have a header and $3 lines: $(cat "$tmp/table")" [ "$(wc -l <"$tmp/table")" = $(($3 + 1)) ]
    want "$1: the table must fit 80 columns: $(cat "$tmp/table")" [ "$(wc -L <"$tmp/table")" -le 80 ]
}
advises_once() {
    twice=$(sed "s/&#39;/'/g" "$2" | grep -oFf "$tmp/remedies" | sort | uniq -d)
    want "$1 repeats its advice: $twice" [ -z "$twice" ]
}

# Long names, and the longest status with one of the longest errors.
jq '.nodes = [{count: 3, name: "db-frankfurt-%.example"}] | del(.roles, .services, .expect, .faults)
    | .updates = [{id: "a"}, {id: "b", fate: "fails"}]' scenarios/contoso-fc1.json >"$tmp/long-names.json"

tables=0 reports=0
: >"$tmp/seen"
for scenario in "$tmp/long-names.json" scenarios/*.json scenarios/cases/*.json scenarios/testbed/*.json; do
    name=$(basename "$scenario" .json)
    code=0
    "$plain" simulate "$scenario" --engine heap >"$tmp/summary" 2>"$tmp/err" || code=$?
    advises_once "$name" "$tmp/summary"
    grep -q '^Node  *Status' "$tmp/summary" || continue
    # One run for each combination of reasons is enough for the slower checks.
    kind=$(grep -oE ' [A-Z][a-z]+[A-Z][A-Za-z]+(:|\)|$)' "$tmp/summary" | tr -d ' :)' | sort -u | xargs)
    tables=$((tables + 1))
    if [ "$code" = 0 ] || grep -qxF "$kind" "$tmp/seen"; then
        want "$name: the table must fit 80 columns" [ "$(sed -n '/^Node  *Status/,/^$/p' "$tmp/summary" | wc -L)" -le 80 ]
        continue
    fi
    echo "$kind" >>"$tmp/seen"
    rm -rf "$tmp/run"
    "$plain" simulate "$scenario" --engine heap --out "$tmp/run" >"$tmp/out" 2>"$tmp/err" || :
    nodes=$(jq '.ClusterResult.NodeResults | length' "$tmp/run/report.json")
    table_fits "$name" "$tmp/summary" "$nodes"
    "$CAUCUS" report "$tmp/run" --format text >"$tmp/text"
    table_fits "the text report of $name" "$tmp/text" "$nodes"
    advises_once "the text report of $name" "$tmp/text"
    PATH=/nonexistent "$CAUCUS" report "$tmp/run" >"$tmp/out" 2>"$tmp/err" # without gnuplot, which is slow
    advises_once "the page of $name" "$tmp/run/report.html"
    want "the page of $name shows a backquote: $(grep '`' "$tmp/run/report.html")" \
        [ "$(grep -c '`' "$tmp/run/report.html")" = 0 ]
    reports=$((reports + 1))
done
need 200 tables "$tables"
need 30 reports "$reports"
finish "$tables summaries and $reports reports; $checks checks"
