# shellcheck shell=sh disable=SC2154 # $manager is its reader's, the rest apt_box.sh's
# effect_cases.sh - what a scan leaves out is named, and what is installed takes effect. Read after cases.sh.

silent() { check "$1" "all(.[]; .note != \"$2\")"; }

cases_of_exclusion() {
    given editor sql-server sql-idle client plugin held
    for each in editor sql-server sql-addon held; do build $each 2; done
    if [ "$manager" = apt ]; then newer='sql-server (>= 2)'; else newer='sql-server >= 2'; fi
    needs=$newer build client 2
    needs=sql-addon build plugin 2
    hold held
    publish
    ask Scan 'Exclude=sql*,typo'
    offers "excluded packages are left out, with what needs them" editor=2
    notes "those that have an update are named" excluded ": (sql-server, sql-addon|sql-addon, sql-server)$"
    notes "and those that need them" kept ": client, plugin$"
    notes "the node's own hold still counts" held ": held$"
    notes "a pattern that fits nothing is named" query "Exclude: typo$"
    ask Scan Exclude=editor Exclude=sql-addon 'Query=e*,plugin,client'
    offers "Exclude accumulates, and wins over Query" "client=2 sql-server=2"
    silent "a package outside Query is not left out" held
    ask Scan
    offers "nothing stays excluded afterwards" "client=2 editor=2 plugin=2 sql-addon=2 sql-server=2"
    ask Scan 'Query=*,!sql*'
    fails "a negated pattern is refused" "negated.*Exclude"
    scan_pinned editor=1.5
    notes "a version of the other nodes that is gone" blocked ": editor$"
    scan_pinned sql-server=1.5 sql-addon=1.5
    offers "no other version of it is taken as a dependency, installed or new" editor=2
    notes "what needs one is named" blocked "need another version.*: client, plugin$"
    scan_pinned sql-server=1
    offers "nor once the node has the run's version" "editor=2 plugin=2 sql-addon=2"
    build sql-server 1.5
    publish
    scan_pinned sql-server=1.5
    offers "nor does what conflicts with it fail the scan" "editor=2 plugin=2 sql-addon=2 sql-server=1.5"
    notes "but is named" blocked "need another version.*: client$"
    ask Scan
    update client=2 editor=2 plugin=2 sql-addon=2 sql-server=2
    succeeds "all are installed in the end"
}

cases_of_version_patterns() {
    given bad stepped later caller
    for each in bad stepped later helper addon; do build $each 2; done
    for each in stepped later helper; do build $each 3; done
    needs=helper build later 4
    needs=addon build caller 2
    publish
    ask Scan "Exclude=$(id_of bad=2),stepped=3,later=1,later=3-1,helper=3,addon=2,bad=9"
    offers "only the excluded versions are left out, also as dependencies" "helper=2 later=4 stepped=2"
    check "they are named, unless a newer one is installed" \
        '[.[] | select(.note == "excluded") | .text | scan("[a-z]+=[0-9]")] | sort == ["addon=2", "bad=2", "helper=3", "stepped=3"]'
    notes "so is what needs one" kept ": caller$"
    notes "and a version that does not exist" query "Exclude: bad=9$"
    silent "nothing counts as held" held
    ask Scan "Query=$(id_of stepped=2),bad=9,caller=1"
    offers "Query selects a version" stepped=2
    notes "and reports one that it cannot get" blocked "Query.*: bad=9$"
    for each in 'bad>=2' bad= =2 bad==2; do
        ask Scan "Exclude=$each"
        fails "$each is refused" "expected NAME or NAME=VERSION"
    done
}

# For dnf and zypper. A vendor's repository has version 2 and the better priority; the fix is in version 3.
cases_of_priorities() {
    given preferred
    build preferred 2
    mkdir "$root/srv/vendor"
    mv "$root"/srv/updates/preferred-2* "$root/srv/vendor"
    createrepo_c -q "$root/srv/vendor"
    repository_add vendor
    echo priority=10 >>"$root/etc/yum.repos.d/vendor.repo"
    fix=Important build preferred 3
    publish
    ask Scan Select=security
    offers "Select=security takes neither the outranked fix nor a version without it" ""
    check "the fix is reported" 'any(.[]; (.note == "held" or .note == "kept") and (.text | endswith(": preferred")))'
    ask Scan Exclude=preferred=2
    offers "an exclusion does not let the outranked version in" ""
    rm "$root/etc/yum.repos.d/vendor.repo"
    unset advisories
}

# A real process whose program is replaced. Only its unit is made up, since no systemd runs here.
start_service() { # [LIBRARY]
    cp "$root/usr/bin/sleep" "$root/usr/sbin/daemon"
    mkfifo "$root/run/pid"
    inside env LD_PRELOAD="${1-}" sh -c 'echo $$ >/run/pid; exec daemon 900' &
    read -r service <"$root/run/pid"
    rm "$root/run/pid"
    echo 0::/system.slice/daemon.service >"$BOX/cgroup"
    mount --bind "$BOX/cgroup" "$root/proc/$service/cgroup"
}

