#!/bin/sh
# No drain stops SAP's ASCS together with ERS, which has the only copy of its locks [SPEC 9.20].
. tests/cli/paper.sh

# instance ID INSTANCE-NAME [META=VALUE]...
instance() {
    instance_id=$1 instance_name=$2
    shift 2
    printf '<primitive id="%s" class="ocf" provider="heartbeat" type="SAPInstance">%s%s</primitive>' "$instance_id" \
        "$(pairs instance_attributes "$instance_id" "InstanceName=$instance_name")" "$(pairs meta_attributes "$instance_id" "$@")"
}

# system ERS-NODE CONSTRAINTS [ERS]: ASCS runs on n1.
system() {
    cluster 2 "$(instance ascs T01_ASCS00_a)${3:-$(instance ers T01_ERS10_e)}" "$(location ascs n1 10)$(location ers "$1" 10)$2"
}

# refuses NODES CASE [OPTION]...
refuses() {
    refuses_nodes=$1 refuses_case=$2
    shift 2
    sed 's/validate-with="none"/validate-with="pacemaker-3.0"/' "$paper/cib" >"$tmp/cib.xml"
    "$CAUCUS" check "$tmp/cib.xml" --format json "$@" >"$tmp/log" 2>/dev/null || :
    want "$refuses_case: '$refuses_nodes' must be refused: $(cat "$tmp/log")" \
        [ "$(jq '[.Findings[] | select(.Reason == "CopyWouldBeLost").Node] | join(" ")' "$tmp/log")" = "\"$refuses_nodes\"" ]
    "$CAUCUS" capture --cib "$tmp/cib.xml" >"$tmp/case.json" 2>/dev/null
    "$CAUCUS" simulate "$tmp/case.json" --what-if --engine heap --no-charts --out "$tmp/simulated" --force "$@" \
        >/dev/null 2>"$tmp/notes" || :
    refuses_simulated=$(jq -r '[.ClusterResult.NodeResults[] |
        select(.ErrorRecordData.FullyQualifiedErrorId == "CopyWouldBeLost").Node] | join(" ")' "$tmp/simulated/report.json")
    grep -q 'not simulated: .*SAP locks' "$tmp/notes" ||
        want "$refuses_case: the simulation must refuse '$refuses_nodes', not '$refuses_simulated'" \
            [ "$refuses_simulated" = "$refuses_nodes" ]
    [ "$refuses_case" = "ERS is down" ] || expect_no_match "$tmp/notes" 'not simulated: '
}

mandatory='<rsc_order id="o" first="ascs" then="ers"/>'
optional='<rsc_order id="o" first="ascs" then="ers" then-action="stop" kind="Optional" symmetrical="false"/>'
follows='<rsc_location id="l" rsc="ascs"><rule id="r" score="2000">
    <expression id="e" attribute="runs_ers_T01" operation="eq" value="1"/></rule></rsc_location>'

system n2 "$mandatory"
refuses n1 "a mandatory order"
refuses '' "the loss is accepted" --may-stop ascs
"$CAUCUS" capture --cib "$tmp/cib.xml" --out "$tmp/captured.json" 2>/dev/null
for row in ers=1 ascs=0; do
    status=0
    "$CAUCUS" plan "$tmp/captured.json" --may-stop "${row%=*}" --jobs 1 --runs 10 >"$tmp/log" 2>&1 || status=$?
    want "the plan's exit code with --may-stop $row: $(cat "$tmp/log")" [ $status = "${row#*=}" ]
done
start --nodes n1
exits 1
error_of n1 CopyWouldBeLost
always ' ascs@n1 '

system n2 "$optional$follows"
refuses '' "the vendors' constraints"
has_logged '"Rule":"sap-locks"'
start --nodes n1
exits 0
want "the report must name the risk" [ "$(jq -r '.ClusterResult.Risks[].Service | values' "$tmp"/runs/*/report.json)" = ascs ]

