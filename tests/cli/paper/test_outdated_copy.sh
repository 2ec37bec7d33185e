#!/bin/sh
# An outdated copy is not promoted unless a person asks for that, and its promotion is reported [SPEC 9.24, 9.25].
# shellcheck disable=SC2119 # the options of the helpers are optional
. tests/cli/paper_copies.sh

waive_ban() {
    timeout 300 "$CAUCUS" status root@n1 >"$tmp/advice" 2>&1
    want "the advice must work" follow ACCEPT_LOSS "$tmp/advice" 0
}
has_stored_loss() { # the waiver is deleted only after that
    grep -qrs --include=trace.txt LaggingPromoted "$tmp/runs" && cibadmin --query >"$tmp/now" &&
        ! grep -q 'caucus-ban-[0-9]*\.[0-9a-z]*\.1\.db' "$tmp/now"
}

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
keep_score n1 3600
never ' db\*n1'
keep_score n1 50
rm "$tmp/lag"
await has_ended
is_placed 'db*n2'
cib_lacks caucus-ban-
report_is 'all(.Notes[]; .Id != "LaggingPromoted")'

echo "without the primary, the summary, the notice and status give the command that accepts the loss"
pair Stateful
printf '#!/bin/sh\ncat >>"%s/notices"\n' "$tmp" >"$tmp/notify"
chmod 755 "$tmp/notify"
install_on_replica --recover-limit 3s --notify "command=$tmp/notify"
dies n2
await grep -qs 'attention.*NoPrimary' "$tmp/notices"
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
expect_wording "$tmp/out" '^Now .* db on n1'
timeout 300 "$CAUCUS" check root@n1 >"$tmp/log" 2>&1 || :
expect_log_wording ' db on n1.*\[holds]'
rm "$tmp/lag" "$paper/installer"
start
run_exits 0
cib_lacks caucus-ban-

echo "a successor knows that the copy is outdated, and stops when a person has it promoted"
pair Stateful
install_on_replica
kill_coordinator
dies n2
touch "$tmp/go"
ends 0 status root@n1
expect_match "$tmp/out" 'db on n1 .* since 20'
start --take-over
await recorded n1 NoPrimary
never ' db\*n1'
ends 0 status root@n1
expect_match "$tmp/out" 'db on n1 .* since 20'
want "the advice must work" follow ACCEPT_LOSS "$tmp/out" 0
run_exits 1
expect_log_wording '^Cause'
cib_lacks caucus-ban-

echo "the ban outlasts the end of the standby by hand"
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

echo "a failover that nobody has seen is reported by status and by recover"
cluster 3 "$(clone db Stateful promotable=true)"
add_replication
keep_score n3 60
install_on_replica
kill_coordinator
dies n2
touch "$tmp/go"
is_placed 'db*n3'
ends 0 status root@n1
expect_match "$tmp/out" '^Cause .*writes may be lost'
expect_match "$tmp/out" '^Next .*former primary on n2 '
ends 1 recover root@n1 --force
expect_match "$tmp/out" '^Cause .*writes may be lost'

echo "a crash during the catch-up loses no write"
pair Stateful
# This probe is wrong about a stopped replica, so every answer from before the start is "in sync".
printf '#!/bin/sh\n[ ! -e "%s/lag" ] || ! tail -n 1 "%s/history" | grep -q " db.n1 "\n' "$tmp" "$paper" \
    >"$paper/n1/etc/caucus/replica-probes/db"
return_lagging
dies n2
await recorded n1 NoPrimary
primary_returns
rm "$tmp/lag"
await has_ended
never ' db\*n1'
report_is 'all(.Notes[]; .Id != "LaggingPromoted")'

echo "a start that fails while the primary is lost blames no update"
pair Stateful
install_on_replica
dies n2
fails_to_start db n1
touch "$tmp/go"
run_exits 1
report_is 'any(.Items[]; .Id == "Unchecked") and all(.Items[]; .Id != "MarkedSuspect")'

echo "a promotion without quorum is noticed, as no-quorum-policy=ignore allows it"
pair Stateful
return_lagging
touch "$paper/no_quorum"
dies n2
cibadmin --delete-all --force --xpath "//rsc_location[starts-with(@id,'caucus-ban-')]"
await grep -qrs --include=trace.txt LaggingPromoted "$tmp/runs"
kill_coordinator

coordinator_dies_after_a_loss() {
    pair Stateful
    install_on_replica # the run cannot end while the installer runs
    crm_attribute --node n1 --name standby --delete >/dev/null
    converge
    dies n2
    waive_ban
    await has_stored_loss
    kill_coordinator
    touch "$tmp/go"
}

echo "recover reports a loss that the dead coordinator had found"
coordinator_dies_after_a_loss
ends 1 recover root@n1 --force
expect_match "$tmp/out" '^Cause .* writes may be lost'

for verb in take release; do
    echo "lock $verb --force warns of such a loss, and only once"
    coordinator_dies_after_a_loss
    ends 0 lock $verb root@n1 --force
    expect_match "$tmp/err" 'warning: writes may be lost'
    ends 0 lock release root@n1
    want "the warning must not be repeated" test ! -s "$tmp/err"
done

echo "a successor that has failed does not displace the returned primary"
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
cib_has caucus-ban-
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
cib_has caucus-ban-
expect_no_match "$tmp/runs"/*/trace.txt LaggingPromoted

echo "a banned copy whose node is down stays banned when the primary returns"
pair Stateful
install_on_replica
dies n2
touch "$tmp/go"
await recorded n1 NoPrimary
dies n1
primary_returns
kill_coordinator
keep_score n1 3600
echo n1 >>"$paper/members"
converge --node-up n1
is_placed 'db*n2' db@n1
never ' db\*n1'

for exception in galera sg_persist 'Stateful caucus-stateless=true'; do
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

echo "DRBD's outdated copy may run without a primary, since another one needs its vote"
pair drbd
install_on_replica
dies n2
touch "$tmp/go"
await recorded n1 NoPrimary
await runs db@n1
kill_coordinator
never ' db\*n1'

finish "outdated copies are banned, and their promotion is reported"
