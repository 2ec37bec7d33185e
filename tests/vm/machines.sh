#!/bin/bash
# machines.sh [SHOW]... - whole runs on three real machines (lib.sh): with a kernel, an initrd, a boot loader and
# systemd of their own, as slow as machines under load. The shows are:
#
#   plain     every update is installed, every machine restarts, and the run succeeds
#   storage   two machines mirror a disk by DRBD: no drain while it resyncs, before the run or after a restart
#   ordinary  as plain, by an ordinary user with sudo
#   soft      as plain, by kexec
#   kernel    a new kernel that GRUB cannot load, then one that panics: the old one comes back, and the run stops.
#   good      a new kernel that boots, and stays
#
# Shows that are joined by + share one run, except the last two.
# The default is ordinary+soft+storage kernel good.
# Exit 77 and a sentence where it cannot run.
set -euo pipefail
# shellcheck source=tests/vm/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

cluster=cluster # the name of the cluster file

places() { on n1 crm_mon -1 | awk '/Dummy/ { print $2, $NF }'; }
offer() { for m in "${machines[@]}"; do on "$m" vm-offer >/dev/null; done; }

# run_start NAME [WORD...]: a run in the background; its records are in $work/NAME.records
run_start() {
    local name=$1
    shift
    places >"$work/places"
    rm -rf "${work:?}/$name"
    boots >"$work/boots"
    ip netns exec vms env XDG_STATE_HOME="$work/home" "$CAUCUS" run "$work/$cluster.json" --force --format json \
        --reboot-timeout-minutes 20 --out "$work/$name" "$@" >"$work/$name.records" 2>"$work/$name.talk" </dev/null &
    pid=$!
    started+=("$pid")
}
has_state() { # NAME MACHINE STATE
    kill -0 "$pid" 2>/dev/null || { cat "$work/$1.talk" >&2; fail "$1: the run ended before $2 was $3"; }
    [ -n "$(jq --arg node "$2" --arg state "$3" 'select(.Node == $node and .Status == $state)' "$work/$1.records")" ]
}
in_service() { # NAME
    ! on n1 cibadmin --query | grep -E 'name="(standby|maintenance)" value="(on|true)"' >/dev/null ||
        fail "$1: a machine is still out of service"
    places | diff "$work/places" - || fail "$1: roles are not back where they were"
}
reports() { # NAME JQ-EXPRESSION
    jq -e ".ClusterResult | $2" "$work/$1/report.json" >/dev/null ||
        { jq -c .ClusterResult "$work/$1/report.json" >&2; fail "$1: the report must have $2"; }
}
run_end() { # NAME: it must have updated and restarted every machine
    local name=$1 code=0 machine version
    wait "$pid" || code=$?
    [ $code = 0 ] || { tail -n 30 "$work/$name/trace.txt" "$work/$name.talk" >&2; fail "$name: the run ended with $code"; }
    [ "$(boots | diff "$work/boots" - | grep -c '^>')" = 3 ] || fail "$name: not every machine has restarted"
    for machine in "${machines[@]}"; do
        # shellcheck disable=SC2016 # dpkg's own ${}
        version=$(on "$machine" dpkg-query -W -f '\${Version}' vm-restart)
        [ "$(on "$machine" "ls /srv/updates | grep -c ^vm-restart_")" = "$version" ] ||
            fail "$name: $machine has version $version of vm-restart, not the newest"
    done
    in_service "$name"
    "$CAUCUS" report "$work/$name" --format text >"$work/$name.txt"
    say "$name: $(jq -r '.ClusterResult | "\(.Status) after \(.RunDuration)"' "$work/$name/report.json")"
}

