#!/bin/sh
# A failed live migration stops the run, with Pacemaker's scheduler [SPEC 9.19].
. tests/cli/paper.sh

guests() {
    cluster 2 "$(primitive vm1 Dummy allow-migrate=true migration-threshold=0)$(primitive vm2 Dummy allow-migrate=true)" \
        "$(location vm1 n1 10)$(location vm2 n2 10)"
}

echo "migrate_to fails in the first drain"
guests
echo --op-fail=vm1_migrate_to_0@n1=1 >"$paper/broken"
start --node-order n1,n2
exits 1
error_of n1 MigrationFailed
expect_log_wording '^Cause .* vm1 '
updated ''
is_placed vm1@n2
always ' vm2@n2 '

echo "the record does not hold up the next run"
start --nodes n1
exits 0
updated n1

echo "migrate_from fails, and the guest may stop"
guests
echo --op-fail=vm1_migrate_from_0@n2=1 >"$paper/broken"
start --nodes n1 --may-stop vm1
exits 0
want "the restart must be recorded" recorded n1 ColdRestart
expect_log_wording 'n1  note: .*vm1 '
updated n1

echo "the simulator decides alike"
status=0
"$CAUCUS" simulate tests/real/migrations/healthy.json --fault failed_migration:node=node1 --out "$tmp/sim" >"$tmp/log" 2>&1 || status=$?
want "the simulated run must fail: $(cat "$tmp/log")" [ $status = 1 ]
want "the simulated scenarios must end as they expect" "$CAUCUS" scenario test tests/real/migrations/*.json

finish "a failed migration costs one restart"
