#!/bin/sh
# effect_dnf.sh - the cases of effect_cases.sh with dnf, and its own of that kind.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
. "$here/effect_cases.sh"
manager=dnf
make_rpm_root "$here/effect_dnf.sh" rhel
prepare_node

hold() { echo "excludepkgs=$1" >>"$root/etc/dnf/dnf.conf"; }
reason() { [ "$(inside dnf -q repoquery --disablerepo='*' --installed --qf '%{reason}' "$1")" = "$2" ]; }

cases_of_version_patterns
cases_of_priorities
cases_of_exclusion
holds "a new package is recorded as a dependency" reason sql-addon dependency
given former
replaces=former build latter 2
build sql-addon 3
publish
ask Scan AllowRemove=true
update latter=2 sql-addon=3 AllowRemove=true
holds "and stays one" reason sql-addon dependency
holds "one that replaces another is not removed as unneeded" \
    test -z "$(inside dnf -q repoquery --disablerepo='*' --unneeded latter)"

cases_of_restart_advisories

dead_source on
ask Scan
fails "a repository is required unless it is marked" " dead .*skip_if_unavailable"
ask Scan DeadSource=skip
notes "DeadSource overrides that" source ": dead$"
echo skip_if_unavailable=True >>"$root/etc/dnf/dnf.conf"
ask Scan
notes "so does dnf.conf" source ": dead$"
echo skip_if_unavailable=False >>"$root/etc/yum.repos.d/dead.repo"
ask Scan
fails "but the repository has the last word" " dead .*skip_if_unavailable"
dead_source off
ask Scan DeadSource=maybe
fails "another value" "auto.*skip.*fail"

given near far
build near 2
build far 2
mkdir "$root/srv/extra"
mv "$root"/srv/updates/far-2-* "$root/srv/extra"
createrepo_c -q "$root/srv/extra"
repository_add extra
publish
dead_source on
ask Scan Repositories=updates NeedRestart=false
offers "only the named repositories are read" near=2
echo strict=False >>"$root/etc/dnf/dnf.conf"
ask Scan Repositories=updates,typo
fails "an unknown repository" "Unknown repo.*typo"
sed -i s/enabled=1/enabled=0/ "$root/etc/yum.repos.d/extra.repo"
ask Scan 'Repositories=ext*,dead' DeadSource=skip NeedRestart=false
offers "a named repository may be disabled, or dead" far=2
update far=2 'Repositories=ext*,dead' DeadSource=skip
holds "its update is installed" is far 2
dead_source off

cases_of_services

# Debian's dnf-plugins-core cannot be installed beside zypper, so this stands in for needs-restarting.
rm -f "$root/srv/node/run/caucus/restart-required"
cat >"$root/usr/sbin/dnf" <<'END'
#!/bin/sh
case $* in
*"needs-restarting -r") ;;
*"needs-restarting -s") printf 'Updating Subscription Management repositories.\ncorosync.service\n'
    printf 'Warning: cannot inspect other.service\nThese require a reboot:\n  dbus.service\n' >&2 ;;
*) exec /usr/bin/dnf "$@" ;;
esac
END
chmod 755 "$root/usr/sbin/dnf"
ask Scan
notes "needs-restarting is asked about services, on both streams" restart ": corosync.service, dbus.service$"
rm "$root/usr/sbin/dnf"

withdraw
for each in 5.1 5.2 5.3; do place=usr/lib/modules/$each header='Provides: installonlypkg(kernel)' build kernel-core $each; done
for each in kpatch-patch-5_1-1 driver; do needs='kernel-core = 5.1' build $each 1; done
how=-i by_hand kernel-core 5.1 kernel-core 5.2 kpatch-patch-5_1-1 1 driver 1
publish
ask Scan
fails "a package that would go with the oldest kernel" "AllowRemove.*: driver$"
inside rpm -e driver 2>/dev/null
ask Scan
update kernel-core=5.3
succeeds "that kernel's own live patch may"

cases_of_kernel_names
[ "$failed" = 0 ]
