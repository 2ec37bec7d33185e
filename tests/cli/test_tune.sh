#!/bin/sh
# caucus tune: recommends what is known to be faster and no riskier, and nothing else; its flags and its profile give
# the policy that was simulated; the answer is the same from any number of processes.
. tests/golden/rig.sh
scenarios=$PWD/scenarios
released=$PWD/tests/released
cd "$tmp"

# small CODE WORDS...: a short search, in which bad updates do not count (test_bad_update_rates.sh has those).
small() {
    small_code=$1
    shift
    ends "$small_code" tune --candidates 8 --runs 64 --held-out 600 --max-harmed-nodes 99 "$@"
}
# cell DIR COLUMN [PATTERN]: that column of candidates.csv, for the first candidate whose settings match.
cell() {
    python3 -c 'import csv, re, sys
print(next(r[sys.argv[2]] for r in csv.DictReader(open(sys.argv[1])) if re.search(sys.argv[3], r["settings"])))' \
        "$1/candidates.csv" "$2" "${3:-}"
}
stays() {
    [ "$(head -n 1 out)" = "Keep the current policy: no other was shown to be faster within the limits." ]
}

# Three nodes go one at a time. The soak of 20 minutes is all that can be saved.
cat >three.json <<'END'
{"caucus": 1, "cluster": {"name": "three"},
 "nodes": [{"name": "n%", "count": 3, "boot": {"lognormal": {"median": "4m", "sigma": 0.3}}}],
 "roles": [{"name": "db", "node": "n1"}],
 "updates": [{"id": "kernel", "install": "3m", "restart": true, "failure": 0.3}],
 "policy": {"soak": "20m", "max_retries_per_node": 1, "max_failed_nodes": 2}}
END
soak="three.json --hold node_order --hold max_retries_per_node --hold max_failed_nodes --vary soak=0m..20m"
# shellcheck disable=SC2086 # several words
small 0 $soak --jobs 1 --require 'P(down:db>5m)<1%' --subject-to 'P(failed)<5%' --out a
want "the report is kept" [ "$(sed '/^Page /d; /^Chart /d' out)" = "$(cat a/report.txt)" ]
want "the first line is the answer, without needless settings: $(head -n 1 out)" \
    grep -q '^Use --soak 30s: runs take [0-9]*m instead of 1h[0-9]*m (90th percentile), within all limits.$' out
want "the reason" grep -q '^Reasons    without soak, runs take [0-9]* % longer$' out
want "a short soak misses a late crash, and that is all it trades: $(grep ^Trade-off out)" [ "$(grep ^Trade-off out)" = \
    'Trade-off  an update that crashes its node later can harm more nodes, as --max-harmed-nodes allows' ]
want "every fault was tried" grep -q '; \([0-9]*\) of the \1 cases' out
want "downtime can be required" grep -q '>P(down:db&gt;5m)&lt;1%<.*>PASS with 95 % confidence<' a/index.html
want "other events have a limit" grep -q '>Quorum is lost<.*>PASS: no more often<' a/index.html
want "unless one was given" [ "$(grep -c '^P(failed)[^:]*  ' out)" -eq 1 ]
want "the best trade-offs" grep -q '^<tr class="choice">.*>soak=30s<' a/index.html
want "the others have a reason" grep -q '>current<.*>not faster<' a/index.html
want "what differs has a row, before the flags" [ "$(grep -Eo '^(Duration|Nodes lost|Quorum|Flags)' out | xargs)" = 'Duration Flags' ]
want "a sentence has the rest" grep -q '^About equal: .*nodes lost (0.00), .*quorum lost (0 %)' out
want "the profile is the whole policy: $(cat a/profile.json)" \
    [ "$(jq -cS . a/profile.json)" = '{"max_failed_nodes":2,"max_retries_per_node":1,"soak":"30s"}' ]
want "overlapping events are counted once: $(cell a risk)" [ "$(cell a risk)" = "$(cell a 'P(node_failed)<=own')" ]
want "and they do overlap" [ "$(cell a 'P(partially_failed)<=own')" != 0 ]
cp -r a first
if command -v gnuplot >/dev/null; then
    ends 0 tune report a
    want "the picture has a title" grep -q 'The recommended policy takes [0-9]*m instead of' a/front.svg
    want "and names the objective" grep -q 'Run time, 90th percentile (minutes)' a/front.svg
    want "also as PNG" [ -s a/front.png ]
    mkdir no-cairo
    printf '#!/bin/sh\nsed -i s/pngcairo/missing/ terminal.gp\nexec "%s" "$@"\n' "$(command -v gnuplot)" >no-cairo/gnuplot
    chmod +x no-cairo/gnuplot
    cp -r a svg-only && rm svg-only/front.*
    want "a gnuplot without cairo is reported" [ "$(PATH=$PWD/no-cairo:$PATH "$CAUCUS" tune report svg-only 2>&1 |
        grep -c 'failed on front.png')" = 1 ]
    want "it still draws the SVG" cmp a/front.svg svg-only/front.svg
    cp -r "$released/d4bfd33/tuned" old
    ends 0 tune report old
    want "an old table's risk is a sum" grep -q 'Failures in 100 runs' old/front.svg
