#!/bin/sh
# test_apt_room.sh - a node whose file systems are too full for the updates is not fit, and says which
# of them, before anything is touched. In a throw-away root (apt_box.sh), each file system a tmpfs.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
[ -x "$CAUCUS_BUILD/bin/caucus-node" ] || cannot "there is no caucus-node"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$here/test_apt_room.sh"
make_root

unfit() { # WHAT DIRECTORY FREE-MIB NEEDED-MIB
    check "$1" "$result == \"unfit\" and $ids == [] and (.[-1].text | test(\"apt: $2 .* $3 MiB.* $4([^0-9]|$)\"))"
}
fits() { # WHAT ID
    check "$1" "$result == \"ok\" and $ids == [\"$2\"]"
}

kernel=linux-image-6.1.0-9-test
renews="if false; then update-initramfs -u; fi"
package main $kernel 1.0
package main tb-app 1.0
postinst=$renews package main tb-udev 1.0
place=opt/tb-vendor package main tb-vendor 1.0
mkdir -p "$root/boot" "$root/opt"
mount -t tmpfs tmpfs "$root/opt"
index main Debian stable
source_add main
inside apt-get -qq update
inside apt-get -qq -y install $kernel tb-app tb-udev tb-vendor >/dev/null 2>&1
package main $kernel 2.0 "Installed-Size: 1000"
package main tb-app 2.0 "Installed-Size: 1000"
package main tb-udev 2.0
place=opt/tb-vendor package main tb-vendor 2.0 "Installed-Size: 51200"
index main Debian stable

# ---- /boot: another kernel and its initrd, as large as those that are there ----

mount -t tmpfs -o size=24m tmpfs "$root/boot"
truncate -s 1M "$root/boot/initrd.img-5.10"
head -c 4M /dev/zero >"$root/boot/vmlinuz-6.1"
head -c 6M /dev/zero >"$root/boot/initrd.img-6.1"
head -c 3M /dev/zero >"$root/boot/left-over"
apt Scan "Query=linux-*"
unfit "a kernel does not fit into /boot" /boot 11 12
apt Scan --skip-checks "Query=linux-*"
fits "unless that is not to be checked" $kernel=2.0
apt Scan Query=tb-app
fits "other updates do not need /boot" tb-app=2.0
apt Scan Query=tb-udev
fits "one that has the initrd made anew needs room for that" tb-udev=2.0
head -c 4M /dev/zero >>"$root/boot/left-over"
apt Scan Query=tb-udev
unfit "which may be too little" /boot 7 8
rm "$root/boot/left-over"
apt Scan "Query=linux-*"
fits "and with room it fits" $kernel=2.0
umount "$root/boot"

# ---- where the files of a package lie ----

mount -t tmpfs -o remount,size=40m tmpfs "$root/opt"
apt Scan Query=tb-vendor
unfit "a package that lies elsewhere than in /usr" /opt 39 100
apt Scan Query=tb-app
fits "concerns nobody else" tb-app=2.0
mount -t tmpfs -o remount,size=120m tmpfs "$root/opt"
apt Scan Query=tb-vendor
fits "with room for the new version beside the old one it fits" tb-vendor=2.0

exit "$failed"
