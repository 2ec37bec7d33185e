#!/bin/sh
# A run with another selection covers all its nodes, and the run that is waiting for a window continues afterwards.
. tests/cli/paper_undo.sh
. tests/cli/paper_role.sh

printf '#!/bin/sh\n[ "$CAUCUS_NODE" = n1 ] || [ -e %s ] || exit 75\n' "$tmp/open" | install /dev/stdin "$tmp/later"
window="daily $(date -u -d '-1 hour' +%H:%M)-$(date -u -d '+2 hours' +%H:%M) UTC"

mask_wording 's/\b[0-9a-f]{8}\b/RUN/'

# monthly CODE [OPTION]...: n2 has to wait for the next window, unless $tmp/open exists.
monthly() {
    monthly_code=$1
    shift
    night "$monthly_code" --node-order n1,n2 --turn-time 1m --not-now-limit 1s --window "$window" --gate "command=$tmp/later" --no-wait "$@"
}

begin_month() {
    rm -f "$tmp/open"
    cluster_with_undo 2
    offer 2 1
    monthly 5 "$@"
    versions_are app '2 1'
    offer 2 2
}

resting_is() {
    ends 0 status root@n1 --format json
    expect_json "$tmp/out" ".Resting == $1"
}

echo "an urgent fix between two windows"
begin_month
night 0 --cau-plugin-arguments Query=tls --node-order n2
versions_are tls '2 2'
versions_are app '2 1'
resting_is true
ends 0 status root@n1
printed '^Continues on '
touch "$tmp/open"
"$CAUCUS" continue root@n1 --force --package tls 2>"$tmp/err" && fail "a waiting run must keep its selection"
expect_wording "$tmp/err" 'another selection'
followed RESUME "$tmp/out" 0
versions_are app '2 2'
updated 'n1 n2 n1 n2'
ends 0 report list root@n1 --format json
expect_json "$tmp/out" '[.Runs[].Status] == ["Succeeded", "Succeeded"]'

echo "a choice of nodes is a selection too; the approved updates of the waiting run outlast it"
echo '{"caucus_approved": 1, "updates": [{"Plugin": "zypper", "UpdateId": "app=2"}]}' >"$tmp/approved.json"
begin_month --approved "$tmp/approved.json"
night 0 --nodes n1
versions_are tls '2 1'
touch "$tmp/open"
monthly 0
versions_are app '2 2'
versions_are tls '2 1'

echo "a list of approved updates is a selection, and the role leaves a person's run alone"
begin_month
sed -i s/app=/tls=/ "$tmp/approved.json"
night 0 --approved "$tmp/approved.json"
versions_are tls '2 2'
versions_are app '2 1'
offer 2 3
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --cau-plugin-name zypper --cau-plugin-arguments Query=tls
role run-now
night 0 --as-role desk --cau-plugin-arguments Query=tls
versions_are tls '3 3'
resting_is true

echo "an urgent run that has failed comes first, unless the waiting one is asked for; a refusal keeps a stop"
begin_month
touch "$paper/n1/offline" "$tmp/open"
night 1 --cau-plugin-arguments Query=tls --nodes n1
ends 0 status root@n1
followed CONTINUE_WAITING "$tmp/out" 0
versions_are app '2 2'
begin_month
ends 0 stop root@n1
ends 4 continue root@n1 --force --nodes n2
ends 0 status root@n1 --format json
is .Request '"Stop"'

echo "the urgent run's coordinator dies: that run is continued first"
begin_month
echo "until [ -e $tmp/go ]; do sleep 0.1; done" >"$paper/installer"
coordinate root@n1 --force --no-forecast --cau-plugin-name zypper --cau-plugin-arguments Query=tls --node-order n2
await grep -qx n2 "$paper/updated"
ends 0 status root@n1
expect_wording "$tmp/out" '^Then '
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go" "$tmp/open"
CAUCUS_RUNS=$tmp/other ends 0 continue root@n1 --force
versions_are tls '2 2'
versions_are app '2 1'
ends 0 continue root@n1 --force
versions_are app '2 2'
resting_is false

echo "the urgent fix breaks a finished node: the waiting run stops, and a rollback is possible beside it"
begin_month
offer 3 1
breaks 3 n1
night 1 --cau-plugin-arguments Query=app --profile "$tmp/profile.json" --node-order n1
ends 0 status root@n1
followed ROLL_BACK "$tmp/out" 0
versions_are app '2 1'
resting_is true
touch "$tmp/open"
monthly 1
printed MarkedMeanwhile
versions_are app '2 1'

echo "only one run can be set aside; a waiting run that was stopped is not kept"
begin_month
monthly 5 --cau-plugin-arguments Query=tls
night 4 --cau-plugin-arguments Query=app
expect_wording "$tmp/err" 'two runs'
ends 0 recover root@n1 --force
resting_is true
ends 0 stop root@n1
night 0 --cau-plugin-arguments Query=tls
resting_is false

finish "$checks checks"
