#!/bin/sh
# A fault that never strikes gives no PASS, unless it is random and could have struck.
. tests/lib/checks.sh
cd "$tmp"

# scenario FAULT [RESTART]: three nodes, whose run takes about an hour.
scenario() {
    cat >s.json <<END
{"caucus": 1, "cluster": {"name": "three"}, "nodes": 3, "faults": [$1],
 "updates": [{"id": "kernel", "install": "20m", "restart": ${2:-true}}]}
END
}

# validates CODE FLAG...
validates() {
    validates_code=$1
    shift
    ends "$validates_code" policy validate --on s.json --runs 200 --jobs 1 --require 'P(quorum_lost)<50%' "$@"
}

crash='"kind": "crash", "repair": "1h"'
for time in '"every": "1d"' '"every": {"uniform": {"min": "1d", "max": "2d"}}' \
    '"every": {"lognormal": {"median": "1d", "sigma": 0.1}}' '"nodes": ["node1"], "at": "5h"' \
    '"when": {"node": "node1", "state": "Failed"}'; do
    scenario "{$crash, $time}"
    validates 1
    expect_match out 'INCONCLUSIVE.* crash .*strikes in no run'
done
scenario "{$crash, \"probability\": \"50%\", \"per\": \"restart\"}" false
validates 1

# These would be due in most runs, but have no target.
scenario '{"kind": "no_return", "probability": "100%", "nodes": ["node3"]}'
jq '.updates[0].nodes = ["node1", "node2"]' s.json >t.json && mv t.json s.json
validates 1
expect_match out 'INCONCLUSIVE.* no_return .*strikes in no run'
scenario '{"kind": "failed_promotion", "every": {"exponential": {"mean": "1m"}}}'
validates 1
expect_match out 'INCONCLUSIVE.* failed_promotion .*strikes in no run'

# Another fault that does strike makes no difference, and neither do the examples.
scenario "{\"kind\": \"slow_boot\", \"nodes\": [\"node1\"], \"at\": \"0s\", \"delay\": \"5s\"}, {$crash, \"every\": \"1d\"}"
validates 1 --assume typical
expect_match out '^Assumed .*each node crashes once in 365d on average'
ends 0 scenario check s.json
expect_match out 'faults\[1\].every: the interval is fixed'

# A short run keeps the fault searches short.
scenario "{$crash, \"every\": \"1d\"}" false
jq '.updates[0].install = "5s"' s.json >t.json && mv t.json s.json
require='--require=P(quorum_lost)<50%'
ends 1 forecast s.json --runs 100 "$require"
expect_match out '^Warning .*strikes in no run'
ends 1 forecast s.json --runs 100 "$require" --vary max_retries_per_node=0,3
ends 1 plan s.json --runs 100 "$require"
ends 1 verify s.json --faults 1 --fault-kinds update_fails --runs 100 "$require"
ends 1 policy rare --on s.json --roots 100 "$require"
ends 1 policy check --max-retries-per-node 2 --on s.json --runs 100
expect_match out '^Missing .*strikes in no run'
ends 1 tune s.json --candidates 2 --runs 64 --held-out 100 "$require"

for time in '"every": {"exponential": {"mean": "30000d"}}' '"every": {"weibull": {"scale": "365d", "shape": 1.5}}' \
    '"probability": 1e-9, "per": "restart"'; do
    scenario "{$crash, $time}"
    validates 0
    expect_match out 'PASS.*too rare to strike'
done
scenario "{$crash, \"nodes\": [\"node1\"], \"at\": \"1m\"}"
validates 0
expect_match out 'PASS.*faults strike in 200 of 200 runs'
scenario '' false
validates 0 --assume typical

# Only the few runs with a retry last long enough for this one.
scenario '{"kind": "standby", "nodes": ["node1"], "at": "75m", "lasts": "1m"}'
jq '.updates[0].failure = 0.05' s.json >t.json && mv t.json s.json
validates 0
expect_match out 'PASS.* standby at 1h15m strikes in only [0-9]'

finish "unstruck faults: $checks checks"
