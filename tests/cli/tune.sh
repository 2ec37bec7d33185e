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
# answer FACT: the first line of the output.
answer() {
    head -n 1 out >first-line
    expect_wording first-line -e "$1"
}
mask_wording '/^Faults/s/ [0-9]+ / N /g' # these counts change with the core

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
answer '^[^-]*--soak 30s: .* [0-9]*m .* 1h[0-9]*m .*90' # without needless settings
expect_wording out '^Reasons .* soak.* [0-9]* %'
expect_wording out '^Trade-off .*crash.* --max-harmed-nodes'
want "a short soak misses a late crash, and that is all it trades" [ "$(grep -c ^Trade-off out)" = 1 ]
expect_wording out '^Faults .* \([0-9][0-9]*\) .* \1 ' # every fault was tried
expect_wording a/index.html '>P(down:db&gt;5m)&lt;1%<.*>PASS[^<]* 95 %'
expect_wording a/index.html '>Quorum[^<]*<.*>PASS: ' # other events have a limit
want "unless one was given" [ "$(grep -c '^P(failed)[^:]*  ' out)" -eq 1 ]
want "the best trade-offs" grep -q '^<tr class="choice">.*>soak=30s<' a/index.html
expect_wording a/index.html -o '>current</td><td[^>]*>[^<][^<]*<' # the others have a reason
want "what differs has a row, before the flags" [ "$(grep -Eo '^(Duration|Nodes lost|Quorum|Flags)' out | xargs)" = 'Duration Flags' ]
expect_wording out '(0\.00), .*quorum[^,]*(0 %)' # a sentence has the rest
want "the profile is the whole policy: $(cat a/profile.json)" \
    [ "$(jq -cS . a/profile.json)" = '{"max_failed_nodes":2,"max_retries_per_node":1,"soak":"30s"}' ]
want "overlapping events are counted once: $(cell a risk)" [ "$(cell a risk)" = "$(cell a 'P(node_failed)<=own')" ]
want "and they do overlap" [ "$(cell a 'P(partially_failed)<=own')" != 0 ]
cp -r a first
if command -v gnuplot >/dev/null; then
    ends 0 tune report a
    wording_part gnuplot
    chart_labels a/front.svg >labels
    expect_wording labels '[0-9]m .* 1h' # the title
    expect_wording labels '90th.*(minutes)'
    want "also as PNG" [ -s a/front.png ]
    mkdir no-cairo
    printf '#!/bin/sh\nsed -i s/pngcairo/missing/ terminal.gp\nexec "%s" "$@"\n' "$(command -v gnuplot)" >no-cairo/gnuplot
    chmod +x no-cairo/gnuplot
    cp -r a svg-only && rm svg-only/front.*
    PATH=$PWD/no-cairo:$PATH "$CAUCUS" tune report svg-only >out 2>&1 || :
    want "a gnuplot without cairo is reported: $(cat out)" [ "$(grep -c '^caucus.* front\.png' out)" = 1 ]
    want "it still draws the SVG" cmp a/front.svg svg-only/front.svg
    cp -r "$released/d4bfd33/tuned" old
    ends 0 tune report old
    chart_labels old/front.svg >labels
    expect_wording labels ' 100 [^%]' # an old table's risk is a sum
    wording_part
fi
# shellcheck disable=SC2086
small 0 $soak --jobs 3 --require 'P(down:db>5m)<1%' --subject-to 'P(failed)<5%' --out a
want "the same files from three processes, and no stale picture" diff -r first a

# shellcheck disable=SC2086
small 1 $soak --require 'P(down:db>1s)<1%'
answer '^[^`]*$' # no policy meets the requirement, so it offers no flags
expect_wording out '^Rejected .* P(down:db>1s)<1% .*100 %.* 100 %'
# shellcheck disable=SC2086
small 1 $soak --require 'P(canceled)<1e-6' --out unproven
expect_wording out 'P(canceled)<1e-6 .* 600 ' # what is not shown is not recommended
want "the profile then holds the current policy" [ "$(jq -cS . unproven/profile.json)" = "$(jq -cS .policy three.json)" ]
want "no candidate is marked" [ "$(cell unproven recommended soak=30s)" = 0 ]

# A node whose update is not retried is soon done with: that gains minutes and costs nodes.
small 1 three.json --soak 0s --vary max_retries_per_node=0..1 --hold max_failed_nodes --objective p50 --assume typical --out retries
answer '^[^`]*$'
expect_no_match out -E '^(Flags|Safer) '
expect_wording out '^Rejected .* P(partially_failed)<=own'
want "assumptions are named" grep -q '^Assumed    typical' out

# Nothing ever fails in this scenario, so no number of runs shows a risk. But if nodes of both sites restart at once and
# the sites lose each other, neither has quorum.
jq 'del(.faults) | del(.updates[].failure) | del(.roles) | .node_defaults.boot = "6m" | .storage.resync = "8m"' "$scenarios/six-nodes.json" >quiet.json
small 1 quiet.json --vary max_parallel_nodes=1..2 --hold site_aware_updating_order --out quiet
answer '`--.*`'
expect_match out '^Safer  *--'
expect_wording out '^Rejected .* [0-9]* %.* quorum .* leeds .* 1 '
want "so does the table" [ "$(cell quiet rejected max_parallel_nodes=2)" = fault ]
small 0 quiet.json --vary max_parallel_nodes=1..2 --out ordered
want "an order of sites makes two at once safe: $(cat out)" grep -q 'site.aware.updating.order' out
if command -v gnuplot >/dev/null; then
    ends 0 tune report quiet
    wording_part gnuplot
    chart_labels quiet/front.svg >labels
    expect_no_match labels -F '(%)' # no axis for a risk that is always 0
    expect_wording labels -F '('
    wording_part
fi

echo '{"max_parallel_nodes": 3}' >many.json
small 1 three.json --profile many.json --hold node_order --hold max_failed_nodes --hold max_retries_per_node
expect_wording out '^Note .* 1 .* max_parallel_nodes 3' # more at once than quorum allows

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
expect_refusal 65 ' \.: ' tune three.json --out . # it has other files
ends 64 tune three.json --out ""
ends 64 tune three.json --out x --objective luck
ends 64 tune three.json --out x --subject-to 'P(luck)<1%'
ends 64 tune three.json --out x --require 'P(down:web>1m)<1%'
ends 64 tune three.json --out x --vary luck=1..2
expect_refusal 64 '^caucus tune: --vary: policy.max_failed_nodes: .*0\.\.2 .* 3 .* 5' tune three.json --out x --vary max_failed_nodes=0..5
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

# Without retries, so many runs are aborted that there is no duration to gain on.
jq '.policy = {max_retries_per_node: 0, max_failed_nodes: 0}' three.json >no-retries.json
small 0 no-retries.json --hold node_order --hold max_failed_nodes --vary max_retries_per_node=0,5
answer '--max-retries-per-node 5'
want "there is no gain over runs that never finish: $(cat out)" [ "$(grep -c '100\.0 %' out)" = 0 ]

finish "tune: $checks checks"
