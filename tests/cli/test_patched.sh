#!/bin/sh
# `caucus status` and the metrics say when each node was last updated completely, and what it lacks.
. tests/cli/paper_undo.sh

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

echo "n3 cannot reach its archive, and a later run concerns only n1"
offer 2 1
touch "$paper/n3/offline"
night 2 --out "$tmp/first"
rm "$paper/n3/offline"
night 0 --nodes n1 --out "$tmp/second" --notify "metrics=$tmp"
cibadmin --delete-all --force --xpath //transient_attributes >/dev/null # as a reboot does
updates_are '[.State, .Reason]' '[["Complete",null],["Complete",null],["Incomplete","ScanFailed"]]'
is '[.Nodes[].Update.LastComplete]' "[\"$(start_of second)\",\"$(start_of first)\",null]"
is '[.Nodes[].Update.AgeSeconds | type]' '["number","number","null"]'
ends 0 status root@n1
printed '^Updated   n3: BEHIND, [^0-9;]*; .*(ScanFailed)$'
metric_is behind '0 0 1'
metric_is updated_timestamp_seconds "$(seconds_of second) $(seconds_of first) 0"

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

finish "$checks checks"
