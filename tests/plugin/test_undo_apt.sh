#!/bin/sh
# test_undo_apt.sh - rollbacks and approved versions (undo_cases.sh) with apt, and the rules that are the same for all
# package managers: limits of vendors, space, pruning, and the report.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
. "$here/said.sh"
repository_name=main
make_deb_root "$here/test_undo_apt.sh"

mark_automatic() { inside apt-mark auto "$@" >/dev/null; }
automatic() { inside apt-mark showauto; }
pending() { given "$1" && build "$1" 2 && publish; }

cases_of_partial_undo
cases_of_merged_undo
cases_of_selection
cases_of_undo withdraw
cases_of_approval
printf 'Package: other\nPin: version 1-1\nPin-Priority: 1001\n' >"$root/etc/apt/preferences.d/other"
scan_approved other=2
offers "a pin keeps an approved version away" ""
notes "like a hold" held "apt-cache policy.*other"
rm "$root/etc/apt/preferences.d/other"

# ---- a whole run, limited by a scan and then by its report ----

prepare_runs
echo '{"Type":"UpdateInfo","UpdateId":"other=2-1","Plugin":"apt"}' >"$root/srv/ticket"
run first --approved /srv/ticket --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false
jq '.ClusterResult.NodeResults[]' "$out/report.json" >"$said"
check "the report has the versions" '[.[0].InstallResults[] | .PackageName, .PreviousVersion, .Version] == ["other", "1-1", "2-1"]'
check "and the approval" ".[0] | .ApprovedDigest == \"$(sha256sum <"$root/srv/ticket" | cut -c-64)\" and .LeftOut[0].Kind == \"unapproved\""
subcommand=rollback run back "$(jq -r .ClusterResult.RunId "$out/report.json")" --nodes "$(uname -n)"
holds "caucus rollback undoes it" is other 1
holds "its summary counts what is undone" grep 'Restarts  *Undone' "$said"
holds "and its page is that of a rollback" grep '<h1>Rollback of' "$out/report.html"
run second --retry-suspects --approved /srv/first/report.json --cau-plugin-name apt,exec --cau-plugin-arguments NeedRestart=false \
    --cau-plugin-arguments 'Command=["/bin/touch","/srv/ran"]'
holds "a report approves what it installed, for any plug-in" eval 'is other 2 && is web 1 && test ! -e "$root/srv/ran"'
jq '.ClusterResult.Status = "Failed"' "$root/srv/first/report.json" >"$root/srv/ticket"
run third --approved /srv/ticket
holds "unless its run failed" grep '^caucus.* Failed' "$said"

given user obsolete
replaces=obsolete build user 2
publish
run removal --retry-suspects --cau-plugin-name apt --cau-plugin-arguments 'NeedRestart=false;AllowRemove=true'
holds "the report has a removal" jq -e '.ClusterResult.NodeResults[0].RemovedPackages ==
    [{PackageName: "obsolete", PreviousVersion: "1-1"}]' "$out/report.json"
holds "and so has its page" grep 'obsolete</td><td>-</td><td>1-1 -&gt; none' "$out/report.html"

# ---- failed installations ----

given server client
needs='client (>= 2)' build server 2
preinst=false build client 2
publish
upgrade 3
holds "the original file is preferred" cmp "$(store 3)/server_1-1.deb" "$root/srv/main/server_1-1_all.deb"
holds "recent runs keep their files" test -e "$(store 1)/app_1-1.deb" -a -e "$(store 2)"
rollback 3
succeeds "an installation that broke dependencies is undone"
holds "completely" eval 'is server 1 && is client 1'

# ---- refusals ----

pending mariadb-server
touch -d '31 days ago' "$(store 1)/installing"
touch -d '29 days ago' "$(store 2)/installing"
packages='"keep_old":true,"keep_earlier":true' stage 4
notes "a database is announced" no-undo UndoAnyway=mariadb-server
holds "a marked node keeps all files" test -e "$(store 1)"
stage 4
holds "others keep them for 30 days" test ! -e "$(store 1)" -a -e "$(store 2)"
forward Install 4
backward Scan 4
refuses "and refused" "UndoAnyway=mariadb-server"
backward Scan 4 '"UndoAnyway":"maria*"'
offers "unless the user insists" mariadb-server=1
hold mariadb-server
backward Scan 4 '"UndoAnyway":"maria*"'
refuses "a hold is respected" "[Hh]eld"

pending pacemaker
upgrade 5
backward Scan 5 '"UndoAnyway":"*"'
refuses "Pacemaker never goes back a release" pacemaker
record_said

