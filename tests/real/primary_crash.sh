#!/bin/bash
# primary_crash.sh ROW - the primary of a real pair loses power while the other node is out for its update, and a client
# writes [SPEC 9.24, 9.25]. Downloads Debian's packages.
#
# Rows: redis (with its agent's defaults), mysql, paf (with a stopped cluster stack), mariadb, galera
# A row has one testbed, on which each of CASES is run:
#
# Installing   The crash comes in that state of the other node. The primary's node is switched on once the other is back
# Restarting   in service. The database must return by itself, and both copies must have every acknowledged write.
# gone         The primary's node stays off. The command that `caucus status` prints must bring the database back, and the
#              run must report the loss. This comes last, and not for agents that wait for all copies.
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
# shellcheck source=tests/cli/advice.sh
. "$real/../cli/advice.sh"
advice_table=$real/../../core/driver/report/advice.def

row=${1-} risk='' problem='' options=() crashes='Installing Restarting gone'
case $row in
redis) software=redis ;;
mysql) software=mariadb ;;
mariadb | galera) software=mariadb crashes='Installing Restarting' ;;
paf) software=postgres row=postgres options=(--stop-cluster-stack Always) ;;
*) fail "there is no row '$row'; see the top of this file" ;;
esac
# shellcheck source=/dev/null
. "$real/databases/$software.sh"
install_time=15s galera_members=2 redis_parameters=() redis_settings=$'appendonly yes\nappendfsync always'

give_up() { # MESSAGE
    show_run "$name"
    outside crm_mon -1rfA >&2 || true
    fail "$name: $1"
}
writes() { wc -l <"$work/$name/writes"; }
replica_has() { recorded "$name" "\"Node\":\"$replica\".*\"$1\""; } # STATE-OR-REASON
cibadmin() { outside cibadmin "$@"; }

# Updates the replica's node until it is back in service, without its primary.
crash_primary() { # STATE
    local before
    primary=$(outside crm_mon -1 | sed -n 's/.*IPaddr2.*Started //p')
    if [ "$primary" = node1 ]; then replica=node2; else replica=node1; fi
    [ "$1" = Restarting ] || on "$replica" dpkg --purge kernel >/dev/null 2>&1
    run_again "$name" --out "$work/$name/run" --nodes "$replica" "${options[@]}"
    await 600 replica_has Installing || give_up "$replica does not install"
    before=$(writes)
    await 120 wrote_more_than $((before + 4)) || give_up "the client cannot write"
    if [ "$1" = Restarting ]; then
        await 600 grep "$replica -> Restart" "$work/$name/run/trace.txt" || give_up "$replica does not restart"
    fi
    ! replica_has Resuming || give_up "the crash would come too late"
    "$caucus" testbed fault "$primary" crash >/dev/null
    await 600 replica_has NoPrimary || give_up "the run does not wait for a primary"
    before=$(writes)
    outside crm_resource --wait --timeout 300s >/dev/null
    ! await 15 wrote_more_than "$before" || give_up "the outdated copy takes writes"
}

primary_returns() {
    "$caucus" testbed heal "$primary" >/dev/null
    await 400 wrote_more_than "$(writes)" || give_up "the database does not return"
    run_wait "$pid"
    stop_writing
    [ -z "$problem" ] || give_up "$problem"
    check_json "$work/$name/run/report.json" 'all(.ClusterResult.Notes[]; .Id != "LaggingPromoted" and .Id != "Suspect")'
    [[ $(cib constraints) != *caucus-hold-* ]] || give_up "a ban or hold is left"
    outside crm_resource --cleanup >/dev/null
    forget_updates
}

primary_stays_off() {
    "$caucus" status testbed >"$work/$name/status"
    follow ACCEPT_LOSS "$work/$name/status" 0 || give_up "the advice does not work"
    await 300 wrote_more_than "$(writes)" || give_up "the database does not return"
    check_exit "$name" 1
    check_json "$work/$name/run/report.json" '.ClusterResult.Items[0].Id == "LostWrites"'
    members=("$replica") risk=accepted
    stop_writing
}

set_up
# The copy's node must return before the primary's is fenced. Its agent would then elect it without waiting.
[ "$row" != mariadb ] || outside crm_resource --resource fence --set-parameter pcmk_delay_base --parameter-value 30s >/dev/null
remember_packages
for crash in ${CASES:-$crashes}; do
    name=$1-$crash
    mkdir "$work/$name"
    start_writing
    await 180 nothing_lost || fail "$name: the replica does not follow"
    crash_primary "${crash/gone/Installing}"
    if [ "$crash" = gone ]; then primary_stays_off; else primary_returns; fi
    say "$name: exit code $code, $lost of $(writes) acknowledged writes lost"
done
bed_down
