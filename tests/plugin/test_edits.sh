#!/bin/sh
# test_edits.sh - apt, dnf and zypper name the edited configuration files that an update replaces or keeps.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ -z "${EDITS_MANAGER-}" ]; then
    for name in apt dnf zypper; do EDITS_MANAGER=$name "$0"; done
    exit
fi
. "$here/apt_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
if [ "$EDITS_MANAGER" = apt ]; then
    . "$here/deb_box.sh"
    make_deb_root "$here/test_edits.sh"
    saved=dpkg-old new=dpkg-dist replace='"Conffiles":"new"'
else
    . "$here/rpm_box.sh"
    manager=$EDITS_MANAGER
    make_rpm_root "$here/test_edits.sh" "$([ "$manager" = dnf ] && echo rhel || echo suse)"
    saved=rpmsave new=rpmnew replace='"Select":"all"'
fi

names() { # WHAT NOTE:SIBLING...
    what=$1
    shift
    check "$manager: $what" "[.[] | select(.note // \"\" | startswith(\"edit-\")) | .note + \":\" + (.text | sub(\".*: \"; \"\"))] |
        join(\" \") == \"$*\""
}

conffile=one given kept plain
config_flags='' conffile=one build lost 1
by_hand lost 1
echo mine | tee "$root/etc/kept.conf" "$root/etc/lost.conf" >"$root/etc/ancient.conf.$saved"
for name in kept plain; do conffile=two build $name 2; done
publish
upgrade 1
names "a new sibling is named, but no old one, and no file that was not edited" "edit-kept:/etc/kept.conf.$new"

config_flags='' conffile=two build lost 2
publish
for verb in Scan Stage Install; do send $verb 2 "$replace"; done
names "a replaced edit is named" "edit-replaced:/etc/lost.conf.$saved"
forward Scan 2
names "a later scan of the run repeats that" "edit-replaced:/etc/lost.conf.$saved"
rollback 2
succeeds "$manager: the rollback works"
if grep -q mine "$root/etc/lost.conf"; then
    names "an edit that is in effect again is not named"
else
    names "the rollback names the edit that it has not restored" "edit-replaced:/etc/lost.conf.$saved"
fi
cp "$root/etc/lost.conf.$saved" "$root/etc/lost.conf"
backward Scan 2
names "but not once it has been copied back"

if [ "$manager" = apt ]; then
    given ucf # it asks dpkg for its templates
    cp /var/lib/dpkg/info/ucf.templates "$root/var/lib/dpkg/info/"
    web() { postinst='ucf /usr/share/web/version /etc/web.conf' build web "$1" && publish; }
    web 1
    by_hand web 1
    web 2
    upgrade 3
    rollback 3
    holds "a rollback restores a file of ucf" grep -qx 1-1 "$root/etc/web.conf"
    names "and does not call it edited"

    # Newer versions of ucf take dpkg's --force-confnew for UCF_FORCE_CONFFNEW, which saves no copy.
    echo mine | tee "$root/etc/web.conf" >"$root/etc/adopted.conf"
    postinst='UCF_FORCE_CONFFNEW=1 /usr/bin/ucf /usr/share/web/version /etc/web.conf
        ucf /usr/share/web/version /etc/adopted.conf' build web 3
    publish
    for verb in Scan Stage Install; do send $verb 4 "$replace"; done
    holds "Conffiles=new saves an edit that ucf does not" grep -qx mine "$root/etc/web.conf.ucf-old"
    holds "and that of a file which is new to ucf" grep -qx mine "$root/etc/adopted.conf.ucf-old"
    rm "$root"/etc/*.ucf-old

    echo conf_force_conffnew=YES >"$root/etc/ucf.conf"
    echo mine >"$root/etc/web.conf"
    postinst='DPKG_FORCE= ucf /usr/share/web/version /etc/web.conf' build web 4 # as before ucf 3.0047
    publish
    stage 5
    while_failing cp '*/ucf-edits/*' forward Install 5
    fails "nothing is installed if ucf would replace an edit that cannot be saved" 'cannot save .*/etc/web.conf'
    while_failing cp '*.ucf-old' forward Install 5
    notes "a copy that cannot be put beside its file is named" edits ucf-edits/etc/web.conf
    forward Install 5
    names "and the next installation puts it there" edit-replaced:/etc/web.conf.ucf-old
fi
[ "$failed" = 0 ]
