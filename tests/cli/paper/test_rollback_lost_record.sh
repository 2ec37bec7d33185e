#!/bin/sh
# A rollback does not succeed on a node that has an update, but no record of it. Uses real apt.
. tests/cli/paper_apt.sh

lose_records() { rm -r "$paper/$1/var/lib/caucus/undo" "$paper/$1/var/lib/caucus/runs"; }

is_refused() { # NODE OPTION...
    refused_node=$1
    shift
    ends 1 rollback root@n1 --force --format json "$@"
    is "select(.Type == \"NodeResult\" and .Node == \"$refused_node\").ErrorRecordData.FullyQualifiedErrorId" '"RollbackRefused"'
}

edit_marks() { # FILTER
    marks=$(crm_attribute --quiet --query --name caucus-marks | base64 -d | jq -c "$1" | base64 -w0)
    cibadmin --modify --xml-text "<nvpair id='caucus-lock-marks' value='$marks'/>"
}

cluster_with_apt 2
cp -r "$paper/archive" "$tmp/old"
release tls 2
night 0
lose_records n2
is_refused n2 --nodes n2

echo "a canceled scan is no refusal"
echo "APT::Install::Pre-Invoke {\"touch $tmp/scanning; sleep 600\";};" >"$paper/n1/apt/etc/apt.conf.d/slow"
"$CAUCUS" rollback root@n1 --force --format json --nodes n1 >"$tmp/log" 2>&1 &
coordinator=$!
await test -e "$tmp/scanning"
ends 0 stop root@n1
exits 3
expect_no_match "$tmp/log" 'note: n1: '

echo "a canceled staging is no refusal either"
echo "APT::Install::Pre-Invoke {\"sh $tmp/hang\";};" >"$paper/n1/apt/etc/apt.conf.d/slow"
echo "if grep -q '\"Staging\"' $tmp/log; then touch $tmp/staging; sleep 600; fi" >"$tmp/hang"
"$CAUCUS" rollback root@n1 --force --format json --nodes n1 >"$tmp/log" 2>&1 &
coordinator=$!
await test -e "$tmp/staging"
ends 0 stop root@n1
exits 3
expect_no_match "$tmp/log" 'note: n1: '
rm "$paper/n1/apt/etc/apt.conf.d/slow"

echo "it succeeds once the node no longer has the update"
"$paper/n2/enter" dpkg -i "$tmp/old/tls_1_all.deb" >/dev/null 2>&1
ends 0 rollback root@n1 --force --nodes n2

echo "but not if the run's updates are unknown"
rm "$paper"/n1/var/lib/caucus/runs/*/records-* "$paper"/n1/var/lib/caucus/runs/*/pins-*
is_refused n2 --nodes n2

echo "only a mark still knows of the run"
release app 2 broken
night 1
rm -r "$paper/n2/var/lib/caucus/runs"
lose_records n1
is_refused n1
expect_no_match "$tmp/err" '^Next .*caucus rollback'
versions_are app '2 1'

echo "nor does that mark know the updates"
edit_marks '.updates = [] | .marks[0] += {states: "", unknown: true}'
is_refused n1

echo "a node that has only staged has nothing to undo, even if it had one of the run's versions before"
cluster_with_apt 2
release tls 2
release app 2 broken
"$paper/n2/enter" dpkg -i "$paper/archive/tls_2_all.deb" >/dev/null 2>&1
night 1
edit_marks '.marks += [.marks[0] | {node: "n2", reason: "Unchecked", since, run, states}]' # as `recover` does after a drain
ends 0 rollback root@n1 --force
versions_are app '1 1'
versions_are tls '1 2'

finish "$checks checks"
