#!/bin/sh
# How Patroni and etcd are found, and which installations are refused. n1 and n2 run Patroni, and all three nodes etcd.
# Each node is a directory with a made-up /proc, and its programs are stand-ins (patroni_tool.sh).
# shellcheck disable=SC2016 # systemd expands these
. tests/lib/checks.sh
mkdir "$tmp/bin" "$tmp/share"
for name in ssh systemctl setpriv etcdctl apt-cache pg_isready own_isready cibadmin crm_mon corosync-quorumtool corosync-cmapctl; do
    ln -s "$PWD/tests/cli/patroni_tool.sh" "$tmp/bin/$name"
done
python=$tmp/share/python3 # "sh" in its path does not make it a shell
ln -s "$PWD/tests/cli/patroni_tool.sh" "$python"
ln -s "$(dirname "$CAUCUS")/caucus-node" "$tmp/bin/"
export PATH="$tmp/bin:$PATH" CAUCUS_RUNS="$tmp/runs"
uid=$(id -u)
[ "$uid" != 0 ] || uid=1

unit() { # NODE NAME PID COMMAND [PROPERTY]...
    unit_file=$tmp/$1/units/$2.service
    printf '%s\n' "Id=$2.service" User= "MainPID=$3" "ExecStart={ path=x ; argv[]=$4 ; pid=$3 }" >"$unit_file"
    shift 4
    [ $# = 0 ] || printf '%s\n' "$@" >>"$unit_file"
}
process() { # NODE UID ARGUMENT...: the process 70
    process_dir=$tmp/$1/proc/70
    mkdir -p "$process_dir"
    printf 'Name:\tpython3\nUid:\t%s\nNSpid:\t70\n' "$2" >"$process_dir/status"
    shift 2
    printf '%s\0' "$@" >"$process_dir/cmdline"
    printf 'SECRET=a b\0' >"$process_dir/environ"
    ln -sfn / "$process_dir/cwd"
}
configure() { # NODE [ETCD3 [MORE [SCOPE]]]
    echo "{\"scope\":\"${4:-pg}\",\"name\":\"$1\",\"etcd3\":{${2:-\"host\":\"192.0.2.1\"}}${3-}}" >"$tmp/$1/etc/pg.yml"
    chown "$uid" "$tmp/$1/etc/pg.yml"
}
install_patroni() { # NODE
    echo "#!$python" >"$tmp/$1/opt/patroni"
    echo 4.0.4 >"$tmp/$1/version"
    configure "$1"
    unit "$1" patroni 70 '/opt/patroni /etc/pg.yml'
    process "$1" "$uid" "$python" /opt/patroni /etc/pg.yml
}
advertise() { # HOST: of each member's client URL, in which & is its number
    echo "{\"members\":[$(seq 3 | sed "s|.*|{\"name\":\"n&\",\"peerURLs\":[\"http://192.0.2.&:2380\"],\
\"clientURLs\":[\"http://$1:2379\"]}|" | paste -s -d ,)]}" >"$tmp/members"
}
answering() { printf 'http://192.0.2.%s:2379\n' "$@" >"$tmp/answering"; }
given() { # TITLE: a new cluster
    echo "$1"
    rm -rf "$tmp"/n[123]
    for node in n1 n2 n3; do
        (mkdir "$tmp/$node" && cd "$tmp/$node" && mkdir -p units etc opt proc/sys/kernel/random var/lib/caucus &&
            cat /proc/sys/kernel/random/uuid >proc/sys/kernel/random/boot_id)
    done
    install_patroni n1
    install_patroni n2
    advertise '192.0.2.&'
    answering 1 2 3
}
stop() { rm -r "$tmp/n1/proc/70" && sed -i 's/^MainPID=.*/MainPID=0/' "$tmp"/n1/units/*; }
is_found() { ends 0 status root@n1 --backend patroni --format json; }
is_refused() { # FACT
    ends 4 status root@n1
    expect_match "$tmp/err" -e "$1"
    expect_no_match "$tmp/err" -i corosync
}
findings() { # RULE: leaves them in $tmp/out
    "$CAUCUS" check root@n1 --backend patroni --format json >"$tmp/all" 2>"$tmp/err" || :
    jq -c --arg rule "$1" '.Findings[] | select(.Rule == $rule)' "$tmp/all" >"$tmp/out"
}

given "a unit of any name, beside a disabled one"
unit n1 patroni 0 '/opt/patroni /etc/pg.yml' UnitFileState=disabled
unit n1 database 70 '/opt/patroni /etc/pg.yml'
ends 0 status root@n1
want "Patroni's programs must get its environment" [ "$(cat "$tmp/n1/secret")" = 'a b' ]
want "they must run as its user, and root must not get that environment" [ "$(sort -u "$tmp/n1/setpriv")" = "--reuid=$uid " ]
unit n1 patroni 0 '/opt/patroni /etc/pg.yml' UnitFileState=enabled
is_refused 'one Patroni on a machine'

given "a stopped unit with a variable, of which a drain tells"
rm "$tmp/n1/units/patroni.service"
unit n1 database 0 '/opt/patroni ${FILE}' Environment=FILE=/etc/pg.yml
stop
install -D /dev/null "$tmp/n1/etc/systemd/system/database.service.d/caucus-drain.conf"
is_found

given "a wrapper"
unit n1 patroni 70 /opt/start
process n1 "$uid" "$python" -m patroni etc/pg.yml
is_found
process n1 0 "$python" -m patroni /etc/pg.yml # what a process of root shows is not run
is_refused 'patroni.service starts /opt/start'
process n1 $((uid + 1)) "$python" -m patroni /etc/pg.yml
is_refused 'may not change'
process n1 "$uid" "$python" -m patroni
is_refused 'without a configuration file'
stop
printf '%s\0' patroni.service "$uid" "$uid" '' "$python" /patroni /etc/pg.yml '' SECRET=saved >"$tmp/n1/var/lib/caucus/patroni"
is_found
want "the saved environment must be used" [ "$(cat "$tmp/n1/secret")" = saved ]

given "what is refused"
: >"$tmp/n1/etc/new.yml"
unit n1 patroni 70 '/opt/patroni /etc/new.yml'
is_refused 'would start it with /etc/new.yml'
unit n1 patroni 0 '/opt/patroni /etc/pg.yml'
is_refused 'process 70'
unit n1 patroni 60 '/usr/bin/docker run spilo /opt/patroni /etc/pg.yml'
sed -i 's/^NSpid.*/&\t1/' "$tmp/n1/proc/70/status"
is_refused container
install_patroni n1
configure n1 '' ',"etcd":{"host":"192.0.2.1"}'
is_refused 'rename the section etcd to etcd3'
echo ELF >"$tmp/n2/opt/patroni"
process n2 "$uid" /opt/patroni /etc/pg.yml
configure n1
findings patroni-setup
expect_match "$tmp/out" 'n2.*not a Python script.*pip'

given "versions"
echo 3.0.2 >"$tmp/n2/version"
printf '  Installed: 3.0.2-1\n  Candidate: 4.0.6-1.pgdg120+1\n' >"$tmp/n2/apt-policy"
findings patroni
expect_match "$tmp/out" 'n2 runs Patroni 3.0'
expect_match "$tmp/all" 'from 3.0 to version 4'

given "settings for etcdctl and PostgreSQL's programs"
configure n1 '"srv":"example.org","srv_suffix":"a","verify":false' ',"postgresql":{"bin_name":{"pg_isready":"own_isready"}}'
is_found
expect_match "$tmp/n1/etcdctl" -x ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true
expect_match "$tmp/n1/etcdctl" -x ETCDCTL_DISCOVERY_SRV_NAME=a
expect_match "$tmp/n1/isready" own_isready

given "the only configured member of etcd is down"
is_found
answering 2 3
is_found
rm -f "$tmp/n1/run/caucus/etcd-members"
printf '%s\n' 192.0.2.1:5432 192.0.2.3:2379 >"$tmp/n1/peers"
is_found

given "members that advertise 0.0.0.0"
advertise 0.0.0.0
answering 1 2
findings etcd
expect_json "$tmp/out" -s 'map(.Node) == ["n3"]'

given "a gateway"
configure n1 '"hosts":"192.0.2.9","use_proxies":true'
answering 9
findings patroni
expect_match "$tmp/out" 'through a proxy'

given "another cluster's Patroni"
install_patroni n3
configure n3 '' '' billing
findings shared-etcd
expect_match "$tmp/out" 'n3.*/service/billing/'
echo ELF >"$tmp/n3/opt/patroni"
process n3 "$uid" /opt/patroni /etc/pg.yml
findings shared-etcd
expect_match "$tmp/out" 'n3.*unknown'

finish "Patroni is found, or refused with a reason"
