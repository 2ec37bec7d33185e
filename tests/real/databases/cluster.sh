# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with databases.sh
# cluster.sh - the testbed of databases.sh, its resources and its network faults.
address=10.77.0.101
password=kept-out-of-reports
monitor=11s install_time=5s

cluster_up() { # COUNT: that many members, which need updates, and one more node for the client
    jq --argjson n "$1" --arg install "$install_time" '.nodes = $n + 1 | .cluster.detection = "30s" | .updates[0].install = $install |
        .updates[].nodes = [range($n) | "node\(. + 1)"]' \
        "$real/postgres.json" >"$work/scenario.json"
    bed_up "$work/scenario.json" --suite bookworm
    members=("${nodes[@]:0:$1}")
    outside cibadmin --replace --scope constraints --xml-text '<constraints/>'
    outside cibadmin --delete --xml-text '<primitive id="ip"/>'
    outside cibadmin --delete --xml-text '<clone id="everywhere"/>'
    outside crm_attribute --type rsc_defaults --name resource-stickiness --update 10
    # With this token, Corosync's links are up about 9 s after a boot. The testbed's own value lets a node become a DC
    # without quorum before then, which stops a crashed primary. Under PAF that stop fails, and the node fences itself.
    outside crm_attribute --name dc-deadtime --update 30s
}
outside() { on "${nodes[-1]}" "$@"; } # COMMAND...: on the client's node
ip_of() { echo "10.77.0.1${1#node}"; }

pairs() { # NAME=VALUE...
    local pair
    for pair; do echo "<nvpair id='db-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
}
configure() { outside cibadmin --modify --allow-create --scope configuration --xml-pipe; }

add_clone() { # AGENT "META=VALUE..." PARAMETER=VALUE...
    local meta op operations="<op id='op-monitor' name='monitor' interval='$monitor' timeout='120s'/>"
    read -ra meta <<<"$2"
    [[ $2 != *promotable* ]] || operations+="<op id='op-primary' name='monitor' role='Promoted' interval='10s' timeout='60s'/>"
    for op in start stop promote demote notify; do operations+="<op id='op-$op' name='$op' interval='0' timeout='600s'/>"; done
    configure <<END
<configuration><resources><clone id="db-clone">
  <meta_attributes id="db-meta">$(pairs "clone-max=${#members[@]}" "${meta[@]}")</meta_attributes>
  <primitive id="db" class="ocf" provider="heartbeat" type="$1">
    <instance_attributes id="db-parameters">$(pairs "${@:3}")</instance_attributes><operations>$operations</operations>
  </primitive>
</clone></resources><constraints>
  <rsc_location id="not-on-client" rsc="db-clone" node="${nodes[-1]}" score="-INFINITY" resource-discovery="never"/>
</constraints></configuration>
END
}
add_address() { # KIND: of the order between the promotion and the address
    configure <<END
<configuration><resources><primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
  <instance_attributes id="address-parameters">$(pairs ip=$address cidr_netmask=24)</instance_attributes>
</primitive></resources><constraints>
  <rsc_colocation id="with-primary" rsc="address" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
  <rsc_order id="after-promotion" first="db-clone" first-action="promote" then="address" then-action="start" kind="$1"/>
</constraints></configuration>
END
}

# The faults affect only what the other members send to NODE on the database's ports. A restart ends them.
impair() { # throttle|block NODE
    local peer port side
    for peer in "${members[@]}"; do
        [ "$peer" != "$2" ] || continue
        {
            echo "tc qdisc add dev eth0 root handle 1: htb"
            echo "tc class add dev eth0 parent 1: classid 1:1 htb rate 2mbit quantum 1514"
            for port in "${ports[@]}"; do
                for side in sport dport; do
                    echo "tc filter add dev eth0 parent 1: protocol ip u32 match ip dst $(ip_of "$2") match ip $side $port 0xffff classid 1:1"
                    [ "$1" != block ] || echo "ip rule add priority 7 to $(ip_of "$2") ipproto 6 $side $port blackhole"
                done
            done
        } | on "$peer" sh -e
    done
}
repair() {
    local node
    for node in "${members[@]}"; do
        on "$node" sh -c 'tc qdisc del dev eth0 root; while ip rule del priority 7; do :; done' 2>/dev/null || true
    done
}
