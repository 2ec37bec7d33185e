# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with databases.sh
# etcd.sh - etcd as a plain clone of three. It has no agent of its own.
ports=(2380)
etcdctl="etcdctl --endpoints=$(ip_of node1):2379,$(ip_of node2):2379,$(ip_of node3):2379"
write="$etcdctl --command-timeout=2s put commits/\$id \$id"
stored() { outside etcdctl --endpoints="$1:2379" get --prefix --print-value-only commits/; }
write_ballast() {
    outside timeout 300 sh -c "for i in \$(seq $1); do
        until head -c 1000000 /dev/urandom | $etcdctl put ballast 2>&1; do sleep 1; done; done"
}

set_up() {
    local node url
    cluster_up 3
    unpack_database etcd-server etcd-client
    for node in "${members[@]}"; do
        url=http://$(ip_of "$node")
        on "$node" sh -c 'cat >/etc/etcd.yml' <<END
name: $node
data-dir: /var/lib/etcd
listen-peer-urls: $url:2380
initial-advertise-peer-urls: $url:2380
listen-client-urls: $url:2379
advertise-client-urls: $url:2379
initial-cluster: node1=http://$(ip_of node1):2380,node2=http://$(ip_of node2):2380,node3=http://$(ip_of node3):2380
END
    done
    add_clone anything interleave=true binfile=/usr/bin/etcd 'cmdline_options=--config-file /etc/etcd.yml' \
        logfile=/var/log/etcd.log
}