resources() {
    # shellcheck disable=SC2016 # the machine's shell expands it
    on n1 'set -e
        add() { cibadmin --modify --allow-create --scope resources --xml-text "$1"; }
        add "<primitive id=\"fence\" class=\"stonith\" type=\"fence_vm\"><instance_attributes id=\"fence-ia\">
            <nvpair id=\"fence-hosts\" name=\"pcmk_host_list\" value=\"n1 n2 n3\"/></instance_attributes><operations>
            <op id=\"fence-monitor\" name=\"monitor\" interval=\"300s\" timeout=\"60s\"/></operations></primitive>"
        for name in web db mail; do
            add "<primitive id=\"$name\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><operations>
                <op id=\"$name-monitor\" name=\"monitor\" interval=\"60s\" timeout=\"60s\"/></operations></primitive>"
        done
        crm_attribute --name stonith-enabled --update true
        crm_attribute --name stonith-timeout --update 120s
        crm_attribute --type rsc_defaults --name resource-stickiness --update 100'
    until_true "the resources do not run" counts 4 '<resource .* role="Started"'
}

# A show has a function before_SHOW, which may change `options` and `cluster`, and optionally during_SHOW and after_SHOW.
run_shows() { # SHOW[+SHOW]...
    local name=$1 options=() cluster=cluster show
    offer
    for show in ${name//+/ }; do "before_$show"; done
    run_start "$name" --node-order n1,n2,n3 "${options[@]}"
    for show in ${name//+/ }; do call_if_defined "during_$show"; done
    run_end "$name"
    for show in ${name//+/ }; do call_if_defined "after_$show"; done
}
call_if_defined() { if declare -F "$1" >/dev/null; then "$1"; fi; }

before_plain() { :; }

before_ordinary() {
    for m in "${machines[@]}"; do
        on "$m" "id caucus >/dev/null 2>&1 || useradd --create-home --password '*' caucus
            install -D -m 644 /root/.ssh/authorized_keys /home/caucus/.ssh/authorized_keys
            touch /var/lib/systemd/linger/caucus
            echo $(base64 -w 0 "$vm/../../real-backend/dist/sudoers") | base64 -d >/etc/sudoers.d/caucus"
    done
    sed s/root@/caucus@/g "$work/cluster.json" >"$work/ordinary.json"
    cluster=ordinary
    until_true "caucus does not reach the cluster as an ordinary user" knows # a first login can take over 30 s
}

before_soft() { options+=(--attempt-soft-reboot); }
after_soft() {
    # The kind is unknown if the shutdown cuts off the machine's reply.
    reports "$name" '[.NodeResults[].NodeRebootResult.BootType] - ["Unknown"] | unique == ["SoftReboot"]'
    for m in "${machines[@]}"; do # 13 is kexec's number in the boot protocol
        [ "$(on "$m" cat /proc/sys/kernel/bootloader_type)" = $((13 * 16)) ] || fail "soft: $m went through GRUB"
    done
}

offer_kernel() { # COMMAND: which may damage it
    on n1 "echo 'cd /srv/kernel; cp * /boot; $1; update-grub' >/etc/vm-install-does"
    offer
}
kernel() {
    local old part
    old=$(on n1 uname -r)
    for part in vmlinuz initrd; do
        offer_kernel "echo damaged >/boot/\$(echo $part*)"
        run_start $part --node-order n1,n2,n3
        ! wait "$pid" || fail "$part: the run succeeded"
        reports $part '.Status == "Failed" and .ErrorRecordData.FullyQualifiedErrorId == "KernelFailed"'
        [ "$(on n1 uname -r)" = "$old" ] || fail "$part: n1 does not run its old kernel"
        [ "$(boots | diff "$work/boots" - | grep -c '^>')" = 1 ] || fail "$part: the run went on after n1"
        in_service $part
        say "kernel: damaged $part: the old kernel is back, and the run has stopped"
    done
    grep -q 'Kernel panic' "$work/n1.console" || fail "kernel: there was no panic"
}
good() {
    local old
    old=$(on n1 uname -r)
    offer_kernel true
    run_start kernel --exclude n2,n3
    wait "$pid" || fail "kernel: the run with a good kernel failed"
    [ "$(on n1 uname -r)" != "$old" ] || fail "kernel: n1 runs its old kernel"
    [[ $(on n1 cat /proc/cmdline) == *panic=* ]] || fail "kernel: the current boot of n1 was no trial"
    on n1 '! grep caucus /boot/grub/grubenv' || fail "kernel: the trial is not over"
    say "kernel: a good one stays"
}

# Is a resync under way, by DRBD's own word? An answer of one side is enough: the other one may be restarting.
resyncs() {
    { on n1 drbdadm cstate data || true; on n2 drbdadm cstate data || true; } 2>/dev/null | grep -q -E 'Sync(Source|Target)'
}
connected() { [ "$(on n1 drbdadm cstate data)" = Connected ]; }
in_sync() { [ "$(on n1 drbdadm dstate data)" = UpToDate/UpToDate ]; }

# A mirror between n1 and n2; whoever is left alone writes to it, so that there is something to resync afterwards.
# That takes twenty minutes, unless the test speeds it up.
mirror() {
    for m in n1 n2; do
        # shellcheck disable=SC2016 # the machine's shell expands it
        on "$m" 'set -e
            cat >/etc/drbd.d/data.res <<END
resource data {
    device /dev/drbd0;
    disk /dev/vdb;
    meta-disk internal;
    disk { c-plan-ahead 0; resync-rate 40K; }
    on n1 { address 10.77.0.11:7789; }
    on n2 { address 10.77.0.12:7789; }
}
END
            cat >/usr/sbin/vm-write <<END
#!/bin/sh
while sleep 5; do
    [ "\$(drbdadm cstate data)" != WFConnection ] || {
        drbdadm primary data && dd if=/dev/urandom of=/dev/drbd0 bs=1M count=48 oflag=direct; drbdadm secondary data
        while [ "\$(drbdadm cstate data)" = WFConnection ]; do sleep 1; done
    }
done
END
            printf "[Service]\nExecStart=/bin/sh /usr/sbin/vm-write\n[Install]\nWantedBy=multi-user.target\n" >/etc/systemd/system/vm-write.service
            drbdadm create-md --force data
            systemctl unmask drbd
            systemctl enable drbd
            systemctl start --no-block drbd' >"$work/drbd.log" 2>&1 ||
            { cat "$work/drbd.log" >&2; fail "storage: $m has no DRBD"; }
    done
    until_true "storage: the two do not find each other" connected
    in_sync || on n1 drbdadm new-current-uuid --clear-bitmap data/0
    until_true "storage: the mirror is not whole" in_sync
}

suspended() { awk '$3 == "->" && $4 == "Suspend" { print $2 }' "$work/$name/trace.txt" | uniq | xargs; }
# Each machine meets a resync: n1 one from before the run, n2 and n3 the one after the last restart.
before_storage() {
    connected 2>/dev/null || mirror
    for m in n1 n2; do on $m systemctl --quiet enable --now vm-write; done
    on n2 drbdadm invalidate data
}
during_storage() {
    local machine drained=()
    for machine in "${machines[@]}"; do
        until_true "storage: $machine does not wait" has_state "$name" "$machine" WaitingForStorage
        sleep 20
        until_true "storage: $machine waits, but there is no resync" resyncs
        [ "$(suspended)" = "${drained[*]}" ] || fail "storage: $machine was drained while DRBD resynced"
        say "storage: $machine waits for the resync"
        for m in n1 n2; do on $m drbdadm disk-options --resync-rate=50M data; done
        until_true "storage: the resync does not end" in_sync
        for m in n1 n2; do on $m drbdadm adjust data; done
        drained+=("$machine")
    done
}
after_storage() { # or each later restart would cost a slow resync
    for m in n1 n2; do on $m systemctl --quiet disable --now vm-write; done
}

[ $# -gt 0 ] || set -- ordinary+soft+storage kernel good
up true
resources
until_true "caucus does not reach the cluster" knows # the first time it copies its helper
say "caucus reaches them"
for shows; do
    case $shows in
    kernel | good) "$shows" ;;
    *) run_shows "$shows" ;;
    esac
done
say "all well"
