# shellcheck shell=sh disable=SC2154 # $manager is its reader's, the rest apt_box.sh's
# cases.sh - one list of cases that apt, dnf and zypper all pass, with the real tools. Its reader sets $manager,
# $suffix (what follows a name in an id) and $database (its folder), and defines:
#
#   build NAME VERSION      a package; by variable: needs, replaces, preinst, postinst, conffile, place, fix (security)
#   publish                 the repositories' indexes
#   by_hand NAME VERSION... installs, as an administrator would
#   is NAME VERSION         is exactly this installed?
#   hold NAME
#   dead_source on|off
#
# Version N is N-1 to the tools. A script that must be met in the middle says so through a FIFO.

id_of() { echo "${1%=*}$suffix=${1#*=}-1"; }

ask() { # VERB [name=VERSION | Argument=VALUE]...
    verb=$1
    shift
    for word; do
        shift
        case $word in
        pending-restart) set -- "$@" --update "$word" ;;
        [a-z]*) set -- "$@" --update "$(id_of "$word")" ;;
        *) set -- "$@" "$word" ;;
        esac
    done
    inside caucus-node plugin "$manager" --try "$verb" "$@" >"$said" 2>&1 || true
}
update() { ask Stage "$@" && ask Install "$@"; }

scan_pinned() { # NAME=VERSION...; with $run_id, as part of that run
    for word; do id_of "$word"; done |
        jq -Rnc --arg run "${run_id-}" \
            '{protocol: 1, verb: "Scan", run: $run, node: "", pins: [{}, (inputs / "=" | {(.[0]): .[1]})] | add}' |
        inside caucus-node plugin "$manager" >"$said"
}

plain='sub("[.]noarch="; "=") | rtrimstr("-1")'
offers() { check "$1" "$result == \"ok\" and ($ids | map($plain) | sort | join(\" \")) == \"$2\""; }
says() { check "$1" "any(.[].update | select(.); (.id | $plain) == \"$2\" and ($3))"; }
notes() { check "$1" "any(.[]; .note == \"$2\" and (.text | test(\"$3\")))"; }
fails() { check "$1" "$result == \"failed\" and (.[-1].text | test(\"$2\"))"; }
succeeds() { check "$1" "$result == \"ok\" and ([.[].update.outcome // empty] | unique) == [\"Succeeded\"]"; }

withdraw() { rm -f "$root"/srv/*/*.deb "$root"/srv/*/*.rpm; }

given() { # NAME...: installed in version 1, and nothing else on offer
    withdraw
    for each; do
        shift
        build "$each" 1
        set -- "$@" "$each" 1
    done
    by_hand "$@"
}

cases_of_choice() {
    given app fixed held needy stuck pacemaker
    publish
    ask Scan
    offers "nothing is offered when all is new" ""
    for each in app held pacemaker extra; do build $each 2; done
    fix=Important build fixed 2
    needs=extra build needy 2
    needs=nowhere build stuck 2
    hold held
    publish
    ask Scan
    offers "all updates, and what they need" "app=2 extra=2 fixed=2 needy=2 pacemaker=2"
    notes "a held package is named" held ": held$"
    notes "so is one whose dependency is missing" kept ": stuck$"
    says "the cluster's own software says so" pacemaker=2 '.feature_set and .cluster_stack'
    scan_pinned held=2
    check "a hold is no difference of the repositories" 'all(.[]; .note != "blocked" and .note != "drift")'
    ask Scan Select=security
    offers "security only" fixed=2
    ask Scan 'Query=nee*,ap'
    offers "a query takes along what it needs" "extra=2 needy=2"
    notes "a pattern that fits nothing is named" query ": ap$"
    ask Scan Select=some
    fails "a wrong argument is named" "Select: .*security"
}

