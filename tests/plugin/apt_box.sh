# shellcheck shell=sh disable=SC2034 # its readers use what it sets
# apt_box.sh - read by the tests of the plug-in apt: a throw-away root with a package database of its
# own, and a repository of packages built on the spot.
#
# The root is this machine's, under an overlay that only this process sees; dpkg's and apt's folders
# in it are new and empty. So dpkg, apt and their scripts are real, and nothing of the machine is
# touched. Needs root, or a user who may make namespaces; exit 77 says why when neither works.

cannot() {
    echo "cannot run here: $*"
    exit 77
}

# Runs this script once more in namespaces of its own: a tree of processes that ends as a whole.
enter_namespaces() { # SCRIPT
    for tool in unshare mount chroot dpkg-deb apt-get jq; do
        command -v $tool >/dev/null || cannot "$tool is missing"
    done
    flags=-mpf
    [ "$(id -u)" = 0 ] || flags=-Urmpf
    unshare $flags true 2>/dev/null || cannot "no namespaces for user $(id -un)"
    export CAUCUS_BOX=1
    exec unshare $flags --kill-child "$1"
}

BOX=/mnt # any folder that is there: what is mounted on it nobody else sees

make_root() {
    mount -t tmpfs -o mode=755 tmpfs "$BOX" || cannot "no tmpfs"
    mkdir "$BOX/up" "$BOX/work" "$BOX/root"
    mount -t overlay -o "lowerdir=/,upperdir=$BOX/up,workdir=$BOX/work" overlay "$BOX/root" 2>/dev/null ||
        cannot "no overlay over the root file system"
    root=$BOX/root
    [ -x "$root/usr/bin/dpkg" ] || cannot "/usr is a file system of its own"
    for dir in run tmp srv etc/apt etc/profile.d var/lib/dpkg var/lib/apt var/cache/apt var/log; do
        mkdir -p "$root/$dir"
        mount -t tmpfs -o mode=755 tmpfs "$root/$dir"
    done
    : >"$root/tmp/environment" # this machine's proxy is not the box's
    [ ! -e "$root/etc/environment" ] || mount --bind "$root/tmp/environment" "$root/etc/environment"
    mount --rbind /dev "$root/dev"
    mount -t proc proc "$root/proc" || cannot "no proc"
    mkdir -p "$root/etc/apt/apt.conf.d" "$root/etc/apt/preferences.d" \
        "$root/etc/apt/sources.list.d" "$root/etc/apt/trusted.gpg.d" "$root/var/lib/apt/lists/partial" \
        "$root/var/cache/apt/archives/partial" "$root/var/log/apt" "$root/var/lib/dpkg/info" \
        "$root/var/lib/dpkg/updates" "$root/var/lib/dpkg/triggers"
    : >"$root/var/lib/dpkg/status"
    echo 'APT::Sandbox::User "root";' >"$root/etc/apt/apt.conf.d/box"
    cp "$CAUCUS_BUILD/bin/caucus-node" "$root/srv/caucus-node"
}

inside() {
    chroot "$root" env -i PATH=/srv:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C "$@"
}

# ---- packages ----

