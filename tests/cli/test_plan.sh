#!/bin/sh
# `caucus plan` on scenarios: the decision, the page, and the limits of its search.
. tests/lib/checks.sh
cd "$tmp" || exit 1
unset COLUMNS
mask_wording 's/[0-9a-f]{16,}/DIGEST/g; /^Searched|INCONCLUSIVE/s/[0-9]{3,}/N/g' # those counts change with the core
cat >pair.json <<'END'
{"caucus": 1, "cluster": {"name": "pair", "quorum": {"two_node": true}}, "nodes": 2,
 "roles": [{"name": "web", "node": "node1", "stop": "10s", "start": "20s"}],
 "updates": [{"id": "kernel", "restart": true}, {"id": "tool", "nodes": ["node2"]}]}
END

# contains_all FILE TEXT...: the file must contain each text, wherever its lines are wrapped.
contains_all() {
    tr -s ' \n' ' ' <"$1" >joined
    shift
    for text; do expect_match joined -F -e "$text"; done
}

# screen_wording FACT...: records the fields of the screen in `out` that match.
screen_wording() {
    unwrap out >screen
    for fact; do expect_wording screen -e "$fact"; done
}

# first_sheet DIR: its text is in `sheet`. It must have all that the screen in `out` has, apart from routine fields.
first_sheet() {
    sed '/<h2>The run in detail/,$d; s/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; s/&#39;/'"'/g" "$1/index.html" >sheet
    want "the page shows a backquote" [ "$(grep -c '`' "$1/index.html")" = 0 ]
    awk '/^[^ ]/ { routine = /^(Order|Waits|Page) |^Searched   all/ } !routine && NF { print substr($0, 12) }' out |
        tr -d '`\134' | tr -s ' ' | sed 's/^ //; s/ $//' | grep . >fields
    need 8 "lines of the screen" "$(wc -l <fields)"
    while IFS= read -r line; do contains_all sheet "$line"; done <fields
    contains_all sheet "$(jq -r .Digest "$1/plan.json")"
    sed '/<h2>The run in detail/,$d' "$1/index.html" >sheet.html
    expect_wording sheet.html -o '<h2>[^<0-9]*'
}

echo "one screen, one page, and the figures of the forecast"
set -- --window 'Sat 22:00-23:00 UTC' --set start=2027-01-04 --reason '<b>x</b>' --gate 'command=probe hunter2'
ends 0 plan pair.json "$@" --require 'out<=2' --out p
head -n 1 out >decision
expect_wording decision '^Ready: .*web.*1m'
want "it must fit a screen: $(cat out)" awk 'length > 80 || NR > 24 { exit 1 }' out
screen_wording 'out<=2: PASS' 'kernel, tool' 'Sat 2027-01-09 22:00' '^Searched'
contains_all p/index.html '&lt;b&gt;x' "$(jq -r .Digest p/plan.json)" 'caucus rollback' 'needs a restart'
! command -v gnuplot >/dev/null || contains_all p/index.html '<svg' 'to Sat 2027-01-09 23:00' 'rgb(109, 40, 217)' # planned downtime
first_sheet p
contains_all sheet 'Approved by Date Signature'
want "no secret may be saved" [ -z "$(grep -rl hunter2 p)" ]
want "each update must be listed once" jq -e '[.Updates[].Nodes] == [["node1", "node2"], ["node2"]]' p/plan.json
contains_all p/plan.json "$(sed 's/,"Digest":"[0-9a-f]*"}$/}/' p/plan.json | tr -d '\n' | sha256sum | cut -c 1-64)"
ends 0 forecast pair.json "$@" --format json
# shellcheck disable=SC2016 # a variable of jq
expect_json out --slurpfile plan p/plan.json \
    '[., $plan[0].Forecast | {DurationSeconds, Order, Services, Windows}] | .[0] == .[1]'
contains_all p/index.html '"row">Sat 2027-01-09 22:0' '<td>web</td><td>30s</td>'

echo "a run that is aborted in its first window does not show that one is enough"
jq '.updates = [{id: "slow", install: "20m", failure: 0.1}]' pair.json >slow.json
ends 0 plan slow.json --runs 40 --window 'Sat 22:00-22:35' --set start=2027-01-04 --max-retries-per-node 0 --max-failed-nodes 0
screen_wording '^Window.* 2 .* 0 %'

echo "a long summary still fits a screen, and a replaced plan is named"
old=$(jq -r '.Digest[:16]' p/plan.json)
# shellcheck disable=SC2046 # one word each
ends 0 plan pair.json "$@" $(seq -f '--require=out<=%g' 2 9) --out p
want "it must fit a screen: $(cat out)" awk 'length > 80 || NR > 24 { exit 1 }' out
contains_all out 'out<=9: PASS' Downtime 'Worst case'
screen_wording 'index.html.*order'
contains_all p/index.html '<dt>Order'
expect_wording err "$old.*$(jq -r '.Digest[:16]' p/plan.json)"

echo "the risk to a database, and what cannot be undone"
jq '.roles += [{name: "db1", node: "node1", promoted: true}, {name: "db2", node: "node2"}
        | . + {service: "db", promotable: true, promote: "5s"}]
    | .updates[1] += {title: "Tool <2>", undo: "unavailable"}' pair.json >db.json
