#!/bin/bash
# runs.sh CASE [FLAG]... - runs on a Patroni testbed, with a client that counts. The flags are those of `caucus testbed up`,
# and each case is a function below. No case may lose an acknowledged write.
set -euo pipefail
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/runs_lib.sh"

# All nodes are updated, with one switchover.
healthy() {
    "$caucus" plan testbed --profile "$work/bed/profile.json" --out "$work/plan" >"$work/plan.txt" 2>&1 ||
        fail "no plan: $(cat "$work/plan.txt")"
    expect_no_pacemaker "$work/plan.txt"
    mkdir -p "$work/a"
    run_again a --plan "$work/plan" --out "$work/a/run"
    check_exit a 0
    expect_no_loss
    check_report "$(report_of a)"
    check_json "$(report_of a)" '.ClusterResult.Services[0] | .Moves == 1 and (.Outages | length) == 1 and (.Unexpected | not)'
    [ "$(sql 'select timeline_id from pg_control_checkpoint()')" = 2 ] || fail "there was not exactly one switchover"
    awk -F, 'NR > 2 && margin == 0 { sum += $1 - at } { at = $1; margin = $7 } END { exit sum < 3 }' "$work/a/run/votes.csv" ||
        fail "the restarts have cost no vote: $(cat "$work/a/run/votes.csv")"
    expect_close "the report's downtime" "$(reported_downtime a)" "$(longest_pause)"
    expect_close "the plan's downtime" "$(sed -n 's/^Downtime  *postgresql for \([0-9]*\)s.*/\1/p' "$work/plan.txt")" \
        "$(longest_pause)"
    expect_as_before
}

# The unit cannot reload, and names a directory. A file there has tags, Windows line ends and no last newline.
hand_written() {
    local node
    for node in "${copies[@]}"; do
        on "$node" sh -ec 'cd /etc/patroni
            install -d -o postgres conf.d && cp -p config.yml conf.d/10-main.yml
            printf "tags:\r\n  nofailover: false\r\n  rack: \"a, b\"" >conf.d/20-tags.yaml
            mkdir -p /etc/systemd/system/patroni.service.d
            printf "[Service]\nExecReload=\nExecStart=\nExecStart=/usr/bin/patroni /etc/patroni/conf.d\n" \
                >/etc/systemd/system/patroni.service.d/override.conf
            systemctl daemon-reload && systemctl restart patroni'
        await_streaming
    done
    before=$(fingerprint)
    run_start a
    check_exit a 0
    expect_no_loss
    check_report "$(report_of a)"
    expect_as_before
}

