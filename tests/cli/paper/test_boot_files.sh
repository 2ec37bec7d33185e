#!/bin/sh
# A corosync.conf or fstab that would keep a node away is found, and the node is not restarted.
. tests/cli/paper_apt.sh
restarting=app
cluster_with_apt 2
conf=$paper/n1/etc/corosync/corosync.conf fstab=$paper/n1/etc/fstab
mkdir -p "${conf%/*}" "$paper/n1/proc/7" "$paper/n1/dev"
cat >"$tmp/sound" <<'END'
# The order of the nodes does not matter, nor does a default that is spelled out. {
quorum {
	provider: corosync_votequorum
	two_node: 1
	wait_for_all: 1
}
nodelist {
    node {
        name: n2
        nodeid: 2
        quorum_votes: 1
    }
    node {
        name:n1
        nodeid: 1
    }
}
END

# finds PATTERN: the rule has exactly one finding, on n1, that matches. With an empty pattern, it has none.
finds() {
    "$CAUCUS" check root@n1 --cau-plugin-name apt --skip packages,sources,proxy,room,restart,versions,drains --format json \
        >"$tmp/out" 2>"$tmp/err" || :
    # shellcheck disable=SC2016 # for jq
    expect_json "$tmp/out" --arg pattern "$1" '[.Findings[] | select(.Rule == "boot-files")] | if $pattern == "" then . == []
        else length == 1 and (.[0] | .Node == "n1" and .Severity == "Error" and (.Message | test($pattern))) end'
}

# edited SED-SCRIPT PATTERN
edited() {
    sed "$1" "$tmp/sound" >"$conf"
    finds "$2"
}

echo "corosync.conf"
edited '' ''
edited '/^quorum/,/^}/d' 'provider'
edited '/two_node/d' 'two_node to 0.* 1'
edited 's/nodeid: 2/nodeid: 3/' 'nodeid of n2 to 3'
edited 's/name: n2/name: n3/' 'lacks the node n2'
edited 's/^nodelist {/&\nnode {\nname: n3\n}/' 'has the node n3'
edited '$d' 'braces'
edited 's/name: *n/name: other/' '' # without Corosync's process, nothing says that this is its file
echo 7 >"$paper/n1/run/corosync.pid"
printf 'corosync\0-f\0' >"$paper/n1/proc/7/cmdline"
finds 'lacks the node n1'
printf 'corosync\0-c\0/etc/other.conf\0' >"$paper/n1/proc/7/cmdline"
finds '/etc/other.conf is missing'
rm "$paper/n1/run/corosync.pid"
edited '/nodeid: 2/d' 'nodeid of n2 to none'
mv "$paper/bin/corosync-cmapctl" "$paper/real/"
cat >"$paper/bin/corosync-cmapctl" <<END
#!/bin/sh
$paper/real/corosync-cmapctl "\$@" | sed '/node.1.nodeid/s/2\$/2130706434/'
END
chmod 755 "$paper/bin/corosync-cmapctl"
finds '' # Corosync has derived that id from an address
mv "$paper/real/corosync-cmapctl" "$paper/bin/"

echo "the cluster stack is not stopped with such a file"
release tls 2
night 1 --stop-cluster-stack Always --max-retries-per-node 0
expect_no_match "$paper/systemctl" '^n1 stop'
expect_match "$tmp/out" 'corosync.conf'
versions_are tls '1 1'
cp "$tmp/sound" "$conf"

echo "fstab"
gone=UUID=00000000-1111-2222-3333-444444444444
truncate -s 2M "$paper/n1/dev/disk"
mke2fs -q "$paper/n1/dev/disk"
cat >"$fstab" <<END
#$gone /a xfs defaults 0 2
$gone /b xfs noatime,nofail 0 2
$gone /c xfs noauto 0 0
$gone /d xfs _netdev 0 0
$gone /e xfs x-systemd.automount 0 0
$gone none swap sw 0 0
/dev/gone /f gfs2 defaults 0 0
filer:/export /g nfs defaults 0 0
/no/source /h none bind 0 0
tmpfs /no/directory tmpfs defaults 0 0
/dev/disk /i ext4 defaults 0 2
/dev/disk /j auto defaults 0 2
END
finds ''
echo "$gone /data xfs defaults 0 2" >"$fstab"
finds "$gone for /data"
echo '/dev/disk /data xfs defaults 0 2' >"$fstab"
finds '/data as xfs.* ext2'
echo '/dev/gone /data xfs defaults 0 2' >"$fstab"
finds '/dev/gone for /data'

echo "an update that needs no restart is installed"
night 0
versions_are tls '2 2'

# ended_for_file DIRECTORY: that run has refused n1, and blames no update.
ended_for_file() {
    expect_json "$tmp/$1/report.json" '.ClusterResult |
        (.NodeResults[0] | .Node == "n1" and .ErrorRecordData.FullyQualifiedErrorId == "WouldNotReturn") and
        .NodeResults[1].Status == "Succeeded" and any(.Items[]; .Id == "UpdateUnlikely")'
    expect_no_match "$paper/systemctl" '^n1 reboot'
}

echo "one that is known to need a restart fails the scan, so the node is not drained"
release app 2
: >"$paper/history"
night 2 --out "$tmp/early" --max-retries-per-node 0 --max-failed-nodes 1
ended_for_file early
versions_are app '1 2'
never standby@n1
expect_wording "$tmp/out" '^n1: .*fstab'

echo "without the early check, the restart itself is refused, and only once"
night 2 --out "$tmp/late" --skip-update-checks --max-failed-nodes 1
ended_for_file late
expect_json "$tmp/late/report.json" '.ClusterResult.NodeResults[0].Attempts == 1'
is_placed web@n1

echo "after the repair, the next run restarts it"
rm "$fstab"
night 0
expect_match "$paper/systemctl" '^n1 reboot'

finish "a node that could not come back is not restarted"
