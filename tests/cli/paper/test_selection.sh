#!/bin/sh
# --cve and --advisory in a plan, in the role, in a resumed run, and beside a run that waits for its window.
# tests/plugin/audit_cases.sh has their meaning with each package manager.
. tests/cli/paper_apt.sh

cluster_with_apt 2
separate_docs
release app 2
cve=CVE-2026-1001 release tls 2
apt='--cau-plugin-name apt --cau-plugin-arguments NeedRestart=false'

echo "a CVE that no node knows is refused by each command"
for command in scan plan 'run --force'; do
    # shellcheck disable=SC2086 # separate words
    ends 65 $command root@n1 --cve CVE-2026-1001 $apt
    expect_match "$tmp/err" 'CVE-2026-1001: cannot select'
done

echo "one node's download shows what the other lacks"
"$paper/n1/enter" apt-get -qq --download-only install tls </dev/null >/dev/null
# shellcheck disable=SC2086
ends 0 scan root@n1 --cve cve-2026-1001 $apt --format json
want "both nodes must get only tls: $(cat "$tmp/out")" [ "$(jq -r .UpdateId "$tmp/out" | xargs)" = 'tls=2 tls=2' ]

echo "a plan finds its advisory from another directory"
for node in n1 n2; do
    printf 'ID=debian\nVERSION_ID=12\n' | install -D /dev/stdin "$paper/$node/etc/os-release"
done
jq -n '{id: "SA-1", affected: [{package: {ecosystem: "Debian:12", name: "tls"},
    ranges: [{type: "ECOSYSTEM", events: [{introduced: "0"}, {fixed: "2"}]}]}]}' >"$tmp/advisory.json"
cd "$tmp"
# shellcheck disable=SC2086
ends 0 plan root@n1 --advisory advisory.json --out plan --runs 10 --skip packages,sources,proxy,room,restart,versions $apt
expect_match plan/index.html 'security fix: SA-1'
ends 64 role add root@n1 --schedule 'Sat 22:00 UTC' --advisory advisory.json
expect_match "$tmp/err" 'absolute path'
cd "$OLDPWD"
ends 0 run --plan "$tmp/plan" --force
versions_are tls '2 2'
versions_are app '1 1'
ends 0 status root@n1 --format json
is '[.. | .LastComplete? // empty]' '[]'
ends 64 rollback root@n1 --package tls --force

echo "a resumed run keeps its selection"
release tls 3
: >"$tmp/closed"
# shellcheck disable=SC2086
"$CAUCUS" run root@n1 --force --no-forecast --package tls $apt --out "$tmp/killed" \
    --gate "command=touch $tmp/reached; while [ -e $tmp/closed ]; do sleep 0.1; done" >"$tmp/killed.log" 2>&1 &
until [ -e "$tmp/reached" ] || ! kill -0 $!; do sleep 0.1; done
kill -KILL $!
wait $! || :
rm "$tmp/closed"
ends 0 run --resume "$tmp/killed"
versions_are tls '3 3'
versions_are app '1 1'

echo "a run that waits for its window leaves an urgent selection to a separate run"
release tls 4
# shellcheck disable=SC2016 # for the gate's shell
night 5 --exclude-package tls --turn-time 1m --not-now-limit 1s --no-wait --gate 'command=[ $CAUCUS_NODE = n1 ] || exit 75' \
    --window "daily $(date -u -d '-1 hour' +%H:%M)-$(date -u -d '+1 hour' +%H:%M) UTC"
night 0 --package tls
versions_are tls '4 4'
versions_are app '2 1'

finish "selections hold in plans and between windows"
