#!/bin/sh
# Orders, colocations and configured waits of a captured cluster hold after a fault. Every operation takes 2 s, except
# the start of the slow service, which takes 300 s. A loss is noticed after 10.89 s, Pacemaker pauses for 3 s,
# and fencing takes 5 s.
. tests/lib/checks.sh
. tests/cli/capture/cib.sh
cd "$tmp"
printf 'totem {\ntoken: 3000\n}\n' >corosync.conf

service() { # ID [OPERATIONS]
    echo "<primitive id='$1' class='ocf' provider='pacemaker' type='Dummy'><operations>${2-}</operations></primitive>"
}
clone() { # ID META-ATTRIBUTE=VALUE [OPERATIONS]
    echo "<clone id='$1-clone'>$(attributes meta_attributes "$1-meta" "$2")$(service "$1" "${3-}")</clone>"
}
op() { echo "<op id='op-$1-$2-$3' name='$1' interval='$2' timeout='$3'/>"; }
prefers() { echo "<rsc_location id='$1-$2' rsc='$1' node='$2' score='${3:-50}'/>"; }
after() { echo "<rsc_order id='$1-after-$2' first='$2' then='$1'/>"; }
with() { echo "<rsc_colocation id='$1-with-$2' rsc='$1' with-rsc='$2' score='${3:-INFINITY}'/>"; }
capture() { # [SLOW-SERVICE]
    ends 0 capture --cib cib.xml --corosync-conf corosync.conf --questions 10 --fencing-time 5s --out captured.json
    jq --arg slow "${1-}" '.roles |= map(del(.unknown) | .stop = "2s" | .start = (if .service == $slow then "5m" else "2s" end))
        | .updates = [{id: "kernel", install: "1m", restart: true}]' captured.json >c.json
}
# The coordinator "late" changes nothing, but keeps the simulation going. Its result depends on the fault.
run() { # JQ-FILTER [OPTION]...
    jq ".coordinators = [{name: \"late\", start: \"3h\", policy: {what_if: true}}] | $1" c.json >run.json
    shift
    run_code=0
    "$CAUCUS" simulate ./run.json --engine heap --no-charts --force --out run "$@" >out 2>err || run_code=$?
    want "a simulation ends with $run_code: $(cat err)" test $run_code -le 5
}
simulate() { run ".faults = [$1]"; }
update() { run '.coordinators = [{name: "run"}] + .coordinators' --nodes "$@"; }
expect_down() { # SERVICE SECONDS: in all, to the second
    expect_json run/services.ndjson -s "map(select(.Service == \"$1\" and .State != null) |
            .at = (.Timestamp[0:19] + \"Z\" | fromdate) + (.Timestamp[19:23] | \"0\" + . | tonumber)) |
        [range(1; length) as \$i | select(.[\$i - 1].State == \"Down\") | .[\$i].at - .[\$i - 1].at] | (add // 0 | round) == $2"
}
expect_end() { # JQ-CONDITION on an object with the last node of each service, which is null if it is down
    expect_json run/services.ndjson -s "map(select(.State != null) | {(.Service): .Node}) | add | $1"
}
verdict() { # CODE REQUIREMENT OPTION...
    verdict_code=$1 verdict_requirement=$2
    shift 2
    ends "$verdict_code" verify ./c.json --faults 1 --jobs 1 --format json --require "$verdict_requirement" \
        --durations restart=2m "$@"
}
strip=$(device strip fence_apc_snmp) db=$(service db "$(op start 0 6m)")
crash='{kind: "crash", nodes: ["n1"], at: "1m", repair: "never"}'

# After a crash, an address waits for its database, whichever comes first in the CIB.
for resources in "$db$(service address)" "$(service address)$db"; do
    cluster 5 "$strip$resources" "$(prefers db n1 && with address db && after address db)"
    capture db
    simulate "$crash"
    expect_down address 321
done

# A failed monitor restarts it too, after the monitor's interval and timeout.
cluster 5 "$strip$(service address && service db "$(op start 0 6m && op monitor 2m 5m)")" \
    "$(prefers db n1 && with address db && after address db)"
capture db
simulate '{kind: "failed_monitor", services: ["db"], nodes: ["n1"], at: "1m"}'
expect_down db 724
expect_down address 306
verdict 1 'down:db<=12m' --nodes n5 --fault-kinds failed_monitor
jq 'del(.roles[].noticed_after)' c.json >old.json && mv old.json c.json
verdict 0 'down:db<=12m' --nodes n5 --fault-kinds failed_monitor
is '.Requirements[0].NotCovered | any(. == "slow_monitor")' true

# A dependent on another node stops when the crash is noticed.
cluster 5 "$strip$db$(service app)" "$(prefers db n1 && prefers app n2 && after app db)"
capture db
simulate "$crash"
expect_down app 310

# If the end of a chain does not start in a failback, the whole chain moves a third time.
cluster 5 "$strip$db$(service app "$(op start 0 20m)")" "$(prefers db n1 && with app db && after app db)"
capture db
verdict 1 'down:app<=33m' --nodes n1 --fault-kinds failed_start
is '.Requirements[0].WorstSeconds' 2116

# If an update breaks its beginning, the rest does not run there. Without any other node, nothing runs.
cluster 3 "$strip$(service fs && service app)" "$(prefers fs n1 && with app fs)"
capture
update n1 --fault update_breaks:service=fs
expect_end '.fs == .app and .fs != "n1" and .fs != null'
simulate '{kind: "ban", services: ["fs"], nodes: ["n1", "n2", "n3"], at: "1m"}'
expect_end '.fs == null and .app == null'
simulate '{kind: "ban", services: ["app"], nodes: ["n2", "n3"], at: "0s"}, {kind: "ban", services: ["app"], nodes: ["n1"], at: "1m"}'
expect_end '.fs == "n1" and .app == null'

# The guard knows that each of the two has another node, but that they have none in common.
jq '.faults = [{kind: "ban", services: ["fs"], nodes: ["n2"], at: "0s"}, {kind: "ban", services: ["app"], nodes: ["n3"], at: "0s"}]' \
    c.json >banned.json && mv banned.json c.json
update n1
expect_down app 0

# When a node returns, a clone without interleave stops everywhere until its base has started there.
for interleave in false true; do
    cluster 3 "$strip$(clone base interleave=false "$(op start 0 6m)" && clone app interleave=$interleave && service web)" \
        "$(prefers web n1 && after app-clone base-clone && with app-clone base-clone && after web app-clone && with web app-clone)"
    capture base
    update n3
    expect_down app "$([ $interleave = true ] && echo 0 || echo 300)"
    simulate '{kind: "failed_monitor", services: ["base"], nodes: ["n2"], at: "1m"}'
    expect_down web "$([ $interleave = true ] && echo 0 || echo 310)"
done

# A PASS names a constraint that the model cannot apply, but only for the services that it concerns.
cluster 5 "$strip$(service db && service app && service backup && service mail)" \
    "$(prefers db n1 && after app db && with backup db -INFINITY)"
capture
verdict 0 'down:app<=1h' --nodes n1 --fault-kinds no_return --require 'down:mail<=1h'
is '[.Requirements[].Detail | test("backup-with-db")]' '[true,false]'

# A board without power must time out before the second level is tried. It still resets a node that hangs.
cluster 5 "$(device board fence_ipmilan pcmk_reboot_timeout=180s)$strip$(service web)" "$(prefers web n1)"
levels="<fencing-level id='l1' target-pattern='.*' index='1' devices='board'/>"
levels="$levels<fencing-level id='l2' target-pattern='.*' index='2' devices='strip'/>"
sed -i "s|</configuration>|<fencing-topology>$levels</fencing-topology>&|" cib.xml
capture
simulate "$crash"
expect_down web 201
simulate '{kind: "hang", nodes: ["n1"], at: "1m", repair: "never"}'
expect_down web 21
sed -i "s/index='1'/index='3'/" cib.xml
capture
simulate "$crash"
expect_down web 21

# A FAIL by an accident points to the faults of the update itself.
verdict 1 'down:web<=10s' --nodes n1 --fault-kinds crash
is '.Requirements[0].Detail | test("fault-kinds")' false
cluster 3 "$strip$(service web)" "$(prefers web n1)"
capture
verdict 1 'down:web<=2m' --nodes n1
is '.Requirements[0].Detail | test("--fault-kinds update")' true
verdict 0 'down:web<=2m' --nodes n1 --fault-kinds update
is '.Requirements[0].NotCovered | [any(. == "crash"), any(. == "failed_start"), any(. == "update_breaks")]' '[true,false,false]'

# Promotions and demotions that hang are searched without being named.
for operation in promote demote; do
    cluster 5 "$strip$(clone db promotable=true "$(op $operation 0 30m)")" "$(prefers db-clone n1)"
    capture
    verdict 1 'down:db<=10m' --nodes n1
    is '.Requirements[0].WorstSeconds | . >= 1800 and . < 1900' true
done

# A node that boots in 12 s rejoins before it is fenced, so its loss is detected twice.
cluster 5 "$strip$(service web)" "$(prefers web n1)"
capture
jq '.nodes[].boot = "12s"' c.json >quick.json && mv quick.json c.json
simulate '{kind: "crash", nodes: ["n1"], at: "1m", repair: "1s"}'
expect_down web 32
ends 1 verify ./c.json --faults 1 --jobs 1 --nodes n2 --fault-kinds crash --require 'down:web<=30s'

# The run reports why it waits only after the recovery: its write would hold up web for the start of the database.
cluster 3 "$strip$(clone db promotable=true)$(service fs)$(service web)" \
    "$(prefers db-clone n1 && prefers fs n2 && with web fs && after web fs)"
capture
jq '.cluster.fencing.delay = "30s" | .nodes[].boot = "15s" | (.roles[] | select(.service == "db") | .start) = "50s"
    | (.roles[] | select(.service == "fs") | .start) = "20s"' c.json >slow.json && mv slow.json c.json
run '.coordinators = [{name: "run"}] + .coordinators |
    .faults = [{kind: "crash", nodes: ["n2"], when: {node: "n3", state: "Restarting", after: "1s"}, repair: "never"}]' --nodes n3
expect_down web 81
finish "dependencies and configured waits hold after a fault"
