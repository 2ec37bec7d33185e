#!/bin/sh
# caucus campaign on the results of a version that did not count unpatched and lost nodes: they can
# be verified, reported, resumed and merged, also where a factor has the name of a later column.
. tests/golden/rig.sh
scenario=$PWD/scenarios/a-bad-night.json
# shellcheck disable=SC2034 # rig.sh's
cd "$tmp"

# campaign ARGUMENT...: the command must succeed. It finds no gnuplot, since only tables are compared.
campaign() {
    checks=$((checks + 1))
    PATH=$tmp "$CAUCUS" campaign "$@" >out 2>err || fail "campaign $*: $(cat err)"
}

# downgrade DIR [WHERE]: drops the last three columns, and the runs that WHERE selects.
downgrade() {
    /usr/bin/python3 - "$1" "${2:-0}" <<'END'
import sqlite3, sys
db = sqlite3.connect(sys.argv[1] + "/results.db")
names = [row[1] for row in db.execute("pragma table_info(runs)")]
names = names[: names.index("services_lost") + 1]
db.executescript(f"""
    create table old({",".join(n + " integer" for n in names)}, primary key(cell, run)) without rowid;
    insert into old select {",".join(names)} from runs where not ({sys.argv[2]});
    drop table runs; alter table old rename to runs;""")
END
    if [ -e "$1/results.csv" ] && [ $# = 1 ]; then
        old_columns "$1" >old.csv && mv old.csv "$1/results.csv"
    else
        rm -f "$1/results.csv"
    fi
}
old_columns() { cut -d, -f1-28 "$1/results.csv"; }
# column FILE NAME: its values, on one line
column() {
    awk -F, -v name="$2" 'NR == 1 { for (i = NF; i > 0; i--) if ($i == name) at = i; next }
        { printf "[%s]", at ? $at : "missing" }' "$1"
}

jq -n --arg scenario "$scenario" '{campaign: 1, scenario: $scenario, runs: 70,
    factors: [{name: "nodes_lost", path: "policy.max_lost_nodes", values: [1, 2]}]}' >plan.json
campaign plan.json --out new --jobs 1
want "the factor keeps its name, and the column gets another" \
    grep -q '^cell,policy,nodes_lost,seed,.*,services_lost,worst_service_down_ms,nodes_unpatched,nodes_lost.result,no_spare_copy_ms,' new/results.csv
old_columns new >expected.csv
campaign report new
want "the summary has the factor" [ "$(column new/summary.csv nodes_lost)" = '[1][2]' ]
want "and the mean of the column" [ "$(column new/summary.csv nodes_lost.result)" = "$(
    awk -F, 'NR > 1 { sum[$1] += $(NF - 4) } END { printf "[%.6g][%.6g]", sum[0] / 70, sum[1] / 70 }' new/results.csv
)" ]

cp -r new old
downgrade old
campaign verify old
campaign report old
want "what was not measured is empty" [ "$(column old/summary.csv nodes_lost.result)" = '[][]' ]
# Not the duration: without nodes_untried, a run that fails at its last node counts as aborted.
want "the rest is the same" [ "$(column old/summary.csv restarts)" = "$(column new/summary.csv restarts)" ]

cp -r new resumed
downgrade resumed 'run >= 30'
campaign plan.json --out resumed --jobs 1
want "only the missing runs are made: $(cat out)" grep -q ' 80 of them new$' out
want "resumed: the same runs" [ "$(old_columns resumed)" = "$(cat expected.csv)" ]
want "the old runs lack the columns" [ "$(grep -c ',,,$' resumed/results.csv)" = 60 ]
campaign verify resumed
campaign report resumed
want "means are over the runs that have the column" [ "$(column resumed/summary.csv nodes_unpatched)" != '[][]' ]

for i in 1 2; do campaign plan.json --out "part$i" --shard "$i/2" --jobs 1; done
cp -r part1 old1
downgrade old1
campaign merge mixed old1 part2
want "merged: the same runs" [ "$(old_columns mixed)" = "$(cat expected.csv)" ]
campaign merge both part1 old1 part2
want "an old copy of a part erases nothing" cmp new/results.csv both/results.csv

finish "campaigns of an earlier version: $checks checks"
