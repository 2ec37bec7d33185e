#!/bin/sh
# What scans, plans, checks and summaries say about PostgreSQL. Patroni, etcd and the database are stand-ins;
# tests/real/patroni/settings.sh has real ones.
# shellcheck disable=SC2016 # for the stand-ins
. tests/cli/paper.sh
setpriv --reuid root --init-groups true 2>/dev/null || { echo "only root can run a database's client" && exit 77; }

# stand_in PATH: a program from standard input, which knows $paper and $node.
stand_in() {
    mkdir -p "${1%/*}"
    rm -f "$1"
    { echo '#!/bin/sh' && echo "paper=$paper node=\$(uname -n)" && cat; } >"$1"
    chmod 755 "$1"
}
add_database() { # NODE
    mkdir -p "$paper/$1/data" "$paper/$1/proc/1"
    echo postgres >"$paper/$1/proc/1/comm"
    echo 15 >"$paper/$1/data/PG_VERSION"
    printf '%s\n' 1 /data 0 5432 /tmp '*' >"$paper/$1/data/postmaster.pid"
}
add_plugin() { # NODE: its scan prints PAPER/offers
    stand_in "$paper/$1/usr/local/lib/caucus/plugins/list" <<'END'
case $(cat) in
*'"verb":"Scan"'*) cat "$paper/offers" ;;
*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"],"arguments":[{"name":"Query"}]}}' ;;
esac
echo '{"result":"ok"}'
END
}
offer() { printf '{"update":{"id":"%s=%s","name":"%s","previous":"%s","version":"%s"}}\n' "$1" "$3" "$@" >"$paper/offers"; }
plan() {
    rm -rf "$tmp/plan"
    "$CAUCUS" plan root@n1 --cau-plugin-name list --runs 10 --jobs 1 --out "$tmp/plan" "$@" >"$tmp/out" 2>"$tmp/err" || :
    expect_match "$tmp/out" '^Changes'
}
: >"$paper/offers"
: >"$paper/pending"
stand_in "$paper/bin/psql" <<'END'
for database; do :; done
case $(cat) in
*pending_restart*) cat "$paper/pending" ;;
*datallowconn*) [ "$node" != n1 ] || printf 'database\t%s\n' postgres "it's" locked ;;
*pg_available_extensions*)
    case $database in
    locked) echo 'psql: error: no entry in pg_hba.conf' >&2 && exit 2 ;;
    it*) printf 'uuid-ossp 1.0 (now 1.1)\tALTER EXTENSION "uuid-ossp" UPDATE\n' ;;
    esac ;;
*) echo && { [ "$node" != n1 ] || printf '100\nn2\tstreaming\t100\t100\nn3\tstreaming\t100\t100\n'; } ;;
esac
END

echo "under Pacemaker, the summary names outdated extensions, and a database that it cannot check"
cluster 3 "<clone id='db-clone'><primitive id='db' class='ocf' provider='heartbeat' type='pgsqlms'>
    $(pairs instance_attributes db system_user=root pgdata=/data "bindir=$paper/bin")</primitive>
    $(pairs meta_attributes db-clone promotable=true clone-max=2)</clone>" "$(location db-clone n3 -INFINITY)"
