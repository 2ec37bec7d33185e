#!/bin/sh
# test_apt_preferences.sh - no selection overrides apt's preferences, and a fix that they keep away is reported.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
make_deb_root "$here/test_apt_preferences.sh"

pin() { printf 'Package: %s\nPin: %s\nPin-Priority: %s\n\n' "$@"; }

given editor driver ahead frozen
package vendor ahead 3-1
cp "$root"/srv/main/driver_1-1_all.deb "$root/srv/vendor" # for apt 3, another build would be another version
for each in driver ahead frozen library; do fix=yes build $each 2; done
fix=yes needs='library (= 2-1)' build editor 2
needs='library (= 3-1)' build editor 3
build library 3
publish
index vendor Vendor stable
source_add vendor
pin '*' 'release l=Vendor' 900 >"$root/etc/apt/preferences.d/vendor"
pin frozen 'version 1*' 600 >"$root/etc/apt/preferences"

ask Scan Select=security
offers "only the fix that no pin keeps away, with the matching version of a new dependency" "editor=2 library=2"
notes "the other fixes are reported" held "preferences.*: ahead, driver, frozen$"
ask Scan
offers "all updates" "ahead=3 editor=3 library=3"
notes "a fix is not missing if a newer version is installed" held "preferences.*: driver, frozen$"
ask Scan Exclude=ahead=3 Query=ahead,driver=2
offers "neither Exclude nor Query reaches a version of lower priority" ""
scan_pinned driver=2
notes "nor does the version of the other nodes" held "other nodes.*: driver$"

pin '*' 'release a=stable-security' -1 >"$root/etc/apt/preferences.d/security"
ask Scan Select=security
offers "a security archive that is pinned away stays away" ""
notes "which is reported" held ": ahead, driver, editor, frozen$"
rm "$root"/etc/apt/preferences.d/*

update editor=2 library=2
succeeds "the chosen versions can be installed"
for each in editor library; do
    ask Scan Exclude=$each=3 AllowRemove=true
    offers "packages that need the same version stay together without $each 3" "ahead=3 driver=2"
done
[ "$failed" = 0 ]
