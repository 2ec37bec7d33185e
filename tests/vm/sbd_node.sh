#!/bin/sh
# sbd_node.sh COMMAND - the part of sbd.sh that runs on its virtual machines.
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
