#!/bin/sh
# The fix for a service with one instance, on paper nodes with real apt [SPEC 10.2, 10.6, 10.8].
. tests/cli/paper_apt.sh
. tests/cli/advice.sh
skipped=packages,sources,proxy,room,restart,versions # these rules would describe this machine

echo "a drain moves the service to the marked node, although the cluster prefers another"
cluster_with_apt 3 "$(primitive web)" "$(location web n2 50)$(location web n1 10)"
release app 2 broken
release tls 2
night 1
versions_are tls '2 1 1'
cibadmin --create --scope constraints --xml-text "$(location web n3 20)"
crm_resource --resource web --move --node n2 >/dev/null 2>&1 || :
converge
crm_resource --resource web --clear >/dev/null
release app 3
ends 0 plan root@n1 --out "$tmp/fix" --runs 10 --skip "$skipped" --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
expect_json "$tmp/fix/plan.json" '.Forecast.Error == null and (.Updates | map(.UpdateId) | unique) == ["app=3", "tls=2"]'
: >"$paper/history"
night 0
versions_are tls '2 2 2'
want "web must have run on n1: $(uniq "$paper/history")" grep -q ' web@n1 ' "$paper/history"
is_placed web@n2
cib_lacks caucus-back-
ends 0 status root@n1 --format json
is .Marks '[]'

echo "a rollback of the fix does not restore the bad version"
ends 1 rollback root@n1 --force --nodes n1 --format json
is 'select(.Type == "NodeResult" and .Node == "n1").ErrorRecordData.FullyQualifiedErrorId' '"RollbackRefused"'
ends 0 rollback root@n1 --force --nodes n1 --partial --what-if
want "a partial rollback must warn: $(cat "$tmp/out" "$tmp/err")" grep -q 'would restore app=2' "$tmp/out" "$tmp/err"
versions_are app '3 3 3'
ends 0 rollback root@n1 --force --nodes n1 --cau-plugin-arguments 'UndoAnyway=app;NeedRestart=false'
versions_are app '2 3 3'

echo "the run of a saved plan reports that it has withheld a suspect"
release tls 3
ends 0 plan root@n1 --out "$tmp/plan" --skip "$skipped" --nodes n1 \
    --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
ends 1 run --plan "$tmp/plan" --force --format json
is 'select(.Type == "ClusterResult").ErrorRecordData.FullyQualifiedErrorId' '"SuspectUpdate"'
versions_are tls '3 2 2'

echo "a pair whose other node cannot be drained until the fix is installed gets a plan that is ready"
for resource in "$(primitive web)" "$(clone web)"; do
    cluster_with_apt 2 "$resource" "$(location "$(echo "$resource" | cut -d'"' -f2)" n1 1000)"
    release app 2 broken
    night 1
    release app 3
    ends 0 plan root@n1 --runs 10 --skip "$skipped" --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
    expect_match "$tmp/out" '^Order  *n1, n2'
    expect_match "$tmp/out" 'web is still down at the end if n2 loses power'
done

echo "after a coordinator has died in the trial of a fix, the next step is a run, and no rollback"
cluster_with_apt 2 "$(primitive web)" "$(location web n1 1000)"
release app 2 broken
night 1
release app 3
printf '#!/bin/sh\ntouch %s\nuntil [ -e %s ]; do sleep 0.2; done\n' "$tmp/held" "$tmp/go" >"$tmp/script"
chmod 755 "$tmp/script"
coordinate root@n1 --force --no-forecast --post-update-script "$tmp/script" --cau-plugin-name apt \
    --cau-plugin-arguments NeedRestart=false
await [ -e "$tmp/held" ]
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
ends 0 recover root@n1 --force
ends 0 status root@n1
expect_no_match "$tmp/out" '^Next .*caucus rollback'
caucus() { "$CAUCUS" "$@" --force --no-forecast; }
want "the advised run must succeed" follow CHECK_AGAIN "$tmp/out" 0
versions_are app '3 3'

finish "$checks checks"
