# shellcheck shell=bash
# lib.sh - three machines n1, n2 and n3 under qemu, on a bridge in a network namespace of their own (vms,
# 10.77.0.0/24); read by bash with `set -euo pipefail`. Everything they need is in $work, and ends with this shell;
# or, where CAUCUS_MACHINES names a folder, in that one: then they stay, and the next test finds them there. Their
# end is `tests/vm/down.sh FOLDER`. Before `up`, a test may change `machines`, `variant` and `hardware`.
vm=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
export CAUCUS=${CAUCUS:-${CAUCUS_BUILD:-$vm/../../build}/bin/caucus}
export LC_ALL=C
me=$(basename "$0" .sh)
work=${CAUCUS_MACHINES:-$(mktemp -d "${TMPDIR:-/tmp}/caucus-$me.XXXXXX")}
machines=(n1 n2 n3)
variant=''   # of the image
hardware=()  # further arguments for qemu
patience=900 # seconds for anything: without KVM a machine is twenty times slower
started=()

say() { printf '%s: %s s: %s\n' "$me" "$SECONDS" "$*"; }
fail() {
    echo "$me: $*" >&2
    exit 1
}
skip() {
    echo "skipped: $*"
    exit 77
}
print_evidence() { # before the folder is removed
    local trace
    for trace in "$work"/*/trace.txt; do
        echo "--- $trace"
        grep -sv 'Observe\|LockWrite' "$trace" | tail -n 30
    done
    echo "--- fencing and boots"
    grep -sa 'reboot n\|Command line:\|Kernel panic' "$work/power.log" "$work"/n?.console
}
finish() {
    local code=$? pid
    trap - EXIT
    for pid in "${started[@]}"; do kill "$pid" 2>/dev/null || true; done
    [ "$code" = 0 ] || [ "$code" = 77 ] || print_evidence >&2 || true
    [ -n "${CAUCUS_MACHINES-}" ] || "$vm/down.sh" "$work"
    exit "$code"
}
trap finish EXIT
trap 'exit 130' INT TERM

[ "$(id -u)" = 0 ] || skip "machines need root"
for tool in qemu-system-x86_64 mmdebstrap debugfs jq; do
    command -v $tool >/dev/null || skip "$tool is missing"
done
"$CAUCUS" --version >/dev/null 2>&1 || skip "no program caucus: $CAUCUS"

until_true() { # WHAT COMMAND...
    local limit=$((SECONDS + patience)) what=$1
    shift
    until "$@"; do
        [ $SECONDS -lt $limit ] || fail "$what: not within $patience s"
        sleep 2
    done
}

# ---- the machines ----

# The image of image.sh, made again when that has changed.
image() {
    local folder=${XDG_CACHE_HOME:-$HOME/.cache}/caucus key
    key=$(cat "$vm"/{image,offer,fence_vm,first_start}.sh | sha256sum | cut -c 1-12)
    image=${CAUCUS_VM_IMAGE:-$folder/machine${variant:+-$variant}-$key.disk}
    [ ! -e "$image" ] || return 0
    say "making the machines' disk, which is done once"
    mkdir -p "$folder"
    "$vm/image.sh" "$image" "$variant" >"$work/image.log" 2>&1 ||
        { tail -n 20 "$work/image.log" >&2; fail "no disk for the machines"; }
}

network() {
    ip netns add vms 2>/dev/null || skip "the network namespace vms is there already, or may not be made"
    : >"$work/network"
    ip -n vms link set lo up
    ip -n vms link add br0 type bridge
    ip -n vms address add 10.77.0.1/24 dev br0
    ip -n vms link set br0 up
}

machine_on() { # NUMBER
    local name=n$1 disk=$work/n$1.disk
    cp --sparse=always --reflink=auto "$image" "$disk"
    truncate -s 64M "$work/$name.data"
    echo "$name" >"$work/hostname"
    printf '[Match]\nName=eth0\n[Network]\nAddress=10.77.0.1%d/24\nLinkLocalAddressing=no\n' "$1" >"$work/eth0.network"
    printf '%032x\n' $((0x77000000 + $1)) >"$work/machine-id"
    printf '%s\n' "lcd $work" 'cd /etc' 'write hostname hostname' 'rm machine-id' 'write machine-id machine-id' \
        'cd systemd/network' 'write eth0.network eth0.network' 'cd /root/.ssh' 'rm authorized_keys' \
        'write key.pub authorized_keys' >"$work/commands"
    debugfs -w -f "$work/commands" "$disk?offset=1048576" >/dev/null 2>&1
    ip -n vms tuntap add "tap$1" mode tap
    ip -n vms link set "tap$1" master br0 up
    # With a larger tb-size, translated code survives from earlier boots, and GRUB stalls when it overwrites that memory.
    ip netns exec vms qemu-system-x86_64 -name "$name" -machine q35 -accel tcg,tb-size=256 -cpu Nehalem -smp 1 -m 768 \
        -nodefaults -display none -daemonize -pidfile "$work/$name.pid" \
        -monitor "unix:$work/$name.monitor,server=on,wait=off" -serial "file:$work/$name.console" -device virtio-rng-pci \
        -drive "file=$disk,format=raw,if=virtio,cache=unsafe" \
        -drive "file=$work/$name.data,format=raw,if=virtio,cache=unsafe" \
        -netdev "tap,id=net,ifname=tap$1,script=no,downscript=no" \
        -device "virtio-net-pci,netdev=net,mac=52:54:00:77:00:0$1" "${hardware[@]}"
}

# One connection serves many commands: to make one takes a slow machine ten seconds.
on() { # MACHINE COMMAND...: words as a shell there takes them
    local name=$1
    shift
    ip netns exec vms ssh -n -F "$work/ssh_config" -o ControlMaster=auto -o "ControlPath=$work/%h" -o ControlPersist=yes \
        "root@10.77.0.1${name#n}" "$@"
}
monitor() { # MACHINE ORDER: of its emulator
    perl -MIO::Socket::UNIX -e 'my $m = IO::Socket::UNIX->new(Peer => $ARGV[0]) or exit 1;
        print $m "$ARGV[1]\n"; $m->flush; select undef, undef, undef, 0.3' "$work/$1.monitor" "$2"
}
answers() { on "$1" true 2>/dev/null; }
counts() { # NUMBER PATTERN: so many lines of the cluster's state fit
    [ "$(on n1 crm_mon -1 --output-as=xml 2>/dev/null | grep -c "$2")" = "$1" ]
}
all_members() { counts ${#machines[@]} '<node .* online="true".* pending="false" unclean="false"'; }
knows() { ip netns exec vms "$CAUCUS" status "$work/${cluster:-cluster}.json" >"$work/status" 2>&1; }
boots() { for m in "${machines[@]}"; do echo "$m $(on "$m" cat /proc/sys/kernel/random/boot_id)"; done; }

configure_sbd() { # MACHINE COMMAND: installs sbd_node.sh as vm-sbd, and runs one of its commands
    on "$1" "echo $(base64 -w 0 "$vm/sbd_node.sh") | base64 -d >/usr/sbin/vm-sbd && chmod +x /usr/sbin/vm-sbd &&
        vm-sbd $2"
}

up() { # COMMAND: runs for each new machine, with its name, before they must be a cluster
    if [ -e "$work/network" ]; then # they are there already; one that stood still has an old clock
        for m in "${machines[@]}"; do on "$m" date --set "@$(date +%s)" >/dev/null; done
        return
    fi
    mkdir -p "$work"
    image
    network
    [ -f "$work/key" ] || ssh-keygen -q -t ed25519 -N '' -C vm -f "$work/key"
    cat >"$work/ssh_config" <<END
Host *
    IdentityFile $work/key
    IdentitiesOnly yes
    UserKnownHostsFile $work/known_hosts
    StrictHostKeyChecking accept-new
    LogLevel ERROR
    KexAlgorithms curve25519-sha256
    ConnectTimeout 60
    ServerAliveInterval 5
    ServerAliveCountMax 12
END
    jq -n '$ARGS.positional | map({(.): "root@10.77.0.1\(.[1:])"}) | add | {caucus_cluster: 1, contacts: [.[]], nodes: .,
        ssh: ["-F", "ssh_config", "-o", "ConnectTimeout=60", "-o", "ServerAliveCountMax=15"]}' \
        --args "${machines[@]}" >"$work/cluster.json"
    (cd "$work" && exec ip netns exec vms "$vm/power.pl" </dev/null >/dev/null 2>&1) &
    echo $! >"$work/power.pid"
    for m in "${machines[@]}"; do machine_on "${m#n}"; done
    for m in "${machines[@]}"; do until_true "$m does not answer" answers "$m"; done
    for m in "${machines[@]}"; do "$1" "$m"; done
    until_true "the machines are no cluster" all_members
    say "${#machines[@]} machines are a cluster"
}
