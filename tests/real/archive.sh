#!/bin/bash
# archive.sh [ARCHIVE] - the archive works in a minimal Debian 11 to which only ssh was added: it simulates and plans
# an example, and checks, plans and updates a testbed, whose nodes then update themselves with it.
# Without ARCHIVE, real-backend/dist/archive.sh builds one first.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
[ "$(id -u)" = 0 ] || skip "needs root"

archive=${1:-$("$real/../../real-backend/dist/archive.sh" "$work/build" | tail -n 1)}
root=$work/bullseye
mirror=$(apt-cache policy | awk '$1 ~ /^[0-9]+$/ && $3 ~ /^bookworm\/main/ && !found { print $2; found = 1 }')
mmdebstrap --quiet --variant=minbase --include=openssh-client bullseye "$root" "$mirror"

# The testbed's ssh configuration names the programs and the state directory, so both have the same path inside.
unpacked=$work/unpacked
mkdir -p "$unpacked" "$root$unpacked" "$root$work/bed" "$root/out"
chmod 1777 "$root/out"
chmod 755 "$root$work"
tar -C "$unpacked" --strip-components 1 -xzf "$archive"
caucus=$unpacked/bin/caucus
for program in "$unpacked"/bin/* "$unpacked"/libexec/caucus/*; do
    ! readelf -dl "$program" | grep -e NEEDED -e INTERP || fail "$program needs a library"
done
while read -r source _; do
    [ -s "$unpacked/share/doc/caucus/licenses/$source" ] || fail "the licence of $source is missing"
done <"$unpacked/share/doc/caucus/licenses/SOURCES"

inside() { # USER:GROUP COMMAND...
    # shellcheck disable=SC2016 # the inner shell expands them
    unshare --mount --uts sh -ec 'root=$1 user=$2 && shift 2 && hostname desk
        for path in /dev /proc "$1" "$2"; do mount --rbind "$path" "$root$path"; done
        shift 2 && exec chroot --userspec "$user" "$root" env -i HOME=/out PATH=/usr/bin:/bin "$@"' \
        sh "$root" "$1" "$unpacked" "$work/bed" "${@:2}"
}

bed_up "$real/three.json"
remember_packages

say "an ordinary user simulates an example, and plans one with a window in a named time zone"
inside 1234:1234 "$caucus" simulate two-sites --out /out/simulated || fail "simulate ended with $?"
check_json "$root/out/simulated/report.json" '.ClusterResult.Status == "Succeeded"'
inside 1234:1234 "$caucus" plan shop --window 'Sat 22:00-04:00 Asia/Kolkata' --out /out/plan >"$work/plan" ||
    fail "plan ended with $?: $(cat "$work/plan")"
grep -q '22:00 IST' "$work/plan" || fail "the time zone was not read: $(cat "$work/plan")"

say "root checks, plans and updates the testbed"
# As on Red Hat, the first source of accounts is a module. Debian 11 has this one, for its own C library.
sed -i -E 's/^(passwd|group):.*/\1: compat/' "$root/etc/nsswitch.conf"
sed -i 's/^root:/admin:/' "$root/etc/passwd"
mark
inside 0:0 "$caucus" check "$work/bed/cluster.json" || fail "check ended with $?"
inside 0:0 "$caucus" plan "$work/bed/cluster.json" --profile "$work/bed/profile.json" --out /out/tonight \
    --notify 'command=cat >>/out/notices' || fail "plan ended with $?"
inside 0:0 "$caucus" run --plan /out/tonight --force --out /out/run || fail "run ended with $?"
grep -q admin@desk "$root/out/notices" || fail "the user or host is not named: $(cat "$root/out/notices")"
check_report "$root/out/run/report.json"
check_installed_once
check_booted 1
check_at_rest
inside 0:0 "$caucus" report /out/run --format text | grep Succeeded >/dev/null || fail "the report does not open"
say "the nodes update themselves with the archive"
forget_updates
for node in "${nodes[@]}"; do
    on "$node" tar -C /usr/local --strip-components 1 --no-overwrite-dir -xzf - <"$archive"
done
mark
inside 0:0 "$caucus" role add "$work/bed/cluster.json" --schedule "$(($(date +%Y) + 2))-01-01 03:00 Europe/Berlin"
run_role 0
check_installed_once
check_booted 1
say "passed"
