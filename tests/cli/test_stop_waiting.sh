#!/bin/sh
# `caucus stop` cancels a run that waits for its first window, whether or not its coordinator is alive.
. tests/cli/paper.sh

later="$(date -u -d '2 days' +%F) UTC"
cluster 2 "$(primitive web)"

echo "a waiting coordinator exits"
start --window "$later"
await logged 'the next window opens'
ends 4 pause root@n1
ends 0 stop root@n1
want "stop must report it: $(cat "$tmp/out")" grep -q 'waiting to start is canceled' "$tmp/out"
exits 3
has_logged 'canceled by .caucus stop.'
cib_lacks caucus-waiting
ends 4 stop root@n1
ends 0 status root@n1 --format json
want "no request may be left" [ "$(jq -r .Request "$tmp/out")" != Stop ]

echo "one whose coordinator is dead is not resumed"
start --window "$later"
await logged 'the next window opens'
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
coordinate local --backend local --force --window "$later" --cau-plugin-name exec \
    --cau-plugin-arguments "Command=$paper/bin/update"
await logged 'the next window opens'
ends 0 stop local --backend local
exits 3
ends 4 stop local --backend local
updated ''

finish "stop reaches a run before its first window"
