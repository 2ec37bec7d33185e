#!/bin/bash
# test_like_apt_autoremove.sh [FIRST..LAST] - the old kernels that the plug-in apt removes are those that `apt-get autoremove`
# removes with the node's settings, except the ones that Caucus promises to keep. Each seed makes one node.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
export SEEDS=${SEEDS-${1-1..3}}
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
. "$here/judge_box.sh"
each_seed "$here/test_like_apt_autoremove.sh"
mkdir -p "$root/boot"
mount -t tmpfs -o mode=755 tmpfs "$root/boot"

# In each name, N stands for the kernel's number. The numbers include 4 and 41, of which one begins with the other.
pick ubuntu debian proxmox
case $picked in
ubuntu) release=6.8.0-N-generic image=linux-image-$release headers=linux-headers-6.8.0-N ;;
debian) release=6.12.N+deb13-amd64 image=linux-image-$release headers=linux-kbuild-6.12.N+deb13 ;;
proxmox) release=6.8.12-N-pve image=proxmox-kernel-$release-signed headers=proxmox-headers-$release ;;
esac
companions=("zfs-modules-$release" "vendor-driver-$release" "driver-for-N-only")
companion=${companions[seed % 3]}
pick Depends Depends Recommends
relation=$picked
[ $((seed % 3)) != 2 ] || relation=Depends # without the release in its name, only that ties it to a kernel
settings=('' 'APT::Get::Purge "true";' 'APT::NeverAutoRemove { "[-.]5[-+]"; };' 'APT::Get::AutomaticRemove "true";'
    'APT::Protect-Kernels "false";' 'APT::VersionedKernelPackages { "vendor-driver"; };' '')
pick "${settings[@]}"
cp /etc/apt/apt.conf.d/01autoremove "$root/etc/apt/apt.conf.d/"
printf '%s\n' "${settings[seed % 7]}" "$picked" >"$root/etc/apt/apt.conf.d/50node"

kernel() { # NUMBER
    package main "${headers//N/$1}" "$1"
    package main "${companion//N/$1}" "$1" "$relation: ${image//N/$1}"
    package main "${image//N/$1}" "$1"
    mkdir "$tree/boot"
    echo kernel >"$tree/boot/vmlinuz-${release//N/$1}"
    dpkg-deb --root-owner-group -Znone -b "$tree" "$root/srv/main" >/dev/null
}
meta() { package main meta "$1" "Depends: ${image//N/$1}, ${headers//N/$1}, ${companion//N/$1}"; }
numbers=(3 4 5 6 40 41)
for number in "${numbers[@]}"; do kernel "$number"; done
meta 41
package main orphan 1
inside sh -c 'dpkg -i /srv/main/*.deb && apt-mark auto $(dpkg-query -W -f "\${Package} ") && apt-mark manual meta' >/dev/null
pick 3 4 5 6
number=$picked
pick "manual $image" "hold $image" "manual $companion" "manual $headers" "auto $image"
mark=${picked//N/$number}
# shellcheck disable=SC2086 # a verb and a name
inside apt-mark $mark >/dev/null
pick 3 4 5 5
running=${numbers[picked]} fallback=${numbers[picked - 1]}
echo "${release//N/$running}" >"$BOX/osrelease"
mount --bind "$BOX/osrelease" "$root/proc/sys/kernel/osrelease"
echo "seed $seed: $image and $companion ($relation); running $running; $mark; $(xargs <"$root/etc/apt/apt.conf.d/50node")"

list_installed() { inside dpkg-query -W -f '${db:Status-Status} ${Package}\n' | sed -n 's/^installed //p' | sort; }
list_installed >"$BOX/before"
autoremove() {
    inside apt-get -y autoremove >"$BOX/plain" 2>&1
    list_installed | comm -13 - "$BOX/before" >"$BOX/unneeded"
}
on_a_copy autoremove boot var/lib/{apt,dpkg}
for number in "${numbers[@]}"; do
    if [ "$number" != "$running" ] && [ "$number" != "$fallback" ] && grep -qxF "${image//N/$number}" "$BOX/unneeded"; then
        grep -xF -e "${image//N/$number}" -e "${headers//N/$number}" -e "${companion//N/$number}" "$BOX/unneeded"
    fi
done | sort >"$BOX/expected"

withdraw
kernel 42
meta 42
publish
for verb in Scan Stage Install; do
    send $verb 1 '"Select":"all"'
    [ $verb != Scan ] || jq -r 'select(.note == "old-kernels").text | scan("([^ ]+)=")[0]' "$said" | sort >"$BOX/announced"
done
succeeds "the new kernel is installed"
list_installed | comm -13 - "$BOX/before" >"$BOX/found"
same "the $(wc -l <"$BOX/expected") packages that are gone are those of apt-get autoremove" "$BOX/expected" "$BOX/found"
same "the scan has named them" "$BOX/found" "$BOX/announced"
[ "$failed" = 0 ]
