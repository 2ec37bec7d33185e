#!/bin/bash
# A cluster as a strict site has it: root may not log in, the account has the rights of real-backend/dist/sudoers
# and tcsh for a shell, sshd is reached by IPv6 behind a jump host, Corosync has a second ring, and a node's name is
# neither its host name nor known to ssh. node3 is the jump host, so the run leaves it out.
# shellcheck disable=SC2016 # the nodes' shells expand these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"

grep -qx "VERSION_CODENAME=${CAUCUS_TESTBED_SUITE:-bookworm}" /etc/os-release ||
    skip "the nodes get sudo from this machine's apt, which is for another release"
[ -e /proc/net/if_inet6 ] || skip "this kernel has no IPv6"
(cd "$work" && apt-get -qq download sudo tcsh 2>/dev/null) || skip "sudo and tcsh cannot be downloaded"
bed_up "$real/three.json"

put() { # NODE FILE MODE: from standard input
    on "$1" sh -c 'cat >"$0" && chmod "$1" "$0"' "$2" "$3"
}
for node in "${nodes[@]}"; do
    for package in sudo tcsh; do put "$node" "/tmp/$package.deb" 644 <"$(echo "$work/$package"_*.deb)"; done
    put "$node" /etc/testbed-first-boot 755 <<END # it stays, so it runs at each boot
#!/bin/sh
hostname host-of-$node
ip address add fd00:ca::${node#node}/64 dev eth0 nodad
END
    on "$node" sh -e >"$work/setup" 2>&1 <<'END' || fail "$node cannot be set up: $(cat "$work/setup")"
dpkg -i /tmp/sudo.deb /tmp/tcsh.deb
echo 'Defaults requiretty' >/etc/sudoers.d/00-site
for user in caucus guest; do
    useradd --create-home --password '*' --shell /usr/bin/tcsh $user
    install -D -m 644 /root/.ssh/authorized_keys /home/$user/.ssh/authorized_keys
    echo 'umask 077' >/home/$user/.cshrc
done
/etc/testbed-first-boot
echo "127.0.1.1 $(hostname)" >>/etc/hosts
sed -i 's/^PermitRootLogin .*/PermitRootLogin no\nPort 22\nPort 2222/' /etc/ssh/sshd_config
kill -HUP "$(cat /run/sshd.pid)"
sed -i 's/ring0_addr: .*\(.\)$/&\n    ring1_addr: fd00:ca::\1/' /etc/corosync/corosync.conf
END
    put "$node" /etc/sudoers.d/caucus 440 <"$real/../../real-backend/dist/sudoers"
    on "$node" visudo -cqf /etc/sudoers.d/caucus || fail "visudo refuses the example"
done
on node1 corosync-cfgtool -R >/dev/null
two_rings() { [ "$(on node1 corosync-cfgtool -s | grep -cw connected)" = 4 ]; }
until_true 120 "both rings" two_rings

umask 022
{
    printf 'User caucus\nHost fd00:ca::*\n  ProxyJump node3\n'
    sed 's/^Host .*/Host */' "$work/bed/ssh_config"
} >"$work/ssh_config"
site=$work/site.json
cat >"$site" <<'END'
{"caucus_cluster": 1, "contacts": ["fd00:ca::1"], "ssh": ["-F", "ssh_config", "-o", "ConnectTimeout=20"],
 "nodes": {"node1": "fd00:ca::1", "node2": "caucus@[fd00:ca::2]:2222", "node3": "[fd00:ca::3]"}}
END

refused() { # MESSAGE ARGUMENT...: `caucus status` must pass on this message of ssh or sudo
    expect_exit 69 status "${@:2}"
    expect_named "$1"
}
refused 'Permission denied' "$site" --credential root
refused 'sudo: ' "$site" --credential guest
on node1 test ! -e /var/lib/caucus || fail "something was copied without sudo"
jq '.contacts = ["[fd00:ca::1]:1"]' "$site" >"$work/closed.json"
refused 'Connection refused' "$work/closed.json"

jq '.nodes |= . + {node1: .node2, node2: .node1}' "$site" >"$work/swapped.json"
"$caucus" run "$work/swapped.json" --exclude node3 --force --stop-after 30s >/dev/null 2>"$work/stderr" &&
    fail "a run through swapped addresses succeeded"
grep -q 'node1: .*node2' "$work/stderr" || fail "the message does not name the swapped nodes: $(cat "$work/stderr")"

printf '#!/bin/sh\necho "$(id -u) $(umask) $PWD" >/root/seen\n' >"$work/script"
mark
expect_exit 0 run "$site" --profile "$work/bed/profile.json" --exclude node3 --force \
    --pre-update-script "$work/script" --out "$work/run"
nodes=(node1 node2)
check_report "$work/run/report.json"
check_installed_once
check_booted 1
[ "$(on node1 cat /root/seen)" = '0 0022 /' ] || fail "a script ran as $(on node1 cat /root/seen)"
[ -z "$(on node1 find /var/lib/caucus ! -user root)" ] || fail "not everything in /var/lib/caucus is root's"
until_true 120 "both rings after the restarts" two_rings
until_true 120 "the end of the helpers" no_helpers
"$caucus" lock show "$site" --quiet || fail "the lock is not free"
refused 'sudo: ' "$site" --credential guest # the helper is there now

say "two nodes updated through sudo, a jump host and IPv6, on two rings"
