#!/bin/sh
# The hosts that no run updates are named, and block neither a scan nor an audit.
. tests/cli/paper_apt.sh
named='far (remote or guest node), witness (quorum device)'

cluster_with_apt 2
ends 0 status root@n1 --format json
is .NotCovered '{"Hosts":[],"Message":null}'
sed -i 's|</nodes>|<node id="far" uname="far" type="remote"/>&|
    s|</resources>|<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>&|' "$paper/cib"
converge
mkdir "$paper/plain" && mv "$paper/bin/corosync-cmapctl" "$paper/plain/"
cat >"$paper/bin/corosync-cmapctl" <<END
#!/bin/sh
"$paper/plain/corosync-cmapctl" "\$@"
[ "\$1" != quorum. ] || echo 'quorum.device.net.host (str) = witness'
END
chmod +x "$paper/bin/corosync-cmapctl"

echo "status"
ends 0 status root@n1
expect_match "$tmp/out" "^By hand .*$named\$"
ends 0 status root@n1 --format json
is .NotCovered.Hosts '["far","witness"]'

echo "the audit judges the members only"
ends 0 report audit root@n1 --package tls=1
expect_match "$tmp/out" "^Not covered .*$named\$"
expect_match "$tmp/out" '^No other node lacks it'
ends 0 report audit root@n1 --package tls=1 --format json
is '.Clusters[0] | [.Nodes[].State, .NotCovered.Hosts[]]' '["Fixed","Fixed","far","witness"]'
ends 0 report audit root@n1 --package tls=1 --format csv
expect_match "$tmp/out" "^root@n1,.*,n2,Fixed,.*$named"

echo "a scan, also for a version that the members have"
ends 0 scan root@n1 --package tls=1 --cau-plugin-name apt
release tls 2
ends 0 scan root@n1 --cau-plugin-name apt
expect_match "$tmp/out" '^n2: 1 update'
expect_match "$tmp/err" 'not covered: far'

echo "a run is refused with the recipe, which works"
night 4
expect_match "$tmp/err" -e '--exclude far.*--suspend-node'
want "the manual must have that section" grep -qx "## $(sed -n 's/.*see "\(.*\)" in .*/\1/p' "$tmp/err")" \
    "core/manual/$(grep -o '[A-Z]*\.md' "$tmp/err")"
ends 0 run root@n1 --suspend-node far

echo "the plan"
ends 0 plan root@n1 --out "$tmp/plan" --runs 10 --jobs 1 --skip packages,sources,proxy,room,restart,versions \
    --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
expect_match "$tmp/out" "^By hand .*$named\$"
expect_match "$tmp/plan/index.html" "$named"
want "plan.json must name them" jq -e '.NotCovered.Hosts == ["far", "witness"]' "$tmp/plan/plan.json" >/dev/null
printf 'quorum {\n device {\n model: net\n net {\n host: witness\n }\n }\n}\n' >"$tmp/corosync.conf"
ends 0 check "$paper/cib" --corosync-conf "$tmp/corosync.conf" --format json
is .NotCovered.Hosts '["far","witness"]'

finish "no host is left out in silence"
