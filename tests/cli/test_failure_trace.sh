#!/bin/sh
# Recorded failures: CSV files and state files, where a run starts in the trace, and bad files.
. tests/lib/checks.sh
export COLUMNS=2000
cd "$tmp"
mkdir in
cat >base.json <<'END'
{"caucus": 1, "cluster": {"name": "lab"}, "failure_trace": {"csv": "t"},
 "nodes": [{"name": "n%", "count": 5}], "updates": [{"id": "u", "install": "5m"}]}
END
state='.failure_trace = {state_files: [{node: "n5", file: "t"}]}'

# prepare TEXT JQ: writes the trace (with printf's escapes) and the scenario.
prepare() {
    printf '%b' "$1" >in/t
    jq "$2" base.json >in/s.json
}
# The crashes (-) and repairs (+) of the run in run/, as NODE-SECONDS.
events() {
    jq -r 'select(.Event == "crash" or .Event == "repaired") |
        "\(.Node)\(if .Event == "crash" then "-" else "+" end)\(.Timestamp[:19] + "Z" | fromdate - 1893456000)"' \
        run/world.ndjson | xargs
}
simulate() {
    "$CAUCUS" simulate in/s.json --out run --force --no-charts "$@" >out 2>err || [ $? -le 3 ] || fail "$(cat err)"
}
# replays TEXT JQ EVENTS [FLAG...]
replays() {
    prepare "$1" "$2"
    replays_what="$1 with $2" replays_events=$3
    shift 3
    simulate --engine heap "$@"
    want "$replays_what must give $replays_events, gives $(events)" [ "$(events)" = "$replays_events" ]
}
# trace_is_refused TEXT JQ FACT
trace_is_refused() {
    prepare "$1" "$2"
    ends 65 simulate in/s.json
    expect_match err -e "$3"
    record_wording "$1" <err
}

echo "forms of a CSV file"
two="n4-60 n5-90 n4+120 n5+150"
for text in 'node,start,end\nn4,60,1.2E+02\nn5,90,150\n' \
    'n4;01.03.2029 00:01;01.03.2029 00:02\nn5;2029/03/01 00:01:30;2029/03/01 00:02:30' \
    'n5,1m30s,00:02:30\nn4,1m,2 min' \
    '\0357\0273\0277Outages, March\r\n\r\nEnd time;Cause;Host;Start time\r\n120,0;"a;""b""\r\nc"; n4 ;60\r\n;;;\r\n150;;n5;90\r\n' \
    '# "exported\rnode\tstart\tend\r"n4"\t60\t120\rn5\0302\0240\t90\t150\r' \
    'ticket,node,start,end\n#4711,n4,60,120\n# 4712,n3,1,2\n#comment\n#INC-7,n5,90,150\n' \
    'Server,Down since,Resolved\nN4,60,120\nn5.Example.com,90,150\n' \
    'system,host,opened,start,end\nSAP,n4,1,60,120\nSAP,n5,1,90,150\n' \
    'node,start,end\nn4,3/25/2029 12:01 AM,3/25/2029 2:02 CEST\nn5,3/25/2029 0:01:30,2029-3-25 0:02:30\n' \
    'node,start,end\nn4,60,120\n#n3,1,2\nn5,90,150\n' \
    'node,Date,start,end\nn4,2029-03-01,00:01,00:02\nn5,01.03.2029,0:01:30,2029-03-01 00:02:30\n' \
    'node,Datum,start,end\nn4,2029-03-01,00:01,00:02\nn5,2029-03-01,0:01:30,00:02:30\nn3,2029-03-09,00:01,00:02\n' \
    'node,start,end\nn4,2029-03-01 00:01,2029-03-01T01:02:00+01:00\nn5,1867017690,1867017750\n'; do
    replays "$text" . "$two"
done
[ "$CAUCUS_WITH_SIMGRID" = 0 ] || replays 'n4,60,120\nn5,90,150' . "$two" --engine simgrid
replays 'n4,2029-03-01 00:01,2029-03-01 00:02\nn5,2029-03-02 11:59,2029-03-02 12:01' \
    '.failure_trace.origin = "2029-03-02 12:00"' "n5-0 n5+60"
