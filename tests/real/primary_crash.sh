#!/bin/bash
# primary_crash.sh ROW - a real database loses its primary, or an administrator interferes, while a replica is outdated
# by its node's update. A client writes, and no acknowledged write may be lost [SPEC 9.24, 9.25]. Downloads Debian's packages.
#
# Pairs:         redis (with its agent's defaults), mysql, paf (with a stopped cluster stack), mariadb, galera
# Three copies:  mysql-three, paf-three (with one synchronous standby), mariadb-three, mariadb-late
# A row has one testbed, on which each of CASES is run. A failed check does not end the test before the last case.
#
# installing         The primary loses power while the replica's node installs, while it restarts, or while the replica
# restarting         catches up. The primary's node is switched on again later, and the database must return by itself.
# catch-up
# killed-installing  The same after the coordinator was killed. `caucus status` must name the ban. Once the database has
# killed-catch-up    returned, the first case resumes the run, and the second calls `caucus recover`.
# first-sync         The primary loses power during the full copy with which Redis starts. No update may be blamed.
# cleanup            The former primary catches up on its preferred node, and an administrator clears an old fail count.
# move-catch-up      An administrator moves the primary to the replica that catches up.
# move-installing    An administrator moves the primary to the third copy while the replica's node installs.
# third-lags         The primary loses power while the replica's node installs, and the third copy has lagged since before.
# third-lags-later   The same, but the third copy begins to lag only after the drain.
# killed-lifted      The coordinator is killed, or interrupted as by Ctrl-C, while the replica catches up. Its node must lift
# stopped-lifted     the ban by itself. The primary then loses power, and the replica must take over.
# takeover           The primary loses power when the banned copy has just caught up, and is ahead of the third copy.
#                    The database must return without its primary.
# gone               The primary's node stays off. The command that `caucus status` prints must bring the database back,
#                    and the run must report the loss. Not for agents that wait for all copies.
#
# `takeover` and `gone` leave a node off, so they come last. The agent mysql makes an outdated copy skip writes when its
# primary changes or restarts. Such a copy must stay banned, and the run must fail. All other copies must get every write.
# shellcheck disable=SC2034,SC2154 # variables are shared with the files in databases/
set -euo pipefail
# shellcheck source=tests/real/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/real/unpack.sh
. "$real/unpack.sh"
# shellcheck source=tests/real/databases/cluster.sh
. "$real/databases/cluster.sh"
# shellcheck source=tests/real/databases/client.sh
. "$real/databases/client.sh"
# shellcheck source=tests/real/databases/outdated.sh
. "$real/databases/outdated.sh"
# shellcheck source=tests/cli/advice.sh
. "$real/../cli/advice.sh"
advice_table=$real/../../core/driver/report/advice.def

row=${1-} options=() copies=2
case $row in
redis) software=redis schedule='catch-up killed-lifted stopped-lifted first-sync' ;;
mysql) software=mariadb schedule='installing restarting catch-up killed-installing killed-catch-up cleanup move-catch-up gone' ;;
mariadb | galera) software=mariadb schedule=installing ;;
paf) software=postgres row=postgres options=(--stop-cluster-stack Always) schedule='installing catch-up gone' ;;
mysql-three) software=mariadb row=mysql copies=3 schedule=move-installing ;;
mariadb-three) software=mariadb row=mariadb copies=3 schedule='third-lags takeover' ;;
mariadb-late) software=mariadb row=mariadb copies=3 schedule=third-lags-later ;;
paf-three) software=postgres row=postgres-sync schedule=takeover ;;
*) fail "there is no row '$row'; see the top of this file" ;;
esac
# shellcheck source=/dev/null
. "$real/databases/$software.sh"
install_time=15s galera_members=2 mariadb_members=$copies
[ "$1" != mariadb-late ] || install_time=130s # a lag counts only after a monitor interval and a minute
redis_parameters=() redis_settings=$'appendonly yes\nappendfsync always'

