#!/bin/sh
# What other people have done to a cluster is named as the cause, and no update is blamed for it.
. tests/cli/paper.sh
. tests/cli/advice.sh

has_items() {
    expect_json "$tmp/run/report.json" "[.ClusterResult.Items[].Id] | $1"
}

echo "an administrator's standby leaves web no other node"
cluster 2 "$(primitive web)"
crm_attribute --node n2 --name standby --lifetime reboot --update on
converge
ends 1 check root@n1
expect_match "$tmp/out" "n1: .*n2 is in an administrator's standby.*crm_standby --node n2 --delete.*--may-stop web"
ends 1 plan root@n1 --cau-plugin-name exec --cau-plugin-arguments "Id=update;Command=true" --out "$tmp/plan"
want "the plan must give the remedies once: $(cat "$tmp/out")" [ "$(grep -c -e --may-stop "$tmp/out")" = 1 ]
start --out "$tmp/run" --node-order n2,n1 --quorum-wait-minutes 1s --drain-limit 20s
wait "$coordinator" || :
updated n2
has_items 'index("EndStandby") < index("Remedy") and index("UpdateUnlikely") and (index("UpdatePossible") | not)'
want "the advice must work" follow END_STANDBY "$tmp/log" 0
converge
want "the standby must be over: $(placement)" [ "$(placement | grep -c standby@)" = 0 ]

echo "an unmanaged resource that starts after a clone"
cluster 2 "$(clone proxy)<group id=\"front\">$(primitive address)$(primitive batch)</group>" \
    "$(location front n2 50)<rsc_colocation id=\"c\" rsc=\"front\" with-rsc=\"proxy-clone\" score=\"INFINITY\"/>
    <rsc_order id=\"o\" first=\"proxy-clone\" then=\"front\"/>"
crm_resource --resource batch --meta --set-parameter is-managed --parameter-value false >/dev/null
converge
ends 1 check root@n1 --format json
expect_json "$tmp/out" '[.Findings[] | select(.Severity == "Error") | .Rule] == ["unmanaged"]'
ends 0 status root@n1 --format json
expect_json "$tmp/out" '[.Items[] | select(.Id == "Unmanaged") | .Nodes + .Services] == [["n2", "batch"]]'

echo "somebody ends the run's standby during the installation"
cluster 2 "$(primitive web)" "$(location web n1 200)"
rm -r "$tmp/run"
cat >"$paper/installer" <<END
rm $paper/installer
facts() { grep '"Node":"n1".*"Standby":' $tmp/run/records.ndjson | tail -n 1; }
drained=\$(facts)
crm_attribute --node n1 --name standby --update off
converge
while [ "\$(facts)" = "\$drained" ]; do sleep 0.1; done
END
start --out "$tmp/run" --nodes n1
exits 0
expect_json "$tmp/run/report.json" '.ClusterResult.NodeResults[] | select(.Node == "n1") | .TransientInstallErrors |
    map([.FullyQualifiedErrorId, .Detail]) == [["StandbyEnded", null]]'
has_logged '^n1: retried because .*standby.*(StandbyEnded)$'

finish "other people's work is named as the cause"