replays 'node,date,start,end\nn5,2029-03-01,23:59,00:01' '.failure_trace.origin = "2029-03-01 23:58"' "n5-60 n5+180"

# reads TEXT JQ OUTAGES
reads() {
    prepare "$1" "$2"
    ends 0 scenario expand in/s.json
    is '[.failure_trace.outages[] | .node, .start, .end] | join(" ")' "\"$3\""
}
echo "exports of other systems"
reads 'Host,Start date,Start time,End date,End time\nn1,2029-03-01,1:00 PM,2029-03-03,02:00' . 'n1 13h 2d2h'
want "times that are used get no note: $(cat err)" [ ! -s err ]
reads 'Host;Start date;Time;End date;Time\nn1;01.03.2029;02:04;02.03.2029;03:09' . 'n1 0s 1d'
expect_wording err 'column 3.*"start time"'
reads 'n1,01/03/2029,13/03/2029' . 'n1 0s 12d'
reads 'n1,01/03/2029,01/13/2029' . 'n1 0s 10d'
domains='.nodes = [{name: "a.east"}, {name: "a.west"}, {name: "b.east"}]'
reads 'A.West,1,2\nB,3,4\nb.west,5,6' "$domains" 'a.west 1s 2s b.east 3s 4s'
reads 'n9,1,2\nn1,3,4\nprinter,5,open\nn9,7,8' . 'n1 3s 4s'
outside=' 3 .* 4 .*n9, printer'
expect_wording err "$outside"
simulate --engine heap --fault crash:node=n2
want "a simulation must count them once: $(cat err)" [ "$(grep -c "$outside" err)" = 1 ]
trace_is_refused 'a,1,2' "$domains" 'line 1: .*a.east.*a.west'
trace_is_refused 'n1.prod,1,2\nn1.test,3,4' . 'line 2: .*n1'
trace_is_refused 'n1,1,2\n"n2.lab, n3.lab",3,4' . 't: line 2: '
trace_is_refused 'n8,1,2\nn9,3,4' . 'n8, n9'
trace_is_refused 'node,start,resolved,closed\nn1,1,2,3' . '"resolved".*"closed"'
trace_is_refused 'node,start,minutes\nn1,1,2' . '"end"'
trace_is_refused 'n1,01/02/2029,01/03/2029' . 't: line 1: '
trace_is_refused 'n1,13/02/2029,02/14/2029' . ' t: '
trace_is_refused 'n1,2029-03-01 10:00 IST,' . 't: line 1: '

echo "outages that overlap, touch, have no length or no end"
replays 'n5,60,200\nn5,100,150\nn5,180,300\nn5,300,310\nn4,500,500\nn3,800,' . "n5-60 n5+310 n4-500 n4+500 n3-800"
replays 'n5,100,400' '.faults = [{kind: "crash", nodes: ["n5"], at: "50s", repair: "100s"}]' "n5-50 n5+400"
replays 'n5,100,400' '.nodes = [{name: "n%", count: 4}, {name: "n5", online: false}]' ""

echo "state files"
replays '% header\n0 1\n60 0\n70 0\n1.2e2 1.0\n' "$state" "n5-60 n5+120"
short='| .updates[0].install = "3m"'
replays '60 0\n70 1\nLOOPAFTER 330\n' "$state $short" "n5-60 n5+70 n5-460 n5+470 n5-860 n5+870"
replays 'PERIODICITY 400\n10 1\n390 0\n' "$state $short" "n5-390 n5+410 n5-790 n5+810"
replays '60 0\n70 1\nLOOPAFTER 330\n' "$state $short | .failure_trace.offset = \"4065s\"" \
    "n5-0 n5+5 n5-395 n5+405"

echo "numbered runs draw their start, and bursts stay together"
prepare 'n4,1000,1100\nn5,1010,1110' '.failure_trace.length = "1000s"'
: >starts
for run in 0 1 2 3; do
    simulate --engine heap --run $run
    at=$(events | sed 's/^n4-\([0-9]*\) .*/\1/')
    want "run $run: $(events)" [ "$(events)" = "n4-$at n5-$((at + 10)) n4+$((at + 100)) n5+$((at + 110))" ]
    expect_wording err 'note: '
    echo "$at" >>starts
done
need 4 "different starts" "$(sort -u starts | wc -l)"

