#!/bin/sh
# `caucus capture` reads what decides the length of a failover, and accounts for every cluster option of Pacemaker.
. tests/lib/checks.sh
. tests/cli/capture/cib.sh
table=$PWD/real-backend/capture/config/cluster_options.def
cd "$tmp"

capture() { ends 0 capture --cib cib.xml --questions 0 --out c.json "$@"; }

cluster 3 "$(machines 1)" "" stonith-enabled=no no-quorum-policy=Freeze
capture
expect_json c.json '.cluster | [.fencing.enabled, .no_quorum_policy, .ignored_options] == [false, "freeze", null]'
expect_json c.json '.cluster.detection == "8030ms"' # the third node adds 650 ms to the token
jq 'del(.roles[].unknown)' c.json >timed.json
ends 1 verify ./timed.json --nodes n2 --faults 1 --jobs 1 --fault-kinds crash --require 'down<=1h' --format json
want "a guessed token timeout is no evidence" grep -q -e '--corosync-conf FILE' out
printf 'totem {\ntoken: 30000\ntoken_coefficient: 1000\nconsensus: 40000\n}\n' >corosync.conf
capture --corosync-conf corosync.conf
expect_json c.json '.cluster.detection == "71000ms"'
expect_json c.json '.cluster.detection_guessed == null'

cluster 2 "" "" have-watchdog=true stonith-watchdog-timeout=-1
capture
expect_json c.json '.cluster.fencing.unknown == "86400000ms"'

cluster 5 "$(machines 1)" "" have-watchdog=true stonith-watchdog-timeout=2min
capture
expect_json c.json '.cluster.fencing == {enabled: true, decide_after: "3000ms", delay: "120000ms", watchdog: "60000ms", serial: true}'
ends 1 verify ./c.json --nodes n1 --faults 1 --jobs 1 --fault-kinds crash --require 'down<=2m'
want "the watchdog timeout is downtime" grep -q FAIL out

cluster 4 "$(device a fence_ipmilan 'pcmk_host_list=n1 n2' 'pcmk_delay_base=n1:7s;n2:0' delay=1
    device b fence_apc 'pcmk_host_map=n3:1,2;n44:3' pcmk_delay_base=5 pcmk_delay_max=30)" "" \
    fencing-action=off priority-fencing-delay=15 stonith-timeout=90 no-quorum-policy=suicide
capture
expect_json c.json '[.nodes[].fencing_delay] == ["8000ms", "1000ms", "30000ms", null]'
expect_json c.json '.nodes[3].fence_needs == "repair"'
expect_json c.json '.cluster.fencing == {enabled: true, decide_after: "3000ms", delay: "5000ms", unknown: "90000ms",
    priority_delay: "15000ms", serial: true, action: "off"}'
expect_json c.json '.cluster.no_quorum_policy == "fence"'
levels="<fencing-level id='l1' target='n1' index='1' devices='a'/><fencing-level id='l2' target='n1' index='2' devices='b'/>"
sed -i "s|</configuration>|<fencing-topology>$levels</fencing-topology>&|" cib.xml
capture
expect_json c.json '.cluster.fencing.unknown == "180000ms"'
capture --fencing-time 12s
expect_json c.json '.cluster.fencing | [.delay, .unknown] == ["12000ms", null]'
ends 64 capture --cib cib.xml --fencing-time soon

cluster 2 "$(device sbd fence_sbd)" "" have-watchdog=true stonith-timeout=144 \
    transition-delay=20s shutdown-lock=on start-failure-is-fatal=yes cluster-recheck-interval=900 enable-acl=false
capture
expect_json c.json '.cluster.fencing == {enabled: true, decide_after: "3000ms", delay: "144000ms", serial: true}'
expect_json c.json '.cluster.ignored_options == ["shutdown-lock=on", "transition-delay=20s"]'
expect_wording err 'shutdown-lock=on, transition-delay=20s'

# The cluster's version decides which name of an option counts.
cluster 3 "$(device a fence_ipmilan)" "" dc-version=2.1.5 stonith-enabled=false fencing-enabled=true fencing-action=off
ends 1 check ./cib.xml
want "fencing is off" grep -qF '(stonith-enabled=false)' out err
sed -i 's/2[.]1[.]5/3.0.2/' cib.xml
capture
expect_json c.json '.cluster.fencing | [.enabled, .action] == [true, "off"]'
cluster 3 "$(device a fence_ipmilan)" "" dc-version=3.0.0 fencing-enabled=false
capture
expect_json c.json '.cluster.fencing.enabled == true'
expect_wording err fencing-enabled

# The table against the installed daemons. The default of concurrent-fencing depends on the build.
for daemon in /usr/lib*/pacemaker/pacemaker-schedulerd /usr/lib*/pacemaker/pacemaker-controld \
    /usr/lib*/pacemaker/pacemaker-based; do
    [ -x "$daemon" ] || { finish "Pacemaker's daemons are missing" && exit 77; }
    "$daemon" metadata | awk -F '"' '/<parameter name=/ { name = $2 } /<content / { print name, $4 }' >>options
done
need 40 "cluster options" "$(wc -l <options)"
while read -r name default; do
    name=$(echo "$name" | sed 's/^fencing-reaction/fence-reaction/; s/^fencing-/stonith-/')
    [ "$name" != concurrent-fencing ] || default=true
    want "$name, default $default, must be in the table once" \
        [ "$(grep -c -F -e "(\"$name\")" -e "(\"$name\", \"$default\")" "$table")" = 1 ]
done <options
finish "capture reads fencing and cluster options"