fi
# shellcheck disable=SC2086
small 0 $soak --jobs 3 --require 'P(down:db>5m)<1%' --subject-to 'P(failed)<5%' --out a
want "the same files from three processes, and no stale picture" diff -r first a

# shellcheck disable=SC2086
small 1 $soak --require 'P(down:db>1s)<1%'
want "a requirement that no policy meets" grep -q '^No recommendation: the current policy fails a requirement' out
want "is named" grep -q '^Rejected .* because it fails the limit P(down:db>1s)<1% (100 % against 100 % now' out
# shellcheck disable=SC2086
small 1 $soak --require 'P(canceled)<1e-6' --out unproven
want "what is not shown is not recommended" grep -q 'inconclusive for the limit P(canceled)<1e-6 .* in 600 held-out runs' out
want "the profile then holds the current policy" [ "$(jq -cS . unproven/profile.json)" = "$(jq -cS .policy three.json)" ]
want "no candidate is marked" [ "$(cell unproven recommended soak=30s)" = 0 ]

# A node whose update is not retried is soon done with: that gains minutes and costs nodes.
small 1 three.json --soak 0s --vary max_retries_per_node=0..1 --hold max_failed_nodes --objective p50 --assume typical --out retries
want "what fails nodes is not recommended" stays
want "though it is faster" grep -q '^Rejected .* because it fails the limit P(partially_failed)<=own' out
want "assumptions are named" grep -q '^Assumed    typical' out

# Nothing ever fails in this scenario, so no number of runs shows a risk. But if nodes of both sites restart at once and
# the sites lose each other, neither has quorum.
jq 'del(.faults) | del(.updates[].failure) | del(.roles)' "$scenarios/six-nodes.json" >quiet.json
small 1 quiet.json --vary max_parallel_nodes=1..2 --hold site_aware_updating_order --out quiet
want "a single fault may not cost quorum" \
    grep -q '^No policy was shown to be faster within the limits, but .--.* is safer at the same speed' out
want "the report says what speed would cost" \
    grep -q '^Rejected   a policy that saves [0-9]* %, because quorum is lost if site leeds is cut off .* and 1 more restart' out
want "so does the table" [ "$(cell quiet rejected max_parallel_nodes=2)" = fault ]
small 0 quiet.json --vary max_parallel_nodes=1..2 --out ordered
want "an order of sites makes two at once safe: $(cat out)" grep -q 'site.aware.updating.order' out
if command -v gnuplot >/dev/null; then
    ends 0 tune report quiet
    want "no axis for a risk that is always 0" grep -q 'no run had a failure' quiet/front.svg
fi

echo '{"max_parallel_nodes": 3}' >many.json
small 1 three.json --profile many.json --hold node_order --hold max_failed_nodes --hold max_retries_per_node
want "more at once than quorum allows" grep -q '^Note       at most 1 node.* max_parallel_nodes 3 has no effect' out

mkdir foreign alone
echo candidate >foreign/candidates.csv
head -n 2 a/candidates.csv >alone/candidates.csv
ends 0 tune report alone
want "no empty chart" [ ! -e alone/front.svg ]
ends 65 tune report foreign
ends 65 tune report nowhere
ends 64 tune report
ends 64 tune report a b
ends 0 tune report --help

ends 64 tune
ends 65 tune three.json --out .
want "a directory with other files is not written into" grep -q 'must be new, empty, or contain earlier results' err
ends 64 tune three.json --out ""
ends 64 tune three.json --out x --objective luck
ends 64 tune three.json --out x --subject-to 'P(luck)<1%'
ends 64 tune three.json --out x --require 'P(down:web>1m)<1%'
ends 64 tune three.json --out x --vary luck=1..2
ends 64 tune three.json --out x --vary max_failed_nodes=0..5
want "more than the cluster has" grep -q '^caucus tune: --vary: policy.max_failed_nodes: must be 0..2 with 3 nodes, is 5$' err
ends 64 tune three.json --out x --hold luck
ends 64 tune three.json --out x --runs 5
ends 64 tune three.json --out x --luck 5
ends 65 tune nowhere.json --out x
want "nothing is created after an error" [ ! -e x ]

# With two at once, the same outages hit other VMs. The spare vote allows no third.
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 7, "updates": [{"id": "k", "restart": true}],
       "roles": [{"count": 2, "name": "vm%", "node": "node3", "start": "3m", "stop": "1m"}]}' >vms.json
ends 0 tune vms.json --candidates 1 --runs 64 --held-out 400 --min-spare-votes 1 --vary max_parallel_nodes=1..7 \
    --hold node_order --hold reboot_timeout_minutes --hold quorum_wait_minutes --max-harmed-nodes 7 --format json
want "two at once: $(cat out)" [ "$(jq -r .Flags out)" = '--min-spare-votes 1 --max-parallel-nodes 2' ]

finish "tune: $checks checks"
