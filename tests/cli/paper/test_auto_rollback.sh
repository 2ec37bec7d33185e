#!/bin/sh
# --auto-rollback on paper nodes with real apt [SPEC 10.7].
. tests/cli/paper_apt.sh
printf '#!/bin/sh\njq -r %s >>%s\n' "'.text | split(\"\\n\")[0]'" "$tmp/notices" >"$tmp/notify"
chmod 755 "$tmp/notify"

automatic() { # CODE [OPTION]...
    : >"$tmp/notices"
    automatic_code=$1
    shift
    night "$automatic_code" --auto-rollback --notify "command=$tmp/notify" "$@"
}

# notified FACT: records the notice about the end of a run, without the state and the advice.
notified() {
    sed -n 's/ Now: .*//p' "$tmp/notices" >"$tmp/outcomes"
    expect_wording "$tmp/outcomes" -e "$1"
}

# app_went NODE:VERSION...: the installations of app in the last night.
app_went() {
    went=$(sed -n 's/app=//p' "$paper/updated" | xargs)
    want "app must be installed as '$*', was '$went': $(cat "$tmp/out" "$tmp/err")" [ "$went" = "$*" ]
}

echo "a bad update is rolled back, and the exit code stays"
cluster_with_apt 3
release app 2 broken
release tls 2
automatic 1 --format json --out "$tmp/first" --nodes n1,n2 --stop-after 1h --window '00:00-24:00 UTC' --turn-time 1m
app_went n1:2 n1:1
versions_are tls '1 1 1'
is_placed web@n1 web@n2 web@n3
notified ' Failed'
notified ' Succeeded'
head -qn 1 "$tmp"/runs/*/journal.ndjson | jq 'select(.plan.policy.rollback) | .plan' >"$tmp/out"
is '[.policy.stop_after_ms < 3600000, (.windows | length), .nodes[0].turn_ms, .nodes[2].excluded]' '[true,1,60000,true]'

echo "the suspects are tried again once half of them are replaced"
automatic 1
app_went
release tls 3
automatic 1
app_went n1:2 n1:1
versions_are tls '1 1 1'
automatic 1
app_went
versions_are tls '3 3 3'
is_placed web@n1 web@n2 web@n3
release app 3
automatic 0
versions_are app '3 3 3'
versions_are tls '3 3 3'
ends 0 status root@n1 --format json
is .Marks '[]'

echo "the next run rolls back what an earlier one has left broken"
release app 4 broken
night 1
app_went n1:4
automatic 1 --what-if
app_went
automatic 1
app_went n1:3
is_placed web@n1 web@n2 web@n3

echo "a refused rollback is reported, and is not repeated"
release app 5 broken
automatic 1 --keep-old-packages=false
app_went n1:5
notified 'Failed.*RollbackRefused'
want "only the update and one rollback may start" [ "$(grep -c '@desk ' "$tmp/notices")" = 2 ]

echo "an update that is no fix does not reach the broken node"
release tls 9
automatic 1
want "nothing may be installed: $(cat "$paper/updated")" [ ! -s "$paper/updated" ]
notified 'Failed.*StillBroken'

finish "$checks checks"
