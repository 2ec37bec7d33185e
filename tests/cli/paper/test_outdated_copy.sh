#!/bin/sh
# An outdated copy is not promoted unless a person asks for that, and its promotion is reported [SPEC 9.24, 9.25].
. tests/cli/paper.sh
. tests/cli/advice.sh
mask_wording 's/^[0-9:]{8} +//; s/[0-9-]{10}T[0-9:]{8}Z/TIME/; s/ban\.[0-9]+/ban.SECONDS/'

caucus() { timeout 300 "$CAUCUS" "$@" --force --no-forecast; }
keep_score() { crm_attribute --node "$1" --name master-db --update "$2" && converge; } # it survives a crash, as PAF's does

# pair AGENT [META=VALUE]: the primary and its address are on n2, and so is web. An installation lasts until $tmp/go exists,
# and the replica on n1 then lags while $tmp/lag exists. Before that, its probe answers "in sync".
pair() {
    cluster 2 "$(clone db "$@" promotable=true)$(primitive address)$(primitive web)" "$(location web n2 1000)
        <rsc_colocation id='with' rsc='address' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>"
    rm -f "$tmp/lag" "$tmp/go" "$tmp/notices"
    for node in n1 n2; do
        mkdir -p "$paper/$node/etc/caucus/replica-probes"
        printf '#!/bin/sh\n[ ! -e "%s/lag" ]\n' "$tmp" >"$paper/$node/etc/caucus/replica-probes/db"
        chmod 755 "$paper/$node/etc/caucus/replica-probes/db"
    done
    keep_score n2 100
    keep_score n1 50
    echo "touch '$tmp/lag'; until [ -e '$tmp/go' ]; do sleep 0.1; done" >"$paper/installer"
}
install_on_replica() { # OPTION...
    start --nodes n1 "$@"
    await test -e "$tmp/lag"
}
kill_coordinator() {
    kill -KILL "$coordinator"
    wait "$coordinator" || :
}
has_ended() { ! kill -0 "$coordinator" 2>/dev/null; }
run_exits() { await has_ended && exits "$1"; } # CODE: the wait has a limit
primary_returns() {
    echo n2 >>"$paper/members"
    converge --node-up n2
}
is_confirmed() { ! cibadmin --query | grep -q caucus-unconfirmed; }
has_no_ban() { cibadmin --query >"$tmp/now" && ! grep -q caucus-hold-ban "$tmp/now"; }
runs() { placement | grep -qF " $1 "; }
report_is() { want "the report must satisfy $1: $(cat "$tmp/log")" jq -se "last.ClusterResult | $1" "$tmp"/runs/*/report.json; }

echo "the copy waits for the primary, and the node's other services do not"
pair Stateful
install_on_replica
dies n2
touch "$tmp/go"
await recorded n1 NoPrimary
is_placed web@n1
never ' db\*n1'
primary_returns
await runs db@n1
keep_score n1 3600 # a hold has replaced the ban
never ' db\*n1'
keep_score n1 50
crm_attribute --name maintenance-mode --update true # so that the hold outlasts the catch-up
await recorded n1 ClusterMaintenance
cib_has caucus-unconfirmed
rm "$tmp/lag"
await is_confirmed
cib_has 'rsc_location id=.caucus-hold-db'
crm_attribute --name maintenance-mode --delete >/dev/null
await has_ended
is_placed 'db*n2'
cib_lacks caucus-hold-
report_is 'all(.Notes[]; .Id != "LaggingPromoted")'

echo "without the primary, the summary, the notice and status give the command that accepts the loss"
pair Stateful
printf '#!/bin/sh\ncat >>"%s/notices"\n' "$tmp" >"$tmp/notify"
chmod 755 "$tmp/notify"
install_on_replica --recover-limit 3s --notify "command=$tmp/notify"
dies n2
touch "$tmp/go"
run_exits 1
never ' db\*n1'
report_is '.BannedCopies | map([.Service, .Node, .OutdatedSince != null]) == [["db", "n1", true]]'
report_is 'any(.Items[]; .Id == "Unchecked") and all(.Items[]; .Id != "MarkedSuspect")'
expect_log_wording '^Now .* db on n1'
expect_log_wording '^Next .*cibadmin'
expect_match "$tmp/notices" 'db on n1 .* since 20.*cibadmin --modify'
cp "$paper/cib" "$tmp/banned"
ends 0 status root@n1
want "the advice must work" follow ACCEPT_LOSS "$tmp/out" 0
is_placed 'db*n1' address@n1

echo "a ban that outlives its run is reported, and the next run lifts it"
cp "$tmp/banned" "$paper/cib"
primary_returns
is_placed 'db*n2'
ends 0 status root@n1
expect_wording "$tmp/out" '^Now .* db .* on n1'
timeout 300 "$CAUCUS" check root@n1 >"$tmp/log" 2>&1 || :
expect_log_wording ' db on n1.*\[holds]'
rm "$tmp/lag" "$paper/installer"
start
run_exits 0
cib_lacks caucus-hold-

echo "a successor knows that the copy is outdated, and stops when a person has it promoted"
pair Stateful
install_on_replica
kill_coordinator
dies n2
touch "$tmp/go"
ends 0 status root@n1
expect_match "$tmp/out" 'db on n1 .* since 20.* standby'
start --take-over
await recorded n1 NoPrimary
never ' db\*n1'
ends 0 status root@n1
expect_match "$tmp/out" 'db on n1 .* since 20'
want "the advice must work" follow ACCEPT_LOSS "$tmp/out" 0
run_exits 1
expect_log_wording '^Cause'
cib_lacks caucus-hold-

echo "recover bans the copy before it says how to end the standby"
pair Stateful
install_on_replica
kill_coordinator
dies n2
touch "$tmp/go"
timeout 300 "$CAUCUS" recover root@n1 --force >"$tmp/log" 2>&1
grep '^ *crm_attribute' "$tmp/log" | sh -e
converge
is_placed web@n1
never ' db\*n1'

echo "a crash during the catch-up loses writes, so no further node is drained"
pair Stateful
# This probe is wrong about a stopped replica, so every answer from before the start is "in sync".
printf '#!/bin/sh\n[ ! -e "%s/lag" ] || ! tail -n 1 "%s/history" | grep -q " db.n1 "\n' "$tmp" "$paper" \
    >"$paper/n1/etc/caucus/replica-probes/db"
start
touch "$tmp/go"
await recorded n1 ReplicaBehind
dies n2
await grep -qrs --include=trace.txt LaggingPromoted "$tmp/runs"
rm "$tmp/lag"
primary_returns
run_exits 1
updated n1
report_is '.Items[0].Id == "LostWrites"'

echo "a promotion without quorum is noticed, as no-quorum-policy=ignore allows it"
pair Stateful
install_on_replica
touch "$tmp/go"
await recorded n1 ReplicaBehind
touch "$paper/no_quorum"
dies n2
await grep -qrs --include=trace.txt LaggingPromoted "$tmp/runs"
kill_coordinator

coordinator_dies_after_a_loss() {
    pair Stateful
    rm -f "$tmp/end"
    printf '#!/bin/sh\nuntil [ -e %s ]; do sleep 0.1; done\n' "$tmp/end" >"$tmp/script" # so that the run cannot end
    chmod 755 "$tmp/script"
    install_on_replica --post-update-script "$tmp/script"
    touch "$tmp/go"
    await recorded n1 ReplicaBehind
    dies n2
    await is_confirmed
    kill_coordinator
    touch "$tmp/end"
}

echo "recover reports a loss that the dead coordinator had found"
coordinator_dies_after_a_loss
ends 0 recover root@n1 --force
expect_match "$tmp/out" '^Cause .* writes may be lost'

for verb in take release; do
    echo "lock $verb --force warns of such a loss, and only once"
    coordinator_dies_after_a_loss
    ends 0 lock $verb root@n1 --force
    expect_match "$tmp/err" 'warning: writes may be lost'
    ends 0 lock release root@n1
    want "the warning must not be repeated" test ! -s "$tmp/err"
done

echo "after the run has ended, status and the next run report such a crash, and only once"
pair Stateful
install_on_replica
touch "$tmp/go"
await recorded n1 ReplicaBehind
kill_coordinator
ends 0 recover root@n1 --force
dies n2
ends 0 status root@n1
expect_wording "$tmp/out" '^Leftover .* db on n1 .* n2'
rm "$tmp/lag" "$paper/installer"
primary_returns
start
run_exits 1
updated n1
report_is '.Items[0].Id == "LostWrites"'
start
run_exits 0
cib_lacks caucus-hold-

echo "a primary that the run has returned is held while the failed one is outdated"
pair Stateful
# n1 fails in the transition that promotes it, so n2 returns as the primary.
cat >"$paper/agent" <<END
case \$1 in *standby@n2*) crm_attribute --node n1 --lifetime reboot --name fail-count-db#start_0 --update INFINITY ;; esac
END
start --nodes n2
await has_ended
is_placed 'db*n2'
touch "$tmp/lag"
crm_attribute --node n1 --lifetime reboot --name fail-count-db#start_0 --delete
keep_score n1 3600
is_placed 'db*n2' db@n1

echo "a primary that cannot have its address is replaced only when the copy has caught up"
pair Stateful
install_on_replica
crm_resource --quiet --ban --resource address --node n2
converge
touch "$tmp/go"
await recorded n1 ReplicaBehind
always ' db\*n2'
rm "$tmp/lag"
await runs address@n1
await has_ended
report_is 'all(.Notes[]; .Id != "LaggingPromoted")'

echo "a drained primary that nobody has replaced returns without a ban"
pair Stateful
echo '--op-fail=db_promote_0@n1=1' >"$paper/broken"
start --nodes n2
run_exits 1
is_placed 'db*n2'
expect_no_match "$tmp/log" 'db on n2 is outdated'

echo "a successor that is only seen as a failed primary outdates the drained one"
pair Stateful
# It is not demoted before the next view.
cibadmin --create --scope configuration --xml-text "<op_defaults>$(pairs meta_attributes ops on-fail=block)</op_defaults>"
cat >"$paper/agent" <<'END'
case $1 in *' db*n1 '*)
    crm_simulate --xml-file "$CIB_file" --op-inject db_monitor_10000@n1=9 --save-output "$CIB_file.new" >/dev/null 2>&1
    sed '/<cib /s/ execution-date="[0-9]*"//' "$CIB_file.new" >"$CIB_file" ;;
esac
END
touch "$tmp/go"
start --nodes n2
await recorded n2 NoPrimary
kill_coordinator
cib_has 'caucus-hold-ban'
is_placed web@n2

echo "a probe that finds a crashed primary does not lift the copy's ban"
pair Stateful
cibadmin --create --scope configuration --xml-text "<op_defaults>$(pairs meta_attributes ops on-fail=block)</op_defaults>"
install_on_replica
dies n2
touch "$tmp/go"
await recorded n1 NoPrimary
converge --op-inject db_monitor_0@n1=9
await recorded n1 NodeBlocked
kill_coordinator
cib_has 'caucus-hold-ban'
expect_no_match "$tmp/runs"/*/trace.txt LaggingPromoted

echo "a banned copy whose node is down gets a hold when the primary returns"
pair Stateful
install_on_replica
dies n2
touch "$tmp/go"
await recorded n1 NoPrimary
dies n1
primary_returns
await has_no_ban
kill_coordinator
keep_score n1 3600
echo n1 >>"$paper/members"
converge --node-up n1
is_placed 'db*n2' db@n1
never ' db\*n1'

for exception in galera 'Stateful caucus-stateless=true'; do
    echo "no ban for $exception"
    # shellcheck disable=SC2086 # an agent and its attribute
    pair $exception
    install_on_replica --recover-limit 3s --max-retries-per-node 0 # n1 may return early, and a retry would wait for n2
    dies n2
    touch "$tmp/go"
    await has_ended
    is_placed 'db*n1'
    report_is 'all(.Notes[]; .Id != "LaggingPromoted")'
done

finish "outdated copies are banned, and their promotion is reported"
