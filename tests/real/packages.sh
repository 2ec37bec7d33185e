#!/bin/bash
# Each way of core/manual/INSTALL.md to install Caucus, from the last commit: built in one minimal Debian 12, then
# installed, used and removed in another. The installation from a clone and the Debian package each follow the tutorial's
# first section, which plans and updates a testbed. Prints a transcript of that.
# With Debian packages as arguments, it only installs, uses and removes those.
# Needs root, mmdebstrap, Debian's mirror (or CAUCUS_TESTBED_MIRROR), and 3 GB under $TMPDIR.
# shellcheck disable=SC2016 # the shell inside expands these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
top=$real/../..
[ "$(id -u)" -eq 0 ] || skip "must be root"
hash mmdebstrap git 2>/dev/null || skip "needs mmdebstrap and git"
unshare --mount --pid --fork true || skip "needs namespaces"
git -C "$top" rev-parse HEAD >/dev/null || skip "needs a git checkout"

# inside ROOT FUNCTION: mounts and processes end with it. Both roots see the same /mnt, which keeps the testbed's image.
inside() {
    local script
    script="$(declare -f install_packages use tutorial nothing_left "$2"); cd; $2"
    unshare --mount --pid --fork --kill-child sh -ec '
        mount --bind "$0" "$0" && cd "$0"
        mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys && mount --bind ../shared mnt
        pivot_root . media && umount -l /media && exec "$@"' "$work/$1" \
        env -i HOME=/root XDG_CACHE_HOME=/mnt PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive \
        http_proxy="${http_proxy-}" CAUCUS_TESTBED_MIRROR="$mirror" \
        CMAKE_BUILD_PARALLEL_LEVEL="${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" \
        bash -xeu -o pipefail -c "$script" >"$work/log" 2>&1 </dev/null || fail "$2: $(tail -n 40 "$work/log")"
    say "$2: done after $SECONDS s"
}

# ---- what runs inside ----

install_packages() { apt-get -q -y --no-install-recommends install "$@"; }

use() { # PREFIX
    "$1/bin/caucus" simulate two-sites
    "$1/bin/caucus" forecast "$1/share/caucus/scenarios/shop.json"
    "$1/bin/caucus" plan shop --out /root/demo
    "$1/bin/caucus" campaign check "$1/share/caucus/scenarios/campaigns/demo.json"
    "$1/bin/caucus" scenario schema | cmp - "$1/share/caucus/scenarios/schema/scenario.json"
    "$1/bin/caucus" run local --backend local --force --cau-plugin-name exec \
        --cau-plugin-arguments 'Command=/usr/bin/touch;Argument=/root/updated'
    rm /root/updated
    ls "$1"/share/{man/man1/caucus-run.1.gz,bash-completion/completions/caucus} \
        "$1/lib/systemd/system/caucus-resume.service"
}

tutorial() {
    while read -r line; do
        echo "\$ $line"
        sh -c "$line" 2>&1 </dev/null
    done </mnt/commands | tee /mnt/transcript
    ls tonight/report.html tonight/timeline.svg
    [ -s report.html ]
    grep -q '"UpdateResultCode":[[:space:]]*"Succeeded"' tonight/report.json
}

nothing_left() { [ -z "$(find /usr /etc -path '*caucus*' "$@")" ]; } # [CONDITION OF FIND]...

from_git() {
    install_packages git
    git clone file:///mnt/caucus.git
    sh caucus/tests/install.sh build
    cmake -S caucus -B caucus/build -G Ninja -DCAUCUS_TESTS=OFF -DCAUCUS_WERROR=ON
    cmake --build caucus/build
    cmake --install caucus/build
    mv caucus away
    use /usr/local
    tutorial
    mv away caucus
    xargs -d '\n' rm <caucus/build/install_manifest.txt
    nothing_left ! -type d
}

build_deb() {
    install_packages lintian
    cd caucus
    sh tests/install.sh package
    cmake -B build -DCAUCUS_DEB=ON
    cmake --build build --target package
    lintian --fail-on error,warning build/*.deb
    cp build/*.deb /mnt
}

build_rpm() { # rpm does not know what dpkg has installed, hence --nodeps
    install_packages rpm make
    git -C caucus archive -o ../caucus.tar.gz HEAD
    RPM_BUILD_NCPUS=$CMAKE_BUILD_PARALLEL_LEVEL rpmbuild -tb --nodeps caucus.tar.gz
    cp rpmbuild/RPMS/*/caucus-[0-9]*.rpm /mnt
}

use_deb() {
    local code=0 scenario=/usr/share/caucus/scenarios/cases/nothing-to-do.json
    install_packages /mnt/caucus_*.deb
    use /usr
    cp -r /usr/share/doc/caucus /mnt/manual
    [ -z "$(find /usr/lib -name 'libsimgrid*')" ]
    caucus simulate $scenario
    caucus simulate $scenario --engine simgrid || code=$?
    [ "$code" = 65 ]
    tutorial
    install_packages /mnt/caucus-simgrid_*.deb
    caucus simulate $scenario --engine simgrid
    apt-get -y purge caucus
    nothing_left
}

use_rpm() {
    install_packages rpm
    rpm --install --nodeps /mnt/caucus-*.rpm
    use /usr
    rpm --erase caucus
    nothing_left
}

# ---- the test ----

mirror=${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian}
git clone --quiet --bare --no-local "$top" "$work/shared/caucus.git"
sed -n '/^## 1[.]/q; s/^    \$ sudo //p' "$top/core/manual/TUTORIAL.md" |
    sed 's/^caucus run .*/& --force/' >"$work/shared/commands" # nobody is there to confirm
apt-config dump | sed -nE '/^Acquire::(https?::Proxy|Check-Valid-Until|Check-Date) /p' >"$work/apt.conf"
mmdebstrap --quiet --variant=minbase --aptopt="$work/apt.conf" --dpkgopt=force-unsafe-io --skip=cleanup/apt/lists \
    bookworm "$work/builder" "$mirror" || skip "no minimal Debian can be made from $mirror"
cp -L /etc/resolv.conf /etc/hosts "$work/builder/etc/"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$work/builder/usr/sbin/policy-rc.d" # no package starts a service
cp -a "$work/builder" "$work/user"

if [ $# -gt 0 ]; then
    cp "$@" "$work/shared/"
else
    "$top/tests/copy_toolchain.sh" "$work/builder"
    for step in from_git build_deb build_rpm; do inside builder $step; done
fi
inside user use_deb
python3 -B "$top/tests/manual/pages.py" links --top "$work/shared/manual" || fail "the installed manual has dead links"
python3 -B "$top/tests/manual/pages.py" site --top "$work/shared/manual/html" || fail "the installed site has dead links"
[ $# != 0 ] || inside user use_rpm
cat "$work/shared/transcript"