# preinst, postinst, postrm, conffile, changelog and place (of its file, for /usr/share/NAME) are variables
package() { # REPOSITORY NAME VERSION [CONTROL-LINE]...
    repository=$root/srv/$1 name=$2 version=$3
    shift 3
    tree=$root/tmp/tree
    rm -rf "$tree"
    mkdir -p "$tree/DEBIAN" "$tree/${place-usr/share/$name}" "$repository"
    chmod 755 "$tree" "$tree/DEBIAN"
    echo "$version" >"$tree/${place-usr/share/$name}/version"
    {
        printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: Test <test@example.invalid>\n' \
            "$name" "$version"
        [ $# = 0 ] || printf '%s\n' "$@"
        printf 'Description: test package %s\n' "$name"
    } >"$tree/DEBIAN/control"
    if [ -n "${preinst-}" ]; then
        printf '#!/bin/sh\n%s\n' "$preinst" >"$tree/DEBIAN/preinst"
        chmod 755 "$tree/DEBIAN/preinst"
    fi
    if [ -n "${postinst-}" ]; then
        printf '#!/bin/sh\nset -e\n[ "$1" = configure ] || exit 0\n%s\n' "$postinst" \
            >"$tree/DEBIAN/postinst"
        chmod 755 "$tree/DEBIAN/postinst"
    fi
    if [ -n "${postrm-}" ]; then
        printf '#!/bin/sh\n[ "$1" != remove ] || %s\n' "$postrm" >"$tree/DEBIAN/postrm"
        chmod 755 "$tree/DEBIAN/postrm"
    fi
    if [ -n "${conffile-}" ]; then
        mkdir "$tree/etc"
        echo "$conffile" >"$tree/etc/$name.conf"
        echo "/etc/$name.conf" >"$tree/DEBIAN/conffiles"
    fi
    if [ -n "${changelog-}" ]; then
        mkdir -p "$tree/usr/share/doc/$name"
        printf '%s\n' "$changelog" | gzip >"$tree/usr/share/doc/$name/changelog.Debian.gz"
    fi
    dpkg-deb --root-owner-group -Znone -b "$tree" "$repository" >/dev/null
}

index() { # REPOSITORY LABEL SUITE: its list, and a Release that says what it is
    (
        cd "$root/srv/$1" || exit
        : >Packages
        for deb in *.deb; do
            [ -e "$deb" ] || continue
            dpkg-deb -f "$deb"
            printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" \
                "$(sha256sum <"$deb" | cut -d' ' -f1)"
        done >Packages
        printf 'Origin: Test\nLabel: %s\nSuite: %s\nCodename: %s\nDate: %s\nSHA256:\n %s %s Packages\n' \
            "$2" "$3" "$3" "$(LC_ALL=C date -Ru)" "$(sha256sum <Packages | cut -d' ' -f1)" \
            "$(stat -c %s Packages)" >Release
    )
}

source_add() { # REPOSITORY [URI]
    echo "deb [trusted=yes] ${2-copy:/srv/$1} ./" >"$root/etc/apt/sources.list.d/$1.list"
}

# ---- what the plug-in says ----

failed=0
said=$BOX/said
check() { # WHAT JQ-EXPRESSION: over the list of lines that the plug-in said
    checked=$1
    if jq -es "$2" "$said" >/dev/null; then
        echo "ok      $1"
    else
        echo "FAILED  $1: $2"
        sed 's/^/        /' "$said"
        failed=1
    fi
}
holds() { # WHAT COMMAND...
    what=$1
    shift
    if "$@" >/dev/null 2>&1; then
        echo "ok      $what"
    else
        echo "FAILED  $what: $*"
        failed=1
    fi
}
apt() { # VERB WORDS...: what it says is in $said
    inside caucus-node plugin apt --try "$@" >"$said" 2>&1 || true
}
has() { # NAME VERSION STATUS
    [ "$(inside dpkg-query -W -f '${Version} ${db:Status-Status}' "$1" 2>/dev/null)" = "$2 $3" ]
}
# The solver of apt 3.1 and later keeps an update back rather than remove a manually installed package.
has_new_solver() { inside apt-config dump APT::Solver | grep -qx 'APT::Solver "3.0";'; }
ids='[.[].update.id // empty]'
result='.[-1].result'

# ---- whole runs of this one machine ----

# What could restart it becomes a stand-in that only writes to /srv/asked.
prepare_runs() {
    cp -r "$CAUCUS_BUILD/bin" "$root/srv/bin"
    for program in systemctl reboot shutdown kexec; do
        rm -f "$root/usr/bin/$program" "$root/usr/sbin/$program"
        cat >"$root/usr/sbin/$program" <<'END'
#!/bin/sh
case "${0##*/} $*" in
"systemctl is-system-running") echo running ;;
"systemctl list-"* | "systemctl show "*) ;;
*) echo "${0##*/} $*" >>/srv/asked ;;
esac
END
        chmod 755 "$root/usr/sbin/$program"
    done
    : >"$root/srv/asked"
}

run() { # DIRECTORY OPTION...: what caucus says is in $said; by variable: subcommand
    out=$root/srv/$1
    shift
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp \
        setpriv --bounding-set -sys_boot --inh-caps -sys_boot \
        /srv/bin/caucus "${subcommand-run}" local --backend local --force \
        --reboot-timeout-minutes 4s --out "/srv/${out##*/}" "$@" >"$said" 2>&1 || true
}

# The stored value may still list the suspects that were replaced.
has_no_mark() {
    [ "$(base64 -d "$root/srv/node/var/lib/caucus/marks" | jq -s '[.[].marks[]] | length')" = 0 ]
}
