#!/bin/sh
# A first scenario: the list of examples, `scenario new`, all errors at once, and `simulate --fault`.
. tests/lib/checks.sh
top=$PWD
cd "$tmp"

echo "the examples"
ends 0 scenario list
want "one line for each" [ "$(cut -d' ' -f1 out)" = "$(for file in "$top"/scenarios/*.json; do basename "$file" .json; done | LC_ALL=C sort)" ]
want "each has a summary that fits a terminal: $(cat out)" awk 'NF < 3 || length > 80 { exit 1 }' out
ends 0 scenario list --format json
is 'select(.Name == "shop") | (.File | endswith("/shop.json")) and (.Summary | length) < (.Note | length)' true

echo "a new scenario"
new() { # LAYOUT ARGUMENT...
    layout=$1
    shift
    ends 0 scenario new "$@"
    mv out new.json
    want "it is short" [ "$(wc -l <new.json)" -le 45 ]
    ends 0 scenario expand new.json
    is '[([.nodes[].site] | group_by(.) | map(length)), [.roles[] | select(.service == "db") | .node],
         .cluster.quorum.witness.algorithm]' "$layout"
    ends 0 simulate new.json --engine heap
}
new '[[3],[],"none"]'
sed 's|// \([{"].*[,]\)$|\1|' new.json >edited.json
ends 0 scenario expand edited.json
is '[.policy.max_failed_nodes, .faults[0].kind]' '[1,"no_return"]'
new '[[2],["node1","node2"],"none"]' --nodes 2 --database
new '[[2],["node1","node2"],"none"]' --database postgresql --nodes 2
ends 1 verify new.json --faults 1 --fault-kinds crash --require in_sync --recover-limit 0 --format json
is '.Requirements[0].Verdict' '"FAIL"' # without bans, its replica can be promoted while it lags
ends 0 scenario expand new.json
is '[.roles[] | select(.with_promoted).name]' '["db-address"]'
new '[[3,2,2],["dc1-1","dc2-1","rome1"],"none"]' --nodes 7 --sites dc1,dc2,rome --database
new '[[6,6],["east1","west1","east2"],"ffsplit"]' --nodes 12 --sites 2 --witness --database
mv new.json twelve.json
for expected in 2=6.6s 12=20.9s; do # the token and consensus timeouts of a default Corosync
    "$CAUCUS" scenario new --nodes "${expected%=*}" >new.json
    ends 0 scenario expand new.json
    is .cluster.detection "\"${expected#*=}\""
done
for example in "$top"/scenarios/*.json; do
    if grep -q '"patroni": {' "$example"; then continue; fi # it has no Corosync
    case $example in */contoso-*) continue ;; esac # Windows clusters
    ends 0 scenario expand "$example"
    is '(.cluster.detection | rtrimstr("s") | tonumber) - 6.6 - 1.43 * (.nodes | length - 2) | fabs < 0.001' true
done
for wrong in '--nodes 2 --sites 3' '--sites 0' '--sites a,a' '--sites a/b' '--nodes 1 --database' '--database oracle' file.json; do
    # shellcheck disable=SC2086 # several words
    ends 64 scenario new $wrong
    want "$wrong prints no scenario" [ ! -s out ]
done

echo "other commands read its comments"
"$CAUCUS" scenario new --nodes 2 --witness >pair.json
ends 0 plan pair.json --runs 10
ends 0 verify pair.json --faults 1 --fault-kinds no_return
ends 0 forecast pair.json --runs 10 --vary max_failed_nodes=0,1
echo '{"campaign": 1, "scenario": "pair.json", "runs": 2}' >campaign.json
ends 0 campaign check campaign.json

echo "all errors at once"
cat >wrong.json <<'END'
// A comment with "quotes" and a bracket ]
{"caucus": 1, "cluster": {"name": "c", "quorum": {"witnes": {"algorithm": "ffsplit"}}},
 "policy": {"max_failed_node": 1, "soak": "soon",
            "canary": -1},
 "nodes": [{"count": 3, "name": "n%", "boot": {"lognormal": {"median": "1m", "sigm": 0.3}},},
           {"name": "x", "colour": "red"}],
 "roles": [{"name": "db", "node": "n1", "promotable": "maybe", "primary": true, "promote": "5s"},
           {"name": "vm", "node": "n7", "memory": "16GB"},
           {"name": "ip"}],
 "updates": [{"id": "kernel", "reboot": true, "breaks": ["vm"]}],
 "faults": [{"kind": "crush", "at": "1m", "nodes": ["n1"]},
            {"kind": "crash", "nodes": ["n1"]},
            {"kind": "witness_lost", "at": "never ever"}]}
