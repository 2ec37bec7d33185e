#!/bin/sh
# test_cases_apt.sh - the cases of all package managers (cases.sh), with apt.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/cases.sh"
[ -x "$CAUCUS_BUILD/bin/caucus-run" ] || cannot "there is no caucus-run"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$here/test_cases_apt.sh"
make_root
manager=apt suffix='' database=/var/lib/dpkg

build() {
    package "main${fix:+-security}" "$1" "$2-1" ${needs:+"Depends: $needs"} \
        ${replaces:+"Conflicts: $replaces"} ${replaces:+"Replaces: $replaces"}
}
publish() {
    index main Debian stable
    index main-security Debian-Security stable-security
}
by_hand() { printf '/srv/main/%s_%s-1_all.deb\n' "$@" | inside xargs dpkg -i >/dev/null; }
is() { has "$1" "$2-1" installed; }
hold() { inside apt-mark hold "$1" >/dev/null; }
dead_source() {
    rm -f "$root/etc/apt/sources.list.d/dead.list"
    [ "$1" = off ] || source_add dead
}

mkdir "$root/srv/main-security"
source_add main
source_add main-security
common_cases
[ "$failed" = 0 ]
