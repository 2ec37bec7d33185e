#!/bin/sh
# The programs of the nodes in test_patroni_setup.sh, chosen by the name of the link to this file. They answer from the
# files in the node's directory and in the one above it.
set -eu
top=${0%/*/*} root=${CAUCUS_NODE_ROOT-}

pair() { # KEY VALUE
    printf '{"key":"%s","value":"%s"}\n' "$(printf /service/pg/%s "$1" | base64 -w0)" "$(printf %s "$2" | base64 -w0)"
}
member() { # NUMBER ROLE
    pair "members/n$1" "{\"conn_url\":\"postgres://192.0.2.$1/postgres\",\"state\":\"running\",\"role\":\"$2\",
        \"version\":\"$(cat "$top/n$1/version")\"}"
}
answers() { grep -qxF -- "$1" "$top/answering"; }

case ${0##*/} in
ssh)
    case " $* " in *' -G '*) echo 'hostname localhost' && exit ;; esac
    while [ "$1" != -- ]; do shift; done
    case $3 in *--patroni*) option=--patroni ;; *) option= ;; esac
    # shellcheck disable=SC2086 # it may be empty
    CAUCUS_NODE_ROOT=$top/${2#*@} exec "$top/bin/caucus-node" session $option
    ;;
systemctl)
    case $1 in
    is-system-running) echo running ;;
    is-active) echo active ;;
    show)
        case $* in *--value*) echo 70 && exit ;; esac
        for file in "$root"/units/*.service; do
            for name; do
                # shellcheck disable=SC2254 # a pattern, which matches no inactive unit
                case ${file##*/} in "$name") ;; $name) ! grep -qsx MainPID=0 "$file" || continue ;; *) continue ;; esac
                cat "$file" && echo
            done
        done
        ;;
    esac
    ;;
setpriv)
    echo "$2 ${SECRET-}" >>"$root/setpriv"
    shift 3
    exec "$@"
    ;;
python3) # a configuration is written in JSON
    echo "${SECRET-}" >"$root/secret"
    case $2 in *psutil*) cat "$root/peers" ;; *) cat "$root$3" ;; esac
    ;;
etcdctl)
    [ "$1" != version ] || exit 0
    env >>"$root/etcdctl"
    healthy=$(for url in $(echo "${ETCDCTL_ENDPOINTS-http://192.0.2.1:2379}" | tr , ' '); do
        ! answers "$url" || echo "{\"endpoint\":\"$url\",\"health\":true}"
    done | paste -s -d ,)
    [ -n "$healthy" ] || exit 1
    case $* in
    *'member list'*) cat "$top/members" ;;
    *'endpoint health'*) echo "[$healthy]" ;;
    *) echo "{\"kvs\":[$(pair leader n1),$(member 1 primary),$(member 2 replica)]}" ;;
    esac
    ;;
apt-cache) cat "$root/apt-policy" ;;
pg_isready | own_isready) echo "$0" >"$root/isready" ;;
*) exit 102 ;; # Pacemaker's tools
esac
