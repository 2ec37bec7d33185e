#!/bin/sh
# test_effect_apt.sh - the cases of effect_cases.sh with apt, and its own of that kind.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/effect_cases.sh"
make_deb_root "$here/test_effect_apt.sh"
prepare_node

cases_of_version_patterns
cases_of_exclusion
cases_of_services

rm -f "$root/srv/node/run/caucus/restart-required"
printf '#!/bin/sh\ncat /run/needrestart\n' >"$root/usr/sbin/needrestart"
chmod 755 "$root/usr/sbin/needrestart"
echo 'NEEDRESTART-SVC: corosync.service' >"$root/run/needrestart"
ask Scan
says "needrestart is asked when no update is left" pending-restart '.description | test("corosync")'
inside caucus-node plugin apt --try Scan --run 00000000-0000-4000-8000-000000000001 >"$said"
offers "in a run as well" pending-restart
install -D /dev/null "$root/var/lib/caucus/runs/00000000-0000-4000-8000-000000000001/installed-apt.ndjson"
inside caucus-node plugin apt --try Scan --run 00000000-0000-4000-8000-000000000001 >"$said"
offers "but not after that run has installed something" ""
echo 'NEEDRESTART-KSTA: 3' >"$root/run/needrestart"
ask Scan
offers "nor for a kernel that the boot loader passes over" ""

package main board-kernel 1-1
mkdir "$root/tmp/tree/boot"
touch "$root/tmp/tree/boot/vmlinuz-1"
dpkg-deb --root-owner-group -b "$root/tmp/tree" "$root/srv/main" >/dev/null
by_hand board-kernel 1
build board-kernel 2
build proxmox-kernel-6.8 1
needs=proxmox-kernel-6.8 build editor 3
publish
ask Scan
says "a kernel is known by its image" board-kernel=2 .restart
says "or by its name" proxmox-kernel-6.8=1 .restart
[ "$failed" = 0 ]
