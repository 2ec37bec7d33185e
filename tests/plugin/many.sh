#!/bin/sh
# many.sh - a scan, staging and installation of 1,000 packages with apt, dnf and zypper: nothing is dropped, not
# even a failure that much output follows. MANAGERS chooses among them.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
if [ -z "${manager-}" ]; then
    for each in ${MANAGERS-apt dnf zypper}; do
        echo "with $each:"
        manager=$each "$0" || exit
    done
    exit 0
fi
. "$here/cases.sh"

count=1000
names=$(seq -f 'a-package-of-the-minor-release-%04g' $count)
first=a-package-of-the-minor-release-0001 second=a-package-of-the-minor-release-0002
breaks='echo cannot go on >&2; exit 3'
chatters='i=0; while [ $i -lt 3000 ]; do echo "a warning that scripts print for each file that they look at" >&2; i=$((i+1)); done'

# Version 1 is only in dpkg's database, which saves half the time.
many_debs() {
    postinst=$breaks build $first 2
    postinst=$chatters build $second 2
    publish
    for name in $names; do
        printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: Test <test@example.invalid>\nDescription: test\n' \
            "$name" 1-1 >"$BOX/control"
        { cat "$BOX/control" && printf 'Status: install ok installed\n\n'; } >>"$root/var/lib/dpkg/status"
        : >"$root/var/lib/dpkg/info/$name.list"
        case $name in "$first" | "$second") continue ;; esac
        rm -f "$root/tmp/tree/DEBIAN/postinst"
        rm -rf "${root:?}/tmp/tree/usr"
        sed s/1-1$/2-1/ "$BOX/control" >"$root/tmp/tree/DEBIAN/control"
        dpkg-deb --root-owner-group -Znone -b "$root/tmp/tree" "$root/srv/main" >/dev/null
    done
    publish
}

many_rpms() {
    for version in 1 2; do
        {
            printf '%s\n' 'Name: many' "Version: $version" 'Release: 1' 'Summary: test' 'License: none' 'BuildArch: noarch' \
                '%description'
            for name in $names; do
                printf '%%package -n %s\nSummary: test\n%%description -n %s\n%%files -n %s\n' "$name" "$name" "$name"
            done
            [ $version = 1 ] || printf '%%post -n %s\n%s\n' $first "$breaks" $second "$chatters"
        } >"$root/tmp/spec"
        withdraw
        inside rpmbuild -bb --quiet -D '_topdir /tmp/build' -D '_rpmdir /srv/updates' -D '_build_name_fmt %{NVRA}.rpm' /tmp/spec
        [ $version = 2 ] || inside sh -c 'rpm -i /srv/updates/*.rpm' 2>/dev/null
    done
    publish
}

if [ "$manager" = apt ]; then
    . "$here/deb_box.sh"
    make_deb_root "$here/many.sh"
    many_debs
else
    . "$here/rpm_box.sh"
    make_rpm_root "$here/many.sh" "$([ "$manager" = dnf ] && echo rhel || echo suse)"
    many_rpms
fi
updates=$(for name in $names; do echo "$name=2"; done)
outcomes='[.[].update.outcome // empty] | group_by(.) | map({(.[0]): length}) | add'

ask Scan 'Exclude=a-*'
check "all excluded packages are named" \
    "[.[] | select(.note == \"excluded\") | .text | scan(\"release-[0-9]{4}\")] | unique | length == $count"
ask Scan
check "all are offered" "$result == \"ok\" and ($ids | length) == $count"
# shellcheck disable=SC2086 # a word for each
ask Stage $updates
check "all are staged" "$outcomes == {Succeeded: $count}"
# shellcheck disable=SC2086
ask Install $updates
check "all are installed but one" "$outcomes == {Failed: 1, Succeeded: ($count - 1)}"
says "whose cause is known" $first=2 '.error == 3 and (.description | test("cannot go on"))'
ask Scan
offers "and which is all that is left" $first=2
[ "$failed" = 0 ]
