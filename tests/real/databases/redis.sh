# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with handover.sh and primary_crash.sh
# redis.sh - Redis with a password, on two nodes.
ports=(6379) redis_parameters=() redis_settings=
redis="env REDISCLI_AUTH=$password redis-cli -e"
write="$redis -h $address sadd commits \$id"
stored() { outside sh -c "timeout 10 $redis -h $1 smembers commits"; }
write_ballast() {
    outside sh -ec "for i in \$(seq $1); do head -c 1000000 /dev/urandom | $redis -h $address -x set ballast; done"
}
is_replicating() { replication_info "$1" | grep master_link_status:up; }    # NODE
replication_info() { outside sh -c "timeout 5 $redis -h $1 info replication"; } # NODE

set_up() {
    local node
    cluster_up 2
    unpack_database redis-server
    for node in "${members[@]}"; do
        on "$node" useradd --system --create-home --home-dir /var/lib/redis redis
        # The agent parks a replica on this name, and the testbed has no resolver.
        on "$node" sh -c "echo $(ip_of node3) no-such-master >>/etc/hosts"
        on "$node" sh -c 'mkdir -p /etc/redis && cat >/etc/redis/redis.conf' <<END
dir /var/lib/redis
logfile /var/lib/redis/log
requirepass $password
masterauth $password
$redis_settings
END
    done
    add_clone redis "promotable=true notify=true interleave=true" "${redis_parameters[@]}"
    add_address Mandatory
}
