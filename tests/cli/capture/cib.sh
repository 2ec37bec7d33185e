# shellcheck shell=sh
# Builds small CIBs in the current directory. Read after tests/golden/rig.sh.
PATH=$PATH:/usr/sbin
command -v crm_simulate >/dev/null || { echo "crm_simulate is missing" && exit 77; }

attributes() { # ELEMENT ID NAME=VALUE...
    set_element=$1 set_id=$2
    shift 2
    echo "<$set_element id='$set_id'>"
    for pair; do echo "<nvpair id='$set_id-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
    echo "</$set_element>"
}
device() { # ID TYPE NAME=VALUE...
    echo "<primitive id='$1' class='stonith' type='$2'>"
    device_id=$1
    shift 2
    attributes instance_attributes "$device_id-parameters" "$@"
    echo "</primitive>"
}
machines() { # COUNT [MEMORY]: vm1 and so on
    for vm in $(seq "$1"); do
        echo "<primitive id='vm$vm' class='ocf' provider='pacemaker' type='Dummy'>"
        attributes utilization "vm$vm-size" "memory=${2:-1}"
        echo "</primitive>"
    done
}
apart() { # COUNT: so many machines never share a node
    for one in $(seq "$1"); do
        for other in $(seq $((one - 1))); do
            echo "<rsc_colocation id='apart-$one-$other' rsc='vm$one' with-rsc='vm$other' score='-INFINITY'/>"
        done
    done
}

# cluster NODES RESOURCES CONSTRAINTS OPTION=VALUE...: writes cib.xml, with all resources started. Each node has a
# memory of 2, and a promotion score for "db".
cluster() {
    cluster_nodes=$(seq "$1") cluster_resources=$2 cluster_constraints=$3
    shift 3
    {
        echo "<cib validate-with='pacemaker-3.5' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>"
        echo "<configuration><crm_config>$(attributes cluster_property_set options cluster-name=c "$@")</crm_config><nodes>"
        for n in $cluster_nodes; do
            echo "<node id='$n' uname='n$n'>$(attributes utilization "size$n" memory=2)"
            echo "$(attributes instance_attributes "score$n" master-db=100)</node>"
        done
        echo "</nodes><resources>$cluster_resources</resources><constraints>$cluster_constraints</constraints>"
        echo "<rsc_defaults>$(attributes meta_attributes defaults resource-stickiness=100)</rsc_defaults>"
        echo "</configuration><status>"
        for n in $cluster_nodes; do
            echo "<node_state id='$n' uname='n$n' in_ccm='true' crmd='online' join='member' expected='member'/>"
        done
        echo "</status></cib>"
    } >new.xml
    crm_simulate -x new.xml -S -O cib.xml >/dev/null 2>&1
}
