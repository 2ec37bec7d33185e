#!/bin/sh
# effect_zypper.sh - the cases of effect_cases.sh with zypper, and its own of that kind.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/effect_cases.sh"
manager=zypper
make_rpm_root "$here/effect_zypper.sh" suse
prepare_node

hold() { inside zypper addlock "$1" >/dev/null; }

cases_of_version_patterns
cases_of_priorities
cases_of_exclusion
cases_of_restart_advisories
cases_of_services
rm -f "$root/srv/node/run/caucus/restart-required"

# With Exclude, zypper reads only the file that Caucus merges, so this needs no libzypp that knows drop-ins.
given web other
header='Recommends: desktop' build web 2
for each in other desktop; do build $each 2; done
publish
drop_in() { # DIRECTORY FILE ONLY-REQUIRES
    mkdir -p "$root/$1/zypp/zypp.conf.d"
    printf '[main]\nsolver.onlyRequires = %s\n' "$3" >"$root/$1/zypp/zypp.conf.d/$2"
}
drop_in etc 10-full.conf false
drop_in usr/etc 20-lean.conf true
drop_in etc 30-full.conf.rpmsave false
ask Scan Exclude=other
offers "an exclusion keeps the drop-ins of zypp.conf, in order of name" web=2
ln -s /dev/null "$root/etc/zypp/zypp.conf.d/20-lean.conf"
ask Scan Exclude=other
offers "a drop-in in /etc hides the vendor's" "desktop=2 web=2"
rm -r "$root/etc/zypp/zypp.conf.d" "$root/usr/etc/zypp/zypp.conf.d"

given free bound tied
for each in free bound tied; do build $each 2; done
publish
for each in bound tied; do
    echo "<package pkgid='$(sha256sum <"$root/srv/updates/$each-2-1.noarch.rpm" | cut -d' ' -f1)' name='$each' arch='noarch'>
        <version epoch='0' ver='2' rel='1'/><eula>The terms of $each.</eula></package>"
done | sed '1i<susedata>
$a</susedata>' >"$BOX/susedata.xml"
modifyrepo_c "$BOX/susedata.xml" "$root/srv/updates/repodata"
ask Scan
offers "licences do not stop other updates" free=2
notes "their packages are named" blocked "AgreeToLicenses.*: (bound, tied|tied, bound)$"
ask Scan Query=free
silent "unless they are not selected" blocked
ask Stage bound=2
fails "nor are they installed" "AgreeToLicenses.*: bound$"
ask Scan AgreeToLicenses=true
offers "the user may agree" "bound=2 free=2 tied=2"
update bound=2 tied=2 AgreeToLicenses=true
succeeds "and they are installed"

# From 1.14.89 at the latest, rpm's complaint is on zypper's standard output.
ask Stage free=2
cat >"$root/usr/sbin/zypper" <<'END'
#!/bin/sh
case $* in
*--dry-run*) ;;
*" install "*) echo 'error: unpacking of archive failed'; echo 'Command exited with status 1.' >&2; exit 8 ;;
esac
exec /usr/bin/zypper "$@"
END
chmod 755 "$root/usr/sbin/zypper"
ask Install free=2
fails "rpm's complaint is found on either stream" "unpacking of archive"
rm "$root/usr/sbin/zypper"
update free=2

service_lists() { echo "<repoindex><repo alias='$1' url='http://127.0.0.1:$port/$1' enabled='true'/></repoindex>" >"$index"; }
index=$root/srv/vendor/repo/repoindex.xml
mkdir -p "${index%/*}" "$root/etc/zypp/services.d"
printf '[main]\ngpgcheck = off\n' >>"$root/etc/zypp/zypp.conf"
printf '[vendor]\nenabled=1\nautorefresh=1\ntype=ris\nurl=http://127.0.0.1:%s/vendor\n' "$port" \
    >"$root/etc/zypp/services.d/vendor.service"
build free 3
publish
cp -r "$root/srv/updates" "$root/srv/moved"
rm "$root/srv/updates/free-3-1.noarch.rpm"
publish
service_lists moved
ask Scan
offers "a repository that a service has added is read" free=3
rm "$index"
ask Scan
notes "a service that cannot be read is named" source "services.*: vendor$"
offers "and the repositories are read all the same" free=3
ask Scan DeadSource=fail
fails "unless all sources are needed" "services.*: vendor$"
rm "$root/etc/zypp/services.d/vendor.service" "$root"/etc/yum.repos.d/vendor*

cases_of_kernel_names
[ "$failed" = 0 ]
