#!/bin/sh
# --auto-rollback in a run that follows a plan, is resumed or is stopped, on paper nodes with real apt [SPEC 10.7].
. tests/cli/paper_apt.sh
set -- --auto-rollback --node-order n1,n2,n3 --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
cluster_with_apt 3

echo "a plan keeps the option"
release app 2 broken
release tls 2
ends 0 plan root@n1 --out "$tmp/plan" --runs 10 "$@"
ends 1 run --plan "$tmp/plan" --force
want "app 2 must have been tried" grep -qx n1:app=2 "$paper/updated"
versions_are app '1 1 1'
is_placed web@n1 web@n2 web@n3

echo "the plan for a fix includes the try of the other suspect, and its restarts"
release app 3
for node in n1 n2 n3; do # the helper reads this below its own root
    echo ': reboot-required' | install -D /dev/stdin "$paper/$node/var/lib/dpkg/info/tls.postinst"
done
ends 0 plan root@n1 --out "$tmp/plan" --runs 10 "$@"
expect_json "$tmp/plan/plan.json" '.Forecast.Error == null and (.Updates | map(.UpdateId)) == ["app=3", "tls=2"]'
expect_json "$tmp/plan/plan.json" 'all(.Updates[]; .Nodes | length == 3)'
expect_match "$tmp/out" '^Changes .* 3 restarts'

echo "a resumed run has its rollback"
cluster_with_apt 3
release app 2 broken
printf '#!/bin/sh\ntouch %s\nuntil [ -e %s ]; do sleep 0.2; done\n' "$tmp/held" "$tmp/go" >"$tmp/script"
chmod 755 "$tmp/script"
coordinate root@n1 --force --no-forecast --pre-update-script "$tmp/script" "$@"
await [ -e "$tmp/held" ]
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
ends 1 run --resume
want "app 2 must have been tried" grep -qx n1:app=2 "$paper/updated"
versions_are app '1 1 1'

echo "a signal stops the rollback in order, and the exit code stays"
cluster_with_apt 3
release app 2 broken
rm "$tmp/held" "$tmp/go"
coordinate root@n1 --force --no-forecast --post-update-script "$tmp/script" --notify "metrics=$tmp" "$@"
await [ -e "$tmp/held" ] # the failed update has no post-update script
has_logged 'starting automatically'
gauges_are() { # ACTIVE NODES-FAILED UNSUCCESSFUL
    [ "$(grep -E '^caucus_run_(active|nodes_failed|unsuccessful)\{' "$tmp/caucus-paper.prom" | sort | cut -d' ' -f2 | xargs)" = "$*" ]
}
await gauges_are 1 1 1 # if the coordinator died now, CaucusCoordinatorSilent would fire
kill -TERM "$coordinator"
# The request goes through the cluster, and then cancels the script. A script that ended first would end the rollback.
await gauges_are 0 1 1
exits 1
has_logged stopping
has_logged 'Status  *Canceled'

finish "$checks checks"
