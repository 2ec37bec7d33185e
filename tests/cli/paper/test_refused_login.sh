#!/bin/sh
# A member of the cluster that refuses ssh is not called down, and ssh's message is quoted.
. tests/cli/paper_apt.sh
restarting=app
cluster_with_apt 3
release app 2
echo 'Host key verification failed.' >"$paper/n1/refuses-at-boot"

# is_refused REPORT REASON
is_refused() {
    expect_json "$1" ".ClusterResult | .FirstCause.FullyQualifiedErrorId == \"$2\" and
        (.NodeResults[] | select(.Node == \"n1\") | .ErrorRecordData |
            .FullyQualifiedErrorId == \"$2\" and .Detail == \"Host key verification failed.\") and
        ([.Items[].Id] | index(\"Reconnect\") and (index(\"RollBack\") or index(\"Down\") | not))"
    expect_no_match "$1" -E 'RebootTimeout|OfflineAtStart|console'
    expect_match "$tmp/out" '^n1: .*Host key verification failed'
}

echo "after its restart"
night 1 --out "$tmp/restart" --reboot-timeout-minutes 20s --max-lost-nodes 0 --max-retries-per-node 0
is_refused "$tmp/restart/report.json" UnreachableAfterRestart
versions_are app '2 1 1'

ends 0 status root@n2 --format json
expect_json "$tmp/out" 'any(.Items[]; .Id == "ConnectionError" and .Nodes == ["n1"] and (.Message | test("Host key")))'

echo "when a run begins"
ends 1 run root@n2 --force --no-forecast --cau-plugin-name apt --nodes n1 --out "$tmp/start"
is_refused "$tmp/start/report.json" UnreachableAtStart

echo "once the login works, the next run finishes without a rollback"
rm "$paper/n1/refuses"
night 0
versions_are app '2 2 2'

finish "a member that refuses ssh is not called down"
