#!/bin/sh
# A node must come back with the Corosync links that it had [SPEC 9.11]; `check` and `status` name a link that is down.
. tests/cli/paper.sh
skipped=packages,sources,proxy,room,restart,versions # these rules would describe this machine

# Two links. The second is down at the nodes in PAPER/unplugged. With PAPER/early, the format is that of Corosync 3.0.2,
# and with PAPER/rings that of Corosync 2.
install /dev/stdin "$paper/bin/corosync-cfgtool" <<'END'
#!/bin/sh
paper=${0%/*/*} self=$(uname -n) code=0
[ ! -e "$paper/silent" ] || exit 1
if [ -e "$paper/rings" ]; then
    printf 'Printing ring status.\nLocal node ID %s\n' "${self#n}"
    for ring in 0 1; do
        state="ring $ring active with no faults"
        [ $ring = 0 ] || [ ! -s "$paper/unplugged" ] || state="Marking ringid 1 interface fd00:1::${self#n} FAULTY" code=1
        printf 'RING ID %s\n\tid\t= fd00:%s::%s\n\tstatus\t= %s\n' $ring $ring "${self#n}" "$state"
    done
    exit $code
fi
echo "Local node ID ${self#n}, transport knet"
for link in 0 1; do
    printf 'LINK ID %s udp\n\taddr\t= fd00:%s::%s\n\tstatus:\n' $link $link "${self#n}"
    while read -r peer; do
        state=connected bit=1
        if [ "$peer" = "$self" ]; then
            state=localhost
        elif ! grep -qx "$peer" "$paper/members" || { [ $link = 1 ] && grep -qx -e "$peer" -e "$self" "$paper/unplugged"; }; then
            state=disconnected bit=0 code=1
        fi
        if [ -e "$paper/early" ]; then
            printf '\t\tnodeid %2d:\tlink enabled:1\tlink connected:%s\n' "${peer#n}" $bit
        else
            printf '\t\tnodeid: %10d:\t%s\n' "${peer#n}" $state
        fi
    done <"$paper/nodes"
done
exit $code
END

new_cluster() { # COUNT
    cluster "$1" "$(primitive web)"
    : >"$paper/unplugged"
}

# findings_are JSON: those of the rule, as "NODE: MESSAGE". `status` must give the same.
findings_are() {
    "$CAUCUS" check root@n1 --skip "$skipped" --format json >"$tmp/out" 2>"$tmp/err" || :
    expect_json "$tmp/out" "[.Findings[] | select(.Rule == \"links\") | .Node + \": \" + .Message] == $1"
    ends 0 status root@n1 --format json
    expect_json "$tmp/out" "[.Nodes[] | select(.LinksDown) | .Node + \": \" + .LinksDown] == $1"
}

echo "a node that is off is no finding, but a link that is down is one"
new_cluster 3
dies n3
findings_are '[]'
echo n2 >"$paper/unplugged"
down='["n1: Corosync link 1 (fd00:1::1) to n2 is down", "n2: Corosync link 1 (fd00:1::2) to n1 is down"]'
findings_are "$down"
ends 0 status root@n1
expect_match "$tmp/out" 'link 1 (fd00:1::2) to n1 is down'
touch "$paper/early"
findings_are "$down"
rm "$paper/early"

echo "the rings of Corosync 2"
install /dev/stdin "$paper/bin/corosync-cmapctl.rings" <<'END'
#!/bin/sh
[ "$1" = runtime.totem.pg.mrp.srp.members. ] || exec "$0.other" "$@"
printf 'runtime.totem.pg.mrp.srp.members.%s.status (str) = %s\n' 1 joined 2 joined 3 left
END
mv "$paper/bin/corosync-cmapctl" "$paper/bin/corosync-cmapctl.other"
mv "$paper/bin/corosync-cmapctl.rings" "$paper/bin/corosync-cmapctl"
touch "$paper/rings"
findings_are "$down"
: >"$paper/unplugged"
findings_are '[]'
rm "$paper/rings"
mv "$paper/bin/corosync-cmapctl.other" "$paper/bin/corosync-cmapctl"

echo "a link that was down before is not expected"
new_cluster 2
echo n2 >"$paper/unplugged"
start --node-order n1,n2
exits 0
has_logged 'note: n1: Corosync link 1 .* is down'

echo "an update that costs a link stops the run at the first node"
new_cluster 2
echo "echo \$1 >>$paper/unplugged" >"$paper/installer"
start --node-order n1,n2 --recover-limit 2s
exits 1
error_of n1 LinkLost
updated n1
has_logged 'n1 has lost its Corosync link 1 (fd00:1::1) to n2'

echo "the node stays marked until the link is back"
rm "$paper/installer"
set -- --cau-plugin-name exec --cau-plugin-arguments 'Id=update;Command=/bin/false;Check=/bin/true'
ends 1 run root@n1 --force --no-forecast --recover-limit 2s "$@"
expect_match "$tmp/out" StillBroken
: >"$paper/unplugged"
ends 0 run root@n1 --force --no-forecast "$@"

echo "a finished node is not blamed for the link that the next one loses"
new_cluster 2
echo "[ \$1 != n2 ] || echo n2 >$paper/unplugged" >"$paper/installer"
start --node-order n1,n2 --recover-limit 8s
exits 1
error_of n2 LinkLost
want "n1 must not be blamed: $(cat "$tmp/log")" [ "$(grep -c '"Node":"n1".*LinkLost' "$tmp"/runs/*/records.ndjson)" = 0 ]

echo "links that can no longer be read are not taken for good"
new_cluster 2
echo "touch $paper/silent" >"$paper/installer"
start --node-order n1,n2 --recover-limit 2s
exits 1
error_of n1 NodeUnverified

finish "a lost link costs one node"