cases_of_installing() {
    ask Stage app=9
    fails "a version that does not exist" app
    ask Stage --update --all=1
    fails "an option is no package" "NAME.*=VERSION"
    ask Stage stuck=2
    fails "a missing dependency is named" nowhere
    ask Install needy=2
    fails "what was not asked for is not installed" "also install.*extra"
    ask Stage held=2
    fails "a held package is not taken even when asked for" "[Hh]eld"
    ask Install app=2
    fails "an installation does not download" download
    ask Stage app=2 needy=2 extra=2
    succeeds "staging"
    holds "staging installs nothing" is app 1
    withdraw
    ask Install app=2 needy=2 extra=2 NeedRestart=false
    succeeds "installing, with the repository gone"
    holds "the version is there" is needy 2
    holds "other updates are left alone" is fixed 1
    says "no restart without a reason" app=2 '.restart | not'
    ask Install app=2
    succeeds "installing what is there"
    ask Probe app=2 fixed=2
    check "probing" '[.[].update.outcome // empty] == ["Succeeded", "Failed"]'
    ask Stage fixed=2
    says "a download that fails" fixed=2 '.outcome == "Failed"'
    # zypper behaves like this wrapper when it downloads in parallel.
    tool=$(echo "$manager" | sed 's/apt/&-get/')
    cat >"$root/usr/sbin/$tool" <<END
#!/bin/sh
case \$* in *--download-only* | *tsflags=test*) /usr/bin/$tool "\$@" 2>&1; exit 0 ;; esac
exec /usr/bin/$tool "\$@"
END
    chmod 755 "$root/usr/sbin/$tool"
    ask Stage fixed=2
    fails "even if the tool exits with 0" "not all packages are downloaded"
    rm "$root/usr/sbin/$tool"
}

cases_of_versions() {
    given pinned lacking
    for each in 2 10; do build pinned $each; done
    build lacking 3
    publish
    scan_pinned pinned=2 lacking=2 app=1
    offers "the version of the other nodes, not the newest" pinned=2
    notes "a version that this node cannot get" blocked ": lacking$"
    notes "a node that is ahead" drift "app 2-1 .* 1-1"
    update pinned=2
    holds "the pinned version is installed" is pinned 2
    scan_pinned pinned=2 lacking=2
    offers "and the run does not loop for the newer one" ""
    ask Stage pinned=1
    fails "no going back" "older|downgrade"
    dead_source on
    ask Scan
    check "a dead source is named" 'any(.[]; .text // "" | test("dead"))'
    dead_source off
    cases_of_missing_versions
}

cases_of_missing_versions() {
    given gap lag
    publish
    run_id=00000000-0000-4000-8000-000000000001
    scan_pinned gap=4 lag=11
    scan_pinned lag=12
    notes "a version is still missing when it is no longer pinned" blocked ": gap=4-1$"
    ask Scan Exclude=gap
    notes "the newest one is reported, unless it is excluded" blocked ": lag=12-1$"
    build gap 5
    publish
    scan_pinned
    notes "or a newer one is offered" blocked ": lag=12-1$"
    build lag 12
    by_hand lag 12 gap 5
    scan_pinned
    run_id=
    holds "the record ends with the last of them" [ -z "$(find "$root/var/lib/caucus" -name '*-missing')" ]
}

cases_of_conflicts() {
    given eater eaten
    replaces=eaten build eater 2
    place=usr/share/app build lacking 4
    publish
    ask Scan
    if [ "$manager" = apt ] && has_new_solver; then
        notes "an update that removes a package is kept back" kept eater
    else
        fails "a removal is refused" "AllowRemove.*eaten"
    fi
    ask Install eater=2
    fails "by an installation too" "AllowRemove.*eaten"
    ask Scan AllowRemove=true
    notes "an allowed removal is named" removed eaten
    update eater=2 AllowRemove=true
    holds "and carried out" test ! -e "$root/usr/share/eaten/version"
    update lacking=4
    says "a file that belongs to another package" lacking=4 '.outcome == "Failed" and (.description | test("app/version"))'
}

cases_of_space() {
    conffile=old given conf
    conffile=new build conf 2
    publish
    mount -o remount,size=20m "$root$database"
    ask Scan
    check "no space" "$result == \"unfit\" and (.[-1].text | test(\"$database .* MiB\"))"
    ask Scan --skip-checks
    offers "the check of space can be skipped" conf=2
    mount -o remount,size=1g "$root$database"
    echo mine >"$root/etc/conf.conf"
    update conf=2
    is conf 2
    holds "a changed configuration file is kept" grep -q mine "$root/etc/conf.conf"
}

