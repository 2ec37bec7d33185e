#!/bin/sh
# A long study shows its progress on a terminal. Each command gets far more work than it can do, and is ended as soon
# as the progress has appeared, so the speed of the machine does not matter.
. tests/lib/checks.sh
command -v script >/dev/null || { echo "script is missing (Debian: bsdutils)" && exit 77; }
cd "$tmp" || exit 1
escape=$(printf '\033')

# shows PATTERN ARGUMENTS: the command draws a line that matches, and that the next one would overwrite.
shows() {
    : >seen
    SHELL=/bin/sh TERM=xterm script -qc "echo \$\$ >pid; exec '$CAUCUS' $2 --jobs 1" /dev/null </dev/null >seen &
    terminal=$! tries=0
    until grep -Eq "$1$escape\[K" seen || [ $((tries += 1)) -gt 300 ]; do sleep 0.1; done
    kill "$(cat pid)" || :
    wait $terminal || :
    want "$2 must show its progress: $(cat seen)" grep -Eq "$1$escape\[K" seen
}

echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 24, "updates": [{"id": "kernel", "install": "8m", "restart": true}],
    "faults": [{"kind": "no_return", "probability": "5%"}]}' >s.json
echo '{"campaign": 1, "scenario": "s.json", "runs": 100000}' >study.json
shows '[0-9]+ runs simulated' 'forecast s.json --vary max_failed_nodes=0..3 --runs 100000'
shows '[0-9]+ runs simulated' 'policy check --on s.json --max-retries-per-node 1 --runs 100000'
shows '[0-9]+ runs simulated' 'plan s.json --runs 1000000'
shows '[0-9]+ of [0-9]+ faults tried[^[]*' 'plan s.json --runs 10 --full-search'
shows '[0-9]+ of [0-9]+ runs[^[]*' 'verify s.json'
shows '[0-9]+ of [0-9]+ runs \(estimated\)[^[]*' 'tune s.json --held-out 1000000'
shows '[0-9]+ of at most 100000 runs' 'campaign study.json --out study'

echo "there is no such line without a terminal"
TERM=xterm timeout 3 "$CAUCUS" forecast s.json --runs 1000000 --jobs 1 >out 2>err || :
expect_no_match err "$escape"
finish "studies show their progress"
