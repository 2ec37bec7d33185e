#!/bin/sh
# `caucus status` and the metrics say when each node was last updated completely, and what it lacks, for one cluster or many.
. tests/cli/paper_undo.sh
. tests/cli/paper_fleet.sh

# updates_are FILTER JSON: for the member Update of each node.
updates_are() {
    ends 0 status root@n1 --format json
    is "[.Nodes[].Update | $1]" "$2"
}

# metric_is NAME VALUES: node by node.
metric_is() {
    for _ in $(seq 300); do # the receiver may outlast the run
        ! grep -q '^caucus_run_active.* 0$' "$tmp/caucus-paper.prom" || break
        sleep 0.2
    done
    values=$(sed -n "s/^caucus_node_$1{cluster=\"paper\",node=\"n.\"} //p" "$tmp/caucus-paper.prom" | xargs)
    want "$1 must be $2, is $values" [ "$values" = "$2" ]
}

start_of() {
    jq -r .ClusterResult.StartTimestamp "$tmp/$1/report.json"
}

seconds_of() {
    date -d "$(start_of "$1")" +%s
}

echo "without a report, nothing is known"
cluster_with_undo 3
updates_are '[.State, .LastComplete, .AgeSeconds]' '[["Unknown",null,null],["Unknown",null,null],["Unknown",null,null]]'
copy_cluster new

echo "a run that looks at only some updates completes nothing"
ends 0 run root@n1 --force --no-forecast --nodes n1 --cau-plugin-name exec --cau-plugin-arguments 'Id=firmware;Command=/bin/true'
updates_are '.State' '["Unknown","Unknown","Unknown"]'
expect_json_wording '.Nodes[0].Update.Message' .

echo "n3 cannot reach its archive, and a later run concerns only n1"
offer 2 1
touch "$paper/n3/offline"
night 2 --out "$tmp/first"
rm "$paper/n3/offline"
night 0 --nodes n1 --out "$tmp/second" --notify "metrics=$tmp"
night 0 --cau-plugin-arguments Query=tls # changes neither a state nor a date
cibadmin --delete-all --force --xpath //transient_attributes >/dev/null # as a reboot does
updates_are '[.State, .Reason]' '[["Complete",null],["Complete",null],["Incomplete","ScanFailed"]]'
is '[.Nodes[].Update.LastComplete]' "[\"$(start_of second)\",\"$(start_of first)\",null]"
is '[.Nodes[].Update.AgeSeconds | type]' '["number","number","null"]'
ends 0 status root@n1
printed '^Updated   n3: BEHIND, [^0-9;]*; .*(ScanFailed)$'
metric_is behind '0 0 1'
metric_is updated_timestamp_seconds "$(seconds_of second) $(seconds_of first) 0"
copy_cluster partly

echo "an update that failed is named, and the age keeps growing"
offer 2 2
touch "$paper/n2/full"
night 2 --out "$tmp/third" --nodes n1,n2
updates_are '.Message | . != null and test("failed: tls=2")' '[false,true,false]'
is '[.Nodes[].Update.LastComplete]' "[\"$(start_of third)\",\"$(start_of first)\",null]"

echo "a rollback takes the node back to its earlier date; a node that is down is still known"
ends 0 rollback root@n1 --force --nodes n1
dies n2
updates_are .State '["RolledBack","Incomplete","Incomplete"]'
is '[.Nodes[].Update.LastComplete]' "[\"$(start_of second)\",\"$(start_of first)\",null]"

echo "several clusters: a pair that is complete beside a remote node, one that is behind, and one that is down"
cluster_with_undo 2
offer 2 1
night 0 --out "$tmp/whole"
copy_cluster good
sed -i 's|</nodes>|<node id="far" uname="far" type="remote"/>&|
    s|</resources>|<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>&|' "$tmp/good/cib"