cibadmin() { outside cibadmin "$@"; } # for the printed advice
move_primary() { outside crm_resource --resource db-clone --move --promoted --node "$1" >/dev/null; } # NODE
set_start_timeout() { cibadmin --modify --xml-text "<op id='op-start' timeout='$1'/>"; }              # DURATION
is_copying() { replication_info "$replica" | grep 'master_sync_read_bytes:[1-9]'; }
start_has_failed() { outside crm_mon -1 | grep "db start on $replica"; } # a new DC may know of no fail count

survive_crash() {
    crash_primary
    replica_has NoPrimary || add_problem "the run does not report NoPrimary"
    restart_primary
    await_run
    check_outcome
}

case_installing() {
    begin_update no-restart
    require_replica_out
    survive_crash
}

case_restarting() {
    begin_update restart
    await 600 grep "$replica -> Restart" "$work/$name/run/trace.txt" || give_up "$replica does not restart"
    require_replica_out
    survive_crash
}

case_catch_up() {
    begin_catch_up
    survive_crash
}

case_killed_installing() {
    begin_update no-restart
    kill_coordinator
    require_replica_out
    crash_primary
    restart_primary
    run_again "$name" --resume "$work/$name/run"
    await_run
    check_outcome
}

case_killed_catch_up() {
    begin_catch_up
    kill_coordinator
    require_backlog
    crash_primary
    restart_primary
    check_primary
    [ "$row" = mysql ] || await 60 is_complete "$replica" || true # check_copies reports it
    recover_cluster
    check_copies
}

case_first_sync() {
    outside sh -c "head -c 12000000 /dev/urandom | $redis -h $address -x set ballast" >/dev/null
    set_start_timeout 30s # the start waits for the dead primary, and fencing waits for the start
    impair throttle "$replica"
    begin_update no-restart
    await 120 is_copying || give_up "$replica does not begin its copy"
    "$caucus" testbed fault "$primary" crash >/dev/null
    await 120 start_has_failed || give_up "the start on $replica does not fail"
    await 120 is_offline "$primary" || give_up "$primary is not fenced"
    restart_primary
    await 20 run_ended || true # the run may also wait for somebody to clear the failed start
    set_start_timeout 600s
    outside crm_resource --cleanup >/dev/null
    await_run
    check_primary
    check_run
    save_status
    ! grep -q '^Marked.*ServiceFailed' "$work/$name/status" || add_problem "the update is blamed"
    check_copies
    write_ballast 1 >/dev/null
}

case_cleanup() {
    local home=$primary
    primary=$replica replica=$home # the run moves the primary
    cibadmin --create --scope constraints --xml-text \
        "<rsc_location id='home' rsc='db-clone' role='Promoted' node='$home' score='100'/>"
    on "$primary" attrd_updater --name 'fail-count-db#monitor_10000' --update 1
    on "$primary" attrd_updater --name 'last-failure-db#monitor_10000' --update $((EPOCHSECONDS - 86400))
    begin_catch_up
    primary_is "$primary" || add_problem "the primary has moved before the cleanup"
    outside crm_resource --cleanup >/dev/null
    finish_catch_up
    check_outcome
}

case_move_catch_up() {
    begin_catch_up
    move_primary "$replica"
    finish_catch_up
    check_outcome
}

case_move_installing() {
    begin_update no-restart
    move_primary "$third"
    await 120 primary_is "$third" || give_up "the primary does not move"
    await_run
    check_outcome
}

case_third_lags() {
    impair block "$third"
    await_writes 5
    begin_update no-restart
    replica=$third is_banned || add_problem "the lagging copy is not banned"
    require_replica_out
    crash_primary
    repair
    restart_primary
    await_run
    check_outcome
}

is_third_banned() { replica=$third is_banned; }

