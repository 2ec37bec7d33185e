#!/bin/sh
# test_apt_run.sh - whole runs of one machine (--backend local) whose kernel package fails: while dpkg
# has unfinished packages the machine is not restarted, the next attempt repairs them, and the run
# directory says what was wrong. In a throw-away root (apt_box.sh); what could restart a machine is a
# stand-in that only writes it down.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
[ -x "$CAUCUS_BUILD/bin/caucus-run" ] || cannot "there is no caucus-run"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$here/test_apt_run.sh"
make_root
prepare_runs

kept() { # WHAT FILE JQ-EXPRESSION: over the list of lines of a file of the run directory
    cp "$said" "$said.kept"
    cp "$out/$2" "$said"
    check "$1" "$3"
    mv "$said.kept" "$said"
}

wants_restart() { # NAME: a script that says so
    echo "echo '*** System restart required ***' >/run/reboot-required; echo tb-$1 >>/run/reboot-required.pkgs"
}
for name in kernel libc; do package main tb-$name 1.0; done
index main Debian stable
source_add main
inside apt-get -qq update
inside apt-get -qq -y install tb-kernel tb-libc >/dev/null 2>&1

# ---- /boot is full, as no scan could foresee ----

mkdir -p "$root/boot"
mount -t tmpfs -o size=1m tmpfs "$root/boot"
postinst="$(wants_restart kernel)
echo Generating /boot/initrd.img-2.0
head -c 3000000 /dev/zero >/boot/initrd.img-2.0" package main tb-kernel 2.0
postinst=$(wants_restart libc) package main tb-libc 2.0
index main Debian stable
run full --max-retries-per-node 0
holds "the kernel is half configured" has tb-kernel 2.0 half-configured
holds "another update that wants a restart is there" has tb-libc 2.0 installed
holds "no restart was ordered" test ! -s "$root/srv/asked"
holds "and why is said" grep -q 'dpkg .*: tb-kernel 2.0 (half-configured)' "$said"
kept "the failed package asks for no restart" records.ndjson \
    'any(.[]; .UpdateId == "tb-kernel=2.0" and .UpdateResultCode == "Failed" and (.RebootRequired | not))'
kept "the cause is kept, and the end of the log" updates.ndjson \
    'any(.[]; (.cause // "" | test("No space left on device")) and
     (.log // "" | test("^Generating /boot/initrd.img-2.0\n")))'

# ---- what fails at the first attempt is repaired at the second ----

umount "$root/boot"
inside dpkg --configure -a >/dev/null 2>&1
rm -f "$root/run/reboot-required" "$root/run/reboot-required.pkgs" "$root"/srv/node/run/caucus/*required
postinst='[ -e /srv/second ] || { touch /srv/second; echo "tb-kernel: not yet" >&2; exit 4; }' \
    package main tb-kernel 3.0
index main Debian stable
run again --max-retries-per-node 1
holds "the second attempt repairs it" has tb-kernel 3.0 installed
kept "after which the node has succeeded" records.ndjson \
    'any(.[]; .Status == "Succeeded" and .Attempts == 2)'
kept "and the run directory keeps why the first one failed" updates.ndjson \
    'any(.[]; .cause // "" | test("^tb-kernel: not yet .*exit status 4"))'

# ---- a hotfix beside the packages ----

mkdir -p "$root/srv/fixes/CAUHotfix_All"
echo '{"rules": [{"extension": "sh", "command": ["/bin/sh", "$update$"]}]}' >"$root/srv/fixes/DefaultHotfixConfig.json"
echo 'printf once >>/srv/fixed' >"$root/srv/fixes/CAUHotfix_All/a.sh"
chmod -R go-w "$root/srv/fixes"
run fixes-run --cau-plugin-name hotfix,apt --cau-plugin-arguments HotfixRootFolderPath=/srv/fixes \
    --cau-plugin-arguments Select=all
holds "a hotfix is installed once" grep -qx once "$root/srv/fixed"
kept "and the node has succeeded" records.ndjson 'any(.[]; .Status == "Succeeded" and .Attempts == 1)'

exit "$failed"
