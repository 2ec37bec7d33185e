#!/bin/sh
# A journal of many megabytes is stored on the nodes. The update pads it.
. tests/golden/rig.sh
. tests/cli/alone.sh
printf '#!/bin/sh\nyes "" | head -c 9M >>%s/run/journal.ndjson\n' "$tmp" >"$tmp/pad"
chmod 755 "$tmp/pad"
update 0 "$tmp/pad" --out "$tmp/run"
stored=$(echo "$tmp"/node/var/lib/caucus/runs/*/journal-*)
want "the node must have the journal up to the run's result" grep -q ClusterResult "$stored"
want "it must be the journal" cmp -n "$(wc -c <"$stored")" "$stored" "$tmp/run/journal.ndjson"
finish "a long journal is stored"