cases_of_loaded_libraries() {
    given unused
    place=usr/lib/loaded build loaded 1
    by_hand loaded 1
    cp "$(ldd /bin/sh | sed -n 's|.*=> \(/.*/\)libc[.]so.*|\1libm.so.6|p')" "$root/usr/lib/loaded/version"
    place=usr/lib/loaded build loaded 2
    build unused 2
    publish
    start_service /usr/lib/loaded/version
    ask Scan
    says "a scan predicts the restart for a library that a service has loaded" loaded=2 .restart
    says "but for no other package" unused=2 '.restart | not'
    ask Scan NeedRestart=false
    says "nor if such restarts are switched off" loaded=2 '.restart | not'
    install -D /dev/null "$root/run/systemd/system/daemon.service.d/50-pacemaker.conf"
    ask Scan
    says "nor for a unit that the drain stops" loaded=2 '.restart | not'
    rm -r "$root/run/systemd/system/daemon.service.d"
    rmdir --ignore-fail-on-non-empty "$root/run/systemd/system"
    echo 0::/system.slice/pacemaker.service >"$BOX/cgroup"
    ask Scan
    says "nor for a resource in Pacemaker's own unit" loaded=2 '.restart | not'
    echo 0::/system.slice/daemon.service >"$BOX/cgroup"
    printf '%s\0' python3 /usr/bin/patroni /etc/patroni.yml >"$BOX/cmdline"
    mount --bind "$BOX/cmdline" "$root/proc/$service/cmdline"
    ask Scan
    says "nor for Patroni's unit, whatever its name" loaded=2 '.restart | not'
    : >"$BOX/cmdline"
    update loaded=2
    says "the installation confirms the prediction" loaded=2 .restart
    ask Scan
    says "from then on, any update leads to a restart" unused=2 .restart
    kill "$service"
    wait $! 2>/dev/null || true
    update unused=2
    says "but a prediction causes none" unused=2 '.outcome == "Succeeded" and (.restart | not)'
}

cases_of_services() {
    rm -f "$root/usr/sbin/needrestart" "$root/usr/bin/lsof"
    cases_of_loaded_libraries
    given daemon
    publish
    start_service
    ask Scan
    offers "a service that runs the installed code needs nothing" ""
    postinst='rm /usr/sbin/daemon' build daemon 2
    publish
    ask Scan
    update daemon=2
    says "a service that runs replaced code needs a restart" daemon=2 .restart
    notes "and is named" restart ": daemon.service$"
    ask Scan
    says "also if somebody else has installed the update" pending-restart '.restart and (.description | test("daemon"))'
    echo '{"protocol": 1, "verb": "Scan", "run": "", "node": "", "packages": {"list_installed": true}}' |
        inside caucus-node plugin "$manager" >"$said"
    notes "the list of installed packages says so too" restart ": daemon.service$"
    ask Scan NeedRestart=false
    offers "unless that is switched off" ""
    run owed --max-retries-per-node 0
    holds "a run restarts the node" grep -q reboot "$root/srv/asked"
    holds "which is no installation" grep -q '0 of 1 node updated' "$out/report.html"
    kill "$service"
    wait $! 2>/dev/null || true
    update pending-restart
    says "but not if draining it has ended the service" pending-restart '.outcome == "Succeeded" and (.restart | not)'
}

# ---- dnf and zypper ----

cases_of_restart_advisories() {
    given hba passed calm
    fix=Important reboot=True build hba 2
    fix=Low reboot=1 build passed 2
    build passed 3
    fix=Low reboot=False build calm 2
    publish
    ask Scan
    check "advisories announce a restart, also for a version that is passed over" \
        '[.[].update | select(.restart) | .name] | sort == ["hba.noarch", "passed.noarch"]'
    update hba=2 passed=3 calm=2
    check "and the installation asks for it" '[.[].update | select(.) | .restart == true] == [true, true, false]'
    build hba 3
    publish
    ask Scan
    says "an advisory that is installed asks for nothing" hba=3 '.restart | not'
    update hba=3
    given nic
    fix=Low reboot=True postinst='test ! -e /srv/fail' build nic 2
    publish
    touch "$root/srv/fail"
    ask Scan
    update nic=2
    rm "$root/srv/fail"
    ask Scan
    update nic=2
    says "the repair of a failed script asks for it too" nic=2 '.outcome == "Succeeded" and .restart'
}

cases_of_kernel_names() {
    withdraw
    for each in kernel-64k kernel-64k-devel; do
        for version in 1 2; do
            place=usr/src/$each/$version header='Provides: installonlypkg(kernel), multiversion(kernel)' build $each $version
        done
        by_hand $each 1
    done
    publish
    ask Scan
    says "a kernel is known by what it provides" kernel-64k=2 .restart
    says "its headers are none" kernel-64k-devel=2 '.restart | not'
    mount -o remount,size=15m "$root/boot"
    head -c 10M /dev/zero >"$root/boot/initramfs-1.img"
    ask Scan
    check "it needs room in /boot" "$result == \"unfit\""
    rm "$root/boot/initramfs-1.img"
}
