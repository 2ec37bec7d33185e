#!/bin/bash
# conformance.sh - the conformance suite, which every backend is held to, against real Patroni.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"

[ -x "$tools/conform" ] || skip "the tool conform was not built (see the messages of cmake)"
patroni_up --nodes 3
before=$(fingerprint)
"$tools/conform" testbed apt || fail "the backend does not conform"
await_streaming
diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"
say passed
