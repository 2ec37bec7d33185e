#!/bin/sh
# The plan of a saved configuration, or of its capture, applies the rules of `caucus check` and names its causes.
. tests/golden/rig.sh
archetypes=$PWD/tests/cli/archetypes
cd "$tmp"

# write RESOURCES [CONSTRAINTS [OPTION=VALUE [ITS-ID]]]: writes cib.xml, a backup of two nodes.
write() {
    option=${3:-stonith-enabled=true}
    cat >cib.xml <<END
<cib validate-with="pacemaker-3.5" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>
<cluster_property_set id="caucus-lock"><nvpair id="${4:-o1}" name="${option%%=*}" value="${option#*=}"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>$1</resources><constraints>${2-}</constraints>
</configuration></cib>
END
}

# The same, and captures it.
saved() {
    write "$@"
    ends 0 capture --cib cib.xml --out later.json
}

# pair SET NAME VALUE
pair() {
    printf '<%s id="set"><nvpair id="pair" name="%s" value="%s"/></%s>' "$1" "$2" "$3" "$1"
}

# plan CODE SUBJECT [OPTION]...
plan() {
    plan_code=$1
    shift
    ends "$plan_code" plan "$@" --runs 10 --jobs 1
}

printed() { expect_wording out -e "$1"; }

# obstacle FACT [OPTION]...: the file and its capture both have it.
obstacle() {
    pattern=$1
    shift
    for subject in cib.xml later.json; do
        plan 1 "$subject" "$@"
        printed "^Obstacle .*$pattern"
    done
}

# finds FACT RESOURCES...: the check of that backup has this error.
finds() {
    pattern=$1
    shift
    write "$@"
    ends 1 check cib.xml
    printed "^error: .*$pattern"
}

fence='<primitive id="fence" class="stonith" type="fence_ipmilan"><instance_attributes id="f">
    <nvpair id="f1" name="pcmk_delay_max" value="5"/></instance_attributes></primitive>'
web='<primitive id="web" class="systemd" type="nginx"/>'

echo "a healthy cluster"
saved "$fence$web"
plan 0 cib.xml --out page
printed '^Unchecked .*[0-9]'
expect_wording page/index.html -o '[^>]* reachable, .* available, fencing, [^<]*'
expect_wording err '^caucus plan: assumed: votes'
ends 65 run --plan page --force
ends 0 check cib.xml
printed ' reachable, '
ends 64 plan later.json --corosync-conf cib.xml
jq 'del(.check)' later.json >earlier.json
plan 0 earlier.json
printed '^Unchecked [^0-9]*`caucus check`'

echo "a pair without two_node"
printf 'quorum {\n provider: corosync_votequorum\n}\n' >corosync.conf
ends 0 capture --cib cib.xml --corosync-conf corosync.conf --out later.json
plan 1 later.json
printed '^Obstacle .*`two_node: 1`.* corosync.conf'
want "it does not send the reader to a live cluster" [ "$(grep -c '^Obstacle .*caucus check' out)" = 0 ]
jq .cluster.quorum.two_node=true later.json >edited.json
plan 0 edited.json
plan 1 cib.xml --corosync-conf corosync.conf
printed '^Obstacle .*`two_node: 1`.* corosync.conf'

echo "fencing"
saved "$fence$web" '' stonith-enabled=false
obstacle stonith-enabled=false
plan 0 later.json --skip fencing
plan 1 later.json --skip fence
expect_wording err '"fence"'
write "$web"
ends 1 check cib.xml
printed '^error: n1, n2: .*\[fencing\]'
finds 'n2: .*pcmk_host_list' "${fence%</primitive>}$(pair instance_attributes pcmk_host_list n1)</primitive>"
finds fencing-enabled=false "$fence" '' fencing-enabled=false

echo "a rule that a run cannot skip"
site='<instance_attributes id="a\2"><nvpair id="site\2" name="hana_prd_site" value="A"/></instance_attributes>'
sed "s|\(<node id=.\([12]\). uname=.h[ab].\)/>|\1>$site</node>|" "$archetypes/01-hana-in-sync.xml" >scale-out.xml
ends 0 capture --cib scale-out.xml --out later.json
plan 64 scale-out.xml --skip hana-scale-out
plan 64 later.json --skip fencing,hana-scale-out

echo "settings that keep a node from being drained"
finds 'web .*maintenance=true.* web' "$fence${web%/>}>$(pair meta_attributes maintenance true)</primitive>"
finds ' apart\b' "$fence$web"'<primitive id="db" class="systemd" type="db"/>' \
    '<rsc_colocation id="apart" rsc="web" with-rsc="db" score="-INFINITY"/>'
finds symmetric-cluster=false "$fence$web" '<rsc_location id="on-n1" rsc="web" node="n1" score="1"/>' symmetric-cluster=false
ends 1 check "$archetypes/09-kvm-bystander-evicted.xml"
printed 'utilization.* placement-strategy='

echo "a constraint, and options that lift its refusal"
saved "$fence$web" '<rsc_location id="web-not-n2" rsc="web" node="n2" score="-INFINITY"/>'
obstacle 'n1: .*web-not-n2'
plan 0 cib.xml --may-stop web
plan 0 later.json --may-stop web
plan 0 later.json --exclude n1

echo "a replica that cannot be asked is not behind"
ends 0 check "$archetypes/06-pgsql-lock-file.xml" --skip fence-race

echo "SAP HANA"
saved "$fence"'<clone id="all"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
<primitive id="db" class="ocf" provider="suse" type="SAPHana"/></clone>'
obstacle 'db: .*AUTOMATED_REGISTER=false .*true'

echo "a rule that needs an option"
saved "$fence"'<clone id="all"><primitive id="dlm" class="ocf" provider="pacemaker" type="controld"/></clone>'
plan 0 later.json
obstacle 'force_pause_no_drain.* dlm' --force-pause-no-drain

echo "damaged marks"
saved "$fence$web" '' caucus-marks=eyJ2ZXJzaW9uIjoxLCJ1cGRhdGVz caucus-lock-marks
expect_wording err caucus-marks
obstacle caucus-marks
plan 0 later.json --retry-suspects
finish "$checks checks of plans from files"
