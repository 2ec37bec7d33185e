# shellcheck shell=bash disable=SC2154 # it is read after lib.sh
# shop.sh - a real service on three nodes of a testbed, packages for it, and a client. The service is an sshd on port 2200,
# and the package shop is its configuration. An installation waits while /run/hold exists.
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"

shop_bed_up() { # MANAGER [OPTION]...
    manager=$1
    echo '{"caucus": 1, "cluster": {"name": "shop", "detection": "2.2s"}, "nodes": 3, "plugins": [{"name": "apt"}], "updates": [],
           "node_defaults": {"shutdown": "1s", "boot": "3s", "startup": "1s"}}' >"$work/scenario.json"
    bed_up "$work/scenario.json" --packages "$@"
}

# With $payload, the package also has the program or library $work/NAME, under that path below /usr.
build_package() { # NAME VERSION [LINE of its configuration]
    local tree=$work/tree script='while [ -e /run/hold ]; do touch /run/held; sleep 1; done'
    rm -rf "$tree"
    mkdir -p "$tree/DEBIAN" "$tree/usr/share/$1" "$work/repo"
    printf '%s\n' 'Port 2200' 'PidFile /run/shop.pid' 'HostKey /etc/ssh/ssh_host_ed25519_key' "${3-}" >"$tree/usr/share/$1/config"
    [ -z "${payload-}" ] || install -D "$work/$1" "$tree$payload"
    if [ "$manager" = apt ]; then
        printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
            'Description: a service' >"$tree/DEBIAN/control"
        printf '%s\n' '#!/bin/sh' "$script" >"$tree/DEBIAN/postinst"
        chmod 755 "$tree/DEBIAN"{,/postinst}
        dpkg-deb --root-owner-group -Znone -b "$tree" "$work/repo" >/dev/null
    else
        printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: a service' 'License: none' 'BuildArch: noarch' \
            'AutoReqProv: no' %description %install "cp -r $tree/usr %{buildroot}" %post "$script" \
            %files "/usr/share/$1" "${payload-}" >"$tree/spec"
        rpmbuild -bb --quiet -D "_topdir $tree" -D "_dbpath $tree" -D "_rpmdir $work/repo" -D '__os_install_post %nil' \
            -D '_binaries_in_noarch_packages_terminate_build 0' -D '_build_id_links none' \
            -D '_build_name_fmt %{NVRA}.rpm' "$tree/spec" >/dev/null
    fi
}

# The daemon is a copy of sshd that loads libcrypto under another name, so that the nodes' own sshd stays as it is.
rename_library() { sed 's/libcrypto\.so\./libshop.so.0\x00/g'; }
build_daemon() { # VERSION
    on node1 cat /usr/sbin/sshd | rename_library >"$work/shop"
    grep -q libshop "$work/shop" || skip "the nodes' sshd does not load libcrypto"
    payload=/usr/sbin/shopd build_package shop "$1"
}

# shellcheck disable=SC2034 # the tests pass it to build_library
missing_symbol=s/RAND_status/RAND_statuX/g
build_library() { # VERSION [SED-SCRIPT that damages it]
    on node1 sh -c 'cat /usr/lib/*/libcrypto.so.*' | rename_library | sed "${2-}" >"$work/libshop"
    payload=/usr/lib/libshop.so.0 build_package libshop "$1"
}

# Indexes $work/repo, and copies it to the nodes.
publish_packages() {
    local repo=$work/repo node
    if [ "$manager" = apt ]; then
        index_debs "$repo"
    else
        createrepo_c --quiet "$repo"
    fi
    for node in "${nodes[@]}"; do
        tar -C "$work" -c repo | on "$node" sh -c 'rm -rf /var/local/repo && tar -C /var/local -x'
    done
}

prepare_node() { # NODE; $server may name a copy of sshd
    on "$1" sh -es "$manager" "${server-/usr/sbin/sshd}" <<'END'
repository='[shop]\nname=shop\nbaseurl=file:///var/local/repo\ngpgcheck=0\n'
case $1 in
apt) echo 'deb [trusted=yes] copy:/var/local/repo ./' >/etc/apt/sources.list.d/shop.list ;;
dnf) printf "$repository" >/etc/yum.repos.d/shop.repo ;;
zypper) printf "$repository" >/etc/zypp/repos.d/shop.repo ;;
esac
if [ "$1" = apt ]; then dpkg -i /var/local/repo/*.deb; else rpm -i /var/local/repo/*.rpm 2>&1; fi </dev/null >/dev/null
mkdir /usr/lib/ocf/resource.d/test
cat >/usr/lib/ocf/resource.d/test/shop <<'AGENT'
#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="shop"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start) /usr/sbin/sshd -f /usr/share/shop/config || exit 1; until [ -s /run/shop.pid ]; do sleep 0.1; done ;;
stop) [ ! -e /run/shop.pid ] || kill "$(cat /run/shop.pid)"; rm -f /run/shop.pid ;;
monitor) [ -e /run/shop.pid ] || exit 7 ;;
esac
AGENT
sed -i "s|/usr/sbin/sshd|$2|" /usr/lib/ocf/resource.d/test/shop
chmod 755 /usr/lib/ocf/resource.d/test/shop
END
}

# Prints twice a second how many servers answer.
start_client() {
    # shellcheck disable=SC2016 # the node's shell expands it
    "$caucus" testbed shell node3 bash -c 'while sleep 0.5; do
        count=0
        for node; do read -rt 10 <"/dev/tcp/$node/2200" && count=$((count + 1)); done 2>/dev/null
        echo $count
    done' - "${nodes[@]}" >"$work/client" &
    client=$!
    started+=("$client")
}
servers_are() { [ "$(tail -n 1 "$work/client")" = "$1" ]; }

# Installs the published packages, and starts the service and the client.
start_shop() {
    local node
    for node in "${nodes[@]}"; do prepare_node "$node"; done
    on node1 cibadmin --create --scope resources --xml-text '<clone id="shop-clone">
        <primitive id="shop" class="ocf" provider="test" type="shop"/></clone>'
    on node1 crm_resource --wait
    start_client
}

stop_client() {
    local fewest
    kill "$client"
    fewest=$(sort -n "$work/client" | sed -n 1p)
    [ "$fewest" -ge 2 ] || fail "at one time only $fewest servers answered"
    say "at least $fewest of 3 servers answered in each of $(wc -l <"$work/client") samples"
}

versions_of() { # PACKAGE: on all nodes, in ascending order
    local node
    for node in "${nodes[@]}"; do
        if [ "$manager" = apt ]; then on "$node" dpkg-query -W "$1" | cut -f2; else on "$node" rpm -q --qf '%{VERSION}\n' "$1"; fi
    done | sort | xargs
}
