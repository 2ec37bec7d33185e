# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with apt_box.sh and cases.sh
# deb_box.sh - gives cases.sh what it needs for apt, in the throw-away root of apt_box.sh.

manager=apt suffix='' database=/var/lib/dpkg

make_deb_root() { # SCRIPT
    [ -x "$CAUCUS_BUILD/bin/caucus-run" ] || cannot "there is no caucus-run"
    [ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$1"
    make_root
    mkdir "$root/srv/main-security"
    source_add main
    source_add main-security
}

build() {
    package "main${fix:+-security}" "$1" "$2-1" ${needs:+"Depends: $needs"} ${header:+"$header"} ${source:+"Source: $source"} \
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