case_third_lags_later() {
    begin_update no-restart
    impair block "$third"
    await 110 is_third_banned || add_problem "the lagging copy is not banned"
    require_replica_out
    crash_primary
    repair
    restart_primary
    await_run
    check_outcome
}

is_unbanned() { ! is_banned; }
is_lifted() { is_unbanned && ! on "$replica" pgrep caucus-node; }

# The client ends before the crash, since that would cost an asynchronous replica the last writes.
take_over_without_coordinator() {
    require_backlog
    is_banned || add_problem "the lagging copy is not banned"
    repair
    await 90 is_lifted || add_problem "the ban or its process stays"
    end_client
    await 30 is_complete "$replica" || give_up "$replica does not catch up"
    "$caucus" testbed fault "$primary" crash >/dev/null
    await 240 primary_is "$replica" || give_up "the replica does not take over"
    await 30 is_complete "$address" || true
    lost=$(missing_writes "$address" | wc -l)
    [ "$lost" = 0 ] || add_problem "the primary lacks acknowledged writes"
}
bring_back_former_primary() {
    "$caucus" testbed heal "$primary" >/dev/null
    await 240 is_complete "$primary" || give_up "$primary does not rejoin"
}

case_killed_lifted() {
    begin_catch_up
    kill_coordinator
    take_over_without_coordinator
    save_status
    grep -q 'writes may be lost' "$work/$name/status" || add_problem "status does not report the change of primary"
    recover_cluster
    [ "$code" != 0 ] || add_problem "the recovery succeeds without a proof"
    bring_back_former_primary
}

case_stopped_lifted() {
    begin_catch_up
    write_ballast 40 >/dev/null # a run that is stopped waits two minutes for a replica
    kill -INT "$pid"
    await_run
    take_over_without_coordinator
    bring_back_former_primary
}

case_takeover() {
    begin_catch_up
    kill -STOP "$pid"
    repair
    await 60 is_complete "$replica" || give_up "$replica does not catch up"
    await 60 is_unbanned || give_up "$replica does not lift its ban"
    impair block "$third"
    await_writes 3
    "$caucus" testbed fault "$primary" crash >/dev/null
    repair
    kill -CONT "$pid"
    await 120 is_offline "$primary" || give_up "$primary is not fenced"
    await 180 wrote_more_than "$(writes)" || give_up "no copy takes over"
    check_primary
    await 60 is_complete "$third" || add_problem "$third does not follow the new primary"
    code=none # the run may wait for the primary's node
}

case_gone() {
    begin_update no-restart
    require_replica_out
    crash_primary
    save_status
    follow ACCEPT_LOSS "$work/$name/status" 0 || give_up "the advice does not work"
    await_writes 1
    check_exit "$name" 1
    check_json "$work/$name/run/report.json" '.ClusterResult.Items[0].Id == "LostWrites"'
    count_lost_writes
}

read -ra schedule <<<"${CASES:-$schedule}"
for case in "${schedule[@]}"; do
    declare -F "case_${case//-/_}" >/dev/null || fail "there is no case '$case'; see the top of this file"
done
set_up
# The copy's node must return before the primary's is fenced. Its agent would then elect it without waiting.
[ "$1" != mariadb ] || outside crm_resource --resource fence --set-parameter pcmk_delay_base --parameter-value 30s >/dev/null
remember_packages
failed=()
for case in "${schedule[@]}"; do
    name=$1-$case problem='' began=$SECONDS
    mkdir "$work/$name"
    start_writing
    await 180 nothing_lost || fail "$name: the replica does not follow"
    assign_roles
    "case_${case//-/_}"
    say "$name: exit code $code after $((SECONDS - began)) s, $lost of $(writes) acknowledged writes lost: ${problem:-ok}"
    [ -z "$problem" ] || { show_run "$name"; failed+=("$case"); }
    [[ $case = gone || $case = takeover ]] || reset_cluster
done
[ ${#failed[@]} = 0 ] || fail "$1: these cases have failed: ${failed[*]}"
bed_down