given meta
place=boot/vmlinuz-$(uname -r) build image 2
needs=image build meta 2
publish
upgrade 6
backward Scan 6
refuses "the running kernel stays" "image 2-1"
record_said

given kernel-meta
build linux-image-9.9 2
needs=linux-image-9.9 build kernel-meta 2
publish
upgrade 0
mv "$root/var/lib/dpkg/info/linux-image-9.9.list" "$root/srv/"
backward Scan 0
fails "so does a kernel whose files are not known" "linux-image-9.9 2-1"
record_said
mv "$root/srv/linux-image-9.9.list" "$root/var/lib/dpkg/info/"

pending unkept
packages='' upgrade 7
backward Scan 7
refuses "keep_old_packages=false" " 1-1"
record_said

# ---- a failed downgrade ----

postinst='test ! -e /srv/obstacle' given stubborn
build stubborn 2
publish
upgrade 35
touch "$root/srv/obstacle"
rollback 35
holds "a failed downgrade leaves a package half-configured" has stubborn 1-1 half-configured
rollback 35
fails "the next attempt names the same cause" "post-?inst"
rm "$root/srv/obstacle"
rollback 35
succeeds "without the obstacle, it completes the downgrade"
holds "and the package is configured" is stubborn 1

# ---- files that dpkg does not bring back ----

# COMMAND is as for cases_of_undo. Without CONFFILE, the giver loses its only file.
cases_of_lost_files() { # RUN COMMAND [CONFFILE]
    withdraw
    for each in edited deleted late; do conffile=one build "$each$1" 1; done
    conffile=${3-} place=usr/share/moved$1 build "giver$1" 1
    build "taker$1" 1
    by_hand "edited$1" 1 "deleted$1" 1 "late$1" 1 "giver$1" 1 "taker$1" 1
    echo mine >"$root/etc/edited$1.conf"
    rm "$root/etc/deleted$1.conf"
    $2
    helper="dpkg-maintscript-helper rm_conffile /etc/edited$1.conf 2~ -- \"\$@\""
    preinst=$helper postinst=$helper build "edited$1" 2
    for each in deleted late; do conffile=one build "$each$1" 2; done
    build "giver$1" 2
    place=usr/share/moved$1 package main "taker$1" 2-1 "Replaces: giver$1 (<< 2)"
    publish
    upgrade "$1"
    holds "an update removes an edited conffile" test ! -e "$root/etc/edited$1.conf"
    rm "$root/etc/late$1.conf"
    rollback "$1"
    succeeds "it is undone"
    holds "the conffile is back" grep -x mine "$root/etc/edited$1.conf"
    holds "and so is a file that moved between packages" grep -x 1-1 "$root/usr/share/moved$1/version"
    rm -f "$root/usr/share/moved$1/version"
    sed -i /version/d "$root$database/info/giver$1.list"
    backward Scan "$1"
    offers "a package that still lacks a file is not restored yet" "giver$1=1"
    upgrade "1$1"
    holds "deleted conffiles stay deleted" test ! -e "$root/etc/deleted$1.conf" -a ! -e "$root/etc/late$1.conf"
}
cases_of_lost_files 20 withdraw
cases_of_lost_files 21 true one

# The donor has no update. Without CONFFILE it loses its only file, and dpkg removes it.
cases_of_donor() { # RUN COMMAND [CONFFILE]
    given "heir$1" "bystander$1"
    conffile=${3-} build "donor$1" 1
    by_hand "donor$1" 1
    $2
    place=usr/share/donor$1 package main "heir$1" 2-1 "Replaces: bystander$1 (<< 1), donor$1 (<< 2)"
    publish
    upgrade "$1"
    holds "a version that Replaces does not match is not kept" test ! -e "$(store "$1")/bystander$1_1-1.deb"
    backward Scan "$1"
    offers "a package that lost a file to an update is restored too" "donor$1=1 heir$1=1"
    backward Install "$1"
    succeeds "in the same installation"
    holds "and has its file again" grep -x 1-1 "$root/usr/share/donor$1/version"
}
cases_of_donor 22 withdraw
cases_of_donor 23 true one

given replacer upgraded removed robbed
place=usr/share/robbed package main replacer 2-1 'Replaces: upgraded, removed, robbed'
publish
upgrade 25
build upgraded 2
by_hand upgraded 2
inside dpkg -r removed >/dev/null
rollback 25
succeeds "packages that lost no files may change later"
holds "and are left alone" eval 'is replacer 1 && is robbed 1 && is upgraded 2 && absent removed'

