#!/bin/sh
# `caucus compare`: equal runs are the same, and each of ten changes to a journal is reported.
. tests/golden/rig.sh
scenario=$PWD/scenarios/contoso-fc1.json database=$PWD/tests/real/services/scores.json
without_pictures
cd "$tmp" || exit 1
run a "$scenario"
run again "$scenario"
run slower "$scenario" --set 'reboot_timeout_minutes=40'
run crash "$PWD/a/scenario.json" --set 'max_failed_nodes=0'
ends 0 compare a again
expect_wording out .
expect_match out '^Order .*CONTOSO-N'
ends 0 compare a slower

# change NAME SED-SCRIPT FACT: another run whose journal has that change.
changes=0
change() {
    rm -rf changed
    cp -R a changed
    sed -E "$2" a/journal.ndjson >changed/journal.ndjson
    want "$1: the journal must have changed" [ "$(cmp -s a/journal.ndjson changed/journal.ndjson || echo x)" = x ]
    ends 1 compare a changed
    expect_wording out "$3"
    changes=$((changes + 1))
}
first() { grep -n "$1" a/journal.ndjson | head -n 1 | cut -d : -f 1; }
change "another state" "$(first '"state":"Installing"')s/Installing/Resuming/" 'B:  '
change "another reason" "$(first '"state":"Installing"')s/\"state\":/\"why\":\"Fenced\",&/" 'Installing (Fenced: '
change "a failed operation" "$(first '"kind":"Result".*"restart_required":true')s/\"code\":\"OK\"/\"code\":\"Failed\"/" 'Failed'
change "another node's result" "$(first '"type":"NodeResult"')s/Succeeded/Failed/" 'Result: Failed'
change "another end of the run" "$(first '"type":"ClusterResult"')s/Succeeded/Canceled/" 'Result: Canceled.* 4'
change "another node that restarts" "$(first '"kind":"Restart"')s/\"node\":[0-9]+/\"node\":3/" 'CONTOSO-N4'
change "no restart" "$(first '"kind":"Restart"')s/\"kind\":\"Restart\"/\"kind\":\"Resume\"/" 'B:  '
change "another way to drain" "$(first '"kind":"Suspend"')s/\"kind\":\"Suspend\"/&,\"mode\":1/" ForcePauseNoDrain
change "a further attempt" "$(first '"state":"Scanning"')s/\"state\":/\"attempt\":2,&/" 'Scanning.* 2'
change "a result that is missing" "$(first '"type":"NodeResult"')s/\"type\":\"NodeResult\"/\"type\":\"NodeStatusNotification\"/" '^CONTOSO-N'
need 10 changes "$changes"

# Whether members still had to agree for a moment is no decision, nor is a wait for a service in any attempt.
incidental() { # STATE MEMBERS: a copy of the first record of that state, with these members, follows it
    rm -rf changed
    cp -R a changed
    sed -E "$(first "\"state\":\"$1\""){p;s/,\"attempt\":1//;s/\"state\":/$2,&/}" a/journal.ndjson |
        awk '{ sub(/"seq":[0-9]+/, "\"seq\":" NR - 1) } 1' >changed/journal.ndjson
    want "one more line" [ "$(wc -l <changed/journal.ndjson)" -gt "$(wc -l <a/journal.ndjson)" ]
    ends 0 compare a changed
}
incidental Suspending '"why":"Unsettled"'
incidental Suspending '"attempt":2,"why":"ServiceElecting"'
incidental Suspending '"why":"ServiceRecovering"'
incidental Resuming '"why":"ServiceRecovering"'
incidental Resuming '"attempt":2,"why":"ServiceRecovering"'

# The moment of a ban is no decision either.
run db "$database"
without_line() { # PATTERN EXIT-CODE
    rm -rf changed
    cp -R db changed
    grep -v "$1" db/journal.ndjson | awk '{ sub(/"seq":[0-9]+/, "\"seq\":" NR - 1) } 1' >changed/journal.ndjson
    want "fewer lines" [ "$(wc -l <changed/journal.ndjson)" -lt "$(wc -l <db/journal.ndjson)" ]
    ends "$2" compare db changed
}
without_line '"action":{"kind":"Ban".*"mode":1' 0

# Both timelines are in one picture; what is drawn on the way is in TMPDIR, and gone afterwards.
TMPDIR=$PWD/nowhere ends 65 compare a slower --picture two.svg
expect_wording err TMPDIR
if command -v gnuplot >/dev/null; then
    mkdir room
    TMPDIR=$PWD/room ends 0 compare a slower --picture two.svg
    want "both are there" [ "$(grep -Ec '>[AB]</text>$' two.svg)" -eq 2 ]
    want "nothing else stays" [ -z "$(ls room)" ]
fi

# What a real run wrote down of its forecast is in its report.
echo 'Forecast   <of this run>' >a/forecast.txt
ends 0 report a
want "the page has the forecast" grep -q '^<pre.*>Forecast   &lt;of this run&gt;$' a/report.html

run short "$scenario" --exclude CONTOSO-N4
ends 1 compare a short
expect_wording out '^CONTOSO-N4 Succeeded .*A.*B'
expect_no_match out '^CONTOSO-N[1-3] .*\bA\b.*\bB\b'

# A reason is explained once, and no line of the trace is printed raw.
run stopped "$scenario" --begin-until 1m
ends 1 compare a stopped
want "the reason is explained once: $(cat out)" [ "$(grep -c '(BeginUntil:' out)" -eq 1 ]
want "and named after that" grep -q '(BeginUntil)' out
want "no raw steps" [ -z "$(grep -E -e '->|<-|[a-z]=' out)" ]

ends 64 compare a
ends 65 compare a nowhere
finish "runs are compared by what was decided"