cases_of_scripts() {
    given early late systemd
    preinst='echo not today >&2; exit 5' build early 2
    postinst='[ -e /run/mended ] || { echo cannot go on >&2; exit 3; }' build late 2
    postinst='echo systemd | tee /run/reboot-required >/run/reboot-required.pkgs' build systemd 2
    publish
    ask Scan
    says "a restart is foreseen" systemd=2 .restart
    update early=2
    says "a script fails before unpacking" early=2 '.error == 5 and (.description | test("not today"))'
    holds "the old version stays" is early 1
    update late=2 systemd=2
    says "a script fails after unpacking" late=2 '.error == 3 and (.description | test("cannot go on"))'
    says "the other update succeeds, and wants a restart" systemd=2 '.outcome == "Succeeded" and .restart'
    postinst='echo systemd >/run/reboot-required.pkgs' build systemd 3
    rm "$root"/srv/*/early?2*
    publish
    run unfinished --max-retries-per-node 0
    holds "a run finds the package manager by itself" grep -q "plugin=$manager" "$out/trace.txt"
    holds "and installs with it" is systemd 3
    holds "no restart with an unfinished package" test ! -s "$root/srv/asked"
    holds "which is named" grep -q "\(dpkg\|rpm\) [^:]*: late 2-1" "$said"
    rm "$root"/run/reboot-required*
    touch "$root/run/mended"
    update late=2
    succeeds "the failed script is run again"
}

# Tells the process group of the tool, and waits until it may go on.
waits='if [ -p /run/begun ]; then cut -d" " -f5 /proc/$$/stat >/run/begun; read -r _ </run/go; fi; touch /run/ran'

cases_of_interruptions() {
    given slow other
    for each in 2 3 4; do postinst=$waits build slow $each; done
    build other 2
    publish
    mkfifo "$root/run/begun" "$root/run/go" "$root/run/said"
    ask Scan
    ask Stage other=2
    by_hand slow 2 &
    holder=$!
    read -r _ <"$root/run/begun"
    ask Install other=2 LockWait=0s
    fails "a lock that stays held" lock
    # The tools' messages about a lock change between versions, so Caucus must do without them.
    quiet=$(echo "$manager" | sed s/apt/dpkg/)
    install /dev/stdin "$root/usr/sbin/$quiet" <<END
#!/bin/sh
/usr/bin/$quiet "\$@" 2>/run/errors
status=\$?
grep -v lock /run/errors >&2
[ \$status = 0 ] || : >/run/failed
exit \$status
END
    said=$root/run/said ask Install other=2 &
    while read -r line; do
        printf '%s\n' "$line"
        case $holder$line in [0-9]*'"waiting: '*)
            until [ -e "$root/run/failed" ]; do sleep 0.1; done
            echo >"$root/run/go" && wait "$holder" && holder=
            ;;
        esac
    done <"$root/run/said" >"$said"
    succeeds "a lock is waited for"
    rm "$root/usr/sbin/$quiet"

    update slow=3 &
    read -r group <"$root/run/begun"
    kill -TERM "$(cut -d' ' -f4 "$root/proc/$group/stat")"
    echo >"$root/run/go"
    wait $!
    says "a stop lets the package finish" slow=3 '.outcome == "Succeeded"'

    update slow=4 &
    read -r group <"$root/run/begun"
    kill -KILL "-$group"
    wait $!
    says "an installation that is killed has failed" slow=4 '.outcome == "Failed"'
    rm "$root/run/begun" "$root/run/ran"
    ask Scan Query=other
    says "it is offered for repair, whatever is selected" slow=4 '.title | test("repair")'
    update slow=4
    holds "and repaired" is slow 4
    holds "with its script" test -e "$root/run/ran"
    ask Scan
    offers "after which nothing is left" ""
}

cases_of_essentials() {
    libc=glibc kernel=kernel-default old_kernel=kernel-rt
    [ "$manager" != apt ] || libc=libc6 kernel=linux-image-amd64 old_kernel=linux-image-6.1.0-9-amd64
    rm -f "$root/.dockerenv" "$root/run/.containerenv"
    given $libc corosync $kernel $old_kernel
    rm "$root"/srv/*/"$old_kernel"*
    build pacemaker 1
    hold corosync
    publish
    ask Scan
    check "neither a hold nor a kernel that was dropped is a missing repository" \
        "$result == \"ok\" and all(.[]; .note != \"source\")"
    given agent
    publish
    ask Scan
    notes "what no repository has is named" source ": (?=.*$kernel)(?=.*$libc)corosync, .*, pacemaker$"
    ask Scan "Exclude=$kernel,pacemaker"
    notes "unless it is excluded" source ": corosync, $libc$"
    touch "$root/.dockerenv"
    ask Scan
    notes "a container needs no kernel" source ": corosync, $libc, pacemaker$"
}

prepare_node() {
    prepare_runs
    mkdir -p "$root/srv/node/etc" "$root/srv/node/var/lib" "$root/var/lib/caucus"
    ln -s /etc/os-release "$root/srv/node/etc"
    ln -s /var/lib/caucus "$root/srv/node/var/lib"
}

common_cases() {
    prepare_node
    for topic in choice installing versions conflicts space scripts interruptions; do "cases_of_$topic"; done
}
