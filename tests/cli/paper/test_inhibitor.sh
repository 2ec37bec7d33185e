#!/bin/sh
# A node is neither drained nor restarted while a program on it inhibits restarts [SPEC 2.16].
. tests/cli/paper.sh

cat >"$paper/bin/systemd-inhibit" <<'END'
#!/bin/sh
[ ! -e "$CAUCUS_NODE_ROOT/backup" ] || echo 'nightly backup 0 root 77 systemd-inhibit shutdown copying block'
END
chmod +x "$paper/bin/systemd-inhibit"

echo "the other node goes first, and a node that is inhibited for too long is left alone"
cluster 2 "$(clone web)"
: >"$paper/n1/backup"
start --node-order n1,n2 --max-failed-nodes 1 --not-now-limit 1s
exits 2
updated n2
never standby@n1
error_of n1 Inhibited
has_logged 'n1.*inhibited by nightly backup'

echo "a backup that begins during the installation holds up the restart"
cluster 2 "$(clone web)"
echo ": >$paper/n1/backup; mkdir -p $paper/n1/run; : >$paper/n1/run/reboot-required; exit 194" >"$paper/installer"
start --nodes n1 --not-now-limit 1s
exits 1
updated n1
error_of n1 Inhibited
want "the node must not be restarted" [ "$(grep -c reboot "$paper/systemctl")" = 0 ]

finish "a restart waits for an inhibitor"
