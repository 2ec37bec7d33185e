#!/bin/bash
# systemd.sh - inhibitors, scheduled restarts and a daemon that fails at boot, under a real systemd and logind.
# systemd is the init of a container, which has the machine's /usr read-only, only the units below, and no right to
# restart anything. Two small units stand in for Corosync and Pacemaker. Exits with 77 where it cannot run.
set -eu
export PATH=$PATH:/usr/sbin
. tests/lib/checks.sh
cgroups=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)
if [ "$(id -u)" != 0 ] || [ -z "$cgroups" ] || [ ! -x /usr/lib/systemd/systemd-logind ] || [ ! -L /bin ] ||
    ! command -v dbus-daemon >/dev/null; then
    echo "skipped: this test needs root, cgroup2, a merged /usr, systemd and dbus" && exit 77
fi
root=$tmp/root units=$tmp/root/etc/units
cgroup=$cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)/caucus-test-$$
container=''

unit() { # NAME LINE...
    printf '%s\n' '[Unit]' DefaultDependencies=no "${@:2}" >"$units/$1"
}

make_root() {
    mkdir -p "$root"/{usr,proc,sys,dev,run,tmp,var/lib/caucus,opt/bin,root} "$units"
    cp -P /bin /sbin /lib* "$root/"
    ln -s ../run "$root/var/run"
    cp -L /etc/{os-release,ld.so.cache} "$root/etc/"
    cp -a /etc/alternatives "$root/etc/"
    grep -E '^(root|messagebus):' /etc/passwd >"$root/etc/passwd"
    grep -E '^(root|messagebus):' /etc/group >"$root/etc/group"
    tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
    unit default.target 'Wants=dbus.service systemd-logind.service pacemaker.service'
    unit dbus.socket '[Socket]' ListenStream=/run/dbus/system_bus_socket
    unit dbus.service Requires=dbus.socket After=dbus.socket '[Service]' \
        'ExecStart=/usr/bin/dbus-daemon --system --address=systemd: --nofork --nopidfile --systemd-activation'
    unit systemd-logind.service After=dbus.service '[Service]' Type=notify ExecStart=/usr/lib/systemd/systemd-logind
    unit reboot.target
    # The first start fails, and only when the test says so. Until then the boot lasts.
    unit corosync.service '[Service]' TimeoutStartSec=infinity 'ExecStart=/bin/sleep infinity' \
        'ExecStartPre=/bin/sh -c "[ ! -e /tmp/late ] || exit 0; until [ -e /tmp/late ]; do sleep 0.2; done; exit 1"'
    unit pacemaker.service Requires=corosync.service After=corosync.service '[Service]' 'ExecStart=/bin/sleep infinity'
}

boot() {
    mkdir "$cgroup"
    # shellcheck disable=SC2016 # the inner shells expand these
    sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$cgroup" \
        unshare --mount --uts --ipc --net --cgroup --pid --fork --kill-child sh -ec '
            mount --bind "$0" "$0" && cd "$0"
            mount --bind -o ro /usr usr
            mount --bind -o ro "$1" opt/bin
            mount -t proc proc proc && mount --bind -o ro proc/sys proc/sys
            mount -t sysfs -o ro sysfs sys && mount -t cgroup2 cgroup2 sys/fs/cgroup
            mount -t tmpfs tmpfs run && mount -t tmpfs tmpfs dev
            cp -a /dev/null /dev/zero /dev/random /dev/urandom dev/ && ln -s ../tmp/console dev/console && : >tmp/console
            pivot_root . root && umount -l /root
            exec env -i container=caucus SYSTEMD_UNIT_PATH=/etc/units SYSTEMD_GENERATOR_PATH=/none \
                setpriv --bounding-set -sys_boot,-sys_time,-sys_module /usr/lib/systemd/systemd' \
        "$root" "$(dirname "$CAUCUS")" </dev/null >"$tmp/boot.log" 2>&1 &
    container=$!
    await is_booted
}

# shellcheck disable=SC2317 # called by the trap
clean_up() {
    [ -z "$container" ] || kill -KILL "$container" 2>/dev/null || :
    wait 2>/dev/null
    for _ in $(seq 100); do
        [ -d "$cgroup" ] || break
        find "$cgroup" -depth -type d -delete 2>/dev/null || sleep 0.2
    done
    rm -rf "$tmp"
}

is_booted() {
    init=$(pgrep -x -P "$container" systemd) && has_state systemd-logind active
}
inside() { nsenter --target "$init" --all env -i PATH=/opt/bin:/usr/sbin:/usr/bin HOME=/root "$@"; }
has_state() { [ "$(inside systemctl is-active "$1" 2>/dev/null)" = "$2" ]; }
is_listed() { inside systemd-inhibit --list | grep -q "$1"; }

await() { # COMMAND...
    for _ in $(seq 600); do
        ! "$@" || return 0
        sleep 0.2
    done
    fail "waited in vain for $*: $(cat "$tmp"/*.log "$root/tmp/console")"
    exit 1
}

hold() { # UNIT WHO WHAT MODE
    inside systemd-run --quiet --unit "$1" -p DefaultDependencies=no \
        systemd-inhibit --who "$2" --what "$3" --mode "$4" --why 'no shutdown please, we block' sleep infinity
    await is_listed "$2"
}

findings() { # COUNT PATTERN: of the rule restart
    inside caucus check local --backend local --format json >"$tmp/check" || :
    want "check must have $1 findings with '$2': $(cat "$tmp/check")" jq -e --argjson count "$1" --arg pattern "$2" \
        '[.Findings[] | select(.Rule == "restart").Message] | length == $count and all(test($pattern))' "$tmp/check"
}

trap clean_up EXIT
make_root
boot

echo "a daemon that fails during the boot after a restart of ours is started again, and so is its dependent"
printf '%s\n' earlier-boot "$(($(date +%s) + 600))000" '' 'corosync pacemaker' >"$root/var/lib/caucus/start-again"
{ echo '{"n":1,"verb":"Watch"}' && await test -e "$root/tmp/late"; } | inside caucus-node session >"$tmp/helper.log" &
await grep -q '"initializing"' "$tmp/helper.log"
: >"$root/tmp/late"
await has_state pacemaker active

echo "check finds a scheduled restart and a blocking lock, but no other locks"
hold player 'media player' sleep block
hold modem modem shutdown delay
findings 0 ''
inside shutdown --no-wall -r +600
findings 1 'scheduled a reboot for'
inside shutdown --no-wall -c
hold backup 'nightly backup' sleep:shutdown block
findings 1 '^nightly backup inhibits'

echo "a run waits for the backup"
inside caucus run local --backend local --force --progress --no-forecast --out /tmp/run --cau-plugin-name exec \
    --cau-plugin-arguments 'Id=update;Command=/usr/bin/touch;Argument=/tmp/updated' >"$tmp/run.log" 2>&1 &
run=$!
await grep -qs Inhibited "$root/tmp/run/records.ndjson"
want "nothing may be installed yet" [ ! -e "$root/tmp/updated" ]
inside systemctl stop backup
want "the run must succeed" wait "$run"
want "the update must be installed" [ -e "$root/tmp/updated" ]
expect_match "$tmp/run.log" 'inhibited by nightly backup'

finish "systemd and logind behave as the helper expects"
