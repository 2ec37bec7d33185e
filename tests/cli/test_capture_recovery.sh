#!/bin/sh
# The verdicts on a captured cluster respect the settings of its CIB that change recovery, or name them as ignored.
. tests/lib/checks.sh
. tests/cli/capture/cib.sh
cd "$tmp"
printf 'totem {\ntoken: 3000\n}\n' >corosync.conf

capture() { ends 0 capture --cib cib.xml --corosync-conf corosync.conf --out c.json "$@"; }
op() { # NAME INTERVAL ATTRIBUTES
    echo "<op id='op-@-$1-$2' name='$1' interval='$2' $3/>"
}
service() { # ID OPERATIONS [META-ATTRIBUTE=VALUE]...
    service_id=$1 service_operations=$(echo "$2" | sed "s/@/$1/g")
    shift 2
    echo "<primitive id='$service_id' class='ocf' provider='pacemaker' type='Dummy'>"
    echo "<operations>$service_operations</operations>$(attributes meta_attributes "$service_id-meta" "$@")</primitive>"
}
locate() { echo "<rsc_location id='$1-$2' rsc='$1' node='$2' score='$3'/>"; }
verdict() { # CODE VERDICT REQUIREMENT OPTION...
    verdict_code=$1 verdict_expected=$2 verdict_requirement=$3
    shift 3
    ends "$verdict_code" verify ./c.json --faults 1 --jobs 1 --format json --require "$verdict_requirement" \
        --durations install=1m,restart=2m,operation=2s,fencing=10s "$@"
    is '.Requirements[0].Verdict' "\"$verdict_expected\""
}
strip=$(device strip fence_apc_snmp) home=$(locate web n1 50)

# A management board loses power with its node, but can reset one that hangs. A power strip does both.
cluster 5 "$(device board fence_ipmilan && service web '')" "$home"
capture --questions 0
verdict 1 FAIL 'down:web<=10m' --nodes n1 --fault-kinds crash
verdict 0 PASS 'down:web<=10m' --nodes n1 --fault-kinds hang
cluster 5 "$(device board fence_ipmilan && service web '')$strip" "$home"
capture --questions 0
verdict 0 PASS 'down:web<=10m' --nodes n1 --fault-kinds crash

# A stop that hangs keeps its service down until its timeout. The search tries that without being asked to.
cluster 5 "$strip$(service web "$(op stop 0 "timeout='600s'")")" "$home"
capture --questions 0
expect_json c.json '.roles[0] | [.stop_timeout, .start_timeout, .on_fail] == ["600000ms", "20000ms", null]'
verdict 1 FAIL 'down:web<=5m' --nodes n1
is '.Requirements[0].WorstSeconds | . >= 600 and . < 700' true

# With on-fail=block, a service stays down where an update has made its start fail.
cluster 3 "$strip$(service web "$(op start 0 "on-fail='block'")")" "$home"
capture
verdict 1 FAIL 'down:web<=2m' --fault-kinds update_breaks --node-order n1,n2,n3
jq 'del(.roles[].on_fail)' c.json >restart.json && mv restart.json c.json
verdict 0 PASS 'down:web<=2m' --fault-kinds update_breaks --node-order n1,n2,n3

# Of a group, the longest timeout and the most severe on-fail count. A disabled operation has no effect.
cluster 3 "$strip<group id='files'>$(service mount "$(op monitor 10s "on-fail='fence'" && op stop 0 "timeout='90s'")" &&
    service export "$(op stop 0 "on-fail='block'" && op monitor 10s "on-fail='block' enabled='false'")")</group>" \
    "$(locate files n1 50)"
capture --questions 0
expect_json c.json '.roles[0] | [.stop_timeout, .on_fail] == ["90000ms", {stop: "block", monitor: "fence"}]'
expect_json c.json '.cluster.ignored_options == null'
ends 0 simulate ./c.json --engine heap --no-charts --out fenced --nodes n3 --fault failed_monitor:service=files,at=1s
expect_json fenced/world.ndjson -s 'map(select(.Event == "fenced").Node) == ["n1"]'

# What is not simulated is named once, by the capture and by a PASS.
cluster 5 "$(device strip fence_apc_snmp pcmk_off_action=reboot &&
    service web "$(op start 0 "on-fail='standby'" && op monitor 10s "start-delay='1min'")" requires=quorum &&
    service mail "$(op promote 0 "on-fail='fence'")" requires=quorum multiple-active=block critical=false &&
    service plain "$(op monitor 10s "on-fail='restart' start-delay='0'")" requires=fencing critical=true)" \
    "<rsc_colocation id='with' rsc='plain' with-rsc='web' score='10'/>"
capture --questions 0
expect_json c.json '.cluster.ignored_options == ["pcmk_off_action=reboot of strip", "requires=quorum of web and 1 more",
    "start on-fail=standby of web", "monitor start-delay=60s of web", "critical=false of mail", "multiple-active=block of mail"]'
expect_wording err on-fail=standby
verdict 0 PASS 'down:web<=10m' --nodes n5 --fault-kinds no_return
expect_json_wording '.Requirements[0].Detail' on-fail=standby

# The address may not run on n3, so Pacemaker promotes n2 although n3 has the higher score.
cluster 3 "$strip$(service address '')<clone id='db-clone'>$(attributes meta_attributes db-meta promotable=true)
    <primitive id='db' class='ocf' provider='pacemaker' type='Stateful'/></clone>" "$(locate address n3 -INFINITY)
    <rsc_colocation id='with' rsc='address' with-rsc='db-clone' with-rsc-role='Master' score='INFINITY'/>"
sed -i "/id='score1-/s/100/1001/; /id='score2-/s/100/990/; /id='score3-/s/100/1000/" new.xml
crm_simulate -x new.xml -S -O cib.xml >/dev/null
capture
expect_json c.json '[.roles[] | select(.promotable) | [.node, .promoted, .score]] | sort ==
    [["n1", true, 1000], ["n2", false, 990], ["n3", false, 1000]]'
ends 0 simulate ./c.json --engine heap --no-charts --out promoted --nodes n1
expect_json promoted/services.ndjson -s 'map(select(.Service == "db" and .Node != null).Node) | unique == ["n1", "n2"]'

# Eight guests leave their host one by one, or four at a time.
for limit in 1 4; do
    cluster 2 "$strip$(for guest in $(seq 8); do service "vm$guest" '' allow-migrate=true; done)" \
        "$(for guest in $(seq 8); do locate "vm$guest" n1 50; done)" migration-limit=$limit
    ends 0 capture --cib cib.xml --questions 0 --out c.json
    ends 0 simulate ./c.json --engine heap --no-charts --out "limit$limit" --nodes n1 --failback-mode NoFailback
    expect_json "limit$limit/world.ndjson" -s "map(select(.Event == \"role_started\")) | group_by(.Timestamp) |
        map(length) == [range(8 / $limit) | $limit]"
done
finish "verdicts respect the CIB's settings for recovery"
