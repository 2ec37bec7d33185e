#!/bin/sh
# The fault search tries degraded storage, and a PASS names the kinds of fault that it does not cover.
. tests/golden/rig.sh
cd "$tmp" || exit 1

names() { # WHAT PHRASE: the line after the verdicts has it, however it is wrapped
    want "$1 names $2: $(cat out)" sh -c "tr -s '\n ' '  ' <out | grep -q 'Not covered: [a-z, ]*$2'"
}

jq -n '{caucus: 1, cluster: {name: "c"}, nodes: 3, roles: [{name: "app", node: "node1"}],
    updates: [{id: "kernel", install: "1m", restart: true}]}' >plain.json
jq '.storage.resync = "1m"' plain.json >storage.json

# Two nodes wait for 90 minutes each. The second is still updated if the repair comes in time.
ends 1 verify ./storage.json --faults 1 --require 'duration<=150m' --format json
is '.Requirements[0] | [.Verdict, .Case.Faults[0].Kind, has("NotCovered")]' '["FAIL","storage_degraded",false]'
is '.Requirements[0].Case.Faults[0].LastsSeconds / 3600 | round' 3
worst=$(jq '.Requirements[0].WorstSeconds' out)
jq '.Requirements[0].Case.Scenario' out >case.json
"$CAUCUS" simulate ./case.json --engine heap --out replay >/dev/null 2>&1 || true
replayed=$(jq -s '[.[].Timestamp | strings | sub("[.].*"; "Z") | fromdate] | max - min' replay/records.ndjson)
want "simulate reproduces $worst s, not $replayed s" [ "$(jq -n "$worst - $replayed | fabs <= 1")" = true ]

ends 0 verify ./storage.json --faults 1 --fault-kinds storage_degraded --require 'duration<=4h' --format json --plain
mv out plain-search.json
ends 0 verify ./storage.json --faults 1 --fault-kinds storage_degraded --require 'duration<=4h' --format json
want "the short search agrees with the plain one" cmp out plain-search.json
is '.Requirements[0].NotCovered | [index("crash", "storage_degraded", "witness_lost", "slow_link") != null]' \
    '[true,false,false,false]'
ends 0 verify ./storage.json --fault-kinds storage_degraded,stop --budget 100 --format json
is '[.Covered.Pairs.Tried > 0, .Defects]' '[true,[]]'

# A repair that is awaited for ever is tried only for some hours.
ends 0 verify ./storage.json --faults 1 --fault-kinds storage_degraded --require 'duration<=9h' \
    --wait-for-storage-repair-timeout-minutes never
names "an unlimited wait" 'degraded storage'

# Without storage in the scenario, the fault is not tried, and every command says so.
ends 0 verify ./plain.json --faults 1 --require 'duration<=150m' --require 'down<=9h' --out result
names verify 'degraded storage'
want "one line serves all requirements" [ "$(grep -c '^Not covered' out)" = 1 ]
want "the page names it" grep -q 'Not covered[^:]*: .*storage_degraded' result/index.html
for command in plan 'forecast --runs 10' 'verify --fault-kinds stop --vary canary=0,1'; do
    # shellcheck disable=SC2086
    ends 0 $command ./plain.json --require 'duration<=150m'
    names "$command" 'degraded storage'
    # shellcheck disable=SC2086
    ends 0 $command ./plain.json --require 'duration<=150m' --format json
    is '[.. | objects | select(.Method == "search") | .NotCovered | index("storage_degraded") != null] | unique' '[true]'
done

# A node that boots about as fast as its loss is noticed can return too early, unless its start is delayed.
for row in '0s true' '2m false'; do
    jq --arg delay "${row% *}" '.cluster += {detection: "66s", start_delay: $delay} | .node_defaults.boot = "40s"' \
        plain.json >quick.json
    ends 0 verify ./quick.json --faults 1 --fault-kinds crash --require 'out<=2' --format json
    is '.Requirements[0].NotCovered | index("early_return") != null' "${row#* }"
done

# A third node can join while the loss of another is being detected.
for row in '2 false' '3 true'; do
    jq --argjson nodes "${row% *}" '.nodes = $nodes | .cluster.quorum.two_node = ($nodes == 2)' plain.json >size.json
    ends 0 verify ./size.json --faults 1 --fault-kinds stop --require 'out<=2' --format json
    is '.Requirements[0].NotCovered | index("slow_membership") != null' "${row#* }"
done

# In a cluster in which everything can fail, each kind of `simulate --fault` is tried or named.
jq '.sites = [{name: "a"}, {name: "b"}] | .nodes = [{name: "node1", site: "a"}, {name: "node2", site: "b"}] |
    .roles[0].promotable = true | .cluster.quorum.witness = {algorithm: "ffsplit"}' plain.json >sites.json
ends 0 help faults
sed -n '/^Kinds of --fault:/,/^$/s/^  \([a-z_]\+\).*/\1/p' out | grep -vx partition | sort >all # the same as site_link
ends 0 verify ./sites.json --faults 1 --require 'out<=2' --format json
jq -r '.Covered.Kinds[], .Requirements[0].NotCovered[]' out | grep -vx stop | sort >named # a request, not a fault
need 20 "kinds" "$(wc -l <all)"
want "each kind is tried or named: $(comm -23 all named)" [ -z "$(comm -23 all named)" ]
finish "a PASS of the fault search says what it covers"
