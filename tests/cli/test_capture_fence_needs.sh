#!/bin/sh
# `caucus capture` derives what each node's fencing depends on, and whether nodes are fenced one after the other.
. tests/lib/checks.sh
. tests/cli/capture/cib.sh
cd "$tmp"

capture() { ends 0 capture --cib cib.xml --questions 0 --out c.json "$@"; }
needs() { # VALUE...: those of n1, n2 and so on
    capture
    expect_json c.json --arg expected "$*" '[.nodes[].fence_needs] | join(" ") == $expected'
}
level() { echo "<fencing-level id='level-$1-$2' target='$1' index='$2' devices='$3'/>"; }
topology() { sed -i "s|</configuration>|<fencing-topology>$(echo "$1" | tr -d '\n')</fencing-topology>&|" cib.xml; }
ban() { echo "<rsc_location id='$1-$2' rsc='$1' node='$2' score='-INFINITY'/>"; }
board=$(device board fence_ipmilan) strip=$(device strip fence_apc_snmp)
kdump=$(device kdump fence_kdump pcmk_reboot_action=off)
watchdog="have-watchdog=true stonith-watchdog-timeout=10"

# Without a topology, the best device of a node counts.
cluster 4 "$(device a fence_ilo4 'pcmk_host_list=n1 n2' && device b fence_vmware_rest pcmk_host_map=n2:vm2 &&
    device c fence_aws pcmk_host_list=n3)" ""
needs node_power site_power nothing repair
expect_no_match err -e --fence-needs

# A level needs all its devices, and a node any of its levels. A device that no level lists is not used.
cluster 5 "$board$strip$kdump" ""
topology "$(level n1 1 board && level n1 2 strip && level n2 1 board,strip && level n3 1 kdump && level n3 2 board &&
    level n4 1 kdump)"
needs site_power node_power node_power repair site_power
expect_json c.json '.cluster.fencing.action == null' # fence_kdump switches nothing off

# With a topology, only a level can bring in the watchdog.
# shellcheck disable=SC2086
cluster 3 "$board" "" $watchdog
topology "$(level n1 1 board && level n2 1 board && level n2 2 watchdog)"
needs node_power nothing nothing
expect_json c.json '.cluster.fencing.unknown == "130000ms"' # the watchdog's wait follows the timeouts
# shellcheck disable=SC2086
cluster 2 "$(device watchdog fence_watchdog pcmk_host_list=n1)" "" $watchdog
needs nothing repair

# Another node must be allowed to use the device.
cluster 2 "$(device a fence_ipmilan action=off)" "$(ban a n2)"
needs repair node_power
expect_json c.json '.cluster.fencing.action == "off"'
cluster 2 "$strip" "<rsc_location id='here' rsc='strip' node='n2' score='0'/>" symmetric-cluster=false
needs site_power repair

cluster 2 "$(device a fence_homemade)" ""
needs site_power site_power
expect_wording err fence_homemade
capture --fence-needs node_power
expect_json c.json '[.nodes[].fence_needs] == ["node_power", "node_power"]'
expect_no_match err fence_homemade
expect_refusal 64 'fence-needs' capture --cib cib.xml --fence-needs luck

cluster 2 "$board" "" stonith-enabled=false
capture
expect_json c.json '[.nodes[].fence_needs, .cluster.fencing.serial] == [null, null, null]'

serial() { # EXPECTED DEVICES [OPTION=VALUE]...
    serial_expected=$1 serial_devices=$2
    shift 2
    cluster 2 "$serial_devices" "" "$@"
    capture
    expect_json c.json ".cluster.fencing.serial == $serial_expected"
}
own=$(device a fence_ipmilan pcmk_host_list=n1 && device b fence_ipmilan pcmk_host_list=n2)
serial true "$own" dc-version=2.1.5-a3f44794f94
serial null "$own" dc-version=2.1.5-9.el9_2-a3f44794f94
serial null "$own" dc-version=3.0.0
serial true "$own" dc-version=3.0.0 concurrent-fencing=false
serial true "$strip" concurrent-fencing=true
serial null "$(device strip fence_apc_snmp pcmk_action_limit=-1)" concurrent-fencing=true
finish "capture derives what fencing needs"
