# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with databases.sh
# rabbitmq.sh - three RabbitMQ brokers under the agent rabbitmq-cluster, which deletes a broker's data at each start.
# Each write goes to a classic mirrored queue and to a quorum queue, which nobody consumes. The policy does not
# synchronize new mirrors, as is RabbitMQ's default.
#
# The client declares its queues on each connection, and prefers the broker that was down last, so it reaches a
# returning broker as soon as that listens.
ports=(25672) monitor=120s write_limit=20 write_pause=1 # each monitor takes much processor time
read -ra cases <<<"${CASES:-healthy}"
write="queue publish \$id"
stored() { outside queue list "$(ip_of "$1")"; } # what both queues have
write_ballast() { outside queue ballast "$1"; }

set_up() {
    local node
    cluster_up 3
    unpack_database rabbitmq-server python3-pika libxml2-utils
    for node in "${members[@]}"; do
        on "$node" sh -e <<'END'
useradd --system --home-dir /var/lib/rabbitmq rabbitmq
mkdir -p /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
(umask 377 && echo testbed >/var/lib/rabbitmq/.erlang.cookie)
chown -R rabbitmq: /var/lib/rabbitmq /var/log/rabbitmq
echo 'loopback_users = none' >/etc/rabbitmq/rabbitmq.conf
echo '[].' >/etc/rabbitmq/enabled_plugins
printf '%s_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"\n' SERVER_ADDITIONAL CTL >/etc/rabbitmq/rabbitmq-env.conf
END
        printf 'cluster_formation.classic_config.nodes.%s = rabbit@node%s\n' 1 1 2 2 3 3 |
            on "$node" sh -c 'cat >>/etc/rabbitmq/rabbitmq.conf'
    done
    outside sh -c 'cat >/usr/bin/queue && chmod 755 /usr/bin/queue' <<END
#!/usr/bin/python3
# queue list HOST | publish BODY | ballast MEGABYTES
import os, pathlib, socket, sys, pika
verb, argument = sys.argv[1:]
queues = ["classic", "quorum"]

def order_brokers():
    hosts = ["$(ip_of node1)", "$(ip_of node2)", "$(ip_of node3)"]
    last_down = pathlib.Path("/run/last-down")
    last_down.touch()
    for host in hosts:
        try:
            socket.create_connection((host, 5672), 0.5).close()
        except OSError:
            last_down.write_text(host)
    return sorted(hosts, key=lambda host: host != last_down.read_text())

def work(channel):
    if verb == "list":  # without acknowledgements, so the messages stay in the queues
        mirrored, quorum = (set(iter(lambda: channel.basic_get(queue)[2], None)) for queue in queues)
        print(*(body.decode() for body in mirrored & quorum if body.isdigit()), sep="\n")
    else:
        for queue in queues:
            channel.queue_declare(queue, durable=True, arguments={"x-queue-type": queue})
        channel.confirm_delivery()
        for body in [argument] if verb == "publish" else [os.urandom(1000000) for _ in range(int(argument))]:
            for queue in queues:
                channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)

for host in [argument] if verb == "list" else order_brokers():
    try:
        with pika.BlockingConnection(pika.ConnectionParameters(host, socket_timeout=1)) as connection:
            work(connection.channel())
        sys.exit(0)
    except pika.exceptions.AMQPError:
        pass
sys.exit(1)
END
    add_clone rabbitmq-cluster "ordered=true interleave=true notify=true" 'set_policy=mirrors ^classic {"ha-mode":"all"}'
    outside crm_resource --wait --timeout 900s >/dev/null || fail "the brokers do not start"
}
