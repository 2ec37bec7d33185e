#!/bin/sh
# A node whose mirror offers nothing, while the other nodes get an update, does not count as updated. Uses real apt.
. tests/cli/paper_apt.sh

# states_are JSON: of each node's last update.
states_are() {
    ends 0 status root@n1 --format json
    expect_json "$tmp/out" "[.Nodes[].Update.State] == $1"
}

cluster_with_apt 2
cp -r "$paper/archive" "$paper/mirror"
sed -i 's|/archive |/mirror |' "$paper/n2/apt/etc/sources.list"

echo "n2's mirror lacks the update, and n2 answers first"
echo 'APT::Update::Pre-Invoke {"sleep 2";};' >"$paper/n1/apt/etc/apt.conf.d/slow"
release app 2
apt_arguments='Query=app,typo1;Exclude=typo2' night 0 # each typo causes a note
want "n2's second scan must not repeat its notes" [ "$(cat "$tmp/out" "$tmp/err" | grep -c 'n2: .*typo1')" = 1 ]
versions_are app '2 1'
states_are '["Unknown", "Incomplete"]' # a run with Query completes no node
expect_json "$tmp/out" '[.LeftOut[] | [.Node, .Kind]] == [["n2", "blocked"]]'

echo "a night without any update does not hide that"
rm "$paper/n1/apt/etc/apt.conf.d/slow"
night 0
states_are '["Complete", "Incomplete"]'

echo "the mirror catches up, and n1, which has the update already, lacks nothing"
cp "$paper"/archive/* "$paper/mirror"
night 0
versions_are app '2 2'
states_are '["Complete", "Complete"]'

echo "neither another package nor an older version makes up for the missing one"
release app 3
release tls 2
cp -r "$paper/archive" "$paper/yesterday"
release app 4
night 0
cp "$paper"/yesterday/* "$paper/mirror"
night 0
versions_are app '4 3'
versions_are tls '2 2'
night 0
states_are '["Complete", "Incomplete"]'

echo "a hold hides it only while it lasts"
"$paper/n2/enter" apt-mark hold app
night 0
"$paper/n2/enter" apt-mark unhold app
states_are '["Complete", "Complete"]'
night 0
states_are '["Complete", "Incomplete"]'

echo "a backport is no substitute"
release app 9
cp -r "$paper/archive" "$paper/backports"
release app 4
echo "deb [trusted=yes] copy:$paper/backports ./" >"$paper/n2/apt/etc/sources.list.d/backports.list"
printf '%s\n' 'Package: app' 'Pin: version 9' 'Pin-Priority: 100' >"$paper/n2/apt/etc/preferences.d/backports"
night 0
states_are '["Complete", "Incomplete"]'
rm "$paper/n2/apt/etc/sources.list.d/backports.list"

echo "an installation by hand ends it"
"$paper/n2/enter" dpkg -i "$paper/archive/app_4_all.deb" >/dev/null
night 0
states_are '["Complete", "Complete"]'

echo "a record that cannot be read is neither ignored nor deleted"
ln -s apt-missing "$paper/n2/var/lib/caucus/apt-missing"
night 0
states_are '["Complete", "Incomplete"]'
want "it must still exist" rm "$paper/n2/var/lib/caucus/apt-missing"

echo "a hold or a preference on one node is its administrator's choice"
release app 5
release tls 3
cp "$paper"/archive/* "$paper/mirror"
"$paper/n2/enter" apt-mark hold app
printf '%s\n' 'Package: tls' 'Pin: version 3' 'Pin-Priority: -1' >"$paper/n2/apt/etc/preferences.d/tls"
night 0
versions_are app '5 4'
versions_are tls '3 2'
states_are '["Complete", "Complete"]'
expect_json "$tmp/out" '[.LeftOut[].Kind] | unique == ["held"]'

echo "a version that was rolled back and withdrawn is no longer missing"
"$paper/n2/enter" apt-mark unhold app
"$paper/n2/enter" dpkg -i "$paper/archive/app_5_all.deb" >/dev/null
release app 6 broken
night 1
want "n2 must record it" grep -qx app=6 "$paper/n2/var/lib/caucus/apt-missing"
ends 0 rollback root@n1 --force
release app 5
night 0
want "and forget it" [ ! -e "$paper/n2/var/lib/caucus/apt-missing" ]

finish "$checks checks"
