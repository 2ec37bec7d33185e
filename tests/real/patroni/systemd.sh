#!/bin/bash
# systemd.sh [SUITE] - a run on three Patroni nodes under a real systemd, with TLS, logins and Debian's updates.
#
# The nodes are a testbed's, whose init is replaced by systemd. Besides the testbed's own updates, they are offered the
# newest PostgreSQL of the suite and its security archive. Needs root, cgroup2, openssl and Debian's mirrors
# (or CAUCUS_TESTBED_MIRROR and CAUCUS_SECURITY_MIRROR).
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/units.sh"
. "$(dirname "$0")/runs_lib.sh"
. "$(dirname "$0")/../unpack.sh"
suite=${1:-bookworm}
cgroups=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)
[ -w "$cgroups" ] && hash openssl 2>/dev/null || skip "needs cgroup2 and openssl"
own_cgroup=$cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)
cgroup=$own_cgroup/caucus-test-$$

superuser_password=$(openssl rand -hex 12) replicator_password=$(openssl rand -hex 12)
etcd_password=$(openssl rand -hex 12) etcd_root_password=$(openssl rand -hex 12) rest_password=$(openssl rand -hex 12)
printf '%s\n' "$superuser_password" "$replicator_password" "$etcd_password" "$etcd_root_password" "$rest_password" \
    >"$work/passwords"

# ---- systemd ----

# shellcheck disable=SC2317 # called by the trap
remove_cgroup() {
    local code=$?
    echo $$ >"$own_cgroup/cgroup.procs"
    [ ! -e "$work/bed" ] || "$caucus" testbed down || true
    for _ in $(seq 100); do
        [ -d "$cgroup" ] || break
        find "$cgroup" -depth -type d -delete 2>/dev/null || sleep 0.2
    done
    return $code
}

start_testbed() { # in a cgroup of its own, below which each boot of a node creates one for its systemd
    mkdir "$cgroup"
    trap 'set +e; remove_cgroup; finish' EXIT
    echo $$ >"$cgroup/cgroup.procs"
    patroni_up --suite "$suite" --nodes 3 --no-wait
    echo $$ >"$own_cgroup/cgroup.procs"
    for node in "${nodes[@]}"; do
        until_true 180 "$node does not boot" has_booted_since "$node" ''
    done
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'systemctl stop patroni && rm -rf /etc/patroni/config.yml /var/lib/postgresql/*/testbed'
    done
}

put() { # NODE FILE [INSTALL-OPTION]... <CONTENT
    on "$1" sh -c 'cat >/tmp/new && install -D -m 644 "$@" /tmp/new "$0" && rm /tmp/new' "${@:2}"
}

install_systemd() { # NODE
    on "$1" sh -c 'systemctl stop etcd && rm -rf /var/lib/etcd/default && uname -n >/etc/hostname'
    on "$1" env DEBIAN_FRONTEND=noninteractive apt-get -y install systemd systemd-sysv dbus >"$work/apt.log" 2>&1 ||
        fail "cannot install systemd: $(tail "$work/apt.log")"
    # The nodes share this machine's kernel, and must leave its settings alone.
    on "$1" systemctl --quiet mask systemd-{binfmt,sysctl,modules-load,pstore,random-seed}.service \
        proc-sys-fs-binfmt_misc.automount sys-kernel-{config,debug,tracing}.mount sys-fs-fuse-connections.mount \
        dev-hugepages.mount getty.target {apt-daily,apt-daily-upgrade,fstrim}.timer
    put "$1" /etc/systemd/system/testbed.service <<'END'
[Unit]
Description=Report the end of the boot to the testbed
After=ssh.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'uname -n >/run/tb-node; echo running >/run/testbed/tell'
[Install]
WantedBy=multi-user.target
END
    on "$1" systemctl --quiet enable testbed.service
    put "$1" /usr/sbin/tb-init -m 755 <<'END'
#!/bin/sh -e
mount -t cgroup2 cgroup2 /sys/fs/cgroup
echo $$ >"$(mktemp -d /sys/fs/cgroup/boot.XXXXXX)/cgroup.procs"
umount /sys/fs/cgroup
exec unshare --cgroup sh -ec 'mount -t cgroup2 cgroup2 /sys/fs/cgroup; exec env -i container=caucus /lib/systemd/systemd'
END
}

boot_systemd() { # all nodes at once, because etcd's unit waits for a quorum
    local node
    for node in "${nodes[@]}"; do "$caucus" testbed order reset "$node"; done
    for node in "${nodes[@]}"; do
        until_true 180 "systemd does not start on $node" has_booted_since "$node" ''
        expect systemd on "$node" cat /proc/1/comm
    done
}

