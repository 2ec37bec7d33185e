#!/bin/sh
# The self-updating role never begins a run again that was dropped or stopped.
. tests/cli/paper.sh
. tests/cli/paper_role.sh

# The role dies while its run has the lock, and has touched no node yet.
die_in_run() {
    cluster 2 "$(primitive web)"
    rm -f "$tmp/go" "$tmp/asked"
    role_add n2 --gate "command=touch $tmp/asked; until [ -e $tmp/go ]; do sleep 0.2; done"
    expect_wording "$tmp/add" 'note: .*Pacemaker'
    role_follow
    await test -e "$tmp/asked"
    role_kill
    touch "$tmp/go"
}

echo "the run is dropped while the role is dead"
die_in_run
ends 0 recover root@n1 --force
role_exits null
updated ''

echo "the run is dropped after the role has started a coordinator to continue it"
die_in_run
touch "$tmp/hold"
role_follow
await test -e "$tmp/held"
ends 0 recover root@n1 --force
rm "$tmp/hold" "$tmp/held"
role_exits 3
updated ''

echo "the run is stopped before its first window"
: >"$tmp/log"
day=$(date -u -d '2 days' +%F)
role set --window "$day UTC"
role run-now
role_follow
await logged "^caucus run: .*$day"
ends 0 stop root@n1
await logged '`caucus stop`.*`caucus recover`'
expect_log_wording '`caucus stop`.*`caucus recover`'
role_exits 3
ends 4 stop root@n1

echo "the run is stopped before its coordinator has looked at the cluster"
role set --window none
role run-now
touch "$tmp/hold"
: >"$tmp/log"
role_follow
await test -e "$tmp/held"
ends 0 stop root@n1
rm "$tmp/hold"
await logged '`caucus stop`.*`caucus recover`'
role_exits 3
updated ''

finish "an ended run stays ended"
