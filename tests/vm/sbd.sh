#!/bin/bash
# sbd.sh [CASE]... - runs on two virtual machines (lib.sh) with two_node, real sbd, an emulated watchdog and a shared
# disk. Runs all cases unless some are named:
#
#   update    an update of Corosync resets no node, and the units that depend on the stack run again
#   unstopped the same with --stop-cluster-stack Never, where the package's scripts stop them
#   restart   they also run again after a restart, although they are not enabled
#   lost      the peer has lost the disk: `check` fails, and a run stops nothing
#   hung      the peer's disk stops answering during an installation: the node is not restarted
#   control   without Caucus, stopping the stack does reset a peer that has lost the disk. This one must be last
#
# Exits with 77 where it cannot run.
set -euo pipefail
# shellcheck source=tests/vm/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
machines=(n1 n2)
variant=sbd
# shellcheck disable=SC2054 # qemu's own commas
hardware=(-device i6300esb -global ICH9-LPC.enable_tco=off -action watchdog=reset
    -drive "file=$work/shared,format=raw,if=none,id=shared,cache=unsafe"
    -device virtio-blk-pci,drive=shared,serial=sbd,share-rw=on,addr=0x10)

configure() { configure_sbd "$1" configure; }
caucus() { # COMMAND [ARGUMENT]...: its output goes to $work/out and $work/log
    ip netns exec vms env XDG_STATE_HOME="$work/home" "$CAUCUS" "$1" "$work/cluster.json" "${@:2}" \
        >"$work/out" 2>"$work/log" </dev/null
}
run() {
    rm -rf "$work/run"
    caucus run --force --progress --no-forecast --reboot-timeout-minutes 20 --out "$work/run" "$@"
}
run_command() { # SHELL-COMMAND [ARGUMENT]...: an update of n1 that needs a restart
    run --nodes n1 --cau-plugin-name exec \
        --cau-plugin-arguments "Command=/bin/sh;Argument=-c;Argument=$1 && exit 194" "${@:2}"
}
fail_with_log() {
    cat "$work/log" "$work/out" >&2
    fail "$case: $*"
}
expect_logged() { grep -q "$1" "$work/log" "$work/out" || fail_with_log "the output lacks '$1'"; }
expect_booted() { # MACHINES: exactly these, since the case began
    [ "$(boots | grep -vxF "$boots_before" | cut -d ' ' -f 1 | xargs)" = "$1" ] ||
        fail_with_log "the machines that have booted should be '$1'"
}
expect_healthy() {
    for m in "${machines[@]}"; do on "$m" vm-sbd is_healthy || fail_with_log "$m lacks a unit or its watchdog"; done
    [ "$(for m in "${machines[@]}"; do on "$m" systemctl is-active managed || true; done | grep -cx active)" = 1 ] ||
        fail_with_log "Pacemaker's unit should run exactly once"
}
daemons() { for m in "${machines[@]}"; do on "$m" systemctl show --property=InvocationID sbd corosync pacemaker; done; }

update_corosync() { # MACHINES [ARGUMENT]...
    local suffix=$EPOCHSECONDS
    for m in $1; do on "$m" vm-sbd offer corosync "$suffix"; done
    run --nodes "${1// /,}" --cau-plugin-arguments NeedRestart=false "${@:2}" || fail_with_log "the run failed"
    for m in $1; do
        [[ $(on "$m" dpkg-query -W corosync) == *+$suffix ]] || fail_with_log "$m has the old Corosync"
    done
    expect_healthy
    sleep 100 # an abandoned watchdog would expire
    expect_booted ''
}

update() {
    update_corosync 'n1 n2'
    ! daemons | grep . | grep -xF "$daemons_before" || fail_with_log "a daemon was not restarted"
}

unstopped() { update_corosync n1 --stop-cluster-stack Never; }

restart() {
    run_command true || fail_with_log "the run failed"
    expect_booted n1
    expect_healthy
}

lost() {
    on n2 vm-sbd detach_disk
    ! caucus check --format json || fail_with_log "check passed"
    jq -e 'any(.Findings[]; .Rule == "sbd-disks" and .Node == "n2")' "$work/out" >/dev/null ||
        fail_with_log "check does not find the lost disk"
    ! run_command true --stop-cluster-stack Always || fail_with_log "the run succeeded"
    expect_logged 'n2.*SBD'
    ! grep -s -e '-> Suspend' "$work/run/trace.txt" || fail_with_log "a node was drained"
    [ "$(daemons)" = "$daemons_before" ] || fail_with_log "a daemon was stopped"
    on n2 vm-sbd attach_disk
}

hung() {
    on n1 'rm -f /run/installing /run/proceed && mkfifo /run/proceed'
    run_command 'touch /run/installing && cat /run/proceed' --quorum-wait-minutes 1 --recover-limit 2m &
    started+=($!)
    until_true "n1 does not install" on n1 test -e /run/installing
    monitor n2 'block_set_io_throttle shared 1 0 0 0 0 0'
    on n2 dd if=/dev/disk/by-id/virtio-sbd of=/dev/null count=1 bs=4k iflag=direct '>/dev/null 2>&1 &' # spends the budget
    on n1 'echo >/run/proceed'
    ! wait "${started[-1]}" || fail_with_log "the run succeeded"
    monitor n2 'block_set_io_throttle shared 0 0 0 0 0 0'
    expect_logged 'n2.*timed out'
    grep -q SbdDiskLost "$work/run/report.json" || fail_with_log "the report lacks SbdDiskLost"
    [ "$(daemons)" = "$daemons_before" ] || fail_with_log "a daemon was stopped"
}

kernel_starts() { grep -ac 'Linux version' "$work/n2.console"; }
was_reset() { [ "$(kernel_starts)" -gt "$1" ]; }
control() {
    local starts
    starts=$(kernel_starts)
    on n2 vm-sbd detach_disk
    on n1 systemctl stop pacemaker corosync
    until_true "n2 is not reset" was_reset "$starts"
}

[ $# -gt 0 ] || set -- update unstopped restart lost hung control
mkdir -p "$work"
truncate -s 8M "$work/shared"
up configure
on n1 'vm-sbd set_options && vm-sbd add_resources'
until_true "the resources do not run" counts 2 '<resource .* role="Started"'
for m in "${machines[@]}"; do until_true "$m lacks a unit or its watchdog" on "$m" vm-sbd is_healthy; done
until_true "caucus does not reach the cluster" knows
for case in "$@"; do
    boots_before=$(boots)
    daemons_before=$(daemons)
    "$case"
    say "$case: passed"
done
