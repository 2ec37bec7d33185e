#!/bin/bash
# Installs and undoes the security updates of a real Debian 12, at least 50, and compares /usr, /etc and apt's marks.
# `compare` is a benchmark: Stage runs while a node is in service, Install and the following Scan while it is not.
# It measures ROUNDS (1) times.
# Usage: undo.sh [original|rebuilt|off|full|compare]...   Needs root, mmdebstrap, Debian's mirror, and 5 GB under $TMPDIR.
# shellcheck disable=SC2016 # the shell inside expands these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" -eq 0 ] || skip "must be root"
hash mmdebstrap jq 2>/dev/null || skip "needs mmdebstrap and jq"
unshare --mount --pid --fork true || skip "needs namespaces"
mirror=${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian}
run=00000000-0000-4000-8000-000000000001
root=$work/root

# With the mode `full`, the place for old packages has no free byte. Each call appends to ROOT.counts how many
# processes and threads it has created, and how many bytes they have written.
inside() {
    unshare --mount --pid --fork --kill-child sh -ec '
        cd "$0" && mount -t proc proc proc && mount --rbind /dev dev
        if [ "$1" = full ]; then
            mount --mkdir -t tmpfs -o size=4k,mode=700 tmpfs var/lib/caucus/undo && echo >var/lib/caucus/undo/.full
            mount --bind var/lib/caucus/undo/.full var/lib/caucus/undo/.full
        fi
        shift
        chroot . "$@"
        sed -n "s/^wchar:/$(cat proc/sys/kernel/ns_last_pid)/p" proc/1/io >>"$0.counts"' "$root" "$mode" env -i PATH=/usr/sbin:/usr/bin "$@"
}

send() { # VERB RUN ARGUMENTS: with the updates of the last Scan
    [ "$1" != Scan ] || echo '[]' >"$root.offered"
    jq -c "{protocol: 1, verb: \"$1\", run: \"$2\", arguments: {$3}, packages: {keep_old: (\"$mode\" != \"off\")},
        updates: .}" "$root.offered" | inside /caucus-node plugin apt >"$root.reply"
    jq -es '.[-1].result == "ok" and all(.[].update.outcome; . != "Failed")' "$root.reply" >/dev/null ||
        fail "$mode: $1: $(tail -n 3 "$root.reply")"
    [ "$1" != Scan ] || jq -s '[.[].update // empty]' "$root.reply" >"$root.offered"
}

install_all() { # RUN ARGUMENTS
    send Install "$@"
    send Scan "$@"
    [ "$(jq length "$root.offered")" = 0 ] || fail "$mode: updates are left"
}

timed() { # LABEL COMMAND...
    local TIMEFORMAT="$mode: $1: %1R s, CPU %1U + %1S s"
    time "${@:2}"
}

describe() {
    inside sh -c 'find /usr /etc -printf "%p %y %m %U:%G %l\n"; find /usr /etc -type f -exec md5sum {} +
        getcap -r /usr; apt-mark showauto; dpkg-query -W -f "\${db:Status-Abbrev}\${Package} \${Version}\n" | grep -v ^rc' | sort
}

conffiles() { cat "$root"/var/lib/dpkg/info/*.conffiles | sort; }

undo() {
    conffiles | comm -13 "$work/conffiles" - >"$work/added"
    rm -r "$root"/var/lib/apt/lists/*_* "$root"/var/cache/apt/archives/*.deb
    send Scan '' "Undo: \"$run\", UndoAnyway: \"postgresql*\""
    timed rollback install_all '' "Undo: \"$run\", UndoAnyway: \"postgresql*\""
    describe | grep -vFf "$work/added" | diff "$work/before" - || fail "$mode: the system is not as before"
    say "$mode: as before, except for these new conffiles: $(xargs <"$work/added")"
}

stage() {
    rm -rf "$root"
    cp -a "$work/base" "$root"
    [ "$mode" != rebuilt ] || : >"$root/etc/apt/sources.list"
    describe >"$work/before"
    conffiles >"$work/conffiles"
    send Scan $run ''
    count=$(jq length "$root.offered")
    [ "$count" -ge 50 ] || skip "Debian has only $count security updates since its last point release"
    timed "staging $count updates" send Stage $run ''
    [ "$(grep -c no-undo "$root.reply")" = "$(grep -c 'no-undo.*\(postgresql\|No space\)' "$root.reply")" ] ||
        fail "$mode: $(grep no-undo "$root.reply")"
    [ "$mode" != full ] || grep -q 'no-undo.*No space' "$root.reply" || fail "the full disk was not reported"
    say "$mode: $(du -sm "$root/var/lib/caucus/undo" | cut -f1) MiB kept"
}

round() {
    stage
    timed "out of service" install_all $run ''
    case $mode in original | rebuilt) undo ;; esac
}

measure() { # MODE: writes CPU seconds, processes and bytes to ROOT.result
    local mode=$1 root=$work/$1.copy TIMEFORMAT='%U %S'
    taskset -pc "$processor" $BASHPID >/dev/null
    : >"$root.counts"
    { time install_all $run '' 2>&3; } 3>&2 2>"$root.time"
    awk 'NR == 1 { cpu = $1 + $2; next } { processes += $1; bytes += $2 }
        END { printf "%.2f %d %.0f\n", cpu, processes, bytes }' "$root.time" "$root.counts" >"$root.result"
}

# Both variants install at the same time on one processor, so other load slows them alike. Only the counts are judged.
compare() {
    local mode root order='off original' processor
    processor=$(awk '/^Cpus_allowed_list/ { print $2 + 0 }' /proc/self/status)
    for mode in original off; do root=$work/$mode stage; done
    for _ in $(seq "${ROUNDS:-1}"); do
        order="${order#* } ${order% *}"
        for mode in $order; do
            rm -rf "$work/$mode.copy"
            cp -a "$work/$mode" "$work/$mode.copy"
            cp "$work/$mode.offered" "$work/$mode.copy.offered"
        done
        sync -f "$work"
        for mode in $order; do
            measure "$mode" &
            started+=($!)
        done
        wait "${started[-2]}"
        wait "${started[-1]}"
        paste "$work"/{original,off}.copy.result | awk '{
            printf "out of service, kept / not kept: CPU %s / %s s, %s / %s processes, %s / %s bytes\n", $1, $4, $2, $5, $3, $6
            exit !($5 > 0 && $2 <= 1.002 * $5 && $3 <= 1.002 * $6) }' || fail "keeping old packages adds work out of service"
    done
}

mmdebstrap --quiet --variant=important --dpkgopt=force-unsafe-io \
    --include=pacemaker,postgresql,apache2,openssh-server,bind9-dnsutils,curl,git,sudo,rsync,libcap2-bin \
    bookworm "$work/base" "deb $mirror bookworm main"
echo "deb $mirror-security bookworm-security main" >"$work/base/etc/apt/sources.list.d/security.list"
apt-config dump Acquire::http::Proxy >"$work/base/etc/apt/apt.conf.d/proxy"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$work/base/usr/sbin/policy-rc.d"
echo '# edited' | tee -a "$work/base/etc/apache2/apache2.conf" >>"$work/base/etc/ssl/openssl.cnf"
cp "$caucus-node" "$work/base"
[ $# -gt 0 ] || set -- original rebuilt full compare
for mode; do
    if [ "$mode" = compare ]; then compare; else round; fi
done
