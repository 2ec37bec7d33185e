#!/bin/sh
# `caucus calibrate`: a scenario gets the durations of runs that were; here those of a simulated
# cluster, so that the right ones are known.
. tests/golden/rig.sh
without_pictures
cd "$tmp" || exit 1
cat >real.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 5,
 "node_defaults": {"shutdown": "5s", "boot": "35s", "startup": "7s"},
 "plugins": [{"name": "apt", "scan": "3s"}],
 "updates": [{"id": "a", "install": "20s", "restart": true}, {"id": "b", "install": "20s"}]}
END
run a real.json --engine heap
ends 0 calibrate a
expect_wording err 'warning: a ' # it is a simulated run
record_wording "the table" <out
cp out table
awk '$NF == "-" { print $(NF - 4), $(NF - 3), $(NF - 2), $(NF - 1) }' out >figures
cat >want <<'END'
5 3s 3s 3s
10 20s 20s 20s
5 40.1s 40.1s 40.1s
5 7s 7s 7s
5 100ms 100ms 100ms
5 100ms 100ms 100ms
END
want "samples and quantiles of scan, installation, restart, start-up, drain and failback" diff -u want figures
expect_match out '^0 .* 10 ' # failed installations
ends 0 calibrate a ./a/
want "a run counts once" diff -u table out

# The same cluster, described by somebody who knew no durations.
jq 'del(.node_defaults) | .updates[].install = "1m" | .plugins = [{"name": "apt"}]' real.json >guess.json
ends 0 calibrate a --on guess.json --out known.json
length() { "$CAUCUS" forecast "$1" --format json | jq '.DurationSeconds["0.5"]'; }
real=$(length real.json)
guess=$(length guess.json)
known=$(length known.json)
want "a guess is far off: $guess, not $real" [ "$(jq -n "$guess > $real * 1.5")" = true ]
want "what is known is near: $known, not $real" [ "$(jq -n "($known / $real - 1) | fabs < 0.02")" = true ]

# sbd's delay counts for each of the five boots or starts of the stack, and only once although the measurements include it.
for start in . '.updates[0] += {cluster_stack: true, restart: false}'; do
    jq "$start" real.json >prompt.json
    jq '.cluster.start_delay = "100s"' prompt.json >delayed.json
    delayed=$(length delayed.json)
    want "the delay counts: $delayed" [ "$(jq -n "$delayed - $(length prompt.json) | round")" = 500 ]
    run delayed delayed.json --engine heap
    ends 0 calibrate delayed --on delayed.json --out calibrated.json
    want "it counts once" [ "$(jq -n "$(length calibrated.json) - $delayed | fabs < 20")" = true ]
    rm -r delayed calibrated.json
done

# Runs that were all alike promise nothing of the next: the band is exp(2 * 1.645 * drift) wide.
band() { "$CAUCUS" forecast "$1" --format json | jq '.DurationSeconds | .["0.95"] / .["0.05"] * 100 | round'; }
want "the band allows for drift" [ "$(band known.json)" = 114 ]
jq '.measured.drift = 0' known.json >steady.json
want "unless there is none" [ "$(band steady.json)" = 100 ]

# Clones stop with their node, and queue there with its other roles; a guess of 20 s each must not stay.
jq '.roles = [range(1; 6) as $n | ("a", "b", "c") | {name: "\(.)\($n)", node: "node\($n)", clone: (. != "b"),
    stop: (if . == "b" then "8s" else "1s" end), start: "1s"}]' real.json >clones.json
run clones clones.json --engine heap
jq '.roles[].stop = "20s"' clones.json >slow.json
ends 0 calibrate clones --on slow.json --out quick.json
real=$(length clones.json)
known=$(length quick.json)
want "with clones too: $known, not $real" [ "$(jq -n "($known / $real - 1) | fabs < 0.02")" = true ]

# A switchover and the replica's catching up are learned, and the wait for the replica is not taken for a slow move.
jq '.roles = [range(1; 3) as $n | {name: "db\($n)", service: "db", node: "node\($n)", promotable: true,
    promoted: ($n == 1), probed: true, demote: "6s", stop: "3s", promote: "5s", catch_up: "2m"}] +
    [{name: "address", node: "node1", with_promoted: true, stop: "1s", start: "2s"},
     {name: "web", node: "node3", stop: "4s", start: "7s"}]' real.json >db.json
