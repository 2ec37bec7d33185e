# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with apt_box.sh and cases.sh
# rpm_box.sh - turns the throw-away root of apt_box.sh into one of rpm, dnf and zypper, and gives cases.sh what it needs.
# The repository is served on the loopback interface, because dnf does not download from a folder.

suffix=.noarch database=/var/lib/rpm

make_rpm_root() { # SCRIPT FAMILY
    for tool in rpmbuild createrepo_c modifyrepo_c /usr/bin/python3 "$manager" "$CAUCUS_BUILD/bin/caucus-run"; do
        command -v "$tool" >/dev/null || cannot "$tool is missing"
    done
    [ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$1"
    make_root
    for dir in boot etc/dnf etc/products.d etc/rpm etc/yum.repos.d etc/zypp var/cache var/lib/dnf var/lib/rpm var/lib/zypp; do
        mkdir -p "$root/$dir"
        mount -t tmpfs -o mode=755 tmpfs "$root/$dir"
    done
    rm "$root/etc/os-release"
    printf 'ID="test"\nID_LIKE="other %s"\n' "$2" >"$root/etc/os-release"
    echo "%_dbpath $database" >"$root/etc/rpm/macros" # Debian's is in the home directory
    printf '[main]\ninstallonly_limit=2\n' >"$root/etc/dnf/dnf.conf"
    printf '[main]\nmultiversion = provides:multiversion(kernel)\n' >"$root/etc/zypp/zypp.conf"
    ln -s ../yum.repos.d "$root/etc/zypp/repos.d"
    mkdir "$root/srv/updates"
    mkfifo "$BOX/port"
    /usr/bin/python3 -u -m http.server --bind 127.0.0.1 --directory "$root/srv" 0 >"$BOX/port" 2>/dev/null &
    read -r _ _ _ _ _ port _ <"$BOX/port"
    repository_add updates
    header='Provides: /bin/sh, system-release(releasever) = 1' given base
}

repository_add() {
    printf '%s\n' "[$1]" "name=The $1" "baseurl=http://127.0.0.1:$port/$1" enabled=1 gpgcheck=0 \
        >"$root/etc/yum.repos.d/$1.repo"
}

build() { # also by variable: header (a line of the spec), posttrans, bytes (of its file), reboot (with fix), own_folder,
    # config_flags (of its conffile), cve (with fix), source (the name of its source package)
    folder=/${place-usr/share/$1}
    subpackage=$(printf '%s\n' "%package -n $1" 'Summary: test package' "%description -n $1")
    cat >"$root/tmp/spec" <<END
Name: ${source-$1}
Version: $2
Release: 1
Summary: test package
License: none
BuildArch: noarch
AutoReqProv: no
${needs:+Requires: $needs}
${replaces:+Obsoletes: $replaces < $2}
${header-}
%description
${source:+$subpackage}
%install
mkdir -p %{buildroot}$folder %{buildroot}/etc
echo $2 >%{buildroot}$folder/version
${bytes:+truncate -s $bytes \$RPM_BUILD_ROOT$folder/version}
${conffile:+echo $conffile >\$RPM_BUILD_ROOT/etc/$1.conf}
${preinst:+%pre}
${preinst-}
${postinst:+%post}
${postinst-}
${posttrans:+%posttrans}
${posttrans-}
%files ${source:+-n $1}
${own_folder:+%dir $folder}
$folder/version
${conffile:+%config${config_flags-(noreplace)} /etc/$1.conf}
END
    inside rpmbuild -bb --quiet -D '_topdir /tmp/build' -D '_rpmdir /srv/updates' -D '__os_install_post %nil' \
        -D '_build_name_fmt %{NVRA}.rpm' /tmp/spec
    [ -z "${fix-}" ] || advisories="${advisories-}<update type='security' version='1'><id>FIX-$1${cve:+-$2}</id>
        <title>$1</title><severity>$fix</severity>
        ${cve:+<references><reference type='cve' id='$cve' href='' title='$cve'/></references>}<pkglist><collection>
        <package name='$1' version='$2' release='1' epoch='0' arch='noarch'>
        ${reboot:+<reboot_suggested>$reboot</reboot_suggested>}</package></collection></pkglist></update>"
}

publish() {
    rm -rf "$root/srv/updates/repodata"
    createrepo_c -q "$root/srv/updates"
    echo "<updates>${advisories-}</updates>" >"$BOX/updateinfo.xml"
    modifyrepo_c "$BOX/updateinfo.xml" "$root/srv/updates/repodata"
}

by_hand() { printf '/srv/updates/%s-%s-1.noarch.rpm\n' "$@" | inside xargs rpm "${how--U}" 2>/dev/null; }
is() { [ "$(inside rpm -q --qf '%{VERSION} ' "$1")" = "$2 " ]; }
dead_source() {
    rm -f "$root/etc/yum.repos.d/dead.repo"
    [ "$1" = off ] || repository_add dead
}
