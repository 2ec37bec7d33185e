#!/bin/bash
# bad_update.sh - three real nodes update themselves, from a repository that has only the newest version. A bad version
# stops the run, one command restores the service, the next scheduled run leaves it alone, and a fixed version reaches
# all nodes. Then the same again, with the coordinator killed during the rollback. A client counts the servers throughout.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export CAUCUS_RUNS=$work/runs

# The package is the configuration of an sshd on port 2200. Its installation waits while /run/hold exists.
publish() { # VERSION [LINE]
    local tree=$work/tree repo=$work/repo node
    rm -rf "$tree" "$repo"
    mkdir -p "$tree"/{DEBIAN,usr/share/shop} "$repo"
    printf '%s\n' 'Port 2200' 'PidFile /run/shop.pid' 'HostKey /etc/ssh/ssh_host_ed25519_key' "${2-}" >"$tree/usr/share/shop/config"
    printf '%s\n' 'Package: shop' "Version: $1" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
        'Description: a service' >"$tree/DEBIAN/control"
    printf '%s\n' '#!/bin/sh' 'while [ -e /run/hold ]; do touch /run/held; sleep 1; done' >"$tree/DEBIAN/postinst"
    chmod 755 "$tree/DEBIAN"{,/postinst}
    dpkg-deb --root-owner-group -Znone -b "$tree" "$repo/shop.deb" >/dev/null
    printf '%s\n' "$(cat "$tree/DEBIAN/control")" 'Filename: ./shop.deb' "Size: $(stat -c %s "$repo/shop.deb")" \
        "SHA256: $(sha256sum <"$repo/shop.deb" | cut -d' ' -f1)" >"$repo/Packages"
    printf '%s\n' "Date: $(date -Ru)" SHA256: \
        " $(sha256sum <"$repo/Packages" | cut -d' ' -f1) $(stat -c %s "$repo/Packages") Packages" >"$repo/Release"
    for node in "${nodes[@]}"; do
        tar -C "$work" -c repo | on "$node" tar -C /var/local -x
    done
}

prepare_node() {
    on "$1" sh -e <<'END'
cd /opt/caucus/bin && cp caucus caucus-run caucus-node /usr/local/bin/
echo 'deb [trusted=yes] copy:/var/local/repo ./' >/etc/apt/sources.list.d/shop.list
dpkg -i /var/local/repo/shop.deb >/dev/null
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
    started+=($!)
}
servers_are() { [ "$(tail -n 1 "$work/client")" = "$1" ]; }

check_state() { # VERSIONS SERVERS MARKS
    local versions
    versions=$(for node in "${nodes[@]}"; do on "$node" dpkg-query -W shop | cut -f2; done | sort | xargs)
    [ "$versions" = "$1" ] || fail "the versions are $versions, not $1"
    until_true 30 "$2 servers must answer" servers_are "$2"
    "$caucus" status testbed --format json >"$work/status"
    [ "$(jq '.Marks | length' "$work/status")" = "$3" ] || fail "there must be $3 marks: $(cat "$work/status")"
    say "versions $1, $2 servers, $3 marked"
}

role() { "$caucus" role show testbed --format json | jq -r "$1"; }
ended_after() { sleep 4 && [ "$(role .LastEnd)" != "$1" ]; }
scheduled_run() { # EXIT-CODE
    local last
    last=$(role .LastEnd)
    "$caucus" role run-now testbed >/dev/null
    until_true 600 "the role's run must end" ended_after "$last"
    [ "$(role .LastExitCode)" = "$1" ] || fail "the role's run must exit with $1: $("$caucus" report show testbed)"
}

roll_back() { "$caucus" rollback testbed --force || fail "the rollback ended with $?"; }

roll_back_killed() {
    on "$marked" touch /run/hold
    "$caucus" rollback testbed --force &
    pid=$!
    started+=("$pid")
    until_true 300 "the downgrade must begin" on "$marked" sh -c 'sleep 1; test -e /run/held'
    kill -KILL "$pid"
    on "$marked" rm /run/hold
    CAUCUS_RUNS=$work/elsewhere "$caucus" rollback testbed --force --take-over || fail "the takeover ended with $?"
}

story() { # GOOD-VERSION ROLLBACK
    local good=$1 bad=$(($1 + 1)) fixed=$(($1 + 2))
    publish $bad 'NoSuchOption yes'
    scheduled_run 1
    check_state "$good $good $bad" 2 1
    marked=$(jq -r '.Marks[0].Node' "$work/status")
    on "$marked" crm_resource --cleanup >/dev/null
    scheduled_run 1
    check_state "$good $good $bad" 2 1
    $2
    check_state "$good $good $good" 3 1
    scheduled_run 1
    check_state "$good $good $good" 3 1
    publish $fixed
    scheduled_run 0
    check_state "$fixed $fixed $fixed" 3 0
}

echo '{"caucus": 1, "cluster": {"name": "shop"}, "nodes": 3, "plugins": [{"name": "apt"}], "updates": [],
       "node_defaults": {"shutdown": "1s", "boot": "3s", "startup": "1s"}}' >"$work/scenario.json"
bed_up "$work/scenario.json"
publish 1
for node in "${nodes[@]}"; do prepare_node "$node"; done
on node1 cibadmin --create --scope resources --xml-text '<clone id="shop-clone">
    <primitive id="shop" class="ocf" provider="test" type="shop"/></clone>'
on node1 crm_resource --wait
start_client
"$caucus" role add testbed --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" >/dev/null

story 1 roll_back
story 3 roll_back_killed

kill "${started[0]}" # the client
fewest=$(sort -n "$work/client" | sed -n 1p)
[ "$fewest" -ge 2 ] || fail "at one time only $fewest servers answered"
"$caucus" role remove testbed >/dev/null
check_at_rest
say "at least $fewest of 3 servers answered in each of $(wc -l <"$work/client") samples"
