# shellcheck shell=bash disable=SC2016,SC2154 # the nodes' shells expand these, and lib.sh sets the variables
# install.sh - changes how Patroni is installed on the nodes. Follows runs_lib.sh.
#
# A layout is a function that gets a node. It sets `unit` and `config`, and writes the files that Debian's package lacks.

put_config() { # NODE PATH MODE OWNER
    on "$1" install -D -m "$3" -o "$4" /etc/patroni/config.yml "$2"
}
put_program() { # NODE PATH INTERPRETER
    printf '%s\n' "#!$3" 'from patroni.__main__ import main' 'if __name__ == "__main__": main()' |
        on "$1" sh -c 'cat >$0 && chmod 755 $0' "$2"
}
put_unit() { # NODE /etc|/lib COMMAND [SETTING]...
    printf '%s\n' '[Service]' User=postgres Group=postgres "ExecStart=$3" 'ExecReload=/bin/kill -s HUP $MAINPID' \
        KillMode=process TimeoutSec=30 "${@:4}" '[Install]' WantedBy=multi-user.target |
        on "$1" sh -c 'cat >$0' "$2/systemd/system/$unit.service"
}

# install_layouts LAYOUT...: one for each node, in place of its earlier one. PostgreSQL keeps running meanwhile.
install_layouts() {
    local node packaged='/usr/bin/patroni /lib/systemd/system/patroni.service'
    on node1 patronictl -c /etc/patroni/config.yml pause --wait >/dev/null
    for node in "${copies[@]}"; do
        on "$node" sh -ec 'systemctl stop patroni && systemctl disable patroni
            [ -e /root/packaged.tar ] || tar -cPf /root/packaged.tar $0
            tar -xPf /root/packaged.tar && rm -f /etc/systemd/system/patroni.service /etc/patroni/patroni.yml' "$packaged"
        "$1" "$node"
        on "$node" sh -ec 'systemctl daemon-reload && systemctl enable $0 && systemctl start $0' "$unit"
        shift
    done
    await_streaming
    on node1 patronictl -c /etc/patroni/config.yml resume --wait >/dev/null
}

fingerprint() { # replaces that of runs_lib.sh, which knows only Debian's layout
    local node
    for node in "${copies[@]}"; do
        on "$node" sh -c 'cd /etc; find patroni* systemd/system /pg /var/lib/postgresql/*.yml 2>/dev/null | sort | while read -r path; do
                stat -c "%N %a %U %G" "$path"; [ ! -f "$path" ] || cksum <"$path"
            done
            systemctl list-units | grep -v etcd'
    done
}
