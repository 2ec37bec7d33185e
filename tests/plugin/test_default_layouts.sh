#!/bin/sh
# test_default_layouts.sh - the scan on the default disks of Red Hat (a small /boot with three kernels) and of SLES (btrfs
# with subvolumes and snapshots), and its note about a new minor release.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
manager=dnf
make_rpm_root "$here/test_default_layouts.sh" rhel
unfit() { check "$1" "$result == \"unfit\" and (.[-1].text | test(\"$2\"))"; }

# ---- the release ----

header='Provides: system-release' given test-release
given epel-release
header='Provides: system-release' build test-release 2
build epel-release 2
publish
ask Scan
check "a new release is put into words, but not that of a repository's package" \
    '[.[] | select(.note == "new-release").text | test("from 1 to 2 .test-release")] == [true]'

# ---- Red Hat: dnf removes the oldest kernel before the new one's %posttrans script fills /boot ----

kernel() { # VERSION
    header='Provides: installonlypkg(kernel)' place=usr/lib/modules/$1 \
        posttrans="head -c 4M /dev/zero >/boot/initramfs-$1-1.noarch.img" build kernel "$1"
}
withdraw
mount -o remount,size=11m "$root/boot"
for version in 1 2 3; do kernel $version; done
how=-i by_hand kernel 1 kernel 2
publish
sed -i 's/installonly_limit=.*/installonly_limit=3/' "$root/etc/dnf/dnf.conf"
ask Scan
unfit "a third kernel does not fit" '/boot has'
sed -i 's/installonly_limit=.*/installonly_limit=2/' "$root/etc/dnf/dnf.conf"
ask Scan
offers "unless it takes the place of the first" kernel=3
for version in 1 2; do mv "$root/boot/initramfs-$version-1.noarch.img" "$root/boot/initramfs-$version-1.img"; done
ask Scan
offers "also if the files' names lack the architecture" kernel=3
mount -o remount,size=50% "$root/boot"

# ---- SLES: /usr and /var are subvolumes of one btrfs ----

[ "$failed" = 0 ] || exit 1
manager=zypper
truncate -s 200M "$BOX/disk"
mkdir "$BOX/btrfs"
{ mkfs.btrfs -q -M "$BOX/disk" >/dev/null && mount -o loop "$BOX/disk" "$BOX/btrfs"; } || cannot "no btrfs"
withdraw
for version in 1 2; do
    for name in part1 part2; do place=usr/data/$name bytes=25M build $name $version; done
done
publish
for volume in usr cache snapshots; do btrfs -q subvolume create "$BOX/btrfs/$volume"; done
for dir in "$root"/usr/*/; do # the programs stay where they are
    mkdir "$BOX/btrfs/usr/$(basename "$dir")"
    mount --rbind "$dir" "$BOX/btrfs/usr/$(basename "$dir")"
done
mkdir "$root/.snapshots"
mount --rbind "$BOX/btrfs/usr" "$root/usr"
mount --bind "$BOX/btrfs/snapshots" "$root/.snapshots"
by_hand part1 1 part2 1

leave_free() { # MIB
    rm -f "$BOX/btrfs/filler"
    sync -f "$BOX/btrfs"
    fallocate -l "$(($(df -m --output=avail "$BOX/btrfs" | tail -n 1) - $1))M" "$BOX/btrfs/filler"
    sync -f "$BOX/btrfs"
}
leave_free 65
ask Scan 'Query=part*'
offers "without a snapshot, the old files make room for the new ones" 'part1=2 part2=2'
btrfs -q subvolume snapshot -r "$BOX/btrfs/usr" "$BOX/btrfs/snapshots/1"
ask Scan 'Query=part*'
unfit "with one, they do not" '/usr has .* need 8[23]$'
leave_free 100
ask Scan 'Query=part*'
offers "the new files fit beside them" 'part1=2 part2=2'

withdraw
header='%define _binary_payload w0.gzdio' place=usr/data/part1 bytes=40M build part1 3
publish
ask Scan 'Query=part*'
offers "so does a large package, if it is downloaded elsewhere" 'part1=3'
mount --bind "$BOX/btrfs/cache" "$root/var/cache"
ask Scan 'Query=part*'
unfit "but its download shares the space of another subvolume" '/usr has .* need 11[23]$'
[ "$failed" = 0 ]
