#!/bin/bash
# handover.sh ROW - a run moves the primary of a real database while a client writes, and no acknowledged write may be
# lost [SPEC 9.27]. Downloads Debian's packages.
#
# Rows: redis mysql mariadb paf. A row has one testbed, on which each of CASES is run. Each prints the client's longest pause.
#
# quiet      Nothing else happens.
# burst      An application takes 6 s to stop. Meanwhile, a job writes more than the replica can receive in that time.
# killed     The same, but the coordinator is killed while the writes are stopped. They must resume by themselves.
# too-slow   The same, but the replica needs too long. The writes must resume, and the primary must stay until the next attempt.
# failback   The primary moves back by --failback-mode Immediate.
# backup     It must not move back, because a backup of its successor has begun. Only for PostgreSQL.
# preferred  It moves back by a constraint, as soon as its node has lifted its ban.
#
# The row redis has all cases, and the others only those in which their databases differ.
# The cases killed and too-slow need a long pause. PostgreSQL needs none, and mariadb's replication is semi-synchronous.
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

row=${1-} schedule='quiet burst killed too-slow failback preferred'
case $row in
redis) software=redis ;;
mysql) software=mariadb schedule='burst killed' ;;
mariadb) software=mariadb schedule=burst ;;
paf) software=postgres row=postgres schedule='burst backup failback' ;;
*) fail "there is no row '$row'; see the top of this file" ;;
esac
# shellcheck source=/dev/null
. "$real/databases/$software.sh"
install_time=2s write_limit=1 write_pause=0.25 redis_parameters=()

add_application() {
    configure <<END
<configuration><resources><primitive id="application" class="ocf" provider="heartbeat" type="Delay">
  <instance_attributes id="application-parameters">$(pairs startdelay=0 mondelay=0 stopdelay=6)</instance_attributes>
</primitive></resources><constraints>
  <rsc_colocation id="application-with" rsc="application" with-rsc="$clone" with-rsc-role="Promoted" score="INFINITY"/>
  <rsc_order id="application-after" first="$clone" first-action="promote" then="application" then-action="start"/>
  <rsc_order id="application-last" first="$address_id" then="application"/>
</constraints></configuration>
END
    outside crm_resource --wait --timeout 120s >/dev/null
}
remove_application() {
    outside crm_resource --resource application --meta --set-parameter target-role --parameter-value Stopped >/dev/null
    outside crm_resource --wait --timeout 120s >/dev/null
    outside cibadmin --delete-all --force --xpath "//constraints/*[starts-with(@id, 'application-')] | //primitive[@id = 'application']"
}
application_stops() { on "$primary" pgrep -f 'Delay stop'; }

# The test writes to the primary's own address, which no constraint stops.
is_paused() { ! outside bash -c "id=$((EPOCHSECONDS * 100 + 99)); timeout 2 ${write//$address/$primary}"; }

update_primary() { # [OPTION]...
    on "$primary" dpkg --purge kernel >/dev/null 2>&1
    run_again "$name" --out "$work/$name/run" --nodes "$primary" "$@"
}

begin_burst() { # MEGABYTES, each of which takes the replica 4 s
    add_application
    impair throttle "$replica"
    update_primary
    await 120 application_stops || give_up "the drain does not begin"
    write_ballast "$1" >/dev/null 2>&1 & # a commit that waits for the replica may lose its connection
    started+=("$!")
}

expect_success() { # PRIMARY
    await_run
    [ "$code" = 0 ] || add_problem "the run has failed"
    await 60 primary_is "$1" || add_problem "the primary is not on $1"
    check_report_notes
}

expect_writes_to_resume() { # SECONDS
    await 60 is_paused || give_up "the writes are not stopped"
    "${@:2}"
    await "$1" wrote_more_than "$(writes)" || add_problem "the writes do not resume"
    primary_is "$primary" || add_problem "the primary has moved"
    repair
}

case_quiet() {
    update_primary
    expect_success "$replica"
}

case_burst() {
    begin_burst 4
    expect_success "$replica"
    repair
    remove_application
}

case_killed() {
    begin_burst 7
    expect_writes_to_resume 15 kill -KILL "$pid"
    run_wait "$pid" 2>/dev/null
    recover_cluster
    [ "$code" = 0 ] || add_problem "the recovery has failed"
    remove_application
}

case_too_slow() {
    begin_burst 16
    expect_writes_to_resume 50 true
    expect_success "$replica"
    grep -q 'stays where it is' "$work/$name/talk" || add_problem "the run does not report the attempt"
    remove_application
}

case_failback() {
    update_primary --failback-mode Immediate
    expect_success "$primary"
}

case_backup() {
    update_primary --failback-mode Immediate
    await 120 primary_is "$replica" || give_up "the primary does not move"
    sql "$replica application_name=pg_dump" 'select pg_sleep(600)' >/dev/null 2>&1 &
    expect_success "$replica"
    grep -q FailbackIncomplete "$work/$name/run/trace.txt" || add_problem "the run does not report the failback"
    [ "$(sql "$replica" "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'pg_dump'")" = t ] ||
        add_problem "the backup was ended"
}

case_preferred() {
    outside cibadmin --create --scope constraints --xml-text \
        "<rsc_location id='home' rsc='$clone' role='Promoted' node='$primary' score='INFINITY'/>"
    update_primary
    expect_success "$primary"
}

has_no_job() { ! on "$primary" pgrep caucus-node && ! on "$replica" pgrep caucus-node; }

read -ra schedule <<<"${CASES:-$schedule}"
set_up
clone=$(outside cibadmin --query --xpath //clone | sed -n '1s/.* id="\([^"]*\)".*/\1/p')
address_id=$(outside cibadmin --query --xpath "//primitive[@type = 'IPaddr2']" | sed -n '1s/.* id="\([^"]*\)".*/\1/p')
remember_packages
failed=()
for case in "${schedule[@]}"; do
    name=$1-$case problem=''
    mkdir "$work/$name"
    start_writing
    await 180 nothing_lost || fail "$name: the replica does not follow"
    assign_roles
    "case_${case//-/_}"
    check_primary
    await 30 has_no_job || add_problem "a process is left"
    [[ $(cib constraints) != *caucus-* ]] || add_problem "a constraint is left"
    pause=$(awk 'NR > 1 && $2 - last > max { max = $2 - last } { last = $2 } END { printf "%.1f", max }' "$work/$name/writes")
    say "$name: $lost of $(writes) acknowledged writes lost, longest pause $pause s: ${problem:-ok}"
    [ -z "$problem" ] || { show_run "$name"; failed+=("$case"); }
    reset_cluster
done
[ ${#failed[@]} = 0 ] || fail "$1: these cases have failed: ${failed[*]}"
bed_down
