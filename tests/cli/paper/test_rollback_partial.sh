#!/bin/sh
# An automatic rollback keeps the running kernel and undoes the rest, also after a takeover. Uses real apt.
. tests/cli/paper_apt.sh
. tests/cli/advice.sh
caucus() { "$CAUCUS" "$@" --force --no-forecast; }

cluster_with_apt 2
mkdir -p "$tmp/kernel/DEBIAN" "$tmp/kernel/boot"
touch "$tmp/kernel/boot/vmlinuz-$(uname -r)"
printf '%s\n' 'Package: image' 'Version: 1' 'Architecture: all' 'Maintainer: Test <test@example.invalid>' \
    'Description: a test' 'Essential: yes' >"$tmp/kernel/DEBIAN/control" # so that an upgrade installs it
chmod 755 "$tmp/kernel/DEBIAN"
dpkg-deb --root-owner-group -b "$tmp/kernel" "$paper/archive" >/dev/null
release app 2 broken

echo "the command refuses, and names the selection that works"
night 1
ends 1 rollback root@n1 --force
want "the selection is wanted: $(cat "$tmp/out" "$tmp/err")" grep -q "cau-plugin-arguments 'Exclude=image'" "$tmp/out" "$tmp/err"
versions_are app '2 1'
ends 64 rollback root@n1 --force --cau-plugin-arguments UndoPartly=true

echo "the rollback that status advises keeps the kernel"
ends 0 status root@n1
cp "$tmp/out" "$tmp/status"
want "the advice must work" follow ROLL_BACK "$tmp/status" 0
versions_are app '1 1'
ends 64 run root@n1 --force --partial

echo "an automatic rollback is interrupted, and its successor keeps the kernel too"
cluster_with_apt 2
dpkg-deb --root-owner-group -b "$tmp/kernel" "$paper/archive" >/dev/null
release app 2 broken
echo "DPkg::Pre-Invoke {\"sh $tmp/hang\";};" >"$paper/n1/apt/etc/apt.conf.d/slow"
echo "! grep -q web_start $paper/broken || { touch $tmp/begun; until [ -e $tmp/go ]; do sleep 0.2; done; }" >"$tmp/hang"
"$CAUCUS" run root@n1 --force --no-forecast --node-order n1,n2 --auto-rollback --cau-plugin-name apt \
    --cau-plugin-arguments NeedRestart=false >"$tmp/log" 2>&1 &
coordinator=$!
await test -e "$tmp/begun"
kill -KILL "$coordinator"
wait "$coordinator" || :
touch "$tmp/go"
ends 0 rollback root@n1 --force --take-over --out "$tmp/successor"
versions_are app '1 1'
is_placed web@n1 web@n2
want "the output must name the kernel: $(cat "$tmp/err")" grep -q 'not undone: image 1' "$tmp/err"
cp "$tmp/successor/report.json" "$tmp/out"
is '[.. | .Id? // empty] | any(. == "AfterRepair" or . == "ProveRepair") | not' true
is '[.. | .Id? // empty] | any(startswith("AfterRollback"))' true
is '.ClusterResult.NodeResults[0].UndoObstacle | test("not undone: image 1")' true

echo "if the kernel is the only suspect, the advice is to boot another one first"
cluster_with_apt 2
rm "$paper"/archive/image_*.deb
sed -i 's/^Package: image/Package: linux-image/' "$tmp/kernel/DEBIAN/control"
dpkg-deb --root-owner-group -b "$tmp/kernel" "$paper/archive" >/dev/null
release app 1 # rewrites the archive's index
echo --op-fail=web_start_0@n1=1 >"$tmp/fault"
echo "DPkg::Post-Invoke {\"cp $tmp/fault $paper/broken\";};" >"$paper/n1/apt/etc/apt.conf.d/fault"
night 1
ends 0 status root@n1
expect_match "$tmp/out" '^Next .* --partial.* boot .*kernel'

finish "$checks checks"