score db n1 1001
score db n2 1000
for node in n1 n2 n3; do add_plugin $node; done
add_database n1
add_database n2
ends 0 run root@n1 --force --no-forecast --cau-plugin-name list
expect_match "$tmp/out" -F -e "-d 'it'\\''s' -c 'ALTER EXTENSION \"uuid-ossp\" UPDATE'\`"
expect_match "$tmp/out" '^Database  *n1: .*locked.*pg_hba.conf'
expect_no_match "$tmp/out" 'database postgres'
expect_match "$tmp"/runs/*/report.html uuid-ossp

echo "a plan warns of another upstream version of glibc, on the nodes with a database"
offer glibc.x86_64 2.28-251.el8 2.34-100.el9
plan
tr -s '\n ' ' ' <"$tmp/out" >"$tmp/line"
expect_match "$tmp/line" 'Warning [^;]*REINDEX.* to 2.34-100.el9 on n1, n2 '
expect_match "$tmp/plan/index.html" REINDEX
offer glibc.x86_64 2.34-83.el9 2.34-100.el9
plan
expect_no_match "$tmp/plan/index.html" REINDEX

# ---- the same nodes under Patroni ----

add_database n3
for node in n1 n2 n3; do
    touch "$paper/$node/outside" "$paper/$node/patroni.yml"
    echo "#!$paper/bin/python3" >"$paper/$node/patroni"
    cat /proc/sys/kernel/random/uuid >"$paper/$node/id"
    stand_in "$paper/$node/enter" <<'END'
exec unshare --mount sh -c 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"' "${0%/*}/id" "$@"
END
done
stand_in "$paper/bin/python3" <<'END'
echo '{"scope":"pg","name":"'"$node"'","etcd3":{"hosts":"192.0.2.1:2379"},"postgresql":{"data_dir":"/data"}}'
END
stand_in "$paper/bin/systemctl" <<'END'
case $* in
show*ExecStart*patroni*) printf '%s\n' Id=patroni.service User=root 'ExecStart={ path=x ; argv[]=/patroni /patroni.yml ; }' ;;
is-system-running*) echo running ;;
is-active*) echo active ;;
is-enabled*) echo enabled ;;
esac
END
stand_in "$paper/bin/etcdctl" <<'END'
pair() { printf '{"key":"%s","value":"%s","mod_revision":1}\n' "$(printf /service/pg/$1 | base64 -w0)" "$(printf %s "$2" | base64 -w0)"; }
each() { for i in 1 2 3; do echo "$1" | sed "s/#/$i/g"; done | paste -sd,; }
member() { pair members/n$1 '{"conn_url":"postgres://192.0.2.'$1':5432/postgres","state":"running","version":"4.0.4","role":"'$2'"}'; }
case $* in
version) echo 'etcdctl version: 3.5.0' ;;
*'member list'*) echo "{\"members\":[$(each '{"name":"n#","peerURLs":["http://192.0.2.#:2380"],"clientURLs":["http://192.0.2.#:2379"]}')]}" ;;
*'endpoint health'*) echo "[$(each '{"endpoint":"http://192.0.2.#:2379","health":true}')]" ;;
*' get '*) echo "{\"kvs\":[$({ pair config {}; pair leader n1; member 1 primary; member 2 replica; member 3 replica; } | paste -sd,)]}" ;;
*) exit 1 ;;
esac
END
stand_in "$paper/bin/pg_isready" </dev/null
echo 'echo "max_connections setting:   100"' | stand_in "$paper/bin/pg_controldata"

echo "Debian's name of glibc counts too"
offer libc6 2.36-9 2.41-12
plan
expect_match "$tmp/plan/index.html" REINDEX
: >"$paper/offers"

echo "a setting is offered as a restart of PostgreSQL if a turn would apply it"
offers_restart() { # COUNT NAME=VALUE IS-OVERRIDDEN [OPTION]...
    printf '%s\t%s setting:\t%s\n' "$2" "${2%=*}" "$3" >"$paper/pending"
    offers_count=$1
    shift 3
    "$CAUCUS" scan root@n1 --cau-plugin-name list --format json "$@" >"$tmp/out" 2>"$tmp/err" || fail "scan: $(cat "$tmp/err")"
    expect_json "$tmp/out" -s "map(select(.UpdateId == \"postgresql-restart\")) | length == $offers_count"
}
offers_restart 0 max_connections=50 f
expect_match "$tmp/err" 'max_connections=50 .*patronictl restart'
offers_restart 0 max_connections=200 t
expect_match "$tmp/err" 'ALTER SYSTEM'
offers_restart 0 max_connections=200 f --cau-plugin-arguments Query=app
offers_restart 3 max_connections=200 f
plan
expect_match "$tmp/out" 'postgresql-restart.*0 restarts'
expect_no_match "$tmp/out" 'cannot be undone'
plan --drain-only-for-restart
expect_no_match "$tmp/out" postgresql-restart
expect_match "$tmp/plan/index.html" -e --force-pause-and-drain

echo "a restart that has not helped is not repeated"
mkdir -p "$paper/n2/var/lib/caucus"
printf 'max_connections=200' >"$paper/n2/var/lib/caucus/postgresql-restart"
offers_restart 2 max_connections=200 f
expect_match "$tmp/err" 'n2: .*pg_file_settings'

echo "check finds a unit that would start PostgreSQL at boot"
starts_at_boot() { # UNITS, as JSON
    "$CAUCUS" check root@n1 --cau-plugin-name list --format json >"$tmp/out" 2>"$tmp/err" || :
    is '[.Findings[] | select(.Rule == "postgresql-units").Remedy | split(" ")[-1]]' "$1"
}
wants=$paper/n2/etc/systemd/system/multi-user.target.wants main=$paper/n2/etc/postgresql/15/main
mkdir -p "$wants" "$main" "$paper/n2/usr/bin"
touch "$wants/postgresql.service" "$wants/postgresql-exporter.service"
starts_at_boot '["postgresql.service"]'
touch "$paper/n2/usr/bin/pg_ctlcluster" "$main/postgresql.conf"
starts_at_boot '["postgresql.service"]'
printf '# auto: start it\nmanual\n' >"$main/start.conf"
starts_at_boot '[]'
echo auto >"$main/start.conf"
starts_at_boot '["postgresql.service"]'
rm -r "$main"
touch "$wants/postgresql-16.service" "$wants/postgresql@15-main.service"
starts_at_boot '["postgresql-16.service","postgresql@15-main.service"]'

finish "PostgreSQL: $checks checks"
