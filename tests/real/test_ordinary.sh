#!/bin/bash
# test_ordinary.sh - clusters as they are found, where nobody has made them for Caucus. Nodes with the ids 9, 10 and
# 11 (a ring id has hex letters then), without resources, fencing and a cluster name; their services are disabled at
# boot, their packages come from a source of the form file:. All the same a run updates and restarts each. Then
# node1 has no room in /boot, and node2 and node3 have a resync of DRBD between them: node1 is left as it is, and
# nobody is drained before the resync is over.
#
# On Debian 12, in the long form on Debian 11, or on CAUCUS_TESTBED_SUITE.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

set_up_nodes() {
    for node in "${nodes[@]}"; do
        on "$node" systemctl disable corosync pacemaker
        ! on "$node" systemctl --quiet is-enabled corosync pacemaker >/dev/null || fail "$node: the services are still enabled"
        on "$node" sed -i 's/copy:/file:/' /etc/apt/sources.list
    done
}

# What the node's drbdsetup says: a stand-in, since all nodes share one kernel.
resync() { # NODE PEER ITS-DISK ITS-PART PEER-DISK
    on "$1" sh -c "cat >/etc/tb-drbd && printf '#!/bin/sh\ncat /etc/tb-drbd\n' >/usr/sbin/drbdsetup && chmod 755 /usr/sbin/drbdsetup" <<END
data role:Secondary
  disk:$3
  $2 role:Secondary
    replication:$4 peer-disk:$5 done:12.40

END
}
resync_over() { # NODE PEER
    printf 'data role:Secondary\n  disk:UpToDate\n  %s role:Secondary\n    peer-disk:UpToDate\n\n' "$2" |
        on "$1" sh -c 'cat >/etc/tb-drbd'
}
fill_boot() { # NODE: a kernel and an initrd are there, and no room for their like
    on "$1" sh -c 'mkdir -p /boot && mount -t tmpfs -o size=10m tmpfs /boot &&
        head -c 3000000 /dev/zero >/boot/vmlinuz-1 && head -c 5000000 /dev/zero >/boot/initrd.img-1'
}
result_of() { # NAME NODE
    jq -r --arg node "$2" '.ClusterResult.NodeResults[] | select(.Node == $node) |
        [.Status, .Restarts, .ErrorRecordData.FullyQualifiedErrorId] | join(" ")' "$work/$1/run/report.json"
}
nobody_out() { ! cib nodes | grep 'name="standby" value="on"' >/dev/null; }

on_suite() { # NAME
    work=$top/$1
    mkdir "$work"
    bed_up "$real/ordinary.json" --suite "$1" --first-id 9 --bare
    say "$1: $(on node1 pacemakerd --version | head -n 1), $(on node1 corosync -v | head -n 1)"
    remember_packages
    set_up_nodes

    mark
    run_start plain
    run_wait "$pid"
    [ "$code" = 0 ] || { show_run plain; fail "$1: the run ended with $code"; }
    check_report "$work/plain/run/report.json"
    check_installed_once
    check_booted 1
    check_at_rest
    say "$1: ids from 9 on, no resources, services disabled at boot, file: sources: updated"

    forget_updates
    mark
    fill_boot node1
    resync node2 node3 UpToDate SyncSource Inconsistent
    resync node3 node2 Inconsistent SyncTarget UpToDate
    run_start odd
    until_true 120 "nobody waits for the resync" recorded odd '"Status":"WaitingForStorage"'
    sleep 5
    nobody_out || fail "$1: a node was drained while DRBD resynced"
    resync_over node2 node3
    resync_over node3 node2
    run_wait "$pid"
    [ "$code" = 2 ] || { show_run odd; fail "$1: the run with a full /boot ended with $code, not 2"; }
    [ "$(result_of odd node1)" = "Failed 0 CheckFailed" ] || fail "$1: node1, whose /boot is full: $(result_of odd node1)"
    [ "$(on node1 grep -c ' configure ' /var/log/dpkg.log)" = 0 ] || fail "$1: something was installed on node1"
    for node in node2 node3; do
        [ "$(result_of odd $node)" = "Succeeded 1 " ] || fail "$1: $node: $(result_of odd $node)"
    done
    check_at_rest
    bed_down
    say "$1: a full /boot was left alone, a resync was waited for"
}

top=$work
suite=${CAUCUS_TESTBED_SUITE:-bookworm}
[ -z "${CAUCUS_LONG-}" ] || suite=bullseye
on_suite "$suite"
work=$top
say "all well"