conffile=one given owner claimant
package main claimant 2-1 'Replaces: owner'
mkdir "$tree/etc"
echo two >"$tree/etc/owner.conf"
echo /etc/owner.conf >"$tree/DEBIAN/conffiles"
dpkg-deb --root-owner-group -b "$tree" "$root/srv/main" >/dev/null
publish
upgrade 24
holds "an update takes a conffile over" grep -x two "$root/etc/owner.conf"
rollback 24
holds "and the rollback returns it" grep -x one "$root/etc/owner.conf"

# ---- failed queries ----

conffile=one given queried
withdraw
build queried 2
publish
while_failing md5sum '*' stage 30
notes "no package is rebuilt without its checksums" no-undo ": queried"
while_failing apt-cache '*" show "*' forward Stage 31
notes "unknown replacements are announced" no-undo "apt-cache"
for tool in apt-cache apt-mark; do
    printf '#!/bin/sh\nrm "$0"\nexit 2\n' | install /dev/stdin "$root/srv/$tool"
done
forward Stage 31
check "a query that fails once is repeated, and lifts that obstacle" 'all(.[]; .note != "no-undo")'
forward Install 31
backward Scan 31
offers "so the run can be undone" queried=1
for lost in conffiles/etc/queried.conf files; do
    rm "$(store 31)/queried_1-1.deb.$lost"
    backward Scan 31
    refuses "an incomplete inventory is refused" "$lost is missing"
done
pending unknown
while_failing apt-cache '*" show "*' upgrade 32
pending known
stage 32
notes "the obstacle stays once the update is installed" no-undo "apt-cache"

# ---- staging again, on a drained node ----

pending early
upgrade 33
pending follower
upgrade 33
holds "a follow-on update downloads no old package" eval '! cmp "$(store 33)/follower_1-1.deb" "$root/srv/main/follower_1-1_all.deb"'
rollback 33
holds "and is undone with the rest" eval 'is early 1 && is follower 1'
while_failing dpkg-query '*Conffiles*' upgrade 34
pending futile
stage 34
holds "nothing more is kept for a run that cannot be undone" test ! -e "$(store 34)/futile_1-1.deb"

# ---- a full disk ----

# Gives a run an old package. The file takes no space unless COMMAND is fallocate.
keep_file() { # RUN DAYS-AGO SIZE [COMMAND]
    mkdir -p "$(store "$1")"
    touch -d "$2 days ago" "$(store "$1")/installing"
    ${4-truncate -s} "$3" "$(store "$1")/old.deb"
}
files_are() { # WHAT RUNS
    holds "$1" test "$(cd "$root/var/lib/caucus/undo" && echo */old.deb | sed 's|[^ ]*\(..\)/old.deb|\1|g')" = "$2"
}

mount -t tmpfs -o mode=700,size=520m tmpfs "$root/var/lib/caucus/undo"
keep_file 51 2 2G
keep_file 52 3 2G
keep_file 53 1 1M
pending large
forward Scan ''
says "a prediction counts on the space of older runs" large=2 '.undo_obstacle == ""'
files_are "but deletes nothing" '51 52 53'
stage 54
files_are "the oldest run makes way at the limit of the store" '51 53'
keep_file 55 4 10M 'fallocate -l'
stage 56
files_are "and for the margin of the disk" '51 53'
holds "so that the new run can be undone" test -e "$(store 56)/large_1-1.deb"

mount -t tmpfs -o mode=700,size=1m tmpfs "$root/var/lib/caucus/undo"
pending small
stage 8
notes "too little space is announced" no-undo /var/lib/caucus/undo
record_note no-undo
cat /dev/zero >"$root/var/lib/caucus/undo/full" 2>/dev/null || true
packages='"keep_old":true,"keep_earlier":true' stage 9
notes "and so is none at all" no-undo "No space left"
succeeds "staging succeeds"
forward Install 9
succeeds "and so does the installation"

mount -t tmpfs -o size=40m tmpfs "$root/var/lib/caucus"
mkdir -p "$(store 10)" "$root/var/lib/caucus/cache/partial"
mount --bind "$root/var/lib/caucus/cache" "$root/var/cache/apt/archives"
head -c 20M /dev/zero >"$(store 10)/old.deb"
pending tight
forward Scan 11
offers "old packages give way to an update" tight=2
holds "they are deleted" test ! -e "$(store 10)/old.deb"
keep_file 12 1 3M 'fallocate -l'
keep_file 13 3 15M 'fallocate -l'
keep_file 14 2 1M 'fallocate -l'
forward Scan 11
offers "those of recent runs too" tight=2
files_are "the oldest first" '12 14'
keep_file 12 1 20M 'fallocate -l'
forward Scan 11
notes "and at last those of the latest run" no-undo /var/lib/caucus/undo
holds "which are deleted" test ! -e "$(store 12)/old.deb"
finish_said
