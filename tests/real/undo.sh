#!/bin/bash
# Installs and undoes the security updates of a real Debian 12, at least 50, and compares /usr, /etc and apt's marks.
# Also a benchmark: Stage runs while a node is in service, Install and the following Scan while it is not.
# Usage: undo.sh [original|rebuilt|off|full]...   Needs root, mmdebstrap, Debian's mirror, and 3 GB under $TMPDIR.
# shellcheck disable=SC2016 # the shell inside expands these
set -euo pipefail
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" -eq 0 ] || skip "must be root"
hash mmdebstrap jq 2>/dev/null || skip "needs mmdebstrap and jq"
unshare --mount --pid --fork true || skip "needs namespaces"
mirror=${CAUCUS_TESTBED_MIRROR:-http://deb.debian.org/debian}
run=00000000-0000-4000-8000-000000000001
root=$work/root

# With the mode `full`, the place for old packages has no free byte.
inside() {
    unshare --mount --pid --fork --kill-child sh -ec '
        cd "$0" && mount -t proc proc proc && mount --rbind /dev dev
        if [ "$1" = full ]; then
            mount --mkdir -t tmpfs -o size=4k tmpfs var/lib/caucus/undo && echo >var/lib/caucus/undo/.full
            mount --bind var/lib/caucus/undo/.full var/lib/caucus/undo/.full
        fi
        shift && exec chroot . "$@"' "$root" "$mode" env -i PATH=/usr/sbin:/usr/bin "$@"
}

send() { # VERB RUN ARGUMENTS: with the updates of the last Scan
    [ "$1" != Scan ] || echo '[]' >"$work/offered"
    jq -c "{protocol: 1, verb: \"$1\", run: \"$2\", arguments: {$3}, packages: {keep_old: (\"$mode\" != \"off\")},
        updates: .}" "$work/offered" | inside /caucus-node plugin apt >"$work/reply"
    jq -es '.[-1].result == "ok" and all(.[].update.outcome; . != "Failed")' "$work/reply" >/dev/null ||
        fail "$mode: $1: $(tail -n 3 "$work/reply")"
    [ "$1" != Scan ] || jq -s '[.[].update // empty]' "$work/reply" >"$work/offered"
}

install_all() { # RUN ARGUMENTS
    send Install "$@"
    send Scan "$@"
    [ "$(jq length "$work/offered")" = 0 ] || fail "$mode: updates are left"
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

round() {
    rm -rf "$root"
    cp -a "$work/base" "$root"
    [ "$mode" != rebuilt ] || : >"$root/etc/apt/sources.list"
    describe >"$work/before"
    conffiles >"$work/conffiles"
    send Scan $run ''
    count=$(jq length "$work/offered")
    [ "$count" -ge 50 ] || skip "Debian has only $count security updates since its last point release"
    timed "staging $count updates" send Stage $run ''
    [ "$(grep -c no-undo "$work/reply")" = "$(grep -c 'no-undo.*\(postgresql\|No space\)' "$work/reply")" ] ||
        fail "$mode: $(grep no-undo "$work/reply")"
    [ "$mode" != full ] || grep -q 'no-undo.*No space' "$work/reply" || fail "the full disk was not reported"
    say "$mode: $(du -sm "$root/var/lib/caucus/undo" | cut -f1) MiB kept"
    timed "out of service" install_all $run ''
    case $mode in original | rebuilt) undo ;; esac
}

mmdebstrap --quiet --variant=important --dpkgopt=force-unsafe-io \
    --include=pacemaker,postgresql,apache2,openssh-server,bind9-dnsutils,curl,git,sudo,rsync,libcap2-bin \
    bookworm "$work/base" "deb $mirror bookworm main"
echo "deb $mirror-security bookworm-security main" >"$work/base/etc/apt/sources.list.d/security.list"
apt-config dump Acquire::http::Proxy >"$work/base/etc/apt/apt.conf.d/proxy"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$work/base/usr/sbin/policy-rc.d"
echo '# edited' | tee -a "$work/base/etc/apache2/apache2.conf" >>"$work/base/etc/ssl/openssl.cnf"
cp "$caucus-node" "$work/base"
[ $# -gt 0 ] || set -- original rebuilt off full
for mode; do round; done
