#!/bin/sh
# `run --resume` is refused while another coordinator has the lock, but not for an old lock on a node that has just booted.
. tests/cli/paper.sh

# While PAPER/saved exists, the first session reads that CIB.
mkdir "$paper/bin-wrapped"
mv "$paper/bin/cibadmin" "$paper/bin-wrapped/"
cat >"$paper/bin/cibadmin" <<END
#!/bin/sh
if [ -e $paper/saved ] && [ "\$(wc -l <$paper/logins)" = 1 ]; then CIB_file=$paper/saved exec $paper/real/cibadmin "\$@"; fi
exec $paper/bin-wrapped/cibadmin "\$@"
END
chmod +x "$paper/bin/cibadmin"

kill_coordinator() {
    kill -KILL "$coordinator"
    wait "$coordinator" || :
}

# Pacemaker saves a CIB without its status.
save_cib() {
    sed -e '/<status>/,/<\/status>/c<status/>' "$paper/cib" >"$1"
}

boot_with() {
    cp "$1" "$paper/saved"
    : >"$paper/logins"
}

cluster 3 "$(primitive web)"
echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
start --nodes n2 --out "$tmp/first"
await grep -qx n2 "$paper/updated"
kill_coordinator
save_cib "$tmp/first.xml"
start --out "$tmp/second" --take-over
await grep -qs NodeBusy "$tmp/second/trace.txt"
kill_coordinator

echo "the predecessor is refused"
ends 75 run --resume "$tmp/first"
expect_match "$tmp/err" 'has been updating the cluster'

echo "it does not get the lock back through a contact that is behind"
boot_with "$tmp/first.xml"
ends 1 run --resume "$tmp/first"
expect_match "$tmp/first/report.json" LockLost

echo "the successor goes on, although its contact still shows the predecessor's lock"
boot_with "$tmp/first.xml"
touch "$tmp/go"
ends 0 run --resume "$tmp/second"
updated n2
cib_lacks 'name="standby" value="on"'

finish "$checks checks"
