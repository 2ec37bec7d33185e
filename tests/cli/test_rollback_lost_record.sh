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

cluster_with_apt 2
cp -r "$paper/archive" "$tmp/old"
release tls 2
night 0
lose_records n2
echo 'APT::Install::Pre-Invoke {"sleep 600";};' >"$paper/n1/apt/etc/apt.conf.d/slow" # until the run cancels that scan
is_refused n2 --nodes n1,n2
expect_no_match "$tmp/err" 'note: n1: '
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

finish "$checks checks"