END
ends 65 scenario check wrong.json --format json
is '[.Errors[] | "\(.Line) \(.Message | sub(":.*"; ""))"]' "$(jq -c . <<'END'
["2 cluster.quorum.witnes", "3 policy.max_failed_node", "3 policy.soak", "4 policy.canary",
 "5 nodes[0].boot.lognormal.sigm", "6 nodes[1].colour", "7 roles[0].primary", "7 roles[0].promotable",
 "8 roles[1].memory", "8 roles[1].node", "9 roles[2].node", "10 updates[0].reboot",
 "11 faults[0].kind", "12 faults[1]", "13 faults[2].at"]
END
)"
is '[.Errors[].Message | capture("(?<key>[a-z_]+)[?]").key]' \
    '["witness","max_failed_nodes","sigma","promoted","size","restart"]'
expect_wording err -o 'wrong.json: line 6: nodes\[1\].colour: .*name, site, '
echo '{"nodes": "many", "roles": [{"name": "a", "node": "n9", "stop": "x"}]}' >bare.json
ends 65 scenario check bare.json --format json
is '[.Errors[].Message | sub(":.*"; "")]' '["caucus","cluster","nodes","roles[0].stop"]'

echo "one mistake is reported once"
grep -v '^[#>~]\|^$\|suspend_node' "$top/tests/unit/scenarios/wrong_scenarios.txt" |
    sed 's/^+ \(.*\)/{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, \1}/' | split -l 1 - mistake.
ends 65 scenario check mistake.*
set -- mistake.*
need 100 mistakes $#
want "each has its line: $(grep -v ': line [12][:,]' err)" [ "$(grep -c ': line [12][:,]' err)" = $# ]
want "and no other error: $(cut -d: -f2 err | uniq -d)" [ "$(wc -l <err)" = $# ]

echo "faults on the command line"
simulate() { # CODE ARGUMENT...
    code=$1
    shift
    ends "$code" simulate "$@" --engine heap --out run --force --no-charts
}
events() { jq -sc --arg event "$1" '[.[] | select(.Event == $event) | .Node] | sort' run/world.ndjson; }
simulate 1 twelve.json --fault site_power:site=west,at=40m
want "the site's nodes crash: $(events crash)" [ "$(events crash)" = '["west1","west2","west3","west4","west5","west6"]' ]
cp run/world.ndjson first.ndjson
cp run/scenario.json saved.json
simulate 1 saved.json
want "the saved scenario repeats the run" cmp -s run/world.ndjson first.ndjson
simulate 1 twelve.json --fault update_kills
expect_match run/report.json MaxLostNodesExceeded
simulate 1 twelve.json --fault update_crashes:delay=1m
want "the delay is in the scenario" [ "$(jq -r .bad_updates.crash_delay run/scenario.json)" = 1m ]
want "updated nodes die: $(events crash)" [ "$(events crash | jq length)" -ge 2 ]
simulate 0 twelve.json --fault crash:node=east5,node=west5,at=1m,lasts=2m --fault witness_lost:at=30d \
    --fault isolate:when=east3:Installing,after=1s,lasts=1s
want "each fault occurs" [ "$(events crash)$(events isolated)" = '["east5","west5"]["east3"]' ]
expect_wording err 'witness_lost:at=30d'
expect_no_match err 'crash:\|isolate:'
ends 0 scenario expand twelve.json
jq '.cluster.quorum.witness.site = "west"' out >witness.json
simulate 1 witness.json --fault site_power:site=west,at=1m
want "a witness fails with its site" [ "$(events witness_lost)" = '[null]' ]

ends 0 help faults
sed -n '/^Kinds of --fault/,/^$/s/^  \([a-z_]\+[^ ]*\).*/\1/p' out >kinds
for kind in $("$CAUCUS" scenario schema | jq -r '.. | .kind?.enum? // empty | select(index("crash")) | .[]'); do
    expect_match kinds "^$kind\(:\|$\)"
done
need 20 "kinds in the help" "$(wc -l <kinds)"
while read -r fault; do
    case $fault in slow_link*) fault=$fault,site=west,delay=1s ;; slow_boot*) fault=$fault,delay=1s ;; ban*) fault=$fault,service=web ;; esac
    fault=$(echo "$fault" | sed 's/node=NAME/node=east2/; s/site=NAME/site=east/; s/service=NAME/service=web/')
    code=0
    "$CAUCUS" simulate twelve.json --engine heap --fault "$fault" >out 2>err || code=$?
    case $code in 64 | 65 | 70) fail "$fault: exit code $code: $(cat err)" ;; esac
done <kinds

while IFS='|' read -r fault fact; do
    expect_refusal 64 "--fault $fault: .*$fact" simulate twelve.json --fault "$fault"
done <<'END'
meteor|
crash:at=1m|node=east1
site_power:site=mars|"mars"
crash:node=east1,at=soon|at:
crash:node=east1,40m|"40m"
crash:node=east1,at=1m,at=2m|at:
update_kills:at=1m|at:
update_kills:update=glibc|"glibc"
update_breaks|service=NAME
END
finish "$checks checks"