offer 2 2
touch "$paper/n2/full"
night 1 --out "$tmp/half" --node-order n1,n2
copy_cluster late
mkdir "$tmp/metrics"
cd "$tmp"
set -- good.json root@gone new.json late.json partly.json
# No login succeeds before each cluster that is up has got one, so they must be asked side by side.
for name in good new late partly; do
    echo "touch $tmp/asked-$name; until [ \$(ls $tmp/asked-* | wc -l) = 4 ]; do sleep 0.1; done" >"$name/login"
done
ends 69 status "$@" --format json --notify metrics=metrics
is '[.Clusters[] | [.Address, .ClusterName, .State]]' "$(jq -cn '[["good.json", "good", "Complete"], ["root@gone", null, "NoAnswer"],
    ["new.json", "new", "Unknown"], ["late.json", "late", "Behind"], ["partly.json", "partly", "Behind"]]')"
is '[.Clusters[].LastComplete]' "[\"$(start_of whole)\",null,null,\"$(start_of whole)\",null]"
is '[.Clusters[].Behind[]]' '[{"Node":"n2","Reason":"UpdateFailed"},{"Node":"n3","Reason":"ScanFailed"}]'
is '[.Clusters[].Status.Nodes | length]' '[3,0,3,2,3]'
# cluster_metric_is NAME VALUES: in the order of the files' names.
cluster_metric_is() {
    values=$(sed -n "s/^caucus_cluster_$1{.*} //p" metrics/caucus_cluster-*.prom | xargs)
    want "$1 must be $2, is $values" [ "$values" = "$2" ]
}
cluster_metric_is answered '1 1 1 1 0'
cluster_metric_is behind '0 1 1 1 1'
cluster_metric_is updated_timestamp_seconds "$(seconds_of whole) $(seconds_of whole) 0 0 0"
expect_match metrics/caucus_cluster-late.json.prom -Fx 'caucus_cluster_node_behind{address="late.json",node="n2",reason="UpdateFailed"} 1'
expect_match metrics/caucus_services-late.prom 'seen_timestamp_seconds{cluster="late"}'
ends 69 status "$@" --jobs 2
mask_wording 's/[0-9]{4}-[0-9]{2}-[0-9]{2}/YYYY-MM-DD/'
expect_wording "$tmp/out" .
ends 0 status root@n1 root@n2 --quiet --notify metrics=metrics
expect_no_match "$tmp/out" .
expect_wording "$tmp/err" '"paper"'

echo "a list of clusters is read as people save it"
printf '# pairs\r\n\r\n "good.json",\r\nroot@n1 # this one\r\ngood.json' | iconv -t UTF-16 >list.txt
ends 0 status --list list.txt --format json
is '[.Clusters[].Address]' '["good.json","root@n1"]'
printf '\357\273\277good.json\n' >list.txt
ends 0 status --list - --format json <list.txt
is '[.Clusters[].Address]' '["good.json"]'
ends 0 status "$(printf 'good.json\r')"

echo "reports that cannot be read are not taken for missing ones"
echo "[ \$1 = n1 ] || { echo refused >&2 && exit 1; }" >good/login
echo "mkdir $tmp/once 2>/dev/null || { echo refused >&2 && exit 1; }" >late/login
ends 69 status good.json late.json --format json
is '[.Clusters[].State]' '["Complete","NoAnswer"]'
expect_json_wording '.Clusters[0].Message' 'n2.*refused'

echo "bad input is refused before any login"
: >"$paper/logins"
printf 'root@n1\r\nroot@n2 database\r\n' >list.txt
expect_refusal 65 'line 2' status --list list.txt
echo n1:99999 >port.txt
expect_refusal 65 'line 1' status --list port.txt
expect_refusal 65 null status --list /dev/null
expect_refusal 65 missing.txt status --list missing.txt
expect_refusal 64 json status root@n1 --versions
expect_refusal 64 wait status root@n1 root@n2 --wait
expect_refusal 64 cluster-name status root@n1 root@n2 --cluster-name paper
expect_refusal 64 root@n1 status root@n1 root@n2 root@n1
expect_refusal 65 missing.json status root@n1 missing.json
expect_refusal 65 nowhere status root@n1 root@n2 --notify metrics=nowhere
expect_no_match "$paper/logins" .

finish "$checks checks"
