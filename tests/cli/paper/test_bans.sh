#!/bin/sh
# A replica is banned from promotion from its drain until it is in sync, with or without a coordinator [SPEC 9.24].
# shellcheck disable=SC2119 # the options of the helpers are optional
. tests/cli/paper_copies.sh

# stays_replica COMMAND...: starting from the saved CIB, the command must not have the copy on n1 promoted.
stays_replica() {
    echo "  $*"
    cp "$tmp/banned" "$paper/cib"
    "$@" >/dev/null
    converge
    is_placed db@n1
}
add_constraint() { cibadmin --create --scope constraints --xml-text "$1"; }
promotes_mysql() { crm_attribute --type crm_config --name db_REPL_INFO --set-name mysql_replication --update "$1" && converge; }

echo "the standby has the ban, and nothing overrides it without a coordinator"
pair Stateful
install_on_replica
cib_has 'rsc_location id=.caucus-ban-'
touch "$tmp/go"
await recorded n1 ReplicaBehind
kill_coordinator
cp "$paper/cib" "$tmp/banned"
stays_replica keep_score n1 3600
stays_replica add_constraint "$(location address n1 INFINITY)"
stays_replica crm_resource --quiet --move --promoted --resource db-clone --node n1
stays_replica crm_resource --cleanup --node n2
stays_replica converge --node-fail n2
ends 0 status root@n1 --notify "metrics=$tmp"
expect_wording "$tmp/out" '^Now .* db on n1'
expect_match "$tmp"/caucus_services-paper.prom '^caucus_service_copy_banned{.*service="db",node="n1"} 1'
cp "$tmp/banned" "$paper/cib"

echo "its node lifts it once the copy is in sync, and leaves no process"
ends 0 recover root@n1 --force
cib_has caucus-ban-
rm "$tmp/lag"
eventually has_no_ban
eventually has_no_lifter

echo "after a restart of that node, the advice does that"
cp "$tmp/banned" "$paper/cib"
ends 0 lock release root@n1 --force
ends 0 status root@n1
want "the advice must work" follow LIFT_BAN "$tmp/out" 0
cib_lacks caucus-ban-

