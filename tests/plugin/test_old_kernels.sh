#!/bin/sh
# test_old_kernels.sh - apt removes old kernels to make way for a new one, but none that the node may need.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
make_deb_root "$here/test_old_kernels.sh"
mkdir -p "$root/boot"
mount -t tmpfs -o size=18m,mode=755 tmpfs "$root/boot" # four kernels of 4 MiB

# Publishes a kernel in Ubuntu's layout, or for an odd ABI in that of Debian 14, where linux-binary-RELEASE has the image.
# Its script writes the large files.
kernel() { # ABI
    release=6.8.0-$1-generic
    withdraw
    package main "linux-headers-6.8.0-$1" "$1"
    binary='' image=boot/vmlinuz-$release
    [ $(($1 % 2)) = 0 ] || binary=linux-binary-$release image=usr/lib/modules/$release/vmlinuz
    postinst="head -c 1M /dev/zero >/boot/vmlinuz-$release; head -c 3M /dev/zero >/boot/initrd.img-$release" \
        postrm="rm /boot/*-$release" package main "linux-image-$release" "$1" ${binary:+"Depends: $binary"}
    [ -z "$binary" ] || package main "$binary" "$1"
    install -D -m 644 /dev/null "$tree/$image"
    dpkg-deb --root-owner-group -Znone -b "$tree" "$root/srv/main" >/dev/null
    package main linux-generic "$1" "Depends: linux-image-$release, linux-headers-6.8.0-$1"
    publish
}
boot() { echo "6.8.0-$1-generic" >"$BOX/osrelease"; }
kernels_are() { # WHAT ABIS
    found=$(find "$root/boot" -name 'vmlinuz-*' | cut -d- -f3 | sort -n | xargs)
    holds "$1" [ "$found" = "$2" ]
}
removes() { # WHAT ABIS: by the last scan
    check "$1" "[.[] | select(.note == \"old-kernels\").text | scan(\"image-6.8.0-([0-9]+)\")[0] | tonumber] | sort == [$2]"
}
scan() { send Scan '' "${1-\"Select\":\"all\"}"; }

boot 9
mount --bind "$BOX/osrelease" "$root/proc/sys/kernel/osrelease"
kernel 9
inside sh -c 'apt-get -qq update && apt-get -qq -y install linux-generic' >/dev/null 2>&1
for month in $(seq 10 21); do
    kernel "$month"
    upgrade "$month"
    succeeds "kernel $month is installed"
    boot "$month"
done
notes "the installation names what it has removed" uninstalled 'headers-6.8.0-18=18.*image-6.8.0-18-generic=18'
kernels_are "the running kernel and the one before it have stayed" '19 20 21'
forward Scan 21
notes "a later scan of the run repeats that" uninstalled 'image-6.8.0-18-generic'
backward Scan 21
refuses "a rollback does not remove the running kernel" 'image-6.8.0-21-generic 21 is the running'
boot 20
rollback 21
succeeds "the last run is rolled back"
kernels_are "which removes its kernel" '19 20'

# ---- what must stay ----

mount -o remount,size=64m "$root/boot"
rm -r "$root/var/lib/caucus/undo"
for month in 22 23 24 25 26 27; do
    kernel $month
    if [ $month = 24 ]; then
        send Scan 24 '"RemoveOldKernels":"false"' && forward Stage 24 && forward Install 24
    else
        inside sh -c 'apt-get -qq update && apt-get -qq -y install linux-generic' >/dev/null 2>&1
    fi
done
kernels_are "RemoveOldKernels=false removes none" '19 20 22 23 24 25 26 27'
inside apt-mark hold linux-image-6.8.0-26-generic >/dev/null # whether apt protects it depends on its version
boot 27
scan
removes "nothing is removed without a new kernel" ''
kernel 28
scan
removes "the kernel that the rollback of run 24 needs stays" 19,20,22,24,25
rm -r "$root/var/lib/caucus/undo"
boot 23
scan
removes "so do the running one and the one before it" 19,20,24,25
inside apt-mark hold linux-headers-6.8.0-19 >/dev/null
inside apt-mark manual linux-image-6.8.0-20-generic >/dev/null
scan '"Exclude":"linux-image-6.8.0-24*"'
removes "and those that are held, wanted or excluded" 25
mkdir "$root/boot/grub"
printf 'menuentry old {\n\tlinux /vmlinuz-6.8.0-25-generic\n}\n' >"$root/boot/grub/grub.cfg"
scan
removes "and the one that boots next" 24
rm -r "$root/boot/grub"
packages='"approved":["only planned removals","remove here linux-image-6.8.0-24-generic=24","remove here linux-headers-6.8.0-24=24",
    "remove there linux-binary-6.8.0-25-generic=25",
    "remove there linux-image-6.8.0-25-generic=25","remove there linux-headers-6.8.0-25=25"]'
packages=$(echo "$packages" | tr -d '\n')
scan
removes "a plan limits the choice for each node" 24
unset packages

forward Scan 28
removes "the scan of a run chooses" 24,25
forward Stage 28
inside apt-mark hold linux-image-6.8.0-24-generic >/dev/null
inside apt-mark auto linux-image-6.8.0-20-generic >/dev/null
forward Install 28
kernels_are "its installation removes only those of them that are still unneeded" '19 20 22 23 24 26 27 28'
[ "$failed" = 0 ]
