#!/bin/sh
# sbd_node.sh COMMAND - the part of sbd.sh and watchdog.sh that runs on their virtual machines.
set -eu
disk=/dev/disk/by-id/virtio-sbd
[ -d /srv/originals ] || { echo "sbd_node.sh: only for the machines of sbd.sh; sbd could reset this one" >&2; exit 1; }

add_unit() { # NAME DEPENDENCY UNIT
    printf '[Unit]\n%s=%s\nAfter=%s\n[Service]\nExecStart=/bin/sleep infinity\n' "$2" "$3" "$3" \
        >"/etc/systemd/system/$1.service"
}

write_corosync_conf() { # TOKEN-TIMEOUT QUORUM-OPTIONS
    cat >/etc/corosync/corosync.conf <<END
totem {
    version: 2
    cluster_name: vms
    transport: udpu
    token: $1
}
quorum {
    provider: corosync_votequorum
    $2
}
nodelist {
$(for i in 1 2; do printf 'node {\nname: n%d\nnodeid: %d\nring0_addr: 10.77.0.1%d\n}\n' $i $i $i; done)
}
END
}

# The timeouts allow for emulation on a busy host.
configure() {
    write_corosync_conf 30000 'two_node: 1'
    printf 'SBD_DEVICE="%s"\nSBD_WATCHDOG_TIMEOUT=90\n' $disk >>/etc/default/sbd
    [ "$(uname -n)" != n1 ] || sbd -d $disk -1 90 -4 180 create >/dev/null
    add_unit site-required Requires pacemaker.service
    add_unit 'site\x2dbound' BindsTo site-required.service
    add_unit site-part PartOf corosync.service
    add_unit site-idle Requires pacemaker.service
    add_unit managed Requires corosync.service
    systemctl --quiet enable sbd corosync pacemaker
    systemctl start --no-block pacemaker 'site\x2dbound' site-part
}

# The service announces its start on the console. As a systemd unit, it would take half a minute to start here.
add_web_agent() {
    install -D /dev/stdin /usr/lib/ocf/resource.d/site/web <<'END'
#!/bin/sh
case $1 in
start) : >/run/web && echo web has started >/dev/ttyS0 ;;
stop) rm -f /run/web ;;
monitor) [ -e /run/web ] || exit 7 ;;
meta-data) echo '<resource-agent name="web"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
*) exit 3 ;;
esac
END
}

# Only n2 ever fails, so the QDevice's server can run on n1, which saves a third machine. The stack does not start
# at boot, so a node that was reset stays away until it counts as fenced, however fast it boots.
configure_diskless() {
    write_corosync_conf 20000 'device {
        model: net
        votes: 1
        timeout: 20000
        net {
            host: 10.77.0.11
            algorithm: ffsplit
            tls: off
        }
    }'
    echo SBD_WATCHDOG_TIMEOUT=45 >>/etc/default/sbd
    add_web_agent
    systemctl --quiet enable sbd
    if [ "$(uname -n)" = n1 ]; then
        echo 'COROSYNC_QNETD_OPTIONS="-s off"' >>/etc/default/corosync-qnetd
        systemctl start corosync-qnetd
    fi
}

start_diskless() { systemctl start --no-block corosync-qdevice pacemaker; }

add_diskless_resources() {
    cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
        <crm_config><cluster_property_set id='fencing'>
            <nvpair id='fencing-timeout' name='stonith-timeout' value='300s'/>
            <nvpair id='fencing-watchdog' name='stonith-watchdog-timeout' value='90s'/>
        </cluster_property_set></crm_config>
        <resources><primitive id='web' class='ocf' provider='site' type='web'/></resources>
        <constraints><rsc_location id='web-on-n2' rsc='web' node='n2' score='100'/></constraints></configuration>"
}

add_resources() {
    cibadmin --replace --scope resources --xml-text "<resources>
        <primitive id='fence' class='stonith' type='external/sbd'><instance_attributes id='fence-options'>
            <nvpair id='fence-disk' name='sbd_device' value='$disk'/></instance_attributes></primitive>
        <primitive id='managed' class='systemd' type='managed'/></resources>"
}

set_options() {
    crm_attribute --name stonith-timeout --update 300s
    crm_attribute --type op_defaults --name timeout --update 300s
    crm_attribute --type rsc_defaults --name resource-stickiness --update 100
}

# Offers Debian's own package again, with its real maintainer scripts, under a higher version.
offer() { # PACKAGE SUFFIX
    cd /srv/updates
    dpkg-deb --raw-extract /srv/originals/"$1"_*.deb pack
    sed -i "/^Version:/s/\$/+$2/" pack/DEBIAN/control
    dpkg-deb -Znone --build pack "$1.deb" >/dev/null
    rm -r pack
    apt-ftparchive packages . >Packages
    apt-ftparchive -o APT::FTPArchive::Release::Suite=stable release . >Release.new
    mv Release.new Release
}

detach_disk() {
    basename "$(realpath "/sys/block/$(basename "$(realpath $disk)")/device")" >/run/sbd-disk
    cat /run/sbd-disk >/sys/bus/virtio/drivers/virtio_blk/unbind
    udevadm settle
}

attach_disk() {
    cat /run/sbd-disk >/sys/bus/virtio/drivers/virtio_blk/bind
    udevadm settle
}

# sbd feeds the watchdog, and exactly the units that `configure` started are active.
is_healthy() {
    [ "$(cat /sys/class/watchdog/watchdog0/identity /sys/class/watchdog/watchdog0/state | xargs)" = \
        'i6300ESB timer active' ] &&
        [ "$(systemctl is-active sbd corosync pacemaker site-required 'site\x2dbound' site-part |
            sort -u)" = active ] && ! systemctl --quiet is-active site-idle
}

"$@"
