#!/bin/sh
# A run stops at a node that cannot do what it could before its update [SPEC 9.11].
. tests/cli/paper.sh

# stops_with REASON [OPTION]...: the run updates only n1, which fails for that reason.
stops_with() {
    reason=$1
    shift
    start --node-order n1,n2 --recover-limit 2s "$@"
    exits 1
    error_of n1 "$reason"
    want "n2 must not be updated" [ "$(grep -c n2 "$paper/updated")" = 0 ]
}

echo "the update starts second copies, and breaks an agent"
cluster 2 "<template id='base' class='ocf' provider='pacemaker' type='Dummy'>$(pairs instance_attributes base port=80)</template>
    <primitive id='shop' template='base'/><primitive id='mail' class='systemd' type='postfix'/>$(primitive app)" \
    "$(location shop n1 10)$(location mail n2 10)$(location app n2 10)"
touch "$paper/n1/inactive-postfix"
cat >"$tmp/probe" <<'END'
[ "$OCF_RESKEY_port" != 80 ] || exit 0
echo 'ocf-exit-reason:libapp is missing' >&2
exit 5
END
echo "cp $tmp/probe $paper/n1; rm $paper/n1/inactive-postfix" >"$paper/installer"
stops_with SecondCopy
expect_log_wording 'n1 .* shop\b.*n1 .* mail\b.*n1 .* app (Dummy .* 5: libapp is missing)'

echo "it makes a service start at boot, where Pacemaker's probe finds it"
cluster 2 "$(primitive shop)" "$(location shop n2 10)"
cat >"$paper/installer" <<'END'
cibadmin --modify --xpath '//node_state[@id="1"]//lrm_resource[@id="shop"]' --xml-text '<lrm_resource id="shop">
    <lrm_rsc_op id="shop_last_failure_0" operation="monitor" interval="0" call-id="50" rc-code="0" op-status="0"/></lrm_resource>'
END
stops_with SecondCopy
has_logged 'n1 .*crm_resource --refresh -r shop -N n1'

echo "it breaks the agent of a fence device that is started elsewhere"
cluster 2 "<primitive id='ipmi' class='stonith' type='fence_dummy'>$(pairs instance_attributes ipmi action=reboot \
    option=off password=lrm:// pcmk_host_list=n2)</primitive>" "$(location ipmi n2 10)$(location power n1 -INFINITY)"
mkdir -p "$paper/n1/var/lib/pacemaker/lrm/secrets/ipmi"
echo sesame >"$paper/n1/var/lib/pacemaker/lrm/secrets/ipmi/password"
echo "cat >>$tmp/input" >"$paper/n1/fence"
echo "echo 'cat >&2; exit 1' >$paper/n1/fence" >"$paper/installer"
stops_with FencingFailed
has_logged 'n1 .* ipmi (fence_dummy .* 1)'
want "the agent must only monitor: $(cat "$tmp/input")" [ "$(sort -u "$tmp/input" | xargs)" = 'action=monitor password=sesame' ]
want "no parameter may be stored" \
    [ -z "$(grep -rl -e sesame -e lrm:// "$tmp/runs" "$tmp/log" "$paper"/n?/run "$paper"/n?/var/lib/caucus)" ]

echo "agents get the variables of Pacemaker's unit"
cluster 2 "$(primitive web)" "$(location web n2 10)"
mkdir -p "$paper/n1/etc/sysconfig" "$paper/n1/etc/default"
printf '%s\n' '# SBD_DEVICE=/none' 'SBD_DEVICE="/dev/a;/dev/b" ' >"$paper/n1/etc/sysconfig/sbd"
printf '%s\n' 'HOME = /var/lib/pacemaker' 'OCF_RESOURCE_INSTANCE=other' >"$paper/n1/etc/default/pacemaker"
drop_ins=$paper/n1/etc/systemd/system/pacemaker.service.d
mkdir -p "$drop_ins"
printf '%s\n' '[Service]' "Environment=HOME=/overridden 'PROXY=a b%%' \\" '  ZONE=1' '#Environment=ZONE=2' \
    'EnvironmentFile=-/etc/region' >"$drop_ins/cloud.conf"
echo 'Environment=ZONE=3' >"$drop_ins/cloud.conf.old"
echo 'REGION=east' >"$paper/n1/etc/region"
for agent in fence probe; do
    echo "echo \"$agent \$PROXY \$REGION\$ZONE \$SBD_DEVICE \$HOME \$OCF_RESOURCE_INSTANCE\" >>$tmp/environment" >"$paper/n1/$agent"
