#!/bin/sh
# Every scenario there is comes out as its `expect` says, on every engine that is built in, and a
# scenario that expects something else is found out.
. tests/golden/rig.sh

engines=$((1 + CAUCUS_WITH_SIMGRID))
set -- scenarios/*.json scenarios/testbed/*.json scenarios/cases/*.json tests/golden/*.json
count=$#
"$CAUCUS" scenario test "$@" >"$tmp/out" 2>&1 || fail "exit code other than 0"
sed -i '/: note: .*reference_gflops/d' "$tmp/out" # own-platform has hosts of several speeds
sed 's/^[^:]*: //' "$tmp/out" | sort -u >"$tmp/verdicts"
want "nothing else may be printed: $(cat "$tmp/verdicts")" [ "$(wc -l <"$tmp/verdicts")" = 1 ]
expect_wording "$tmp/verdicts" .
want "each scenario must be as expected on $engines engines" [ "$(sort -u "$tmp/out" | wc -l)" -eq $((count * engines)) ]
need 20 "scenarios" "$count"

# Each kind of expectation, broken by itself. FILE WHAT | sed's command on the file | the facts in the message
while IFS='|' read -r what change facts; do
    file=${what%% *} what=${what#* }
    sed "$change" "$(scenario_path "$file")" >"$tmp/changed.json"
    code=0
    "$CAUCUS" scenario test --engine heap "$tmp/changed.json" >"$tmp/out" 2>&1 || code=$?
    want "expect.$what: exit code must be 1, is $code" [ "$code" -eq 1 ]
    want "expect.$what: one line is expected: $(cat "$tmp/out")" [ "$(wc -l <"$tmp/out")" = 1 ]
    expect_wording "$tmp/out" "changed.json (heap): .*$facts"
done <<'END'
contoso-fc1 exit|/^    "status":/d;s/"exit": 0/"exit": 1/|exit: .*1.*0
contoso-fc1 status|/^    "exit":/d;s/"status": "Succeeded"/"status": "Failed"/|status: .*Failed.*Succeeded
contoso-fc1 nodes|s/"CONTOSO-N2": "Succeeded"/"CONTOSO-N2": "Failed"/|CONTOSO-N2: .*Failed.*Succeeded
contoso-fc1 order|s/"order": \["CONTOSO-N3", "CONTOSO-N2"/"order": ["CONTOSO-N2", "CONTOSO-N3"/|order: .*1.*CONTOSO-N3.*CONTOSO-N2
contoso-fc1 restarts|s/"restarts": 4/"restarts": 5/|restarts: .*5.*4
two-nodes-plain error|s/"error": "[A-Za-z]*"/"error": "Locked"/|error: .*Locked.*MaxFailedNodesExceeded
coordinator-lost-in-installing coordinators|s/"Died"/"Failed"/|c1: .*Failed.*Died
disk-full attempts|s/"errors":/"attempts": {"node2": 2}, &/|node2: .*2.*7
disk-full errors|s/"StageFailed"/"ScanFailed"/|node3: .*ScanFailed.*StageFailed
disk-full errors|s/"node2": null/"node1": "Fenced"/|node1: .*Fenced
primary-last roles|s/"primary": "db2"/"primary": "db1"/|primary: .*db1.*db2
primary-last roles|s/"primary": "db2"/"mail": null/|mail: .*db3
firewall-locked owed_restarts|s/"owed_restarts": .*/"owed_restarts": []/|n2
firewall-locked owed_restarts|s/"owed_restarts": .*/"owed_restarts": ["n2", "n1"]/|n1, n2.*n2
single-node notes|s/"SingleNode"/"WarnAfter", "SingleNode"/|notes: .*WarnAfter, SingleNode.*SingleNode
single-node notes|s/"SingleNode"//|notes: .*SingleNode
pause-and-resume min_duration|s/"min_duration": "30m"/"min_duration": "1d"/|duration: .*1d.*38m15.944s
nothing-to-do max_duration|s/"max_duration": "1m"/"max_duration": "1s"/|duration: .*1s.*5.137s
END

# node1, the first to be asked, is back before it knows of quorum: another one takes the writes.
"$CAUCUS" simulate scenarios/testbed/real-20-two-at-once.json --engine heap --out "$tmp/two" >/dev/null 2>&1
want "no write must go through a node that does not know of quorum yet" \
    sh -c 'grep -q "LockWrite.* OK" "$1" && ! grep NoQuorum "$1"' sh "$tmp/two/trace.txt"

finish "$count scenarios as expected on $engines engines; $checks checks of wrong expectations"