ends 1 plan db.json --runs 10 --require 'down:db<=1s' --out db
screen_wording db '--assume typical'
contains_all db/index.html 'Worst found with one fault' 'Tool &lt;2' '1 node out of service'
first_sheet db
contains_all sheet 'Not ready'
expect_wording sheet 'tool.*kernel'
expect_wording sheet -A 3 '^Digest'
want "a plan that is not ready has no line to sign on" [ "$(grep -c Signature sheet)" = 0 ]
contains_all db/index.html 'after the start</th><td>db'
ends 0 plan db.json --runs 10 --nodes node1 --failback-mode NoFailback --out db
contains_all db/index.html 'db</th><td>node1</td><td>node2<'
contains_all db/index.html update_crashes # among the kinds that were not searched

echo "the wait for the first window is no part of the duration"
ends 0 plan pair.json --runs 10 --window 'Sat 01:00-23:00 UTC' --set start=2027-01-04 --require 'duration<=1d'

echo "a drain that is held back is drawn as such"
jq '.nodes = 5 | del(.cluster.quorum) | .roles = [range(1; 4) | {name: "db\(.)", node: "node\(.)", service: "db",
    promotable: true, promoted: (. == 3), stop: "20s"}]' pair.json >held.json
ends 0 plan held.json --runs 10 --max-parallel-nodes 2 --nodes node1,node2 --out held
! command -v gnuplot >/dev/null || contains_all held/index.html '>held back<' '>drain<'

echo "a start that is given is used, even if it equals the default"
ends 0 plan pair.json --runs 10 --window 'Sat 01:00-23:00 UTC' --set start=2030-01-01
screen_wording 2030-01-05

echo "a dead node blocks every window"
jq '.nodes = [{name: "node1"}, {name: "node2"}, {name: "node3", online: false}] | del(.cluster.quorum)' pair.json >dead.json
ends 1 plan dead.json --runs 10 --window 'Sat 22:00-22:15' --set start=2027-01-04
screen_wording node2
want "a longer window would not help: $(cat out)" [ "$(grep -c '441d\|long enough' out)" = 0 ]

echo "not ready"
jq '.updates[0].breaks = ["ip"] | .roles[0] = {name: "ip", node: "node1", with_promoted: true}' db.json >broken.json
ends 1 plan broken.json --runs 10
screen_wording '^Not ready' 'ip .*30s'
jq '.roles[0].movable = false | .policy.may_stop = ["web"] | .updates[0].breaks = ["web"]' pair.json >lost.json
ends 1 plan lost.json --runs 10
screen_wording '^Not ready.*web'
ends 1 plan pair.json --require 'down:web<=1s'
contains_all out 'Not ready' 'down:web<=1s: FAIL'
jq '.roles[0].movable = false' pair.json >stuck.json
ends 1 plan stuck.json --format json
want "an obstacle must be named" jq -e '.Ready == false and (.Obstacles | length) > 0' out
ends 1 plan stuck.json --max-failed-nodes 0 --runs 10 --format json
expect_json_wording '.Obstacles[0]' web

echo "what was left out is named, and does not pass"
jq '.nodes = 65 | del(.cluster.quorum)' pair.json >large.json
ends 1 plan large.json --runs 10 --require quorum
screen_wording 'quorum: INCONCLUSIVE' '^Worst case .*64'
jq '.nodes = 5 | .updates += [range(1500) | {id: "u\(.)", nodes: ["node5"]}]' large.json >many.json
ends 1 plan many.json --runs 10 --require 'out<=5' --require quorum --exclude node5
screen_wording 'out<=5: INCONCLUSIVE' 'quorum: PASS' '^Searched .*--full-search'

echo "plans that cannot be run"
unusable() {
    expect_refusal 65 "$1/plan.json: " run --plan "$1" --force
    want "one message is expected: $(cat err)" [ "$(wc -l <err)" = 1 ]
}
unusable p
unusable missing
mkdir q
head -c 100 p/plan.json >q/plan.json && unusable q
jq '.Cluster = "other"' p/plan.json >q/plan.json && unusable q
jq '.PlanFormat = 3' p/plan.json >q/plan.json && unusable q
rm q/plan.json && mkfifo q/plan.json && unusable q && rm q/plan.json
cp pair.json q/plan.json && unusable q
ends 65 plan pair.json --out q
ends 64 run --plan p --max-failed-nodes 1
ends 64 plan pair.json --approved p/plan.json

echo "the screen warns of a replica whose lag is not measured"
for probed in false true; do
    jq ".roles = [1, 2 | {name: \"db\(.)\", service: \"db\", node: \"node\(.)\", promotable: true, promoted: (. == 1),
        probed: $probed}]" pair.json >replica.json
    ends 0 plan replica.json --runs 10
    cp out probed-$probed
done
unwrap probed-false >screen
expect_wording screen '^At risk  *db: '
want "no warning with a probe" [ "$(grep -c 'At risk' probed-true)" = 0 ]

echo "a long wait does not multiply the search, unless a requirement needs it"
jq '.roles[1].score = -1000000 | .roles[] += {monitor: "1m", timeout: "20m"}' replica.json >behind.json
ends 0 plan replica.json --runs 10 --format json
healthy=$(jq .FaultsTried out)
ends 1 plan behind.json --runs 10 --format json
want "fewer runs than without the wait, $healthy" jq -e ".FaultsTried < $healthy and .Faults > $healthy" out
ends 1 plan behind.json --runs 10 --require 'out<=2'
contains_all out 'out<=2: PASS'
finish "$checks checks"
