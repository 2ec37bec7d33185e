#!/bin/sh
# test_full_boot.sh - the plug-in apt rescues a /boot that old kernels have filled, or says why it cannot.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
make_deb_root "$here/test_full_boot.sh"
mkdir -p "$root/boot"
mount -t tmpfs -o size=64m,mode=755 tmpfs "$root/boot"
packages=''

write_initrd() { echo "head -c 3M /dev/zero >/boot/new || { rm /boot/new; exit 1; }; mv /boot/new /boot/initrd.img-$1"; }
kernel() { # NUMBER
    withdraw
    postinst=$(write_initrd "6.1.0-$1-amd64") postrm="rm -f /boot/initrd.img-6.1.0-$1-amd64" \
        package main "linux-image-6.1.0-$1-amd64" "$1"
    mkdir "$tree/boot"
    head -c 2M /dev/zero >"$tree/boot/vmlinuz-6.1.0-$1-amd64"
    dpkg-deb --root-owner-group -Znone -b "$tree" "$root/srv/main" >/dev/null
    package main linux-image-amd64 "$1" "Depends: linux-image-6.1.0-$1-amd64"
    publish
}
apt_get_kernel() { inside sh -c 'apt-get -qq update && apt-get -qq -y install linux-image-amd64' >/dev/null 2>&1; }
boot() { echo "6.1.0-$1-amd64" >"$BOX/osrelease"; }
accumulate() { # NUMBER...
    mount -o remount,size=64m "$root/boot"
    for number; do kernel "$number" && apt_get_kernel && boot "$number"; done
}
leave_free() { mount -o remount,size=$(($(du -sm "$root/boot" | cut -f1) + $1))m "$root/boot"; }
kernels_are() { holds "$1" [ "$(find "$root/boot" -name 'initrd.img-*' | cut -d- -f3 | sort -n | xargs)" = "$2" ]; }
room_findings() { # OPTION...
    inside /srv/bin/caucus check local --backend local --format json --cau-plugin-name apt "$@" |
        jq '[.Findings[] | select(.Rule == "room" and (.Message | contains("/boot has")))]' >"$said"
}
boot 1
mount --bind "$BOX/osrelease" "$root/proc/sys/kernel/osrelease"
prepare_runs

accumulate 1 2 3 4
leave_free 3
room_findings
check "check counts the kernels that a run would remove" '.[0] == []'
room_findings --cau-plugin-arguments RemoveOldKernels=false
check "unless the run may remove none" '.[0] | length == 1'

# ---- no space for the initrd ----

kernel 5
apt_get_kernel || true
holds "apt-get leaves a kernel half-configured" has linux-image-6.1.0-5-amd64 5 half-configured
send Scan 1 '"RemoveOldKernels":"false"'
refuses "the scan names the argument that prevents the rescue" '/boot has .*RemoveOldKernels'
inside sh -c 'apt-mark hold linux-image-6.1.0-1-amd64 && apt-mark manual linux-image-6.1.0-2-amd64' >/dev/null
forward Scan 1
refuses "or why each kernel stays" '/boot has .*-1-amd64 on hold.*-2-amd64 is kept by apt.*-3-amd64 is the fallback.*-4-amd64 is running'
inside sh -c 'apt-mark unhold linux-image-6.1.0-1-amd64 && apt-mark auto linux-image-6.1.0-2-amd64' >/dev/null
while_failing apt-get '*autoremove*' forward Scan 1
refuses "or that apt has failed" '/boot has .*no kernel can be removed: .*autoremove'
upgrade 1
succeeds "the kernel is repaired"
kernels_are "after the unneeded ones are gone" '3 4 5'

# ---- no space for the kernel itself ----

accumulate 6
leave_free 1
kernel 7
apt_get_kernel || true
holds "apt-get leaves a broken dependency" has linux-image-amd64 7 unpacked
upgrade 2
succeeds "the missing kernel is installed"
kernels_are "in place of the unneeded ones" '5 6 7'

# ---- no space to rebuild an initrd ----

accumulate 8
postinst=': update-initramfs' given udev
postinst=": update-initramfs; $(write_initrd 6.1.0-8-amd64)" build udev 2
publish
forward Scan 3
check "without a new kernel, nothing is removed while there is space" 'all(.[]; .note != "old-kernels")'
leave_free 0
upgrade 3
succeeds "an update that rebuilds the initrd is installed on a full /boot"
kernels_are "after the unneeded kernels are gone" '7 8'
[ "$failed" = 0 ]