echo "a run directory needs no input file"
mv in moved
sh run/cmd.sh --out again --no-charts >out 2>err || [ $? -le 3 ] || fail "cmd.sh: $(cat err)"
want "cmd.sh must repeat the run" diff -r run again
ends 0 replay run
mv moved in

echo "a campaign"
# Three of five nodes fail together for 1 h in 10 h, and a run takes 26 min: 14 % of the runs lose quorum.
# With a start of its own for each node, it would be 0.3 %.
prepare 'n1,5h,6h\nn2,5h,6h\nn3,5h,6h' '.failure_trace.length = "10h"'
echo '{"campaign": 1, "scenario": "s.json", "runs": 400}' >in/plan.json
ends 0 campaign in/plan.json --out part --shard 1/1
ends 0 campaign merge study part
hit=$(awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == "faults") c = i; next }
    $c == 3 { n++ } $c != 0 && $c != 3 { n = -1000 } END { print n }' study/results.csv)
want "about 57 of 400 runs must meet all three crashes, and none only some; $hit do" [ $((hit > 36 && hit < 78)) = 1 ]
echo 'n1,5h,7h' >in/t
ends 65 campaign in/plan.json --out part --shard 1/1
expect_wording err failure_trace

echo "other faults and the search"
random='.faults = [{kind: "crash", nodes: ["n1"], every: {exponential: {mean: "10m"}}, repair: "1s"}]'
prepare 'n5,300d,301d' "$random | del(.failure_trace)"
simulate --assume bad-night
mv run/world.ndjson without
prepare 'n5,300d,301d' "$random"
simulate --assume bad-night
want "a trace must not change other random draws" cmp without run/world.ndjson
prepare 'n5,300d,301d' .
simulate --fault crash:node=n1,at=100d
want "the added fault must be the one that is reported as unused: $(cat err)" grep -q 'crash:node=n1' err
expect_wording err 'note: '
prepare 'n1,0,\nn2,0,\nn3,0,' .
ends 0 verify in/s.json --faults 1 --require quorum --format json
is '[.. | .ScenarioFaultsLeftOut? | values]' '[true]'

prepare 'node,start,end\n' .
ends 0 scenario check in/s.json
expect_wording out 'note: '

echo "bad files"
trace_is_refused 'node,start,end\nn1,1,2\n\n,1,2' . 'failure_trace.csv: t: line 4: '
trace_is_refused 'node,date,start,end\nn1,03/01/2029,02:00,03:00' . 't: line 2: '
trace_is_refused 'node,date,start,end\nn1,2029-03-01,2h,3h' . 't: line 2: '
trace_is_refused 'node,opened,closed,start,end\nn1,2029-03-01,2029-03-04,02:00,03:00' . ' t: '
trace_is_refused 'n1,20,10' . 't: line 1: '
trace_is_refused 'n1,01/02/2029,' . 't: line 1: '
trace_is_refused 'n1;1.500;2000' . '"1.500"'
for days in 47178.0028,47178.5 47178,47179 20290301,20290302; do
    trace_is_refused "n1,$days" . ' t: '
done
trace_is_refused 'n1,1,2\nnode,start,end\nn2,1,2' . 'line 1: .*line 2'
trace_is_refused 'n1,1:30,2:00' . '"1:30"'
trace_is_refused 'n1,2029-03-01,60' . 't: line 1: '
trace_is_refused 'node,start (min),end (min)\nn1,1,2' . ' t: '
trace_is_refused 'node,start,end\nn1,1' . 't: line 2: '
trace_is_refused 'n1,1,2,"open\nn2,1,2' . 't: line 1: '
trace_is_refused '' . ' t: '
trace_is_refused 'n1,1,2' '.failure_trace.origin = "2029-01-01"' origin
trace_is_refused '' '.failure_trace.csv = "none"' 'in/none: '
trace_is_refused '10 0\n5 1' "$state" 't: line 2: '
trace_is_refused '10 off' "$state" 't: line 1: '
trace_is_refused 'STOCHASTIC\nDET 1 DET 0' "$state" STOCHASTIC
trace_is_refused '0 0\n0 1\nLOOPAFTER 0' "$state" ' t: '

finish "$checks checks"