# With ENSA1, ERS publishes its node, and ends when ASCS has started there [SPEC 9.23].
cluster 2 "$(instance ascs T01_ASCS00_a resource-stickiness=5000)$(primitive disk)
    <primitive id='ers' class='ocf' provider='heartbeat' type='SAPInstance'>$(pairs instance_attributes ers InstanceName=T01_ERS10_e)
    $(pairs meta_attributes ers migration-threshold=9)<operations><op id='m' name='monitor' interval='2s'/></operations></primitive>" \
    "$(location ascs n2 10)$optional$follows<rsc_colocation id='apart' rsc='ers' with-rsc='ascs' score='-5000'/>
    <rsc_colocation id='with' rsc='disk' with-rsc='ascs' score='INFINITY'/>"
echo n2 >"$tmp/ascs"
cat >"$paper/agent" <<END
for node in n1 n2; do
    case \$1 in *" ers@\$node "*) value=1 ;; *) value=0 ;; esac
    crm_attribute --node \$node --lifetime reboot --name runs_ers_T01 --update \$value
    case \$1 in *" ascs@\$node "*) [ "\$(tail -n 1 $tmp/ascs)" != \$node ] || continue ;; *) continue ;; esac
    echo \$node >>$tmp/ascs
    [ \$value = 0 ] || { crm_simulate -x $paper/cib -S -O $paper/next --op-inject ers_monitor_2000@\$node=7 >/dev/null &&
        sed '/<cib /s/ execution-date="[0-9]*"//' $paper/next >$paper/cib; }
done
END
converge
"$CAUCUS" capture root@n1 --out "$tmp/ensa1.json" 2>/dev/null
want "a capture must know the pair" [ "$(jq -r '.roles[] | select(.name == "ascs").takes_over' "$tmp/ensa1.json")" = ers ]
start --node-order n1,n2 --recover-limit 30s
exits 0
want "ASCS must move once: $(xargs <"$tmp/ascs")" [ "$(xargs <"$tmp/ascs")" = 'n2 n1' ]
want "ERS must have failed" grep -q 'fail-count-ers' "$paper/cib"
want "nothing is to be reported: $(cat "$tmp/log")" \
    [ "$(cat "$tmp"/runs/*/records.ndjson | grep -c 'MonitorFailed\|FailbackIncomplete')" = 0 ]

system n2 '<rsc_order id="o" first="ascs" then="disk"/>' "<group id='g'>$(primitive disk)$(instance ers T01_ERS10_e)</group>"
refuses n1 "a mandatory order restarts the group of ERS"
system n1 ''
refuses n1 "both move, in any order"
system n1 "$optional"
refuses '' "both move, ERS last"
system n1 "$optional$follows"
refuses n1 "both move, and must share memory"
system n2 '<rsc_location id="l" rsc="ers"><rule id="r" score="-INFINITY">
    <expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>'
refuses n1 "ERS is down"
# A scenario has only the roles that run, so each study names this refusal instead.
for study in 'simulate' 'forecast --runs 10' 'verify --faults 1 --fault-kinds stop'; do
    # shellcheck disable=SC2086
    "$CAUCUS" $study "$tmp/case.json" >"$tmp/out" 2>"$tmp/err" || :
    expect_match "$tmp/err" 'not simulated: n1: .*SAP locks'
done
ends 1 verify "$tmp/case.json" --faults 1 --fault-kinds stop --require 'out<=1' --format json
is '.Requirements[0] | [.Verdict, (.Missing | test("SAP locks"))]' '["INCONCLUSIVE",true]'
ends 0 verify "$tmp/case.json" --faults 1 --fault-kinds stop --require 'out<=1' --may-stop ascs
system n2 '' "$(instance ers T01_ERS10_e target-role=Stopped)"
refuses '' "ERS is disabled"
system n1 '' "$(instance ers T02_ERS10_e)"
refuses '' "ERS belongs to another system"

finish "the locks survive each drain"
