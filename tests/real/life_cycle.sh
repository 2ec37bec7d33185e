#!/bin/bash
# life_cycle.sh [SUITE MANAGER] - the whole life cycle on real nodes: check, plan, and a run of the plan that is taken over.
# Then the role meets a bad update, which no later run spreads. The rollback of that one package is taken over too, and
# the fix reaches all nodes. A client counts the servers throughout.
#
# Before that, the testbed runs the example of BAD-UPDATE.md. At the end, it fixes a service that has only one instance.
#
# Without arguments it runs a row for each package manager, and continues after a row has failed.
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

check_state() { # STEP LIBSHOP-VERSIONS EXTRA-VERSIONS SERVERS MARKS
    [ "$(versions_of libshop), $(versions_of extra)" = "$2, $3" ] ||
        fail "$1: the versions are $(versions_of libshop), $(versions_of extra), not $2, $3"
    until_true 30 "$1: $4 servers must answer" servers_are "$4"
    "$caucus" status testbed --format json >"$work/status"
    [ "$(jq '.Marks | length' "$work/status")" = "$5" ] || fail "$1: there must be $5 marks: $(cat "$work/status")"
    say "$1: libshop $2, extra $3, $4 servers, $5 marked"
}

publish_both() { # VERSION [SED-SCRIPT that damages the library]
    build_library "$@"
    build_package extra "$1"
    publish_packages
}

expect_web_instances() { # EXIT-CODE COUNT COMMAND [OPTION]...
    expect_exit "$1" "$3" testbed --force --no-forecast "${@:4}"
    [ "$(places | grep -c '^web Started')" = "$2" ] || fail "$2 instances must run after ${*:3}: $(places)"
    say "the manual's example, ${*:3}: $2 instances"
}
forget_marks() { on node1 cibadmin --delete --xml-text '<nvpair id="caucus-lock-marks"/>'; }

# The bad update costs one instance, and a rollback brings it back, by hand or automatically.
run_manual_example() {
    local node
    expect_web_instances 1 2 run
    check_json "$CAUCUS_RUNS"/*/report.json "[.. | .Plugin? | strings] | unique == [\"$manager\"]"
    expect_web_instances 0 3 rollback
    forget_marks
    expect_web_instances 1 3 run --auto-rollback
    check_at_rest
    forget_marks
    for node in "${nodes[@]}"; do # withdraws the bad update
        on "$node" rm -f /etc/apt/sources.list /etc/{yum.repos.d,zypp/repos.d}/testbed.repo
    done
}

prefer() { # NODE SCORE
    on node1 cibadmin --create --scope constraints \
        --xml-text "<rsc_location id='on-$1' rsc='store' node='$1' score='$2'/>"
    on node1 crm_resource --wait
}

# The fix is tried on the marked node, although Pacemaker prefers the others [SPEC 10.8]. It cannot be undone [SPEC 10.6].
fix_single_instance() {
    on node1 cibadmin --delete --xml-text '<clone id="shop-clone"/>'
    on node1 crm_resource --wait
    on node1 cibadmin --create --scope resources --xml-text '<group id="store">
        <meta_attributes id="meta"><nvpair id="stickiness" name="resource-stickiness" value="0"/></meta_attributes>
        <primitive id="volume" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="server" class="ocf" provider="test" type="shop"/></group>'
    prefer node2 500
    prefer node1 100
    start_client
    publish_both 5 "$missing_symbol"
    expect_exit 1 run testbed --force --no-forecast --node-order node1,node2,node3
    check_state "bad update of one instance" "4 4 5" "3 3 5" 1 1

    prefer node3 300
    build_library 6
    publish_packages
    expect_exit 0 run testbed --force --no-forecast --node-order node1,node2,node3
    check_state "fix of one instance" "6 6 6" "5 5 5" 1 0
    kill "$client"
    [ "$(on node1 crm_resource --resource server --locate --quiet)" = node2 ] || fail "the service must be back on node2"

    expect_exit 1 rollback testbed --force --no-forecast --nodes node1
    grep -q RollbackRefused "$work/stdout" "$work/stderr" || fail "the rollback must be refused: $(cat "$work/stdout")"
    [ "$(versions_of libshop), $(versions_of extra)" = "6 6 6, 5 5 5" ] || fail "the refused rollback has changed a package"
}

manager=$2
sed -n '/cat >bad.json/,/^ *END/p' "$real/../../core/manual/BAD-UPDATE.md" | sed '1d;$d' >"$work/bad.json"
bed_up "$work/bad.json" --suite "$1" --packages "$manager"
run_manual_example

build_daemon 1
publish_both 1
server=/usr/sbin/shopd start_shop
publish_both 2
expect_exit 0 check testbed
expect_exit 0 plan testbed --node-order node1,node2,node3 --out "$work/plan"

# The next versions appear after the plan, so neither coordinator may install them.
publish_both 3 "$missing_symbol"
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
# By the alphabet, the innocent package would come first.
check_json "$work/status" '.Marks[0].Suspects | length == 2 and (.[0] | tostring | test("libshop"))'

marked=$(jq -r '.Marks[0].Node' "$work/status")
on "$marked" crm_resource --cleanup >/dev/null
run_role 1
check_state "run after a cleanup" "2 2 3" "2 2 3" 2 1

kill_during_installation "$marked" rollback testbed --force --no-forecast --cau-plugin-arguments Query=libshop
CAUCUS_RUNS=$work/elsewhere expect_exit 0 rollback testbed --force --take-over
check_state "rollback of libshop" "2 2 2" "2 2 3" 3 1

run_role 1
check_state "run after the rollback" "2 2 2" "3 3 3" 3 1

build_library 4
publish_packages
run_role 0
check_state "fix" "4 4 4" "3 3 3" 3 0

stop_client
expect_exit 0 role remove testbed
fix_single_instance
check_at_rest
