#!/bin/sh
# A run that waits for votes without a limit, as it was told to, is no defect of Caucus.
. tests/golden/rig.sh

cat >"$tmp/two-of-three.json" <<'END'
{"caucus": 1, "cluster": {"name": "c"},
 "nodes": [{"name": "a"}, {"name": "b"}, {"name": "c", "online": false}],
 "updates": [{"id": "kernel", "restart": true}]}
END
code=0
"$CAUCUS" verify "$tmp/two-of-three.json" --quorum-wait-minutes never --faults 1 \
    --fault-kinds update_fails >"$tmp/out" 2>&1 || code=$?
want "verify must end with 0, not with $code: $(cat "$tmp/out")" [ "$code" -eq 0 ]

finish "verify with an unlimited wait: $checks checks"
