#!/bin/sh
# A node that has booted and answers, but has not rejoined, is not called down.
. tests/cli/paper_apt.sh
. tests/cli/advice.sh
restarting=app
cluster_with_apt 3
echo 'old.service failed' >"$paper/n1/units"
release app 2
echo sbd.service >"$paper/n1/fails-at-boot"
printf '#!/bin/sh\necho "journalctl $*"\n' >"$paper/bin/journalctl"
chmod 755 "$paper/bin/journalctl"

night 1 --out "$tmp/run" --reboot-timeout-minutes 15s --max-lost-nodes 0 --max-retries-per-node 0
expect_json "$tmp/run/report.json" '.ClusterResult | .FirstCause.FullyQualifiedErrorId == "NotRejoined" and
    (.NodeResults[0] | .ErrorRecordData.FullyQualifiedErrorId == "NotRejoined" and
        .ErrorRecordData.Detail == "failed units: sbd.service" and (.Conditions | index("NotJoined") and (index("Down") | not)))'
expect_no_match "$tmp/run/report.json" -E 'RebootTimeout|console'
expect_wording "$tmp/out" '^Cause .*n1'
expect_wording "$tmp/out" '^Now .*n1 is up'
want "the advice must work" follow REJOIN "$tmp/out" 0 0

ends 0 status root@n2 --format json
expect_json "$tmp/out" '[.Items[].Id] | index("NotJoined") and index("Rejoin") and (index("Down") | not)'
rm "$paper/n1/outside"
ends 0 status root@n2 --format json
expect_json "$tmp/out" '[.Items[].Id] | index("Down") and (index("NotJoined") | not)'

echo "only a member's standby is somebody else's, because Pacemaker lists a joining node as in standby too"
cluster 3 "$(primitive web)"
for node in n2 n3; do crm_attribute --node $node --name standby --update on; done
touch "$paper/n3/sessions"
dies n3
start --what-if
wait "$coordinator" || :
expect_match "$tmp/log" 'note: node n2 .* standby'
expect_no_match "$tmp/log" 'note: node n3 .* standby'

finish "a node that is up is not called down"
