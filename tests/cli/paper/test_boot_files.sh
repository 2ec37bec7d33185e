#!/bin/sh
# A corosync.conf or fstab that would keep a node away is found, and the node is not restarted.
. tests/cli/paper_apt.sh
restarting=app
cluster_with_apt 2
conf=$paper/n1/etc/corosync/corosync.conf fstab=$paper/n1/etc/fstab
mkdir -p "${conf%/*}" "$paper/n1/proc/7" "$paper/n1/dev"
mount -t tmpfs tmpfs /sys # systemd ignores devices in a container whose /sys is read-only
cat >"$tmp/sound" <<'END'
# The order of the nodes does not matter, nor does a default that is spelled out. {
totem {
    version: 2
    transport: knet
}
system {
    state_dir: /
}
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
        ring0_addr: 192.0.2.2
    }
    node {
        name:n1
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
}
END

# finds PATTERN [NODE]: the two rules have exactly one finding, on NODE or n1, that matches. With an empty pattern, none.
finds() {
    "$CAUCUS" check root@n1 --cau-plugin-name apt --skip packages,sources,proxy,room,restart,versions,drains --format json \
        >"$tmp/out" 2>"$tmp/err" || :
    # shellcheck disable=SC2016 # for jq
    expect_json "$tmp/out" --arg pattern "$1" --arg node "${2:-n1}" '[.Findings[] | select(.Rule == "boot-files" or .Rule == "corosync-key")] |
        if $pattern == "" then . == []
        else length == 1 and (.[0] | .Node == $node and .Severity == "Error" and (.Message | test($pattern))) end'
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
edited 's/^nodelist {/&\nnode {\nname: n3\nnodeid: 3\nring0_addr: 192.0.2.3\n}/' 'has the node n3'
edited '$d' 'corosync -t.*brace'
edited 's/version: 2/&\ntoken 10000/' 'corosync -t.*corosync.conf:4'
edited 's/knet/udpu/' 'transport to udpu.* knet'
edited 's/two_node: 1/&\nexpected_votes: 2/' ''
edited 's/two_node: 1/&\nexpected_votes: 3/' 'expected_votes to 3.* 2'
edited 's/name: *n/name: other/' '' # without Corosync's process, nothing says that this is its file
echo 7 >"$paper/n1/run/corosync.pid"
printf 'corosync\0-f\0' >"$paper/n1/proc/7/cmdline"
finds 'corosync -t'
printf 'corosync\0-c\0/etc/other.conf\0' >"$paper/n1/proc/7/cmdline"
finds '/etc/other.conf is missing'
rm "$paper/n1/run/corosync.pid"
edited '/nodeid: 2/d; s/knet/udpu/' 'nodeid of n2 to none'
mv "$paper/bin/corosync-cmapctl" "$paper/real/"
cat >"$paper/bin/corosync-cmapctl" <<END
#!/bin/sh
$paper/real/corosync-cmapctl "\$@" | sed '/node.1.nodeid/s/2\$/2130706434/'
echo 'totem.transport (str) = udpu'
END
chmod 755 "$paper/bin/corosync-cmapctl"
finds '' # Corosync has derived that id from an address

echo "the port of a second link, which the file does not name"
for port in 5405 5406 5407 6000; do # Corosync 2, Corosync 3, Corosync 2 with broadcast, and no default
    cat >"$paper/bin/corosync-cmapctl" <<END
#!/bin/sh
$paper/real/corosync-cmapctl "\$@"
echo 'totem.interface.1.mcastport (u16) = $port'
END
    edited '' "$([ $port != 6000 ] || echo 'mcastport of link 1 to 5406.* 6000')"
done

echo "the key"
cat >"$paper/bin/corosync-cmapctl" <<END
#!/bin/sh
$paper/real/corosync-cmapctl "\$@"
[ "\$1" != totem. ] || printf 'totem.%s (str) = %s\n' secauth on key "\$(cat "\$CAUCUS_NODE_ROOT/key")"
END
# has_key NODE DIGIT: the node runs with a key of such digits, which is part of its file.
has_key() {
    printf '%0128d' 0 | tr 0 "$2" >"$paper/$1/key"
    mkdir -p "$paper/$1/etc/corosync"
    sed "s/version: 2/&\nsecauth: on\nkey: $(cat "$paper/$1/key")/" "$tmp/sound" >"$paper/$1/etc/corosync/corosync.conf"
}
has_key n1 7
has_key n2 7
finds ''
has_key n2 8
finds 'another Corosync key.* n1' n2
"$CAUCUS" run root@n1 --cau-plugin-name apt --force >"$tmp/out" 2>"$tmp/err" && fail "the run has begun"
expect_match "$tmp/err" 'refused: n2: has another Corosync key'
sed -i '/^key/s/7/9/g' "$conf"
finds 'selects another key'
expect_no_match "$tmp/out" -E '(7|8|9){20}'
rm -r "$paper/n2/etc/corosync"
mv "$paper/real/corosync-cmapctl" "$paper/bin/"

echo "the cluster stack is not stopped with such a file"
sed '/two_node/d' "$tmp/sound" >"$conf"
release tls 2
night 1 --stop-cluster-stack Always --max-retries-per-node 0
expect_no_match "$paper/systemctl" '^n1 stop'
expect_match "$tmp/out" 'corosync.conf'
versions_are tls '1 1'
cp "$tmp/sound" "$conf"

echo "fstab"
gone=UUID=00000000-1111-2222-3333-444444444444
truncate -s 2M "$paper/n1/dev/disk" "$paper/n1/dev/blank"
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
/dev/blank /k ext4 x-systemd.makefs 0 2
END
printf '/dev/gone /l xfs nofail 0 0\r\n' >>"$fstab"
finds ''
generators=/lib/systemd/system-generators
mount -t tmpfs tmpfs $generators # as on a testbed, whose nodes lack systemd
finds ''
echo "$gone /data xfs defaults 0 2" >"$fstab"
finds "$gone for /data"
umount $generators
finds "$gone for /data"
# A required mount also requires those that contain its source or its mount point.
printf '%s\n' '/dev/gone /data xfs noauto' '/data/www /www none bind' >"$fstab"
finds '/dev/gone for /data'
printf '%s\n' '/dev/gone /data xfs nofail' 'tmpfs /data/cache tmpfs defaults' >"$fstab"
finds '/dev/gone for /data'
printf '%s\n' '/dev/gone /data xfs noauto' '/data/www /www none bind,noauto' '/database /db none bind' >"$fstab"
finds ''
echo '/dev/disk /data xfs defaults 0 2' >"$fstab"
finds '/data as xfs.* ext2'
echo '/dev/blank /data ext4 defaults 0 2' >"$fstab"
finds '/dev/blank for /data.* no file system'
printf '/dev/gone /data xfs nofail\r\n' >"$fstab" # systemd does not recognize this nofail
finds 'carriage return'
printf '/dev/gone /caf\351 xfs defaults 0 2\n' >"$fstab"
finds '/dev/gone for /caf'
want "the findings must be UTF-8" iconv -f UTF-8 -t UTF-8 -o /dev/null "$tmp/out"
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
