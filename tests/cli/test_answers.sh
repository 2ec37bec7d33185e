#!/bin/sh
# What the studies' answers have in common: width, JSON, pages and no secrets; and input that could be misread.
. tests/lib/checks.sh
cib=$PWD/tests/cli/capture/cluster.xml
cp -r tests/released/d4bfd33/campaign "$tmp/earlier"
cd "$tmp"
unset COLUMNS
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "roles": [{"name": "web", "node": "node1"}],
       "updates": [{"id": "k", "restart": true}]}' >s.json

while read -r dir command; do
    # shellcheck disable=SC2086 # the words of a command
    ends 1 $command s.json --require 'P(longer:1s)<50%' --out "$dir" --max-retries-per-node 1 --reason '<b>x' \
        --notify 'command=/bin/echo hunter2' --cau-plugin-arguments Token=hunter2
    want "$dir fits 80 columns: $(cat out)" [ "$(wc -L <out)" -le 80 ]
    expect_match out -F 'P(longer:1s)<50%: FAIL: '
    expect_match out -F "Page       $dir/index.html"
    expect_match "$dir/index.html" -F max_retries_per_node=1
    want "$dir has no secret" [ -z "$(grep -rl --exclude='*profile.json' hunter2 out "$dir")" ]
    want "$dir has no markup of the user's" [ "$(grep -c '<b>' "$dir/index.html")" = 0 ]
done <<END
forecast forecast --runs 10
vary forecast --runs 10 --vary max_parallel_nodes=1,2
verify verify --runs 10 --faults 1 --fault-kinds no_return
tune tune --candidates 1 --runs 64 --held-out 100
END
expect_json tune/tune.json '.Recommended == null and .Current.Requirements[0].Verdict == "FAIL"'
replay=$(jq -r .Text forecast/forecast.json | sed -n '/^Example/,/--run [0-9]/p' | sed '/--run [0-9]/q' | sed '1s/^Example *caucus//')
eval "ends 0 $replay --out a"
COLUMNS=50 ends 0 forecast shop.json --runs 10 --vary max_failed_nodes=0,1 --vary max_parallel_nodes=1,2
want "a table is split to fit: $(cat out)" [ "$(wc -L <out)" -le 50 ]
need 2 "parts with the chosen row" "$(grep -c '^\* 1 ' out)"

ends 0 verify shop.json --faults 1 --fault-kinds no_return --format json
expect_json out 'any(.Timeline.States[]; .Waits and .State == "Resuming")'
ends 0 compare a a --format json
expect_json out '.Same and .A == .B and .A.Services[0].DownSeconds > 0'

for name in DB 'db '; do
    jq --arg name "$name" '.roles = [{name: "a", node: "node1", service: "db"}, {name: "b", node: "node2", service: $name}]' \
        s.json >split.json
    ends 65 scenario check --format json split.json
    expect_json out '.Valid == false'
    expect_json_wording .Error "$name"
done
ends 0 scenario check --format json s.json
expect_json out '.Valid and (.Notes | length) == 1'

printf '%s\n' '{"campaign": 1, "scenario": "s.json", "runs": 2,
    "factors": [{"name": "t", "path": "updates[0].title", "values": ["a\n\"b", "c"]}]}' >p.json
ends 0 campaign p.json --out study --jobs 1
want "a campaign writes its page" [ -s study/campaign.html ]
ends 0 campaign report study --format json
expect_json out '(.Rows | length) == 2 and .Rows[0].Finishes == 1'

ends 0 campaign columns --format json
expect_json out "map(.Name | sub(\"[(]factors[)]\"; \"t\")) | join(\",\") == \"$(head -n 1 study/results.csv)\""
ends 0 campaign deciders --format=json
expect_json out '.[0].Name == "core" and any(.[].Settings[]; .Name == "forks" and .Default == "5")'
expect_refusal 64 --format campaign deciders --format xml
mv study ./-study
ends 0 campaign verify --format json -study 1 0
expect_json out '.Same and .Runs == 1 and .CsvDiffers == null'
echo >>./-study/results.csv
ends 1 campaign verify -study --format json
expect_json out '.Same == false and .CsvDiffers and .Differences == []'
ends 1 campaign verify earlier --format json
expect_json out '.Same == false and .EarlierVersion and (.Differences[0].Difference | test("[0-9]"))'

jq '.expect.status = "Failed"' s.json >other.json
ends 65 scenario test --engine heap --format json s.json other.json split.json
expect_json out '[., inputs | [.AsExpected, .Engine, .Error != null, .Differences != []]] ==
    [[true, "heap", false, false], [false, "heap", false, true], [false, null, true, false]]'

ends 0 campaign check p.json --format json
expect_json out '.Valid and .Cells == 2 and .RunsPerCell == 2'
ends 65 campaign check --format json s.json
expect_json out '.Valid == false and (.Error | length) > 0'
ends 0 policy explain --max-failed-nodes --format json
expect_json out '.Name == "max_failed_nodes" and .CauName == "MaxFailedNodes"'
ends 0 policy explain --format=json
expect_json out 'any(.Flag == "--soak") and all(.Value != "")'
ends 0 report a --format json
want "the report as JSON" cmp out a/report.json
ends 0 replay a --format json
expect_json out '.Same and .Ended and .Events > 0'
sed -i '0,/"kind":"Observe"/s//"kind":"Scan"/' a/journal.ndjson
ends 1 replay --format json a
expect_json out '.Same == false and (.Difference | contains("Observe"))'
ends 0 plugin list local --backend local --format json
expect_json out '.Succeeded and any(.Lines[]; startswith("apt "))'

expect_refusal 64 '1,5h' forecast s.json --vary soak=1,5h
expect_refusal 65 soak forecast s.json --soak 1,5h
jq '.nodes = 65' s.json >large.json
ends 0 forecast large.json --runs 10
unwrap out >fields
expect_wording fields -w 64
printf 'a {\n%.0s' 1 2 3 4 5 6 7 8 9 >deep.conf
ends 65 capture --cib "$cib" --corosync-conf deep.conf
expect_match err -F 'line 9: '
TMPDIR=missing ends 65 tune s.json --held-out 5000
expect_match err -F 'cannot create a temporary file in missing'
code=0
(ulimit -f 64 && exec "$CAUCUS" tune s.json --held-out 5000) >/dev/null 2>"$tmp/err" || code=$?
want "tune under a limit on file sizes must exit with 65, not $code" [ "$code" = 65 ]
expect_match err -F 'cannot write a temporary file'
finish "answers: $checks checks"
