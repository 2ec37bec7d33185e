# shellcheck shell=sh
# Makes small CIBs with services. Read after tests/lib/checks.sh.
PATH=$PATH:/usr/sbin

# resource ID AGENT [XML]: a primitive; AGENT is PROVIDER:TYPE
resource() {
    echo "<primitive id=\"$1\" class=\"ocf\" provider=\"${2%:*}\" type=\"${2#*:}\">${3-}</primitive>"
}

# pairs ELEMENT ID NAME=VALUE...
pairs() {
    pairs_element=$1 pairs_id=$2
    shift 2
    printf '<%s id="%s">' "$pairs_element" "$pairs_id"
    for pair; do
        printf '<nvpair id="%s-%s" name="%s" value="%s"/>' "$pairs_id" "${pair%%=*}" "${pair%%=*}" "${pair#*=}"
    done
    printf '</%s>' "$pairs_element"
}

# database AGENT [PARAMETER=VALUE]...: the promotable resource db, and an address that follows its primary
database() {
    database_agent=$1
    shift
    echo "<clone id=\"db-clone\">$(pairs meta_attributes db-m promotable=true)"
    resource db "$database_agent" "$(pairs instance_attributes db-p "$@")<operations>
        <op id=\"db-1\" name=\"demote\" interval=\"0\" timeout=\"100s\"/>
        <op id=\"db-2\" name=\"stop\" interval=\"0\" timeout=\"40s\"/>
        <op id=\"db-3\" name=\"promote\" interval=\"0\" timeout=\"30s\"/>
        <op id=\"db-4\" name=\"monitor\" interval=\"24s\" role=\"Promoted\"/>
        <op id=\"db-5\" name=\"monitor\" interval=\"25s\" role=\"Unpromoted\"/></operations>"
    echo '</clone>'
    resource address heartbeat:IPaddr2
}
# shellcheck disable=SC2034 # the tests read it
with_primary='<rsc_colocation id="c" rsc="address" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>'

# backup NODES RESOURCES [CONSTRAINTS]: a CIB without a status. A node may be NAME=SCORE, its promotion score for db.
backup() {
    echo '<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">'
    echo "<configuration><crm_config>$(pairs cluster_property_set o cluster-name=c stonith-enabled=false)</crm_config><nodes>"
    backup_id=0
    for node in $1; do
        backup_id=$((backup_id + 1))
        echo "<node id=\"$backup_id\" uname=\"${node%=*}\">"
        [ "${node%=*}" = "$node" ] || pairs instance_attributes "n$backup_id" "master-db=${node#*=}"
        echo '</node>'
    done
    echo "</nodes><resources>$2</resources><constraints>${3-}</constraints>"
    echo "<rsc_defaults>$(pairs meta_attributes d resource-stickiness=100)</rsc_defaults></configuration><status/></cib>"
}

# running NODES RESOURCES [CONSTRAINTS]: the same after Pacemaker's scheduler has started everything
running() {
    backup "$@" >running.xml
    running_up=
    for node in $1; do running_up="$running_up --node-up ${node%=*}"; done
    # shellcheck disable=SC2086 # several words
    crm_simulate --simulate --quorum true $running_up --xml-file running.xml --save-output started.xml >/dev/null
    crm_simulate --simulate --xml-file started.xml --save-output running.xml >/dev/null
    cat running.xml
}
