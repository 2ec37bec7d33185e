#!/bin/bash
# rehearsal.sh [MANAGER...] - the example of BAD-UPDATE.md on a testbed, with apt, dnf and zypper: the bad update costs one
# instance of the service, and a rollback brings it back.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export CAUCUS_RUNS=$work/runs

expect() { # EXIT-CODE INSTANCES COMMAND [OPTION]...
    local code=0
    "$caucus" "$3" testbed "${@:4}" >"$work/output" 2>&1 </dev/null || code=$?
    [ $code = "$1" ] || fail "$manager: $3 ended with $code, not $1: $(cat "$work/output")"
    [ "$(places | grep -c '^web Started')" = "$2" ] || fail "$manager: $2 instances must run after $3: $(places)"
}

sed -n '/cat >bad.json/,/^ *END/p' "$real/../../real-backend/manual/BAD-UPDATE.md" | sed '1d;$d' >"$work/bad.json"
[ $# -gt 0 ] || set -- apt dnf zypper
for manager; do
    bed_up "$work/bad.json" --packages "$manager"
    expect 1 2 run --force --no-forecast
    jq -e --arg manager "$manager" '[.. | .Plugin? | strings] | unique == [$manager]' "$CAUCUS_RUNS"/*/report.json >/dev/null ||
        fail "the run did not use $manager"
    expect 0 3 rollback --force --no-forecast
    check_at_rest
    bed_down
    rm -r "$CAUCUS_RUNS"
    say "$manager: the rollback has restored the service"
done
