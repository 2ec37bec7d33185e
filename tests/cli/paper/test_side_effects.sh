#!/bin/sh
# What an update changes besides its packages is named: edited configuration, old kernels, and the release.
. tests/cli/paper_apt.sh
skipped=packages,sources,proxy,room,restart,versions # these rules would describe this machine
keeps_old=1

# deb NAME VERSION FILE [CONTROL-LINE]: adds a package with that file, which is a conffile if it is below /srv.
deb() {
    rm -rf "$tmp/deb"
    mkdir -p "$tmp/deb/DEBIAN" "$tmp/deb${3%/*}"
    chmod 755 "$tmp/deb/DEBIAN"
    echo "$2" >"$tmp/deb$3"
    case $3 in /srv/*) echo "$3" >"$tmp/deb/DEBIAN/conffiles" ;; esac
    printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
        'Description: a test' ${4:+"$4"} >"$tmp/deb/DEBIAN/control"
    dpkg-deb --root-owner-group -Znone -b "$tmp/deb" "$paper/archive" >/dev/null
    release tls 1 # writes the index
}

kernel() { # NUMBER
    deb "linux-image-2.6.0-$1-test" "$1" "/boot/vmlinuz-2.6.0-$1-test"
    deb linux-image-test "$1" /boot/meta "Depends: linux-image-2.6.0-$1-test"
}

on_n1() {
    "$paper/n1/enter" sh -c "$*" </dev/null >"$tmp/apt" 2>&1 || fail "$*: $(cat "$tmp/apt")"
}

echo "a replaced edit is in the summary, the report and its page"
cluster_with_apt 1
mkdir -p "$paper/n1/srv"
mount --bind /srv "$paper/n1/srv"
deb web 1 /srv/web.conf
on_n1 'apt-get -qq update && apt-get -qq -y install web'
echo mine >/srv/web.conf
deb web 2 /srv/web.conf
cp "$CAUCUS_BUILD/bin/caucus-report" "$tmp/bin/"
apt_arguments=Conffiles=new night 0 --out "$tmp/run"
rm "$tmp/bin/caucus-report"
expect_json "$tmp/run/report.json" '.ClusterResult.NodeResults[0].EditedFiles ==
    [{Path: "/srv/web.conf", Sibling: "/srv/web.conf.dpkg-old", Replaced: true}]'
expect_wording "$tmp/out" '^Replaced .*web.conf.dpkg-old'
expect_match "$tmp/run/report.html" 'file /srv/web.conf .*web.conf.dpkg-old'
echo mine >/srv/web.conf
deb web 3 /srv/web.conf
apt_arguments='' night 0 --out "$tmp/kept"
expect_json "$tmp/kept/report.json" '.ClusterResult.NodeResults[0].EditedFiles | map(.Replaced) == [false]'
expect_no_match "$tmp/out" '^Replaced '

echo "a plan names old kernels, and its run removes no others"
for number in 1 2 3 4 5; do
    kernel $number
    on_n1 'apt-get -qq update && apt-get -qq -y install linux-image-test'
done
on_n1 apt-mark manual linux-image-2.6.0-2-test linux-image-2.6.0-3-test linux-image-2.6.0-4-test
kernel 6
ends 0 plan root@n1 --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false --skip "$skipped" --out "$tmp/plan"
expect_json "$tmp/plan/plan.json" '.OldKernels == {n1: ["linux-image-2.6.0-1-test=1"]}'
expect_wording "$tmp/out" '^Removes '
on_n1 apt-mark auto linux-image-2.6.0-2-test
ends 0 run --plan "$tmp/plan" --force --out "$tmp/planned"
expect_json "$tmp/planned/report.json" '.ClusterResult.NodeResults[0].RemovedPackages ==
    [{PackageName: "linux-image-2.6.0-1-test", PreviousVersion: "1"}]'
want "the second kernel must stay: $(ls /boot)" [ -e /boot/vmlinuz-2.6.0-2-test ]
umount "$paper/n1/srv"

echo "different locks on the release are found"
cluster 2 "$(clone web)"
for node in n1 n2; do
    mkdir -p "$paper/$node/etc/yum.repos.d" "$paper/$node/etc/dnf/vars" "$paper/$node/usr/local/lib/caucus/plugins"
    echo 'ID=rhel' >"$paper/$node/etc/os-release"
    # shellcheck disable=SC2016 # dnf's variable
    printf '%s\n' '[base]' 'mirrorlist=https://example.invalid/list?repo=base-$releasever' >"$paper/$node/etc/yum.repos.d/base.repo"
    echo 9.4 >"$paper/$node/etc/dnf/vars/releasever"
    echo "region-of-$node" >"$paper/$node/etc/dnf/vars/region"
    install /dev/stdin "$paper/$node/usr/local/lib/caucus/plugins/minor" <<'END'
#!/bin/sh
case $(cat) in
*'"verb":"Scan"'*) printf '%s\n' '{"note":"new-release","text":"from 9.4 to 9.6"}' '{"update":{"id":"release=9.6"}}' ;;
*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
esac
echo '{"result":"ok"}'
END
done
sources() {
    "$CAUCUS" check root@n1 --cau-plugin-name minor --skip packages,room --format json >"$tmp/out" 2>"$tmp/err" || :
    expect_json "$tmp/out" "[.Findings[] | select(.Rule == \"sources\").Message] | $1"
}
sources '. == []'
mkdir -p "$paper/n1/etc/yum/vars"
mv "$paper/n1/etc/dnf/vars/releasever" "$paper/n1/etc/yum/vars/"
sources '. == []'
rm "$paper/n1/etc/yum/vars/releasever"
echo releasever=9.4 | tee "$paper/n1/etc/dnf/dnf.conf" >"$paper/n2/etc/dnf/dnf.conf" # dnf ignores this
sources 'length == 1 and (.[0] | test("lock on the release 9.4"))'
sed -i 's/.releasever/9/' "$paper"/n[12]/etc/yum.repos.d/base.repo
sources '. == []'

echo "a plan says that the release changes"
ends 0 plan root@n1 --cau-plugin-name minor --skip "$skipped" --out "$tmp/minor"
expect_wording "$tmp/out" '^Release .*9.6.*n1, n2'

finish "side effects are named"
