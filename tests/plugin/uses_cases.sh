# shellcheck shell=sh disable=SC2154 # it shares variables with apt_box.sh and the box of a package manager
# uses_cases.sh - which packages a service uses, by the real database of dpkg or rpm.

install_file() { # PACKAGE PATH: a package with one executable file, from standard input
    tree=/tmp/uses
    rm -rf "$root$tree"
    install -D /dev/stdin "$root$tree/files$2"
    if [ "$manager" = apt ]; then
        mkdir "$root$tree/files/DEBIAN"
        printf '%s\n' "Package: $1" 'Version: 1' "Architecture: $(dpkg --print-architecture)" 'Multi-Arch: same' \
            'Maintainer: Test <test@example.invalid>' 'Description: test' >"$root$tree/files/DEBIAN/control"
        dpkg-deb --root-owner-group -Znone -b "$root$tree/files" "$root$tree/new.deb" >/dev/null
        inside dpkg -i $tree/new.deb >/dev/null
    else
        printf '%s\n' "Name: $1" 'Version: 1' 'Release: 1' 'Summary: test' 'License: none' 'BuildArch: noarch' 'AutoReqProv: no' \
            %description %install "cp -r $tree/files/* %{buildroot}" %files "$2" >"$root$tree/spec"
        inside rpmbuild -bb --quiet -D "_topdir $tree" -D "_rpmdir $tree" -D '__os_install_post %nil' -D '_build_name_fmt new.rpm' \
            -D '_binaries_in_noarch_packages_terminate_build 0' -D '_build_id_links none' $tree/spec 2>/dev/null
        inside rpm -U --force $tree/new.rpm 2>/dev/null
    fi
}

# Any of its code leaves /srv/started behind.
install_binary() { # PACKAGE PATH [OPTION of the compiler]...
    owner=$1 path=$2
    shift 2
    echo '#include <stdio.h>
        __attribute__((constructor)) static void start(void) { fopen("/srv/started", "w"); } int main(void) {}' |
        cc -x c - -o "$BOX/${path##*/}" -L "$BOX" -Wl,--no-as-needed,-rpath-link,"$BOX" "$@"
    install_file "$owner" "$path" <"$BOX/${path##*/}"
}

uses() { # WHAT PACKAGES AGENT [PARAMETER]
    rm -f "$BOX/end"
    mkfifo "$BOX/end"
    jq -nc --arg agent "$3" --arg value "${4-}" \
        '{n: 1, verb: "Uses", limit_s: 300, agents: [{id: "a", agent: $agent, parameters: [{name: "p", value: $value}]}]}' |
        cat - "$BOX/end" | inside caucus-node session | { sed '/"kind":"End"/q' >"$said" && : >"$BOX/end"; }
    check "$1" "[.[] | select(.name == \"packages\") | .text | split(\" \")] == [\"$2\" | split(\" \") | map(. + \"$suffix\")]"
}

cases_of_uses() {
    command -v cc >/dev/null || cannot "cc is missing"
    install_binary libdeep /lib/libdeep.so.1 -shared -fPIC -Wl,-soname,libdeep.so.1
    install_binary libnear /opt/shop/lib/libnear.so.1 -shared -fPIC -Wl,-soname,libnear.so.1 -l:libdeep.so.1
    # shellcheck disable=SC2016 # the loader expands it
    install_binary server /opt/shop/bin/postgres -l:libnear.so.1 -Wl,-rpath,'$ORIGIN/../lib'
    install_binary launcher /opt/shop/bin/pg_ctl
    install_binary interpreter /usr/bin/shopsh
    install_binary tool /sbin/shop-tool
    install_binary bystander /usr/bin/bystander
    install_file agent /usr/lib/ocf/resource.d/test/shop <<'END'
#!/usr/bin/env shopsh
# /usr/bin/bystander
cat <<XML
<resource-agent name="shop">
bystander is not needed
</resource-agent>
XML
start) echo bystander && shop-tool --start ;;
END
    install_file unit /lib/systemd/system/shop@.service <<'END'
[Service]
Documentation=/usr/bin/bystander
ExecStartPre=-shop-tool
ExecStart=/usr/bin/env \
    /opt/shop/bin/postgres %i
END
    # shellcheck disable=SC2016 # the text of a script
    printf '#!/usr/bin/shopsh\n: "${DAEMON:=/opt/shop/bin/postgres}"\n' | install_file script /etc/init.d/shop

    uses "an agent uses its interpreter and its commands" 'agent interpreter tool' ocf:test:shop
    uses "and the program of a parameter, with the server that it launches" \
        'agent interpreter launcher libdeep libnear server tool' ocf:test:shop /opt/shop/bin/pg_ctl
    uses "a unit uses the programs of its template" 'libdeep libnear server tool unit' systemd:shop@main
    uses "an init script uses its default program" 'interpreter libdeep libnear script server' lsb:shop
    uses "an unknown agent uses nothing" '' ocf:test:missing
    head -c 100 "$BOX/libdeep.so.1" | install_file libdeep /lib/libdeep.so.1
    uses "a truncated library is found" 'interpreter libdeep libnear script server' lsb:shop
    install_file libdeep /lib/libdeep.so.2 <"$BOX/libdeep.so.1"
    uses "and so is one whose number has changed" 'interpreter libdeep libnear script server' lsb:shop
    holds "none of their code was run" test ! -e "$root/srv/started"
}
