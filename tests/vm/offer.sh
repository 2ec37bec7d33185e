#!/bin/sh
# vm-offer - on a machine: offers the next version of vm-restart, whose update wants a restart as a kernel's does.
set -e
cd /srv/updates
version=1
while [ -e "vm-restart_${version}_all.deb" ]; do version=$((version + 1)); done
install -d pack/DEBIAN
cat >pack/DEBIAN/control <<END
Package: vm-restart
Version: $version
Architecture: all
Maintainer: Test <test@example.invalid>
Description: wants a restart
END
cat >pack/DEBIAN/postinst <<'END'
#!/bin/sh
[ -n "$2" ] || exit 0
[ ! -e /etc/vm-install-does ] || sh -e /etc/vm-install-does
echo vm-restart >>/run/reboot-required.pkgs
touch /run/reboot-required
END
chmod 755 pack/DEBIAN/postinst
dpkg-deb --root-owner-group --build pack . >/dev/null
rm -r pack
apt-ftparchive packages . >Packages
apt-ftparchive -o APT::FTPArchive::Release::Suite=stable release . >Release.new
mv Release.new Release
