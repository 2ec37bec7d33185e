# shellcheck shell=sh
# Read instead of paper.sh: a paper cluster with the clone `web`, in which each node has a real apt and dpkg of its own.
# All share an archive that has only the newest version of a package. Each node starts with version 1 of app and tls.
. tests/cli/paper.sh
for tool in apt-get dpkg-deb; do
    command -v $tool >/dev/null || { echo "$tool is missing" && exit 77; }
done
for directory in /var/log /var/cache /boot /srv; do # in this test's mount namespace
    mount -t tmpfs -o mode=755 tmpfs $directory || { echo "$directory cannot be replaced here" && exit 77; }
done
mkdir /var/cache/apt /var/log/apt "$paper/archive" "$tmp/bin"
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/" # without pictures, which only take time
CAUCUS=$tmp/bin/caucus

# release NAME VERSION [broken [CLUSTERS]]: web cannot start on a node that has a broken version of app. CLUSTERS is a
# pattern for those of paper_rings.sh. With $keeps_old, the other versions stay in the archive.
# The package that $restarting names asks for a restart when it is updated. Its script fails while PAPER/fails lists
# NAME=VERSION. With $cve, it has a changelog that names this number; call separate_docs first.
release() {
    rm -rf "$tmp/tree"
    [ -n "${keeps_old:-}" ] || rm -f "$paper/archive/$1"_*.deb
    mkdir -p "$tmp/tree/DEBIAN"
    printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
        'Description: a test' >"$tmp/tree/DEBIAN/control"
    {
        echo '#!/bin/sh'
        echo "echo \"\$(uname -n):$1=$2\" >>$paper/updated"
        echo "! grep -qsx $1=$2 $paper/fails || exit 1"
        echo "paper=$paper; [ ! -e /etc/apt/paper ] || read -r paper </etc/apt/paper"
        [ "$1" != app ] || echo "sed -i \"/@\$(uname -n)=/d\" \$paper/broken"
        # shellcheck disable=SC2016 # for dpkg's shell
        [ "$1" != "${restarting:-}" ] || echo '[ -z "$2" ] || touch /run/reboot-required'
        [ $# = 2 ] || echo "case \${paper##*/} in ${4:-*}) echo \"--op-fail=web_start_0@\$(uname -n)=1\" >>\$paper/broken ;; esac"
    } >"$tmp/tree/DEBIAN/postinst"
    if [ -n "${cve:-}" ]; then
        mkdir -p "$tmp/tree/usr/share/doc/$1"
        earlier=$(cat "$tmp/changelog-$1" 2>/dev/null || :)
        printf '%s (%s) stable; urgency=high\n\n  * Fix %s.\n\n%s\n' "$1" "$2" "$cve" "$earlier" |
            tee "$tmp/changelog-$1" | gzip >"$tmp/tree/usr/share/doc/$1/changelog.gz"
    fi
    chmod 755 "$tmp/tree/DEBIAN" "$tmp/tree/DEBIAN/postinst"
    dpkg-deb --root-owner-group -Znone -b "$tmp/tree" "$paper/archive" >/dev/null
    for deb in "$paper"/archive/*.deb; do
        dpkg-deb --field "$deb"
        printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "${deb##*/}" "$(stat -c %s "$deb")" "$(sha256sum <"$deb")"
    done >"$paper/archive/Packages"
}

# cluster_with_apt COUNT [RESOURCES [CONSTRAINTS]]. PAPER/NODE/enter runs a command with that node's directories.
cluster_with_apt() {
    cluster "$1" "${2:-$(clone web)}" "${3:-}"
    release app 1
    release tls 1
    while read -r node; do
        root=$paper/$node/apt
        mkdir -p "$root/dpkg/info" "$root/dpkg/updates" "$root/lib/lists/partial" "$root/cache/archives/partial" \
            "$root/etc/apt.conf.d" "$root/etc/preferences.d" "$root/etc/sources.list.d"
        mkdir -p "$paper/$node/run" "$paper/$node/var/lib/dpkg"
        ln -s "$root/dpkg/info" "$paper/$node/var/lib/dpkg/" # Caucus reads there which packages need a restart
        cat /proc/sys/kernel/random/uuid >"$paper/$node/boot_id"
        : >"$root/dpkg/status"
        echo "deb [trusted=yes] copy:$paper/archive ./" >"$root/etc/sources.list"
        echo 'APT::Sandbox::User "root";' >"$root/etc/apt.conf.d/paper"
        cat >"$paper/$node/enter" <<END
#!/bin/sh
exec unshare --mount sh -c 'mount --bind $root/dpkg /var/lib/dpkg && mount --bind $root/lib /var/lib/apt &&
    mount --bind $root/cache /var/cache/apt && mount --bind $root/etc /etc/apt &&
    mount --bind $paper/$node/run /run && mount --bind $paper/$node/boot_id /proc/sys/kernel/random/boot_id &&
    exec "\$@"' - "\$@"
END
        chmod 755 "$paper/$node/enter"
        "$paper/$node/enter" sh -c 'apt-get -qq update && apt-get -qq -y install app tls' </dev/null >"$tmp/apt" 2>&1 ||
            { cat "$tmp/apt" && exit 1; }
    done <"$paper/nodes"
}

# separate_docs: gives each node its own /usr/share/doc.
separate_docs() {
    while read -r node; do
        mkdir "$paper/$node/doc"
        sed -i "s|^    exec |    mount --bind $paper/$node/doc /usr/share/doc \&\& exec |" "$paper/$node/enter"
    done <"$paper/nodes"
}

# night CODE [OPTION]...: a run with the nodes in their order. PAPER/updated lists what it has installed.
# $apt_arguments may have further arguments of the plug-in.
night() {
    night_code=$1
    shift
    : >"$paper/updated"
    ends "$night_code" run root@n1 --force --no-forecast --node-order "$(paste -sd, "$paper/nodes")" \
        --cau-plugin-name apt --cau-plugin-arguments "NeedRestart=false${apt_arguments:+;$apt_arguments}" "$@"
}

# versions_are NAME VERSIONS: of that package, node by node.
versions_are() {
    versions=$(xargs -I NODE dpkg-query --admindir="$paper/NODE/apt/dpkg" -W "$1" <"$paper/nodes" | cut -f2 | xargs)
    want "$1 must be $2, is $versions: $(cat "$tmp/out" "$tmp/err")" [ "$versions" = "$2" ]
}