run db db.json --engine heap
jq '.measured = {} | .roles[] |= (del(.demote, .stop, .start, .promote, .catch_up) | .unknown = {stop: "1h", start: "1h"})' \
    db.json >db-guess.json
ends 0 calibrate db --on db-guess.json --out db-known.json
want "the service's line: $(cat out)" grep -Eq '^db +1 +14s( +-){5} +2m1s$' out
ends 0 calibrate db --on db-guess.json --out db-known.json --format json
want "the same as JSON: $(cat out)" [ "$(jq -c '[.Install.Samples, .Scan.MedianSeconds + 0,
    (.Services[] | select(.Name == "db") | (.Downtime.MedianSeconds | round), .Stop)]' out 2>&1)" = '[10,3,14,{"Samples":0}]' ]
downtime() { "$CAUCUS" forecast "$1" --runs 10 --format json | jq -c '[.Services[] | [.Name, .Unknown, (.DownSeconds | round)]]'; }
want "nothing is known before" [ "$(downtime db-guess.json)" = '[["db",true,6],["address",true,11],["web",true,10]]' ]
want "the downtime is learned" [ "$(downtime db-known.json)" = '[["db",false,14],["address",false,17],["web",false,22]]' ]
real=$(length db.json)
known=$(length db-known.json)
want "with replicas too: $known, not $real" [ "$(jq -n "($known / $real - 1) | fabs < 0.02")" = true ]
echo '{"ClusterResult": {"Services": [7, {"Name": "db", "Outages": [{"Duration": 3}]}]}}' >db/report.json
ends 0 calibrate db
want "a damaged report adds nothing" grep -Eq '^db +0( +-){6} +2m1s$' out

# A log-normal time is found again; one with two peaks is not forced into that shape.
jq '.nodes = 60 | .node_defaults = {shutdown: "0s", boot: {lognormal: {median: "100s", sigma: 0.3}},
    startup: {empirical: ["5s", "50s"]}}' real.json >varied.json
run varied varied.json --engine heap --seed 2 # one seed in twenty fails a test at 5 %, and 1 is one
ends 0 calibrate varied --on guess.json --out fitted.json
want "restarts fit" grep -q '^restart  *60 .* good, D = 0.[01].$' out
want "start-ups do not" grep -q '^start up .* poor, D = 0.[34].$' out
want "the scenario draws from the fit, and from the values" jq -e '.nodes[0] |
    (.boot.lognormal | (.median | test("^1m[34]")) and (.sigma - 0.3 | fabs) < 0.06) and
    (.startup.empirical | unique) == ["50s", "5s"]' fitted.json

# The scenario stays valid if restarts differ by less than the smallest sigma.
jq '.nodes = 60 | .node_defaults = {shutdown: "5m", boot: {lognormal: {median: "100s", sigma: 0.01}}}' real.json >even.json
run even even.json --engine heap --seed 2
ends 0 calibrate even --on guess.json --out narrow.json
ends 0 scenario check narrow.json
want "the scenario draws from the values" jq -e '.nodes[0].boot.empirical | length == 60' narrow.json

# Each update gets its own list of times, so a long history is sampled.
jq '.nodes = 60 | .node_defaults.boot = "1s" | .updates = [range(20) | {id: "u\(.)", install: "1s"}] |
    .updates[0].install = {empirical: ["1s", "21s"]}' real.json >many.json
run many many.json --engine heap
ends 0 calibrate many --on guess.json --out sampled.json
want "1,000 of 1,200 times, from both peaks" \
    jq -e '.updates[0].install.empirical | length == 1000 and [first[:3], last[:3]] == ["1.0", "2.0"]' sampled.json

# A measured move does not fit into the scenario's timeouts.
jq '.roles = [{name: "web", node: "node1", stop: "2s", start: "50s"}]' real.json >web.json
run web web.json --engine heap
jq '.measured = {} | .roles[0] += {start: "3s", stop_timeout: "5s", start_timeout: "5s"}' web.json >tight.json
ends 65 calibrate web --on tight.json --out invalid.json
expect_match err 'tight.json .*roles.0..stop_timeout'
want "no invalid scenario is written" [ ! -e invalid.json ]

# Four samples are too few.
jq '.nodes = 4' real.json >few.json
run few few.json --engine heap
ends 0 calibrate few
expect_wording out '^restart  *4  [^0-9]*$'

ends 64 calibrate
ends 64 calibrate a --on guess.json
ends 65 calibrate nowhere
finish "scenarios take as long as the runs that were"
