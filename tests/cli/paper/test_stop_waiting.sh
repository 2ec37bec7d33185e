#!/bin/sh
# `caucus stop` cancels a run that waits for its first window, whether or not its coordinator is alive.
. tests/cli/paper.sh

day=$(date -u -d '2 days' +%F)
later="$day UTC"
cluster 2 "$(primitive web)"

echo "a waiting coordinator exits"
start --window "$later"
await logged "^caucus run: .*$day"
ends 4 pause root@n1
ends 0 stop root@n1
expect_wording "$tmp/out" .
exits 3
expect_log_wording '`caucus stop`'
cib_lacks caucus-waiting
ends 4 stop root@n1
ends 0 status root@n1 --format json
want "no request may be left" [ "$(jq -r .Request "$tmp/out")" != Stop ]

echo "one whose coordinator is dead is not resumed"
start --window "$later"
await logged "^caucus run: .*$day"
kill -KILL "$coordinator"
exits 137
ends 0 stop root@n1
ends 3 run --resume
updated ''

echo "a run that does not wait leaves nothing to stop"
start --window "$later" --no-wait
exits 5
ends 4 stop root@n1

echo "a single machine"
export CAUCUS_NODE_ROOT="$paper/n1"
for tool in cibadmin corosync-quorumtool; do ln -sf /bin/false "$paper/bin/$tool"; done
coordinate local --backend local --force --window "$later" --cau-plugin-name exec \
    --cau-plugin-arguments "Command=$paper/bin/update"
await logged "^caucus run: .*$day"
ends 0 stop local --backend local
exits 3
ends 4 stop local --backend local
updated ''

finish "stop reaches a run before its first window"
