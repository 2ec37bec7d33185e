#!/bin/sh
# The directory of a study keeps its results whatever happens to the output, and can repeat them.
. tests/lib/checks.sh
cd "$tmp" || exit 1
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 5, "updates": [{"id": "kernel", "restart": true}]}' >s.json
echo '{"campaign": 1, "scenario": "s.json", "runs": 20, "assume": "typical",
    "factors": [{"name": "limit", "path": "policy.max_failed_nodes", "values": [0, 2]}]}' >c.json
given='--durations install=37m --assume typical --max-retries-per-node 1 --seed 7'
search='--faults 1 --fault-kinds crash'

echo "results are saved although the reader has gone, and cmd.sh repeats them without the inputs"
mkfifo pipe
# shellcheck disable=SC2094 # descriptor 4 is a pipe without a reader
exec 3<>pipe 4>pipe 3<&-
number=0
while read -r file filter command; do
    number=$((number + 1))
    # shellcheck disable=SC2086 # several arguments
    "$CAUCUS" $command --out "first$number" </dev/null >&4 2>err || :
    want "$command must write its page" sh -c "ls first$number/*.html"
    mv s.json hidden.json
    sh "first$number/cmd.sh" --out "again$number" </dev/null >out 2>err || :
    mv hidden.json s.json
    # The command for an example names the scenario where it was read.
    jq -R -s -S "$filter" "first$number/$file" | sed 's/caucus simulate .* --engine//' >expected
    jq -R -s -S "$filter" "again$number/$file" | sed 's/caucus simulate .* --engine//' >repeated
    need 3 "lines of $file" "$(wc -l <expected)"
    want "$command is not repeated: $(diff expected repeated) $(cat err)" cmp -s expected repeated
done <<END
forecast.json fromjson|del(.Text) forecast s.json $given --runs=30
comparison.json fromjson|.Rows|map(del(.Flags)) forecast s.json $given --runs 30 --vary max_failed_nodes=0,3
verify.json fromjson|.Cases verify s.json $given $search
candidates.csv split("\n") tune s.json $given --candidates 2 --runs 64 --held-out 100
plan.json fromjson|.Forecast|del(.Text) plan s.json $given --runs 10
results.csv split("\n") campaign c.json
END

echo "an edited file is not replaced"
for file in case-01.json scenario.json cmd.sh; do
    cp "first3/$file" saved
    sed -i 's/"name": "node1"/&, "votes": 1 /; s/ verify / verify --plain /' "first3/$file"
    cp "first3/$file" edited
    # shellcheck disable=SC2086
    ends 65 verify s.json $search --out first3
    expect_match err "$file: was edited"
    want "$file must stay" cmp -s edited "first3/$file"
    cp saved "first3/$file"
done
# shellcheck disable=SC2086
ends 0 verify s.json $search --out first3

echo "two commands do not share a directory"
mkdir busy
code=0
flock busy "$CAUCUS" forecast s.json --runs 10 --out busy >out 2>err || code=$?
want "the exit code must be 65" [ $code = 65 ]
expect_match err 'another command'

echo "a campaign's report simulates nothing again"
ends 0 campaign report first6
mv out before
cp first6/.report.json memo
expect_json memo 'keys | any(test("^check of cell")) and any(test("median"))'
drawn=$(stat -c %y first6/figures/first-median.svg first6/.report.json)
ends 0 campaign report first6
want "the answer must stay" cmp -s before out
want "nothing may be stored anew" [ "$(stat -c %y first6/figures/first-median.svg first6/.report.json)" = "$drawn" ]

echo "a picture that cannot be written is an error"
mkdir bin
printf '#!/bin/sh\necho "cannot write: No space left on device" >&2\nexit 1\n' | install /dev/stdin bin/gnuplot
PATH=$PWD/bin:$PATH ends 65 campaign c.json --out full
expect_match err 'No space left'
want "the runs and the page must be kept" ls full/results.csv full/campaign.html
PATH=$PWD/bin:$PATH ends 65 forecast s.json --runs 20 --vary max_failed_nodes=0,1 --out compared
want "the comparison must be kept" ls compared/index.html
jq '.nodes = 48' s.json >large.json
for command in 'forecast s.json' 'forecast large.json' 'plan s.json'; do
    rm -rf undrawn
    # shellcheck disable=SC2086 # a command and its scenario
    PATH=$PWD/bin:$PATH ends 65 $command --runs 20 --out undrawn
    expect_match err '^caucus [a-z]*: the page has no timeline: .*No space left'
    expect_match undrawn/index.html 'timeline could not be drawn'
done
PATH=$PWD/bin:$PATH ends 65 verify s.json --budget 200 --out searched
expect_match err '^caucus verify: .*No space left'
want "the worst cases must be kept" ls searched/verify.json searched/index.html

echo "a name cannot break a picture"
jq '.roles = [{name: "r", service: "a]]>b", node: "node1"}]' s.json >name.json
ends 0 simulate name.json --engine heap --out named
want "the timeline must be XML" python3 -c 'import xml.dom.minidom; xml.dom.minidom.parse("named/timeline.svg")'
finish "studies keep their results"
