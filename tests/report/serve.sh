#!/bin/bash
# serve.sh [DIR] - the page of `caucus serve` in headless Chromium; serve.js says what is checked. Pictures stay in DIR.
# Needs and exit codes: as accessibility.sh.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

for name in contoso-fc1 kinds-of-failure; do
    "$caucus" simulate "$name" --engine heap --out "$work/$name" >"$work/said" 2>&1 || [ $? = 2 ]
done
cd "$keep" || exit
NODE_PATH=$work/node_modules flock "$work/contoso-fc1/journal.ndjson" \
    node "$top/tests/report/serve.js" "$caucus" "$work/contoso-fc1" "$work/kinds-of-failure" "$top/tests/data/run-sample"
