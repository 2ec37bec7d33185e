#!/bin/bash
# life_cycle.sh [SUITE MANAGER] - the whole life cycle on real nodes: check, plan, and a run of the plan that is taken over.
# Then the role meets a bad update, which no later run spreads. The rollback of that one package is taken over too, and
# the fix reaches all nodes. A client counts the servers throughout.
#
# Without arguments it runs a row for each package manager, and continues after a row has failed. rehearsal.sh has each
# of them on the other release of Debian.
set -euo pipefail
if [ $# = 0 ]; then
    worst=0
    for row in 'bookworm apt' 'trixie dnf' 'trixie zypper'; do
        code=0
        "$0" "${row% *}" "${row#* }" || code=$?
        [ $code != 77 ] || exit 77
        [ $code = 0 ] || worst=1
        echo "$row: exit code $code"
    done
    exit $worst
fi
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/calls.sh
. "$real/calls.sh"
# shellcheck source=tests/real/shop.sh
. "$real/shop.sh"

# Runs Caucus, and kills it while the node installs a package.
kill_during_installation() { # NODE ARGUMENT...
    on "$1" sh -c 'rm -f /run/held && touch /run/hold'
    "$caucus" "${@:2}" >"$work/killed" 2>&1 </dev/null &
    pid=$!
    started+=("$pid")
    until_true 600 "$1 must begin to install" is_installing "$1"
    kill -KILL "$pid"
    on "$1" rm /run/hold
}
is_installing() { # NODE
    alive "$pid" || fail "the run has ended early: $(cat "$work/killed")"
    on "$1" test -e /run/held
}

check_state() { # STEP SHOP-VERSIONS OTHER-VERSIONS SERVERS MARKS
    [ "$(versions_of shop), $(versions_of other)" = "$2, $3" ] ||
        fail "$1: the versions are $(versions_of shop), $(versions_of other), not $2, $3"
    until_true 30 "$1: $4 servers must answer" servers_are "$4"
    "$caucus" status testbed --format json >"$work/status"
    [ "$(jq '.Marks | length' "$work/status")" = "$5" ] || fail "$1: there must be $5 marks: $(cat "$work/status")"
    say "$1: shop $2, other $3, $4 servers, $5 marked"
}

publish_both() { # VERSION [LINE]
    build_package shop "$@"
    build_package other "$1"
    publish_packages
}

shop_bed_up "$2" --suite "$1"
publish_both 1
start_shop
publish_both 2
expect_exit 0 check testbed
expect_exit 0 plan testbed --node-order node1,node2,node3 --out "$work/plan"

# The next versions appear after the plan, so neither coordinator may install them.
publish_both 3 'NoSuchOption yes'
kill_during_installation node2 run --plan "$work/plan" --force
CAUCUS_RUNS=$work/elsewhere expect_exit 0 run testbed --force --take-over
check_state "plan and takeover" "2 2 2" "2 2 2" 3 0

# Debian's repositories have only the newest version, so apt's rollback must do without the old ones.
rm -f "$work"/repo/*_[12]_all.deb
publish_packages
install_caucus
add_role --node-order node1,node2,node3
run_role 1
check_state "bad update" "2 2 3" "2 2 3" 2 1

marked=$(jq -r '.Marks[0].Node' "$work/status")
on "$marked" crm_resource --cleanup >/dev/null
run_role 1
check_state "run after a cleanup" "2 2 3" "2 2 3" 2 1

kill_during_installation "$marked" rollback testbed --force --no-forecast --cau-plugin-arguments Query=shop
CAUCUS_RUNS=$work/elsewhere expect_exit 0 rollback testbed --force --take-over
check_state "rollback of shop" "2 2 2" "2 2 3" 3 1

run_role 1
check_state "run after the rollback" "2 2 2" "3 3 3" 3 1

build_package shop 4
publish_packages
run_role 0
check_state "fix" "4 4 4" "3 3 3" 3 0

stop_client
expect_exit 0 role remove testbed
check_at_rest
