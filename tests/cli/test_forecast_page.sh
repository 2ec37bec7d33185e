#!/bin/sh
# The page of `caucus forecast`: the verdict, the picture, and then all that the text has.
. tests/lib/checks.sh
cd "$tmp"
export COLUMNS=2000
cat >pair.json <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"two_node": true}}, "nodes": 2,
 "roles": [{"name": "web", "service": "<b>web", "node": "node1", "stop": "10s", "start": "20s"}],
 "updates": [{"id": "kernel", "restart": true}]}
END

# page CODE CLASS HEADLINE ARGUMENT...: the page must open with a box of that class, and have each line of the text.
page() {
    code=$1 class=$2 headline=$3
    shift 3
    ends "$code" forecast "$@" --out page
    grep -m 2 -E '^<(div class="box|p)' page/index.html | tr -d '\n' >top
    expect_match top "^<div class=\"box $class\"><p class=\"outcome [A-Za-z]*\">$headline"
    expect_no_match page/index.html '<b>'
    sed 's/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; s/&#39;/'"'/g" page/index.html >text
    sed -E '/^(Page |$)/d; /: (PASS|FAIL|INCONCLUSIVE): |^Not covered/!s/^.{11}//; s/`//g; s/^ *//' out >fields
    need 8 "lines of the text" "$(wc -l <fields)"
    while IFS= read -r line; do expect_match text -F "$line"; done <fields
}

echo "the verdict comes first, then the picture, then the boxes"
page 0 neutral 'The run succeeds in every .*about [0-9].*&lt;b&gt;web (1m)' pair.json --runs 10
if command -v gnuplot >/dev/null; then
    order=$(grep -Eo '"outcome |<figure|"row">$|<table' page/index.html | tr -d '"<>' | xargs)
    want "the parts are in the wrong order: $order" [ "$order" = 'outcome figure row row table' ]
    expect_match page/index.html '>node2<'
    expect_match page/index.html '>service down<'
fi
want "no picture is left" [ "$(echo page/*)" = 'page/cmd.sh page/forecast.json page/index.html page/scenario.json' ]

echo "the page changes neither the text nor the JSON"
ends 0 forecast pair.json --runs 10 --format json
want "the JSON must be the same" cmp out page/forecast.json

echo "requirements decide the color, unless most runs fail"
jq '.updates[0].failure = 0.2 | .policy.max_retries_per_node = 0' pair.json >flaky.json
jq '.updates[0].failure = 1' pair.json >broken.json
page 0 good 'All requirements pass' pair.json --runs 100 --require 'P(failed)<10%'
page 1 caution 'A requirement is undecided' pair.json --runs 10 --require 'P(failed)<1%'
page 1 bad 'A requirement fails. The run succeeds in [5-7][0-9] %' flaky.json --runs 200 --require 'P(node_failed)<1%'
expect_match page/index.html '<code>caucus simulate flaky.json'
page 0 bad 'All requirements pass. The run succeeds in no ' broken.json --runs 100 --require 'P(quorum_lost)<10%'
sed '/<\/div>/q' page/index.html >verdict
expect_match verdict '<dt>Fails</dt><dd>node2'

echo "a node that crashes before its turn has a lane"
jq '.cluster.quorum = {} | .nodes = 5 | .faults = [{kind: "crash", nodes: ["node1"], at: "1m"}]' pair.json >crash.json
page 0 bad 'The run succeeds in no ' crash.json --runs 10
! command -v gnuplot >/dev/null || expect_match page/index.html '>node1<'

echo "each window has a picture"
jq '.updates[0].install = "20m"' pair.json >slow.json
page 0 neutral '.*takes 2 windows' slow.json --runs 10 --window 'Sat 22:00-22:40 UTC'
! command -v gnuplot >/dev/null || want "two pictures" [ "$(grep -c '<figure' page/index.html)" = 2 ]

echo "without gnuplot, only the picture is missing"
PATH=/nonexistent "$CAUCUS" forecast pair.json --runs 10 --out plain >out 2>err || fail "it must succeed: $(cat err)"
expect_match err '^caucus forecast: note: .*gnuplot'
expect_no_match plain/index.html '<figure'
expect_match plain/index.html '"outcome '
expect_match plain/index.html '<dt>Quorum'
finish "$checks checks"