done
touch "$paper/n1/inactive-sbd"
"$CAUCUS" check root@n1 >"$tmp/out" 2>&1 || :
want "both kinds must get them: $(cat "$tmp/environment")" [ "$(sort -u "$tmp/environment" | xargs)" = \
    'fence a b% east1 /dev/a;/dev/b /var/lib/pacemaker other probe a b% east1 /dev/a;/dev/b /var/lib/pacemaker web' ]

echo "it stops the QDevice"
cluster 2 "$(primitive web)"
echo n1 n2 >"$paper/qdevice"
echo "echo n2 >$paper/qdevice" >"$paper/installer"
stops_with QdeviceNotVoting

echo "it stops a unit"
cluster 2 "$(primitive web)"
echo "touch $paper/n1/inactive-dlm" >"$paper/installer"
stops_with UnitInactive
has_logged ': n1 .* dlm\b'

echo "later runs compare the marked node with what it could do before"
rm "$paper/installer"
set -- --cau-plugin-name exec --cau-plugin-arguments 'Id=update;Command=/bin/false;Check=/bin/true'
ends 1 run root@n1 --force --recover-limit 2s "$@"
want "the node must still be broken: $(cat "$tmp/out")" grep -q StillBroken "$tmp/out"
rm "$paper/n1/inactive-dlm"
ends 0 run root@n1 --force "$@"

# has_units NODE "UNIT STATE"...: prints the command that gives the node these units.
has_units() {
    units=$paper/$1/units
    shift
    printf '%s\n' "cat >$units.new <<END" "$@" END "mv $units.new $units"
}

before_update() {
    cluster 2 "$(primitive web)"
    echo backup.service >"$paper/n1/timer-jobs"
    : >"$paper/n2/timer-jobs"
    has_units n1 'old.service failed' 'backup.service active' 'user@0.service active' 'mail.service active' \
        'on-demand.service active' | sh
    has_units n2 'mail.service active' | sh
}

echo "units fail that are no daemons, or on a node that is not updated [SPEC 9.22]"
before_update
{
    has_units n1 'old.service failed' 'backup.service failed' 'user@0.service failed' 'mail.service active' 'new.mount failed'
    has_units n2 'mail.service failed'
} >"$paper/installer"
start --node-order n1,n2
exits 0
updated "n1 n2"
expect_log_wording 'n1: .* backup.service'
named=$(jq -r '.ClusterResult.Risks[] | .Node + ":" + (.Message | scan("[^ ]*[.][a-z]+"))' "$tmp"/runs/*/report.json | sort | xargs)
want "the report must name each new failure once: $named" \
    [ "$named" = 'n1:backup.service n1:new.mount n1:user@0.service n2:mail.service' ]

for option in --force --drain-only-for-restart; do
    echo "the update breaks a daemon, with $option"
    before_update
    has_units n1 'mail.service failed' >"$paper/installer"
    stops_with DaemonFailed --recover-limit 1h "$option"
    want "the error must name it: $(cat "$tmp/log")" [ "$(jq '.ClusterResult.NodeResults[] | select(.Node == "n1") |
        .ErrorRecordData | tostring | contains("mail.service")' "$tmp"/runs/*/report.json)" = true ]
done

echo "the node that was not drained stays marked until its daemon runs"
rm "$paper/installer"
ends 1 run root@n1 --force --recover-limit 2s "$@"
want "the node must still be broken: $(cat "$tmp/out")" grep -q StillBroken "$tmp/out"
has_units n1 'mail.service active' | sh
ends 0 run root@n1 --force "$@"

echo "a daemon that the drain stops as failed is no fault of the update"
before_update
{
    echo 'case $1 in *standby@n1*) ;; *) exit 0 ;; esac'
    has_units n1 'mail.service failed'
} >"$paper/agent"
start --node-order n1,n2
exits 0
has_logged 'n1: .* mail.service'

echo "it makes a daemon restart again and again"
before_update
has_units n1 'mail.service activating' >"$paper/installer"
stops_with NodeUnverified
has_logged 'n1 .* mail.service'

echo "such a daemon is not taken for healthy while it is active between two failures"
before_update
printf '%s\n' NRestarts=0 Id=backup.service ActiveEnterTimestampMonotonic=9000000000000000 '' \
    NRestarts=3 Id=mail.service ActiveEnterTimestampMonotonic=9000000000000000 >"$tmp/restarts"
echo "cp $tmp/restarts $paper/n1/restarts" >"$paper/installer"
stops_with NodeUnverified
has_logged 'n1 .* mail.service'

echo "a fence device fails to start on a node whose turn is over"
cluster 3 "$(primitive web)" "$(location power n2 20)$(location power n1 10)"
fails_to_start power n1
start --node-order n1,n2,n3
exits 1
expect_log_wording ': power .* n1'
want "n3 must not be updated" [ "$(grep -c n3 "$paper/updated")" = 0 ]

finish "a lost capability costs one node"
