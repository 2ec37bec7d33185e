#!/bin/bash
# stack.sh [NODES] - Pacemaker itself is updated, three times, and dpkg never runs while Corosync or Pacemaker does: in an
# undisturbed run; with the coordinator killed while a stack is down, and resumed; and with the helper killed too, and
# the run taken over. The update is the nodes' own package under a higher version. Three nodes unless told.
# shellcheck disable=SC2016 # the nodes' shells expand them
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

jq --argjson nodes "${1:-3}" '.nodes = $nodes | .updates = [] | .roles |= map(select(.node != "node3"))' \
    "$real/three.json" >"$work/scenario.json"
bed_up "$work/scenario.json"
for node in "${nodes[@]}"; do
    on "$node" sh -e <<'END'
cat >/usr/local/sbin/before-dpkg <<'HOOK'
#!/bin/sh
pidof corosync pacemakerd | wc -w >>/var/tmp/daemons
while [ -e /var/tmp/hold ]; do : >/var/tmp/held; sleep 0.1; done
HOOK
chmod +x /usr/local/sbin/before-dpkg
echo 'DPkg::Pre-Invoke {"/usr/local/sbin/before-dpkg";};' >/etc/apt/apt.conf.d/before-dpkg
echo 'deb [trusted=yes] copy:/var/tmp/repo ./' >/etc/apt/sources.list.d/pacemaker.list
END
done
on node2 systemctl disable corosync pacemaker # only the helper starts them there

publish() { # sets version
    on node1 sh -e <<'END'
rm -rf /var/tmp/repo /var/tmp/tree
mkdir -p /var/tmp/repo /var/tmp/tree/DEBIAN
dpkg -L pacemaker | while read -r path; do [ -d "$path" ] || [ ! -e "$path" ] || echo "$path"; done |
    tar -cf - -T - 2>/dev/null | tar -C /var/tmp/tree -xf -
cd /var/tmp/tree/DEBIAN
for script in preinst postinst prerm postrm conffiles; do
    [ ! -e /var/lib/dpkg/info/pacemaker.$script ] || cp /var/lib/dpkg/info/pacemaker.$script $script
done
dpkg -s pacemaker | sed '/^Status:/d; /^Conffiles:/d; /^ \//d; /^$/d; s/^Version:.*/&+1/' >control
cd /var/tmp/repo
dpkg-deb -Znone -b ../tree pacemaker.deb >/dev/null
{ cat ../tree/DEBIAN/control; echo "Filename: ./pacemaker.deb"; echo "Size: $(stat -c %s pacemaker.deb)"
  echo "SHA256: $(sha256sum <pacemaker.deb | cut -d ' ' -f 1)"; } >Packages
END
    version=$(on node1 sed -n 's/^Version: //p' /var/tmp/repo/Packages)
    on node1 tar -C /var/tmp -c repo >"$work/repo.tar"
    for node in "${nodes[@]}"; do
        on "$node" sh -c 'tar -C /var/tmp -x && rm -f /var/tmp/daemons /var/tmp/held' <"$work/repo.tar"
    done
    mark
}

check_updated() { # NAME
    run_wait "$pid"
    [ "$code" = 0 ] || { show_run "$1"; fail "$1: the run ended with $code"; }
    for node in "${nodes[@]}"; do
        [ "$(on "$node" dpkg-query -W -f '${db:Status-Abbrev}${Version}' pacemaker)" = "ii $version" ] ||
            fail "$1: $node does not have Pacemaker $version"
        [ "$(on "$node" sort -u /var/tmp/daemons)" = 0 ] || fail "$1: dpkg ran beside the cluster stack on $node"
        [ "$(on "$node" sh -c 'readlink /proc/$(pgrep -x pacemakerd)/exe')" = /usr/sbin/pacemakerd ] ||
            fail "$1: $node does not run the new Pacemaker"
        on "$node" test ! -e /var/lib/caucus/stack-stopped || fail "$1: $node still has the marker"
    done
    check_booted 0 # so nobody was fenced
    check_at_rest
    awk -F, 'NR > 1 && ($5 != 1 || $6 > 1) { exit 1 }' "$work/$1/run/votes.csv" ||
        fail "$1: quorum was lost, or two nodes were out"
    check_replay "$work/$1/run"
    say "$1: Pacemaker $version on ${#nodes[@]} nodes, $((($(milliseconds) - mark_at) / 1000)) s"
}

kill_while_stopped() { # NAME: the coordinator dies while dpkg is about to begin on node2
    publish
    on node2 touch /var/tmp/hold
    run_start "$1"
    until_true 600 "node2 does not install" on node2 test -e /var/tmp/held
    kill -KILL "$pid"
    run_wait "$pid" 2>/dev/null
}
is_stack_down() { ! on node2 pidof corosync pacemakerd >/dev/null; }

publish
run_start plain
check_updated plain

kill_while_stopped resumed
: >"$work/resumed/records"
run_again resumed --resume "$work/resumed/run"
until_true 300 "the run is not resumed" recorded resumed .
is_stack_down || fail "the successor started the stack under the installer"
on node2 rm /var/tmp/hold
check_updated resumed

kill_while_stopped killed
on node2 sh -c 'kill -KILL $(pgrep -f "[c]aucus-node-[0-9a-f]* session")'
on node2 rm /var/tmp/hold
until_true 300 "the installer does not end" on node2 sh -c '! pgrep caucus-node >/dev/null && ! pgrep "apt|dpkg" >/dev/null'
is_stack_down || fail "the helper was not killed in time"
run_start taken --take-over
check_updated taken

bed_down
say "all well"
