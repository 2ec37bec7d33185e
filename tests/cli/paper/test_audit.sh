#!/bin/sh
# `caucus report audit` on clusters whose nodes differ, and the dates in the table of updates.
. tests/cli/paper_apt.sh
. tests/cli/paper_fleet.sh

# states JSON: of the nodes of each cluster.
states() { is '[.Clusters[] | [.Nodes[].State] | join(" ")]' "$1"; }

cluster_with_apt 3
separate_docs
copy_cluster idle
sed -i "s|$paper/|$tmp/idle/|g" "$tmp"/idle/n?/enter
cve=CVE-2026-1001 release tls 2

echo "a plan names the CVE where the package is downloaded already"
"$paper/n1/enter" sh -c 'apt-get -qq update && apt-get -qq --download-only install tls' </dev/null >/dev/null
cp "$CAUCUS_BUILD/bin/caucus-report" "$tmp/bin/"
ends 0 plan root@n1 --out "$tmp/plan" --runs 10 --skip packages,sources,proxy,room,restart,versions \
    --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
expect_match "$tmp/plan/index.html" '<td>n1</td><td>security fix: CVE-2026-1001'
expect_match "$tmp/plan/index.html" 'is not known'

SUDO_USER=alice night 0 --exclude n3 --out "$tmp/run"
run=$(jq -r .ClusterResult.RunId "$tmp/run/report.json")
ends 0 rollback root@n1 "$run" --force --nodes n2
versions_are tls '2 1 1'

echo "one node has the fix, one has lost it, and one never got it"
ends 0 report audit root@n1 --cve cve-2026-1001 --format json
states '["Fixed Missing Missing"]'
is '[.Clusters[0].Nodes[].Packages[0] | [.InstalledVersion, (.Changes | length), .Changes[0].Rollback.Version]]' \
    '[["2",1,null],["1",1,"1"],["1",0,null]]'
is '.Clusters[0].Nodes[0].Packages[0].Changes[0] | [.RunId, .StartedBy]' "[\"$run\",\"root@desk (sudo by alice)\"]"
is '.Clusters[0].HistorySince' "$(jq .ClusterResult.StartTimestamp "$tmp/run/report.json")"
ends 0 report audit root@n1 --cve CVE-2026-1001
expect_match "$tmp/out" 'lacking: n2, n3$'
ends 0 report audit root@n1 --package tls --format csv
expect_match "$tmp/out" "^root@n1,paper,20[^,]*,n2,Missing,tls,Missing,1,2,1,2,Succeeded,20[^,]*,$run,[^,]*,,CVE-2026-1001,1,20"
want "each node must have a row of the same length" [ \
    "$(sed 's/"[^"]*"//g' "$tmp/out" | awk -F, '{ print NF }' | xargs)" = '27 27 27 27' ]
ends 0 report audit root@n1 --package tls=1 --format json
states '["Fixed Fixed Fixed"]'
ends 0 report audit root@n1 --package tl --format json
states '["NotInstalled NotInstalled NotInstalled"]'

echo "the stored tables have the date, the versions and who started the run"
ends 0 report "$tmp/run" --format csv --table updates
expect_match "$tmp/out" -E '^n1,.*,20[0-9-]{8}T[0-9:.]*Z,tls,1,2,true,,CVE-2026-1001$'
ends 0 report list root@n1 --format json
is '.Runs[0].StartedBy' '"root@desk (sudo by alice)"'

echo "an update by hand counts, but not before its restart"
"$paper/n3/enter" dpkg -i "$paper"/archive/tls_2_all.deb >/dev/null
touch "$paper/n3/run/reboot-required"
ends 0 report audit root@n1 --cve CVE-2026-1001 --format json
states '["Fixed Missing RestartPending"]'

echo "a cluster without runs is judged by what another knows about its version"
ends 0 report audit "$tmp/idle.json" --cve CVE-2026-1001 --format json
states '["Unknown Unknown Unknown"]'
printf '%s\n' root@n1 "$tmp/idle.json" >"$tmp/list"
for question in --cve=CVE-2026-1001 --package=tls; do
    ends 0 report audit --list "$tmp/list" "$question" --format json
    states '["Fixed Missing RestartPending","Missing Missing Missing"]'
done

echo "what does not answer is unknown, but keeps its history"
dies n2
echo 'exit 1' >"$tmp/idle/login"
ends 2 report audit --list "$tmp/list" --cve CVE-2026-1001 --format json
states '["Fixed Unknown RestartPending",""]'
is '.Clusters[0].Nodes[1].Packages[0].Changes | length' 1
ends 69 report audit "$tmp/idle.json" --package tls
expect_match "$tmp/out" 'known: all nodes$'

ends 64 report audit root@n1
ends 64 report audit --package tls
ends 64 report audit root@n1 --cve 2026-1001
ends 64 report audit root@n1 --package 'tls>=2'
ends 64 report audit root@n1 --package tls --cve CVE-2026-1001
ends 64 report audit root@n1 --cve ''
for flag in --package --advisory --cve; do
    ends 64 report audit root@n1 "$flag" CVE-2026-1001 "$flag=CVE-2026-1002"
    expect_match "$tmp/err" -e "$flag: .*CVE-2026-1001 .*CVE-2026-1002"
    want "$flag twice must print no answer" [ ! -s "$tmp/out" ]
done

finish "the audit agrees with the nodes"
