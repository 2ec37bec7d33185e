#!/bin/bash
# watchdog.sh [FAULT]... - checks that a service recovers when the simulation says so, after sbd's watchdog has reset its
# node. Runs on two virtual machines (lib.sh) with diskless SBD and a QDevice. The default fault is hang:
#
#   hang      the kernel of the service's node panics, and does not reboot by itself
#   isolate   that node loses its network
#
# The prediction and the worst case come from a capture of the live cluster, before the fault. The outage must be within
# 25 % or 5 s of the prediction, and may exceed the worst case by at most 10 % or 5 s.
#
# Exits with 77 where it cannot run.
set -euo pipefail
# shellcheck source=tests/vm/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
machines=(n1 n2)
variant=sbd
hardware=(-device i6300esb -global ICH9-LPC.enable_tco=off -action watchdog=reset)

# Both stacks start together, because the first would otherwise fence a node that it has not seen.
configure() { # MACHINE
    configure_sbd "$1" configure_diskless
    [ "$1" != n2 ] || for m in "${machines[@]}"; do on "$m" vm-sbd start_diskless; done
}
caucus() { ip netns exec vms env XDG_STATE_HOME="$work/home" "$CAUCUS" "$@" </dev/null; }

is_ready() {
    all_members && on n1 'crm_resource --resource web --locate | grep -q "on: n2" &&
        corosync-quorumtool -s | grep -q "^Total votes: *3" && crm_resource --wait'
}

capture() {
    rm -f "$work/captured.json"
    caucus capture "$work/cluster.json" --out "$work/captured.json"
    jq -e '[.nodes[].fence_needs] == ["nothing", "nothing"]' "$work/captured.json" >/dev/null ||
        fail "the capture should have fence_needs \"nothing\" for both nodes"
    jq -e 'all(.check.Findings[]; .Severity != "Error")' "$work/captured.json" >/dev/null ||
        fail "the cluster is not healthy before the fault: $(jq -c .check.Findings "$work/captured.json")"
}

# Prints the seconds of the first outage. The run is only a dry run, long after the fault.
predict_outage() { # FAULT
    rm -rf "$work/simulated"
    jq '.coordinators = [{name: "later", start: "1h", policy: {what_if: true}}]' "$work/captured.json" |
        "$CAUCUS" simulate - --fault "$1:node=n2,at=1m" --engine heap --no-charts --out "$work/simulated" >/dev/null ||
        [ $? = 1 ] || return # the dry run fails if n2 is still away
    jq -es 'def seconds: .Timestamp | (.[:19] + "Z" | fromdate) + (.[20:23] | tonumber) / 1000;
        map(select(.Service == "web")) | select(.[1].State == "Down" and .[2].Node == "n1") |
        ((.[2] | seconds) - (.[1] | seconds)) * 10 | round / 10' "$work/simulated/services.ndjson"
}

# The verdict is inconclusive, because no update is pending. A run that updates would only raise the worst case.
find_worst_outage() { # FAULT
    "$CAUCUS" verify "$work/captured.json" --faults 1 --fault-kinds "$1" --require 'down:web<=1d' --jobs 1 \
        --format json >"$work/verify.json" || [ $? = 1 ] || return
    jq -e '.Requirements[0].WorstSeconds' "$work/verify.json"
}

inject_hang() { monitor n2 nmi; }
inject_isolate() { ip -n vms link set tap2 nomaster; }

starts_on_n1() { grep -ac 'web has started' "$work/n1.console" || true; }
await_start_on_n1() { # STARTS: how many there were before
    local limit=$((SECONDS + patience))
    until [ "$(starts_on_n1)" -gt "$1" ]; do
        [ $SECONDS -lt $limit ] || fail "web does not start on n1 within $patience s"
        sleep 0.5
    done
}

# Prints how long after a time the emulated watchdog of n2 first reset it.
seconds_until_reset() { # TIME
    jq -es --argjson since "$1" 'map(select(.event == "WATCHDOG" and .data.action == "reset") |
        .timestamp | .seconds + .microseconds / 1e6 - $since | select(. > 0)) | first' "$work/n2.events"
}

holds() { awk "BEGIN { exit !($1) }"; }

try_fault() { # FAULT
    local predicted worst starts began measured reset
    ip -n vms link set tap2 master br0
    until_true "n2 does not answer" answers n2
    on n2 'sysctl -q kernel.unknown_nmi_panic=1 kernel.panic=0 && vm-sbd start_diskless'
    until_true "web does not run on n2, or a vote is missing" is_ready
    capture
    predicted=$(predict_outage "$1") || fail "$1: the simulation does not recover web on n1"
    worst=$(find_worst_outage "$1") || fail "$1: verify finds no limit to the outage"
    say "$1: predicted $predicted s, worst case $worst s"

    starts=$(starts_on_n1)
    began=$EPOCHREALTIME
    "inject_$1"
    await_start_on_n1 "$starts"
    measured=$(awk "BEGIN { printf \"%.1f\", $EPOCHREALTIME - $began }")
    reset=$(seconds_until_reset "$began") || fail "$1: web runs on n1, but the watchdog has not reset n2"
    say "$1: measured $measured s; the watchdog reset n2 after $(printf %.1f "$reset") s"

    holds "$reset < $measured" || fail "$1: web started on n1 before n2 was reset"
    holds "($measured - $predicted) ^ 2 <= 5 ^ 2 || ($measured - $predicted) ^ 2 <= ($predicted / 4) ^ 2" ||
        fail "$1: the outage is not within 25 % or 5 s of the prediction"
    holds "$measured <= $worst + 5 || $measured <= $worst * 1.1" ||
        fail "$1: the outage exceeds the worst case by more than 10 % and 5 s"
}

[ $# -gt 0 ] || set -- hang
up configure
record_events n2
on n1 vm-sbd add_diskless_resources
for fault in "$@"; do
    try_fault "$fault"
    say "$fault: passed"
done