# A run with a canary, a window, a gate and notices. It dies while the canary is out, and `recover` ends it first.
options() {
    run_start a
    until_true 180 "node2 is not drained" is_drained node2
    kill -KILL "$pid"
    "$caucus" recover testbed --force >"$work/recovered" 2>&1 || true
    grep -q node2 "$work/recovered" || fail "recover does not name the drained node: $(cat "$work/recovered")"
    expect_no_pacemaker "$work/recovered"
    run_start b --canary 1 --canary-soak 10s --window 'daily 00:00-23:59 UTC' --gate healthy --notify "metrics=$work"
    check_exit b 0
    expect_no_loss
    expect_versions 2.0 2.0 2.0
    grep -q Canary "$work/b/run/trace.txt" || fail "no node was a canary"
    grep -q '^caucus_run_' "$work"/*.prom || fail "there are no metrics"
    expect_as_before
    rm -rf "$work/a" && mv "$work/b" "$work/a"
}

crash_primary() {
    until_true 30 "the client cannot write" wrote_more_than $(($(writes) + 10))
    "$caucus" testbed fault node1 crash
}

# node2 must not take over although its Patroni runs, and the leader key has expired.
expect_no_promotion() {
    until_true 300 "node2 does not start as a replica" is_replica node2
    sleep 45
    is_replica node2 || fail "the outdated copy has been promoted"
}

# A run that the primary's return does not end by itself is followed by another.
finish_after_crash() {
    run_wait "$pid"
    check_json "$(report_of a)" ".ClusterResult | all(.Notes[]; .Id != \"LaggingPromoted\") and ${1:-.Services[0].Unexpected}"
    expect_no_loss
    run_start b
    check_exit b 0
    expect_as_before
}

# The primary loses power while its only replica is out, and nobody coordinates. Needs a pair whose etcd keeps quorum.
replica_out() {
    run_start a
    until_true 180 "node2 is not drained" is_drained node2
    kill -KILL "$pid"
    crash_primary
    "$caucus" testbed order reset node2
    until_true 120 "node2 does not boot" patroni_is node2 inactive
    on node2 systemctl restart patroni # as a package's script would
    patroni_is node2 inactive || fail "Patroni has started on a drained node"
    on node2 sh -c 'rm -r /etc/systemd/system/patroni.service.d && systemctl daemon-reload && systemctl start patroni'
    expect_no_promotion
    check_answer 0 'any(.Items[]; .Id == "AcceptLoss")' status testbed
    "$caucus" testbed heal node1
    await_write
    run_again a --resume "$work/a/run"
    finish_after_crash 'any(.Notes[]; .Id == "DowntimeUnknown")'
}

# The same with a live coordinator, and while node2 is catching up.
catch_up() {
    run_start a
    until_true 180 "node2 is not drained" is_drained node2
    sql 'set synchronous_commit = local; alter role replicator connection limit 0 nologin'
    until_true 300 "node2 does not start as a replica" is_replica node2
    crash_primary
    expect_no_promotion
    "$caucus" testbed heal node1
    until_true 180 "there is no primary" sql 'set synchronous_commit = local; alter role replicator connection limit -1 login'
    finish_after_crash
}

# The coordinator is killed while node2 catches up. That node lifts its own ban, and takes over after a crash.
lifted() {
    run_start a
    until_true 180 "node2 is not drained" is_drained node2
    sql 'set synchronous_commit = local; alter role replicator connection limit 0 nologin'
    until_true 300 "node2 does not start as a replica" is_replica node2
    kill -KILL "$pid"
    sleep 5
    is_banned node2 || fail "the outdated copy has lost its ban"
    sql 'set synchronous_commit = local; alter role replicator connection limit -1 login'
    until_true 90 "node2 keeps its ban or its process" has_lifted node2
    "$caucus" testbed fault node1 crash
    until_true 180 "node2 is not promoted" is_primary node2
    "$caucus" status testbed >"$work/status" 2>&1 || true
    grep -q 'writes may be lost' "$work/status" || fail "status does not report the change of primary"
    "$caucus" testbed heal node1
    run_again a --resume "$work/a/run"
    check_exit a 1
    check_json "$(report_of a)" '.ClusterResult.Items[0].Id == "LostWrites"'
}
has_lifted() { ! is_banned "$1" && ! on "$1" pgrep caucus-node >/dev/null; }

# A job writes without a pause while the primary is drained.
burst() {
    local job
    sql 'create table ballast (data text); alter table ballast alter data set storage external'
    run_start a --nodes node1
    while alive "$pid" && patroni_is node1 active; do
        sql "truncate ballast; insert into ballast select repeat('b', 1000000) from generate_series(1, 8)" >/dev/null 2>&1 || true
    done &
    job=$!
    check_exit a 0
    wait "$job"
    expect_no_loss
    say "the client's longest pause: $(longest_pause) s"
}

# With three copies, the one that is in sync takes over. In a synchronous mode, that loses no write either.
# In strict mode, its commits wait for a second copy.
crash() {
    run_start a
    until_true 180 "node2 is not drained" is_drained node2
    until_true 60 "node3 has not all writes" is_synchronous node3
    crash_primary
    until_true 180 "node3 is not promoted" is_primary node3
    "$caucus" testbed heal node1
    await_write
    finish_after_crash
    expect_close "the report's downtime" "$(reported_downtime a)" "$(longest_pause)"
}

# Without strict mode, the outage ends with the promotion, as the simulation predicts.
predicted_crash() {
    "$caucus" capture testbed >"$work/scenario.json" 2>"$work/notes"
    crash
    mkdir -p "$work/simulated"
    # As above, the crash comes while node2 has no Patroni, but has its member of etcd.
    "$caucus" simulate "$work/scenario.json" --exclude node1,node3 --fault crash:node=node1,when=node2:Rescanning,repair=10m \
        --out "$work/simulated/run" >"$work/simulated.txt" || true
    expect_close "the simulated downtime" "$(reported_downtime simulated)" "$(longest_pause)"
}
is_primary() { [ "$(primary)" = "$1" ]; }
is_synchronous() { [[ $(sql "select sync_state from pg_stat_replication where application_name = '$1'") =~ ^(sync|quorum)$ ]]; }

# The update keeps Patroni from starting. The run stops after one node, and the advised rollback repairs that.
bad_update() {
    local rollback
    offer_bad_update
    run_start a
    check_exit a 1
    expect_versions 1.0 2.0 1.0
    check_json "$(report_of a)" '.ClusterResult.ErrorRecordData.FullyQualifiedErrorId == "ServiceFailed"'
    check_messages a
    rollback=$(sed -n 's/.*`caucus \(rollback [^`]*\)`.*/\1/p' "$work/a/status" | head -n 1)
    # shellcheck disable=SC2086 # the words of the advice
    "$caucus" $rollback --force >"$work/rollback" 2>&1 || fail "the rollback has failed: $(cat "$work/rollback")"
    expect_no_pacemaker "$work/rollback"
    expect_versions 1.0 1.0 1.0
    expect_no_loss
    [ "$(primary)" = node1 ] || fail "the primary has moved"
    await_streaming
    diff <(echo "$before") <(fingerprint) || fail "the files or units of Patroni have changed"
}

# A dead member of etcd, which Patroni does not show, leaves no vote to spare.
etcd_down() {
    local boots
    on node3 systemctl stop etcd
    check_answer 1 'any(.Findings[]; .Rule == "etcd" and .Node == "node3")' check testbed
    boots=$(boot_of node1 && boot_of node2)
    run_start a --exclude node3 --quorum-wait-minutes 1 --max-retries-per-node 0
    check_exit a 1
    [ "$boots" = "$(boot_of node1 && boot_of node2)" ] || fail "a node was restarted"
    expect_versions 1.0 1.0 1.0
    expect_no_loss
    on node3 systemctl start etcd
    expect_as_before
}

# The coordinator dies during the primary's turn. A second run is refused, and what status advises finishes the first.
takeover() {
    run_start a
    until_true 600 "node1 is not drained" patroni_is node1 inactive
    kill -KILL "$pid"
    run_start b
    check_exit b 75
    finish_by_advice
    check_report "$(report_of a)"
    check_booted 2
}

# A planned run is stopped during a replica's turn.
stopped() {
    run_start_planned a
    until_true 600 "no replica is updated" recorded a '"Status":"Installing"'
    "$caucus" stop testbed
    check_exit a 3
    finish_by_advice
}

finish_by_advice() { # from another machine; the last run is then called a
    follow_status c
    expect_no_loss
    expect_versions 2.0 2.0 2.0
    expect_as_before
    rm -rf "$work/a" && mv "$work/c" "$work/a"
    mv "$work"/a/runs/* "$work/a/run"
    cp "$work/a/run/records.ndjson" "$work/a/records"
}

case=$1
shift
patroni_up "$@"
before=$(fingerprint)
start_client
"$case"
check_messages a
say "passed: $case $*"