echo "a former primary is banned until it is in sync, and only then failed back"
pair Stateful
touch "$tmp/go"
start --nodes n2 --failback-mode Immediate
await recorded n2 ReplicaBehind
is_placed 'db*n1' db@n2
cib_has 'caucus-ban-[^>]* node="n2"'
keep_score n1 150 # as under a real agent, the primary has the best score, so it stays while its address stops
rm "$tmp/lag"
run_exits 0
is_placed 'db*n2'
cib_lacks 'caucus-ban-\|caucus-back-'
report_is 'any(.Services[]; .Unexpected) | not'
expect_match "$tmp"/runs/*/journal.ndjson '"Ban"'
expect_no_match "$tmp/log" 'note: .*banned' # that is routine

echo "a replica that was behind before the run keeps its ban, and the run says so first"
pair Stateful
touch "$tmp/lag" "$tmp/go"
start --nodes n1 --recover-limit 5s
run_exits 2
report_is '.Items[0].Id == "CannotTakeOver" and .ErrorRecordData.FullyQualifiedErrorId == "CopyBanned"'
expect_log_wording '^Cause'

echo "what the primary must run with stays away too, also under an older schema"
schema=pacemaker-3.5
cluster 2 "$(clone db Stateful promotable=true)$(primitive address)" \
    "<rsc_colocation id='with' rsc='db-clone' rsc-role='Master' with-rsc='address' score='INFINITY'/>$(location address n2 1)"
schema=
add_replication
return_lagging
add_constraint "$(location address n1 INFINITY)"
always ' db\*n2 .*address@n2'
rm "$tmp/lag"
run_exits 0
cib_lacks caucus-ban-

echo "a ban that Pacemaker refuses is shown, and its node stays in standby"
pair Stateful
# This takes the ban's id, so that it is no longer unique.
cat >"$paper/agent" <<'END'
case $1 in *standby@n2*)
    [ -e "$CIB_file.once" ] || for second in 0 $(seq "$(($(date +%s) - 30))" "$(($(date +%s) + 90))"); do
        echo "<nvpair id='caucus-ban-$second.m811c9dc5.2.db' name='x$second' value='x'/>"
    done | sed '1s/^/<cluster_property_set id="taken">/; $s|$|</cluster_property_set>|' | cibadmin --create --scope crm_config --xml-pipe
    touch "$CIB_file.once" ;;
esac
END
touch "$tmp/go"
start --nodes n2
await has_ended
report_is '.ErrorRecordData.FullyQualifiedErrorId == "BanRefused"'
has_logged 'Pacemaker refused .* n2'
is_placed standby@n2

echo "a database that is added during a standby has an outdated copy on that node"
cluster 2 "$(primitive web)"
cat >"$paper/installer" <<END
cibadmin --create --scope resources --xml-text '$(clone db Stateful promotable=true)'
crm_attribute --node n1 --lifetime reboot --name master-db --update 10 && converge
until grep -q caucus-ban- $paper/cib; do sleep 0.2; done
END
start --nodes n2
await grep -q 'id="caucus-ban-[^>]*node="n2"' "$paper/cib"
kill "$coordinator" && wait "$coordinator" || :

echo "a primary in a bundle is refused, since Pacemaker would ignore its bans"
bundle_pair
ends 4 run root@n1 --force
expect_match "$tmp/err" 'refused: db-bundle: .* bundle.* --may-lose-writes db-bundle'
cib_lacks caucus-by

echo "a mysql copy stays banned after a switchover, whatever its position says"
cluster 3 "$(clone db mysql promotable=true)"
add_replication
keep_score n3 60
promotes_mysql 'n2|bin.1|4'
start --nodes n1,n3 --node-order n1,n3
await test -e "$tmp/lag"
crm_resource --quiet --ban --promoted --resource db-clone --node n2
promotes_mysql 'n3|bin.7|900'
rm "$tmp/lag"
touch "$tmp/go"
run_exits 1
updated n1
report_is '.ErrorRecordData.FullyQualifiedErrorId == "CopyNeedsRebuild" and all(.Items[]; .Id != "MarkedSuspect")'
expect_log_wording '^Next .*rebuild'
ends 0 recover root@n1 --force
cib_has caucus-ban-

echo "it is kept stopped without a primary, and the printed steps lead to its rebuild"
pair mysql
promotes_mysql 'n2|bin.1|4'
return_lagging
dies n2
await sh -c "! tail -n 1 '$paper/history' | grep -q db.n1"
promotes_mysql 'n2|bin.2|4'
primary_returns
run_exits 1
ends 0 status root@n1
want "the advice must work" follow START_COPY "$tmp/out" 0
is_placed 'db*n2' db@n1
want "the advice must work" follow REBUILD_COPY "$tmp/out" 0
cib_lacks caucus-ban-

# What 0.7.0 wrote for a replica on n1 that was catching up, and for one that had lost its primary.
hold=caucus-hold-db-2-1
add_hold() {
    add_constraint "<rsc_location id='$hold' rsc='db-clone'><rule id='$hold.rule' score='100000'>
        <expression id='$hold.0' attribute='#uname' operation='eq' value='n2'/>
        <expression id='$hold.1' attribute='$hold' operation='eq' value='n1'/>
        <expression id='$hold.2' attribute='master-db' operation='gte' value='100'/>
        <expression id='$hold.caucus-unconfirmed' attribute='caucus-unconfirmed' operation='not_defined'/></rule></rsc_location>"
    crm_attribute --node n2 --lifetime reboot --id $hold.marker --name $hold --update n1
}
add_old_ban() {
    add_constraint "<rsc_location id='caucus-hold-ban.1700000000.1.db' rsc='db-clone' role='Started' node='n1' score='-INFINITY'/>"
}

for leftover in add_hold add_old_ban; do
    echo "a leftover of 0.7.0 is converted: $leftover"
    pair Stateful
    touch "$tmp/lag"
    $leftover
    ends 0 recover root@n1 --force
    cib_lacks caucus-hold-
    keep_score n1 3600
    is_placed 'db*n2' db@n1
    rm "$tmp/lag"
    eventually has_no_ban
done

echo "a hold of 0.7.0 whose replica is the primary shows a loss, whoever holds the lock"
pair Stateful
add_hold
dies n2
ends 0 lock take root@n1
ends 0 status root@n1
expect_wording "$tmp/out" '^Now .* db on n1'
expect_match "$tmp/out" "^Next .*copy its data directory"
ends 0 lock release root@n1
start
run_exits 1
report_is '.Items[0].Id == "LostWrites"'
cib_lacks 'caucus-hold-\|caucus-ban-'

finish "bans protect a replica until it is in sync"
