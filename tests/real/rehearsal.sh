#!/bin/bash
# rehearsal.sh [SUITE:MANAGER]... - the example of BAD-UPDATE.md on a testbed, with apt, dnf and zypper: the bad update
# costs one instance of the service, and a rollback brings it back.
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"

expect() { # EXIT-CODE INSTANCES COMMAND [OPTION]...
    expect_exit "$1" "$3" testbed "${@:4}"
    [ "$(places | grep -c '^web Started')" = "$2" ] || fail "$manager: $2 instances must run after $3: $(places)"
}

sed -n '/cat >bad.json/,/^ *END/p' "$real/../../real-backend/manual/BAD-UPDATE.md" | sed '1d;$d' >"$work/bad.json"
[ $# -gt 0 ] || set -- trixie:apt bookworm:dnf bookworm:zypper # life_cycle.sh has the other three
for row; do
    manager=${row#*:}
    bed_up "$work/bad.json" --suite "${row%:*}" --packages "$manager"
    expect 1 2 run --force --no-forecast
    jq -e --arg manager "$manager" '[.. | .Plugin? | strings] | unique == [$manager]' "$CAUCUS_RUNS"/*/report.json >/dev/null ||
        fail "the run did not use $manager"
    expect 0 3 rollback --force --no-forecast
    check_at_rest
    bed_down
    rm -r "$CAUCUS_RUNS"
    say "$row: the rollback has restored the service"
done
