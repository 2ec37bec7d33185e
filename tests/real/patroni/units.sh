# shellcheck shell=bash disable=SC2154 # caucus is lib.sh's
# units.sh - what systemd does with Patroni's unit.

expect() { # OUTPUT COMMAND...
    local output
    output=$("${@:2}") || true
    [ "$output" = "$1" ] || fail "${*:2} printed '$output', not '$1'"
}
has_booted_since() { # NODE BOOT-ID
    local id
    id=$(boot_of "$1" 2>/dev/null) && [ "$id" != "$2" ] &&
        [ "$(on "$1" systemctl is-system-running 2>/dev/null)" = running ]
}
reboot_node() { # NODE
    local id
    id=$(boot_of "$1")
    on "$1" systemctl reboot || true # the shutdown may kill it
    until_true 180 "$1 does not come back" has_booted_since "$1" "$id"
}
show_units() { # NODE UNIT...: without the values that differ from start to start
    on "$1" systemctl show -p Id -p ExecStart -p Environment -p EnvironmentFiles -p ActiveState -p UnitFileState \
        -p MainPID -p User "${@:2}" | sed 's/^MainPID=[1-9].*/MainPID=N/; s/ ; start_time=.*//'
}

check_units() { # NODE: a replica that also runs etcd
    local node=$1 drop_in=/etc/systemd/system/patroni.service.d verb
    local patroni='MainPID=N
ExecStart={ path=/usr/bin/patroni ; argv[]=/usr/bin/patroni /etc/patroni/config.yml ; ignore_errors=no
Environment=
EnvironmentFiles=/etc/patroni_env.conf (ignore_errors=yes)
User=postgres
Id=patroni.service
ActiveState=active
UnitFileState=enabled'
    local missing=$'MainPID=0\nEnvironment=\nUser=\nId=missing.service\nActiveState=inactive\nUnitFileState='

    say "systemctl describes the units"
    expect "$patroni"$'\n\n'"$patroni" show_units "$node" patroni.service 'patroni*.service'
    expect "$missing"$'\n\n'"$patroni" show_units "$node" 'patroni*.service' missing.service 'missing*.service'
    expect "DAEMON_ARGS= ETCD_NAME=$node ETCD_DATA_DIR=/var/lib/etcd/default" \
        on "$node" systemctl show -p Environment --value etcd
    expect $'enabled\nenabled' on "$node" systemctl is-enabled patroni etcd
    on "$node" systemctl reload patroni
    on "$node" sh -c 'grep -q patroni "/proc/$(systemctl show -p MainPID --value patroni)/cmdline"'

    say "a condition in a drop-in counts after a daemon-reload, and keeps Patroni stopped across a restart"
    on "$node" sh -c 'mkdir -p $0 && printf "[Unit]\nConditionPathExists=!/var/lib/drained\n" >$0/drain.conf' $drop_in
    on "$node" touch /var/lib/drained
    on "$node" systemctl restart patroni 2>/dev/null
    expect active on "$node" systemctl is-active patroni
    await_streaming
    on "$node" systemctl daemon-reload
    for verb in restart start; do
        on "$node" systemctl $verb patroni
        expect $'inactive\n3' on "$node" sh -c 'systemctl is-active patroni; echo $?'
    done
    expect '' on "$node" pgrep -x postgres
    expect 1 on "$node" sh -c 'systemctl reload patroni 2>/dev/null; echo $?'
    expect '' on "$node" systemctl show -p Id 'patroni*.service' # a pattern does not match inactive units
    reboot_node "$node"
    expect $'inactive\nactive' on "$node" systemctl is-active patroni etcd
    on "$node" sh -c 'rm -r $0 /var/lib/drained && systemctl daemon-reload && systemctl start --no-block patroni' $drop_in
    await_streaming

    say "a restart stops PostgreSQL cleanly, and the boot starts it"
    on "$node" sh -c ': >/var/log/patroni.log'
    reboot_node "$node"
    await_streaming
    on "$node" sh -c '{ cat /var/log/patroni.log; journalctl -b -u patroni; } 2>/dev/null |
        grep -q "was shut down in recovery"' || fail "PostgreSQL was not stopped cleanly"
}