# ---- packages ----

offer_debian_packages() {
    local node
    postgres=postgresql-$(on node1 ls /usr/lib/postgresql)
    postgres_packages=("$postgres" "${postgres/-/-client-}" libpq5)
    download_packages node1 "$suite" install --reinstall systemd systemd-sysv dbus "${postgres_packages[@]}"
    mkdir "$work/debian"
    mv "$work"/apt/archives/*.deb "$work/debian"
    CAUCUS_TESTBED_MIRROR=${CAUCUS_SECURITY_MIRROR:-http://deb.debian.org/debian-security} \
        download_packages node1 "$suite-security" install -y --allow-downgrades --reinstall \
        "${postgres_packages[@]/%//$suite-security}" || skip "the security archive has no $postgres"
    mv "$work"/apt/archives/*.deb "$work/debian"
    index_debs "$work/debian"
    for node in "${nodes[@]}"; do
        tar -C "$work" -c debian | on "$node" tar -C /srv -x
        put "$node" /etc/apt/sources.list.d/debian.list <<<'deb [trusted=yes] copy:/srv/debian ./'
        on "$node" apt-get -qq update
    done
}

postgres_version() { on "$1" dpkg-query -W -f '${Version}' "$postgres"; }
install_older_postgres() { # sets new_version
    local node versions
    mapfile -t versions < <(on node1 apt-cache madison "$postgres" | awk '{ print $3 }')
    new_version=${versions[0]}
    for node in "${nodes[@]}"; do
        [ "$(postgres_version "$node")" = "$new_version" ] || continue
        [ "${versions[-1]}" != "$new_version" ] || skip "Debian's mirrors have only one version of $postgres"
        on "$node" apt-get -qq --allow-downgrades install "${postgres_packages[@]/%/=${versions[-1]}}" >/dev/null
    done
}

# ---- TLS and logins ----

make_certificate() { # NAME SUBJECT [OPTION]...
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -keyout "$work/tls/$1.key" \
        -out "$work/tls/$1.crt" -subj "$2" "${@:3}" 2>/dev/null
}
make_certificates() {
    local node signed=(-CA "$work/tls/ca.crt" -CAkey "$work/tls/ca.key" -addext "basicConstraints=critical,CA:FALSE")
    mkdir "$work/tls"
    make_certificate ca /CN=testbed -addext keyUsage=keyCertSign
    # With logins, etcd's HTTP gateway refuses a client certificate that has a common name.
    make_certificate client /O=patroni "${signed[@]}"
    for node in "${nodes[@]}"; do
        make_certificate "$node" "/CN=$node" "${signed[@]}" \
            -addext "subjectAltName=DNS:$node,IP:$(address_of "$node"),IP:127.0.0.1"
    done
}
put_certificate() { # NODE NAME PATH OWNER
    put "$1" "${3%/*}/ca.crt" <"$work/tls/ca.crt"
    put "$1" "$3.crt" <"$work/tls/$2.crt"
    put "$1" "$3.key" -m 600 -o "$4" <"$work/tls/$2.key"
}

secure_etcd() { # NODE
    local side
    put_certificate "$1" "$1" /etc/etcd/tls/server etcd
    put_certificate "$1" client /etc/patroni/tls/client postgres
    on "$1" sed -i s/http:/https:/g /etc/default/etcd
    for side in ETCD ETCD_PEER; do
        printf '%s\n' "$side"_{CERT_FILE=/etc/etcd/tls/server.crt,KEY_FILE=/etc/etcd/tls/server.key} \
            "$side"_{TRUSTED_CA_FILE=/etc/etcd/tls/ca.crt,CLIENT_CERT_AUTH=true}
    done | on "$1" sh -c 'cat >>/etc/default/etcd'
}
etcdctl_on() { # NODE ARGUMENT...
    on "$1" etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/patroni/tls/ca.crt \
        --cert /etc/patroni/tls/client.crt --key /etc/patroni/tls/client.key "${@:2}"
}
add_etcd_logins() {
    etcdctl_on node1 user add "root:$etcd_root_password"
    etcdctl_on node1 user add "patroni:$etcd_password"
    etcdctl_on node1 role add patroni
    etcdctl_on node1 role grant-permission patroni --prefix=true readwrite /service/testbed/
    etcdctl_on node1 user grant-role patroni patroni
    etcdctl_on node1 auth enable
}

start_patroni() { # NODE
    local address
    address=$(address_of "$1")
    put_certificate "$1" "$1" /etc/patroni/tls/server postgres
    put "$1" /etc/patroni/config.yml -m 640 -g postgres <<END
scope: testbed
name: $1
etcd3:
  hosts: [10.77.0.11:2379, 10.77.0.12:2379, 10.77.0.13:2379]
  protocol: https
  cacert: /etc/patroni/tls/ca.crt
  cert: /etc/patroni/tls/client.crt
  key: /etc/patroni/tls/client.key
  username: patroni
  password: "$etcd_password"
restapi:
  listen: $address:8008
  connect_address: $address:8008
  certfile: /etc/patroni/tls/server.crt
  keyfile: /etc/patroni/tls/server.key
  authentication: {username: admin, password: "$rest_password"}
ctl:
  cacert: /etc/patroni/tls/ca.crt
bootstrap:
  dcs:
    postgresql: {use_pg_rewind: true}
  initdb: [{encoding: UTF8}, no-locale, data-checksums]
postgresql:
  listen: "*:5432"
  connect_address: $address:5432
  data_dir: /var/lib/postgresql/${postgres#*-}/testbed
  bin_dir: /usr/lib/postgresql/${postgres#*-}/bin
  pgpass: /var/lib/postgresql/testbed.pgpass
  authentication:
    superuser: {username: postgres, password: "$superuser_password"}
    replication: {username: replicator, password: "$replicator_password"}
  parameters: {unix_socket_directories: /var/run/postgresql, shared_buffers: 16MB}
  pg_hba: [local all all scram-sha-256, host all all all scram-sha-256, host replication all all scram-sha-256]
  basebackup: {checkpoint: fast}
END
    on "$1" systemctl start patroni
}

has_primary() { primary >/dev/null; }
all_stream() { [ "$(sql "select count(*) from pg_stat_replication where state = 'streaming'" 2>/dev/null)" = 2 ]; }
await_streaming() { # `caucus testbed wait` has no certificates
    until_true 180 "the replicas do not stream" all_stream
}

check_access() {
    local login=(--user "patroni:$etcd_password") rest=(curl -s --noproxy '*' -o /dev/null -w '%{http_code}' -X POST)
    expect node1 etcdctl_on node2 "${login[@]}" get --print-value-only /service/testbed/leader
    ! etcdctl_on node2 "${login[@]}" put /service/other x &>/dev/null || fail "Patroni's role covers too much"
    ! etcdctl_on node2 get /service/testbed/leader &>/dev/null || fail "etcd needs no login"
    ! etcdctl_on node2 "${login[@]}" --cert '' --key '' get /service/testbed/leader &>/dev/null ||
        fail "etcd needs no certificate"
    expect 401 exec_outside "${rest[@]}" --cacert "$work/tls/ca.crt" "https://$(address_of node2):8008/reload"
    ! on node2 runuser -u postgres -- psql -w -c '' 2>/dev/null || fail "PostgreSQL needs no password"
}

# Afterwards node1 is the primary, $work/bed/cluster.json is the cluster file, and $work/passwords lists the secrets.
set_up() {
    local node
    start_testbed
    offer_debian_packages
    install_older_postgres
    make_certificates
    for node in "${nodes[@]}"; do
        install_systemd "$node"
        secure_etcd "$node"
    done
    boot_systemd
    add_etcd_logins >/dev/null 2>&1 || fail "cannot add etcd's logins"
    start_patroni node1
    until_true 180 "there is no primary" has_primary
    start_patroni node2
    start_patroni node3
    await_streaming
}

set_up
say "$postgres $(postgres_version node1) is installed, and $new_version is offered"
[[ $(ssh -F "$work/bed/ssh_config" node2 apt-get -s upgrade) = *"Inst $postgres "* ]] || fail "no update is pending"
check_access
start_client
check_units node2
await_streaming
before=$(fingerprint)
run_start a
check_exit a 0
expect_no_loss
for node in "${nodes[@]}"; do
    expect "$new_version" postgres_version "$node"
    on "$node" tar -C /var/lib/caucus --exclude bin -c . >"$work/a/files-of-$node.tar"
done
[[ $(sql 'show server_version') = *"$new_version"* ]] || fail "the new PostgreSQL is not running"
diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"
check_messages a
etcdctl_on node1 --user "patroni:$etcd_password" get /service/testbed/caucus >"$work/a/document"
! grep -rlFf "$work/passwords" "$work/a" || fail "a password is in a file of the run"
say passed
