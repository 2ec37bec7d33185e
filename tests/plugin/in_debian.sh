#!/bin/bash
# in_debian.sh SUITE [SCRIPT...] - runs the plug-ins' tests with the apt, dpkg, ucf, rpm, dnf and zypper of another Debian
# release, such as trixie or sid. SCRIPT is a file of this folder; the default is every test_*.sh.
# With CAUCUS_ROOTS=DIRECTORY, the root is kept as DIRECTORY/SUITE, and later calls reuse it.
# Needs root, mmdebstrap, Debian's mirror (or CAUCUS_TESTBED_MIRROR), and 1 GB under $TMPDIR.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../real/lib.sh"
[ $# -gt 0 ] || fail "usage: $0 SUITE [SCRIPT...]"
[ "$(id -u)" -eq 0 ] || skip "must be root"
hash mmdebstrap 2>/dev/null || skip "needs mmdebstrap"
unshare --mount --pid --fork true || skip "needs namespaces"
suite=$1
shift
[ $# -gt 0 ] || set -- "$here"/test_*.sh
top=$(realpath "$here/../..")
build=$(realpath "${caucus%/bin/*}")
root=$(realpath -m "${CAUCUS_ROOTS:-$work}/$suite")

# The root gets its name only when it is complete.
make_root() {
    local mirror=${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian}
    apt-config dump | sed -nE '/^Acquire::(https?::Proxy|Check-Valid-Until|Check-Date) /p' >"$work/apt.conf"
    mmdebstrap --quiet --variant=minbase --aptopt="$work/apt.conf" --dpkgopt=force-unsafe-io \
        --include=btrfs-progs,createrepo-c,dnf,gcc,grub-common,jq,libc6-dev,mount,pacemaker-cli-utils \
        --include=perl,procps,python3,rpm,ucf,xz-utils,zypper \
        "$suite" "$work/new" "$mirror" || skip "no Debian $suite can be made from $mirror"
    mkdir -p "${root%/*}"
    mv "$work/new" "$root"
}

# The programs were built for this machine, so they get those of its libraries that the root lacks.
copy_libraries() {
    local library
    for library in $(ldd "$build"/bin/caucus{,-run,-sim,-report} | awk '$2 == "=>" { print $3 }' | sort -u); do
        compgen -G "$root/usr/lib/*/${library##*/}" >/dev/null || cp -uL "$library" "$root/usr/local/lib/"
    done
    chroot "$root" /sbin/ldconfig
}

# Runs a command in the root, where the sources and the build are read-only. Its mounts and processes end with it.
inside() {
    # shellcheck disable=SC2016 # the shell inside expands these
    unshare --mount --pid --fork --kill-child sh -ec '
        mount --bind "$0" "$0" && cd "$0"
        mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys
        mkdir -p caucus/source caucus/build
        mount --bind -o ro "$1" caucus/source && mount --bind -o ro "$2" caucus/build
        shift 2
        pivot_root . media && umount -l /media && cd /caucus/source && exec "$@"' "$root" "$top" "$build" \
        env -i HOME=/root PATH=/usr/sbin:/usr/bin COLUMNS=2000 CAUCUS=/caucus/build/bin/caucus CAUCUS_BUILD=/caucus/build "$@"
}

[ -d "$root" ] || make_root
copy_libraries
inside dpkg-query -W apt dpkg ucf rpm dnf zypper | xargs echo "$suite:"
failures=()
for script in "${@##*/}"; do
    begun=$SECONDS status=0
    inside "tests/plugin/$script" >"$work/log" 2>&1 </dev/null || status=$?
    say "$script: exit code $status after $((SECONDS - begun)) s"
    [ $status != 0 ] || continue
    grep -v '^ok ' "$work/log" || true
    # As in skips.txt, only the test that needs btrfs in the kernel may be skipped.
    [ "$script $status" = "test_default_layouts.sh 77" ] || failures+=("$script")
done
[ ${#failures[@]} = 0 ] || fail "these tests have failed in $suite: ${failures[*]}"
