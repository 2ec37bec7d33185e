#!/bin/sh
# The summary and the report explain the names and times that they print.
. tests/golden/rig.sh
without_pictures
cd "$tmp" || exit 1

ends 2 simulate shop --out first --soak 1m
expect_wording out '^Cause  *web1: .*(Fenced)$'
sed -n '/<h2>Run parameters/,/<details>/p' first/report.html >changed
sed -n '/<summary>The other options/,/<\/details>/p' first/report.html >defaults
want "an option that was set comes first, with its meaning" \
    grep -q '<dt>soak</dt><dd>1m<' changed
expect_wording changed -o '<dd class="soft">[^<]*'
want "so does a default that depends on the cluster" grep -q '<dt>max_failed_nodes</dt><dd>1<' changed
want "and little else: $(cat changed)" [ "$(grep -c '<dt>' changed)" -eq 3 ]
want "the defaults are folded away" grep -q '<dt>max_retries_per_node</dt><dd>3<' defaults
want "no option is missing" [ "$(cat changed defaults | grep -c '<dt>')" -eq "$(jq '.policy | length' first/scenario.json)" ]

ends 3 simulate shop --stop-after 1s
want "the run's reason is explained once: $(cat out)" [ "$(grep -c 'StopAfter: ' out)" -eq 1 ]

ends 0 forecast shop.json --vary max_failed_nodes=0..1 --runs 10 --out varied
expect_wording varied/index.html -o '>Duration 90th pct: [^<]*'
expect_wording varied/index.html -o '>Nodes lost: [^<]*'

# A real run's scenario is captured before the user confirms. Its times count from the start that the report names.
cp -R first real
rm real/world.ndjson
jq '.simulated = false' first/manifest.json >real/manifest.json
jq '.start = "2029-12-31T23:59:49Z"' first/scenario.json >real/scenario.json
ends 0 report real --format text
want "the start: $(head -n 3 out)" grep -q '^Started  *2030-01-01 00:00:00 UTC' out
want "the first step is at that time" grep -q '^ *0s  Scanning' out
finish "names are explained"
