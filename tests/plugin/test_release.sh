#!/bin/sh
# test_release.sh - the plug-in release-upgrade with the real apt, on two small releases that are made here.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/cases.sh"
. "$here/said.sh"
[ -n "${CAUCUS_BOX-}" ] || enter_namespaces "$here/test_release.sh"
make_root
manager=release-upgrade suffix=''

runs() { printf 'ID=%s\nVERSION_CODENAME="%s"\n' "$1" "$2" >"$root/etc/os-release"; }
publish() { # SUITE
    index "$1" Debian "$1"
    rm "$root/srv/$1/Release"
    sed -i "s|^Filename: [.]|Filename: $1|" "$root/srv/$1/Packages"
}
trixie() { ask "$@" Release=trixie AllowRemove=true; }
untouched() { holds "$1" diff -r "$BOX/apt" "$root/etc/apt"; }

rm "$root/etc/os-release"
runs debian bookworm
package bookworm libold 1-1
package bookworm pacemaker 2-1 'Depends: libold'
package bookworm tool 1-1
package bookworm base-files 12-1
package bookworm lvm2 1-1 'Depends: libold'
inside sh -c 'dpkg -i /srv/bookworm/*.deb' >/dev/null
package trixie libnew 1-1 'Conflicts: libold' 'Replaces: libold' 'Provides: libold'
package trixie pacemaker 3-1 'Depends: libnew, tool (>= 2)'
preinst='test -e /run/mended' package trixie-security tool 2-1
publish trixie
publish trixie-security
list=$root/etc/apt/sources.list part=$root/etc/apt/sources.list.d/security.sources

echo 'deb [trusted=yes] copy:/srv stable/' >"$list"
trixie Scan
fails "sources without a code name" "/etc/apt .* bookworm"

printf '# bookworm since May\ndeb [trusted=yes] copy:/srv\tbookworm/' >"$list"
printf 'Types: deb\nURIs: copy:/srv\nSuites: bookworm-security/\nTrusted: yes\n' >"$part"
: >"$root/etc/apt/sources.list.d/empty.list"
chmod 600 "$part"
cp -a "$root/etc/apt" "$BOX/apt"
trixie Scan
fails "sources that do not lead to the release" "base-files .* trixie"
package trixie base-files 13-1 'Essential: yes' 'Conflicts: lvm2'
publish trixie
trixie Scan
fails "what the node needs stays" lvm2
record_said
package trixie base-files 13-1
publish trixie
ask Scan Release=forky
fails "no release is skipped" "Release: .*trixie.*bookworm"
ask Scan Release=trixie
fails "removals must be allowed" "AllowRemove.*libold"
inside apt-mark hold pacemaker >/dev/null
trixie Scan
fails "the cluster's software is not left behind" pacemaker
record_said
inside apt-mark unhold pacemaker >/dev/null

trixie Scan
offers "both forms of sources are read" "base-files=13 libnew=1 pacemaker=3 tool=2"
says "the feature set will change" pacemaker=3 '.feature_set and .cluster_stack and .restart'
trixie Install base-files=13 libnew=1 pacemaker=3 tool=2
fails "nothing is installed that was not staged" "[.]deb"
record_said '.[-1].text | sub(": [^:]*$"; "")' # without the files
trixie Stage base-files=13 libnew=1 pacemaker=3 tool=2
succeeds "it is staged"
untouched "and the node's sources are still as they were"

trixie Install base-files=13 libnew=1 pacemaker=3 tool=2
says "an upgrade that fails halfway" tool=2 '.outcome == "Failed"'
check "asks for no restart" 'all(.[]; .update.restart | not)'
holds "has changed the suites" grep -qx 'Suites: trixie-security/' "$part"
holds "but no comment" grep -qx '# bookworm since May' "$list"
holds "nor who may read them" test "$(stat -c %a "$part")" = 600

touch "$root/run/mended"
runs debian trixie
trixie Scan
rest=$(jq -rs "$ids | .[] | $plain" "$said")
# shellcheck disable=SC2086 # a word for each
trixie Stage $rest && trixie Install $rest
succeeds "the next attempt finishes it"
says "and asks for a restart" tool=2 .restart
holds "with the new Pacemaker" has pacemaker 3-1 installed
holds "apt may remove new packages once nothing needs them" test "$(inside apt-mark showauto)" = libnew
holds "the old sources are kept" cmp "$BOX/apt/sources.list" "$list.bookworm.orig"
trixie Scan
offers "nothing is left" ""

postinst='test -e /run/fixed' package trixie tool 2.1-1
publish trixie
trixie Scan && trixie Stage tool=2.1 && trixie Install tool=2.1
says "an upgrade that is unpacked but not configured" tool=2.1 '.outcome == "Failed"'
touch "$root/run/fixed"
trixie Install tool=2.1
says "asks for a restart once dpkg alone has finished it" tool=2.1 .restart

for next in 2.2 2.3; do
    postinst='test -e /run/fixed' package trixie tool $next-1
    publish trixie
    rm "$root/run/fixed"
    trixie Scan && trixie Stage tool=$next && trixie Install tool=$next
    touch "$root/run/fixed"
    if [ $next = 2.2 ]; then
        inside dpkg --configure -a >/dev/null
        trixie Scan
        offers "an upgrade that was finished by hand still owes its restart" pending-restart
        trixie Install pending-restart
        says "and gets it" pending-restart .restart
    else
        manager=apt ask Install tool=$next
        says "so does one that the plug-in apt finishes" tool=$next .restart
    fi
    trixie Scan
    offers "but only once" ""
done

if [ -x "$CAUCUS_BUILD/bin/caucus-run" ]; then
    prepare_runs
    mkdir -p "$root/srv/node/etc" "$root/srv/node/run" "$root/srv/node/var/lib"
    ln -s /etc/os-release "$root/srv/node/etc"
    ln -s /var/lib/caucus "$root/srv/node/var/lib"
    touch "$root/srv/node/run/reboot-required"
    preinst=false package trixie libnewer 1-1 'Breaks: libnew' 'Replaces: libnew' 'Provides: libnew, libold'
    package trixie tool 3-1 'Pre-Depends: libnewer' 'Essential: yes'
    publish trixie
    run broken --max-retries-per-node 0 --cau-plugin-name $manager --cau-plugin-arguments 'Release=trixie;AllowRemove=true'
    holds "a library is gone, and its replacement has failed" grep -q 'apt [^:]*: .*lvm2' "$said"
    holds "so there is no restart" test ! -s "$root/srv/asked"
fi

runs ubuntu noble
trixie Scan
fails "another distribution" Debian
record_said
finish_said
