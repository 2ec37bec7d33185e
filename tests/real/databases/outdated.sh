# shellcheck shell=bash disable=SC2034,SC2154 # variables are shared with primary_crash.sh
# outdated.sh - the steps and checks from which primary_crash.sh builds its cases. The node `replica` is updated, so its
# copy becomes outdated. The node `primary` has the primary meanwhile, and `third` the third copy, if there is one.
bans="//rsc_location[starts-with(@id, 'caucus-ban-')]"

# Ends the test, because the case cannot go on.
give_up() { # MESSAGE
    show_run "$name"
    outside crm_mon -1rfA >&2 || true
    fail "$name: $1"
}
# Records a failed check. The case goes on, so that it still counts the lost writes.
add_problem() { problem+="${problem:+; }$1"; } # MESSAGE

# ---- observations ----

locate_primary() { outside crm_mon -1 | sed -n 's/.*IPaddr2.*Started //p'; }
primary_is() { [ "$(locate_primary)" = "$1" ]; }                     # NODE
is_offline() { outside crm_mon -1 | grep "OFFLINE:.* $1 "; }         # NODE
replica_has() { recorded "$name" "\"Node\":\"$replica\".*\"$1\""; } # STATE-OR-REASON
is_banned() { [[ $(outside cibadmin --query --xpath "$bans" 2>/dev/null) = *\"$replica\"* ]]; }
is_complete() { [ -z "$(missing_writes "$1")" ]; } # HOST
run_ended() { ! alive "$pid"; }
replica_follows() { replica_has Resuming && is_replicating "$replica"; }
outage_is_decided() { replica_has NoPrimary || run_ended || wrote_more_than "$1"; } # WRITES

# ---- steps ----

await_writes() { # COUNT
    await 400 wrote_more_than $(($(writes) + $1 - 1)) || give_up "the client cannot write"
}

assign_roles() {
    local node others=()
    primary=$(locate_primary)
    for node in "${members[@]}"; do [ "$node" = "$primary" ] || others+=("$node"); done
    replica=${others[0]} third=${others[1]-}
}

# Starts the run, and returns when the replica's node installs and the client has written more.
begin_update() { # restart|no-restart
    [ "$1" = restart ] || on "$replica" dpkg --purge kernel >/dev/null 2>&1
    run_again "$name" --out "$work/$name/run" --nodes "$replica" "${options[@]}"
    await 600 replica_has Installing || give_up "$replica does not install"
    await_writes 5
    [ "$row" = galera ] || is_banned || add_problem "the stopped copy is not banned"
}

# Starts the run, and returns when the replica runs again, about a minute behind. `repair` lets it catch up at once.
begin_catch_up() {
    impair throttle "$replica"
    begin_update no-restart
    if [ "$row" = redis ]; then # its start includes a full copy, so only later writes make a backlog
        await 300 replica_has Resuming || give_up "$replica does not return"
        await 120 write_until_replica_follows || give_up "$replica does not replicate"
        write_ballast 20 >/dev/null
    else
        write_ballast 20 >/dev/null
        await 300 replica_follows || give_up "$replica does not replicate"
    fi
    await_writes 5
    require_backlog
    is_banned || add_problem "the lagging copy is not banned"
}
write_until_replica_follows() { write_ballast 1 && replica_follows; }
require_backlog() { [ "$(missing_writes "$replica" | wc -l)" -gt 2 ] || give_up "$replica has caught up too early"; }
require_replica_out() { ! replica_has Resuming || give_up "$replica has returned too early"; }

kill_coordinator() {
    kill -KILL "$pid"
    run_wait "$pid" 2>/dev/null
    save_status
    grep -Eiq 'caucus-ban-|\<ban(ned)?\>' "$work/$name/status" || add_problem "status does not name the ban"
}
save_status() { "$caucus" status testbed >"$work/$name/status" 2>&1 || true; }

# Cuts the primary's power. The outdated copy must not take over, and a live run must report that there is no primary.
crash_primary() {
    local before
    "$caucus" testbed fault "$primary" crash >/dev/null
    await 600 is_offline "$primary" || give_up "$primary is not fenced"
    before=$(writes)
    await 600 outage_is_decided "$before" || give_up "the run does not wait for a primary"
    outside crm_resource --wait --timeout 300s >/dev/null
    ! await 12 wrote_more_than "$before" || add_problem "the outdated copy takes writes" # waits for one more monitor
}

restart_primary() {
    "$caucus" testbed heal "$primary" >/dev/null
    await_writes 1
    [ "$row" != galera ] || return 0 # both members are primaries, so the address may go to either
    await 15 primary_is "$primary" || add_problem "the database has not returned with its primary"
}

await_run() {
    await 300 run_ended || give_up "the run does not end"
    run_wait "$pid"
}

# The primary must stay where it is while the replica lags, and the run must then succeed.
finish_catch_up() {
    await_writes 10
    primary_is "$primary" || add_problem "the primary has moved to the lagging copy"
    repair
    await_run
    [ "$code" = 0 ] || add_problem "the run has failed"
}

# ---- checks at the end of a case ----

# Ends the client, and sets `lost` to the number of acknowledged writes that the primary lacks.
count_lost_writes() {
    await_writes 1
    end_client
    outside crm_resource --wait --timeout 300s >/dev/null || give_up "the cluster does not settle"
    lost=$(missing_writes "$address" | wc -l)
}
check_primary() {
    count_lost_writes
    [ "$lost" = 0 ] || add_problem "the primary lacks acknowledged writes"
}

check_report_notes() { # a node whose copy must be rebuilt is only Unchecked
    jq -e '.ClusterResult | all(.Notes[], .Items[]; .Id != "LaggingPromoted" and .Id != "MarkedSuspect")' \
        "$work/$name/run/report.json" >/dev/null || add_problem "the report has a lagging primary or a suspect update"
}

# A run that leaves a ban must fail. Under the agent mysql, it must also ask for a rebuild.
check_run() {
    check_report_notes
    is_banned || return 0
    [ "$code" != 0 ] || add_problem "the run has left a ban, but exited with 0"
    [ "$row" = mysql ] || return 0
    recorded "$name" CopyNeedsRebuild || add_problem "the run does not report CopyNeedsRebuild"
    "$caucus" report "$work/$name/run" --format text >"$work/$name/summary"
    grep -iqw 'rebuil[dt]' "$work/$name/summary" || add_problem "the summary does not mention the rebuild"
}

# Every copy must get every write, and `caucus recover` must then lift a remaining ban. The exception is a banned copy
# under the agent mysql, which is rebuilt as an administrator would do it.
check_copies() {
    local node
    for node in "${members[@]}"; do
        if [ "$row" = mysql ] && [ "$node" = "$replica" ] && is_banned; then
            rebuild_banned_copy
            continue
        elif await $((lost == 0 ? 60 : 0)) is_complete "$node"; then
            continue
        else
            add_problem "$node lacks $(missing_writes "$node" | wc -l) writes"
        fi
        [ "$row" != mysql ] || primary_is "$node" || rebuild_replica "$node" "$(locate_primary)"
    done
    if [ "$row" != mysql ] && is_banned; then
        recover_cluster
        ! is_banned || add_problem "recover does not lift the ban of a copy that is in sync"
    fi
    [[ $(cib constraints) != *caucus-hold-* ]] || add_problem "a hold is left"
}
rebuild_banned_copy() {
    save_status
    if grep -q 'start as a replica' "$work/$name/status"; then
        follow START_COPY "$work/$name/status" 0 || give_up "the advice does not start the copy"
        outside crm_resource --wait --timeout 300s >/dev/null
    fi
    say "$name: $replica stays banned, and lacks $(missing_writes "$replica" | wc -l) writes"
    rebuild_replica "$replica" "$(locate_primary)"
    follow REBUILD_COPY "$work/$name/status" 0 || give_up "the advice does not delete the ban"
    ! is_banned || add_problem "the rebuilt copy is still banned"
    await 60 is_complete "$replica" || add_problem "the rebuilt copy lacks writes"
}
recover_cluster() {
    code=0
    XDG_STATE_HOME=$work/$name/home "$caucus" recover testbed --force >>"$work/$name/recovered" 2>&1 </dev/null || code=$?
}

check_outcome() {
    check_primary
    check_run
    check_copies
}

# Removes what a case has left, so that the next one finds a healthy cluster with the same updates.
reset_cluster() {
    outside cibadmin --delete-all --force --xpath \
        "//rsc_location[starts-with(@id, 'caucus-') or starts-with(@id, 'cli-') or @id = 'home']" >/dev/null 2>&1 || true
    outside crm_resource --cleanup >/dev/null
    forget_updates
    outside crm_resource --wait --timeout 300s >/dev/null || give_up "the cluster does not settle"
}
