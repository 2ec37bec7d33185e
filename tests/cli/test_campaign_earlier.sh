#!/bin/sh
# caucus campaign on the results of a version that did not count unpatched and lost nodes: they can
# be verified, reported, resumed and merged, also where a factor has the name of a later column. They
# were measured without the aftermath, so they are never mixed with today's.
. tests/golden/rig.sh
scenario=$PWD/scenarios/a-bad-night.json
released=$PWD/tests/released
# shellcheck disable=SC2034 # rig.sh's
cd "$tmp"

# campaign ARGUMENT...: the command must succeed. It finds no gnuplot, since only tables are compared.
campaign() {
    checks=$((checks + 1))
    PATH=$tmp "$CAUCUS" campaign "$@" >out 2>err || fail "campaign $*: $(cat err)"
}

# downgrade DIR [WHERE]: drops the columns after services_lost, and the runs that WHERE selects.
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
    awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "nodes_lost.result") at = i; next }
        { sum[$1] += $at } END { printf "[%.6g][%.6g]", sum[0] / 70, sum[1] / 70 }' new/results.csv
)" ]

cp -r new old
downgrade old
campaign verify old
campaign report old
want "what was not measured is empty" [ "$(column old/summary.csv nodes_lost.result)" = '[][]' ]
# Not the duration: without nodes_untried, a run that fails at its last node counts as aborted.
want "the rest is the same" [ "$(column old/summary.csv restarts)" = "$(column new/summary.csv restarts)" ]

# Only the report of the earlier runs warns that harm may be missing.
warning=$(grep '^- [^0-9]*$' out) || :
campaign report new
echo "$warning" | grep -vxF -f out >only-earlier || :
expect_wording only-earlier .
need 3 "warnings, about uncounted nodes, later harm and lost writes," "$(wc -l <only-earlier)"

cp -r new resumed
downgrade resumed 'run >= 30'
campaign plan.json --out resumed --jobs 1
expect_wording out '^140 .* 140\b' # all runs are made again
want "resumed: today's runs" cmp new/results.csv resumed/results.csv
expect_wording err resumed/earlier
count() { /usr/bin/python3 -c "import sqlite3; print(*sqlite3.connect('$1').execute('select count(*) from runs').fetchone())"; }
want "which are all kept" [ "$(count resumed/earlier/results.db)" = 60 ]
campaign verify resumed
campaign verify resumed/earlier

cp -r old repeated
ends 65 campaign plan.json --out repeated --shard 1/2
want "a wrong part moves nothing" [ ! -e repeated/earlier ]
campaign plan.json --out repeated --jobs 1
want "a complete campaign is repeated too" cmp new/results.csv repeated/results.csv
want "and its results are kept as they were" cmp old/results.csv repeated/earlier/results.csv
campaign report repeated/earlier

for i in 1 2; do
    campaign plan.json --out "part$i" --shard "$i/2" --jobs 1
    cp -r "part$i" "old$i"
    downgrade "old$i"
done
campaign merge earlier old1 old2
want "earlier parts are merged: the same runs" [ "$(old_columns earlier)" = "$(cat expected.csv)" ]
expect_refusal 65 ' mixed: ' campaign merge mixed old1 part2
ends 65 campaign merge also-mixed part1 old2
cp old/summary.csv old/campaign.html old1
campaign plan.json --out old1 --shard 1/2 --jobs 1
want "the report of the earlier runs is removed" [ ! -e old1/summary.csv -a ! -e old1/campaign.html ]
campaign merge both old1 part2
want "unless their command is repeated" cmp new/results.csv both/results.csv

echo "campaigns that released versions have stored"
# split VERSION: its campaign in the parts VERSION.0 and VERSION.1
split() {
    for part in 0 1; do
        cp -r "$released/$1/campaign" "$1.$part"
        rm "$1.$part/results.csv"
        /usr/bin/python3 -c "import sqlite3; sqlite3.connect('$1.$part/results.db').executescript('delete from runs where run % 2 = $part')"
    done
}
for version in d4bfd33 1bbd10a 255a3ab3 01855ae4 a5afe180; do
    split $version
    campaign merge $version $version.0 $version.1
    stored=$released/$version/campaign/results.csv
    width=$(awk -F, '{ print NF; exit }' "$stored")
    want "$version: the merged runs are the stored ones" [ "$(cut -d, -f1-"$width" $version/results.csv)" = "$(cat "$stored")" ]
    want "$version: no run of today is added" [ ! -e $version/weighted.csv -a ! -e $version/tenth-of-rates ]
    expect_wording err 'note: ' # about what was not checked
done
cp -r a5afe180.1 fewer-columns
downgrade fewer-columns 0
expect_refusal 65 ' fewer-columns: ' campaign merge two-versions a5afe180.0 fewer-columns

cp -r "$released/a5afe180/campaign" stored
campaign verify stored --format json
is '[.Same, .EarlierVersion, .CsvDiffers, (.NotCompared | contains(["digest", "nodes_lost"]))]' '[true,true,false,true]'
/usr/bin/python3 -c "import sqlite3; sqlite3.connect('stored/results.db').executescript('update runs set restarts = 9')"
ends 1 campaign verify stored 0 0

finish "campaigns of an earlier version: $checks checks"
