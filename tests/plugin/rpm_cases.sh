# shellcheck shell=sh disable=SC2154 # $manager is its reader's, the rest apt_box.sh's
# rpm_cases.sh - the cases that dnf and zypper pass besides those of cases.sh.

cases_of_advisories() {
    long='a-name.so-long-that-it-does-not-fit-into-its-column-of-the-table-that-dnf-prints'
    given grave mild $long
    fix=Critical build grave 2
    fix=Critical build held 2
    fix=Low build mild 2
    header='Epoch: 1' build $long 0.5
    publish
    ask Scan Severity=critical
    offers "advisories by severity, one of them for a held package" grave=2
    ask Scan 'Advisory=FIX-m*'
    offers "advisories by id" mild=2
    ask Scan Severity=high
    fails "a severity that does not exist" "Severity: "
}

cases_of_sources() {
    cp -r "$root/srv/updates" "$root/srv/dead"
    rm "$root"/srv/updates/mild-2*
    publish
    dead_source on
    ask Scan
    rm -r "$root/srv/dead"
    ask Scan
    fails "a source that has died fails the scan" "DeadSource=skip.*dead"
    if [ "$manager" = dnf ]; then
        echo skip_if_unavailable=1 >>"$root/etc/yum.repos.d/dead.repo"
    else # only an installation medium is optional
        sed -i 's|^baseurl=.*|baseurl=iso:/?iso=/srv/gone.iso|' "$root/etc/yum.repos.d/dead.repo"
    fi
    ask Scan
    notes "an optional source that has died is named" source ": dead$"
    offers "a source that has died is left out" "$long=1:0.5 grave=2"
    update "$long=1:0.5" grave=2
    succeeds "and the others are installed: a long name, an epoch"
    holds "downloads do not pile up" test -z "$(find "$root/var/cache" -name 'grave*.rpm')"
    ask Scan DeadSource=fail
    fails "unless all sources are needed" ": dead$"
    dead_source off
    rm -r "$root/srv/updates/repodata"
    ask Scan DeadSource=skip
    fails "no source at all is not the same as no updates" ": updates$"
}

cases_of_kernels() {
    withdraw
    for each in 1 2 3; do
        posttrans='test -e /run/initrd' place=usr/lib/modules/$each \
            header='Provides: installonlypkg(kernel), multiversion(kernel)' build kernel-core $each
        place=opt/twin/$each build twin $each
    done
    how=-i by_hand kernel-core 1 kernel-core 2 twin 2 twin 3
    echo 'installonlypkgs = other, twin' >>"$root/etc/dnf/dnf.conf"
    publish
    mount -o remount,size=15m "$root/boot"
    head -c 10M /dev/zero >"$root/boot/initramfs-2.img"
    ask Scan
    check "no room for another initrd" "$result == \"unfit\" and (.[-1].text | test(\"/boot .* MiB\"))"
    rm "$root/boot/initramfs-2.img"
    ask Scan
    offers "several versions are no fault where they are meant" kernel-core=3
    update kernel-core=3
    says "a kernel whose last script fails" kernel-core=3 '.outcome == "Failed" and (.restart | not)'
    touch "$root/run/initrd"
    update kernel-core=3
    says "is repaired" kernel-core=3 '.outcome == "Succeeded" and .restart'
    holds "the kernel before it stays" test -e "$root/usr/lib/modules/2/version"
}

cases_of_transactions() {
    given lib
    needs='lib = 1' given user
    postinst=$waits build lib 2
    needs='lib = 2' build user 2
    publish
    ask Scan
    mkfifo "$root/run/begun"
    update lib=2 user=2 &
    read -r group <"$root/run/begun"
    kill -KILL "-$group"
    wait $!
    rm "$root/run/begun"
    ask Scan
    offers "killed between two packages that need each other" "lib=2 user=2"
    update lib=2 user=2
    succeeds "both are finished"
}

cases_of_others() {
    given torn jdk
    build torn 2
    place=opt/jdk2 build jdk 2
    inside rpm -i --replacefiles /srv/updates/torn-2-1.noarch.rpm /srv/updates/jdk-2-1.noarch.rpm 2>/dev/null
    bytes=30M place=boot/big build mild 3
    publish
    ask Scan
    says "somebody else's interrupted transaction is found" torn=2 '.title | test("repair")'
    check "two versions side by side are left alone" 'all(.[]; .update.name != "jdk.noarch")'
    ask Stage torn=2 mild=3
    says "a package that does not fit fails when it is staged" mild=3 '.description | test("/boot")'
    ask Install torn=2
    holds "the leftover is removed" is torn 2

    sed -i s/gpgcheck=0/pkg_gpgcheck=1/ "$root/etc/yum.repos.d/updates.repo"
    printf 'gpgcheck=1\nrepo_gpgcheck=0\n' >>"$root/etc/yum.repos.d/updates.repo"
    build torn 3
    publish
    ask Scan
    update torn=3
    says "an unsigned package is refused where signatures are checked" torn=3 '.outcome == "Failed"'
    repository_add updates

    own=$root/usr/local/lib/caucus/plugins/$manager
    install -D /bin/false "$own"
    ask Scan
    fails "a user's plug-in of the same name comes first" "without a result"
    rm "$own"
}

cases_of_side_effects() {
    withdraw
    given former core
    needs='core = 1' given shell
    posttrans=$(printf ':\n%%transfiletriggerin -- /usr/lib/modules\ntest -e /run/dracut') given dracut
    replaces=former build latter 2
    place=usr/lib/modules/4 header='Provides: installonlypkg(kernel), multiversion(kernel)' build kernel-core 4
    build core 2
    needs='core = 2' preinst='exit 1' build shell 2
    publish
    ask Scan Query=latter AllowRemove=true
    offers "Query may name a package that replaces another" latter=2
    ask Scan Query=former
    check "one that is not replaced is named" 'any(.[]; .note == "kept" and (.text | test("former")))'
    update kernel-core=4
    says "a kernel whose trigger fails" kernel-core=4 '.outcome == "Failed" and (.restart | not)'
    touch "$root/run/dracut"
    update kernel-core=4
    update core=2 shell=2
    holds "a dependency that half a transaction broke is noted" grep -q '^core = 1 is' "$root/var/lib/caucus/rpm-broken"
}

cases_of_read_only() {
    given fixture
    build fixture 2
    publish
    ask Scan Query=fixture
    mount --bind -o ro "$root/usr" "$root/usr"
    ask Stage fixture=2
    fails "a read-only system is called that" ": /usr is mounted read-only; "
    inside CAUCUS_NODE_ROOT=/srv/node /srv/bin/caucus check local --backend local >"$said" 2>&1 || true
    holds "also by check" grep -q '/usr is mounted read-only' "$said"
    umount "$root/usr"
}

rpm_cases() {
    for topic in advisories sources read_only kernels transactions others side_effects; do "cases_of_$topic"; done
}
