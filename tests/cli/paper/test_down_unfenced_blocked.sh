#!/bin/sh
# A node that is down, one that could not be fenced, and one with a blocked service each get their own remedy: in a run's
# progress and summary, in `caucus status` and in `caucus check` [SPEC 9.21].
. tests/cli/paper_check.sh
. tests/cli/advice.sh
without_pictures
cp "$CAUCUS-run" "$CAUCUS-node" "$tmp/bin/"
CAUCUS=$plain

# While PAPER/unfenced exists, no transition gets past the fencing. PAPER/fencings has the fencer's history.
rm "$paper/real/crm_simulate" "$paper/bin/stonith_admin"
cat >"$paper/real/crm_simulate" <<END
#!/bin/sh
[ -e $paper/unfenced ] || exec $(command -v crm_simulate) "\$@"
cp $paper/cib $paper/next
echo '<actions/>'
END
cat >"$paper/bin/stonith_admin" <<END
#!/bin/sh
case \$1 in
--history) echo '<pacemaker-result>' && cat $paper/fencings && echo '</pacemaker-result>' ;;
--confirm) [ "\$2" = "\$(cat $paper/unfenced)" ] && rm $paper/unfenced && converge ;;
*) echo '<pacemaker-result><item name="device">power</item></pacemaker-result>' ;;
esac
END
chmod +x "$paper/real/crm_simulate" "$paper/bin/stonith_admin"

# new_cluster RESOURCES [CONSTRAINTS]
new_cluster() {
    rm -f "$paper/unfenced" "$tmp/go"
    : >"$paper/fencings"
    cluster 3 "$@"
}

# fails_to_fence NODE WHEN: adds a failed attempt to the history.
fails_to_fence() {
    printf '<fence_event action="reboot" target="%s" status="failed" completed="%s"/>\n' "$1" "$(date -ud "$2" '+%F %TZ')" |
        cat - "$paper/fencings" >"$paper/fencings.new"
    mv "$paper/fencings.new" "$paper/fencings"
}

# loses_power NODE: it is gone, and not yet fenced.
loses_power() {
    echo "$1" >"$paper/unfenced"
    flock "$paper/lock" sed -i "/<node_state .*uname=\"$1\"/{s/in_ccm=\"true\"/in_ccm=\"false\"/; s/crmd=\"online\"/crmd=\"offline\"/}" \
        "$paper/cib"
    touch "$paper/$1/sessions"
    dies "$1"
}

# Starts a run, and returns while n1 installs. The installation ends once $tmp/go exists.
start_installing() {
    echo "until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
    start --node-order n1,n2,n3 "$@"
    await grep -qx n1 "$paper/updated"
}

# ends_run CODE: also keeps the run's output in $tmp/summary, and its report in $tmp/report.
ends_run() {
    code=0
    wait "$coordinator" || code=$?
    want "the run must exit with $1, not $code: $(cat "$tmp/log")" [ "$code" = "$1" ]
    cp "$tmp/log" "$tmp/summary"
    cp "$tmp"/runs/*/report.json "$tmp/report"
}

# has_conditions NODE JSON: in the report.
has_conditions() {
    expect_json "$tmp/report" ".ClusterResult.NodeResults[] | select(.Node == \"$1\") | .Conditions == $2"
}

# has_flags NODE JSON: [Online, Unfenced, Blocked] in `caucus status`, whose text is left in $tmp/out.
has_flags() {
    ends 0 status root@n1 --format json
    is ".Nodes[] | select(.Node == \"$1\") | [.Online, .Unfenced, .Blocked]" "$2"
    ends 0 status root@n1
}

# advises FILE ROW...: of the rows about nodes and services, the file has exactly these, in this order.
advises() {
    file=$1
    shift
    rows=$(for row in CONFIRM_FENCING UNBLOCK BRING_BACK SHOW_FAILURES CLEAN_UP; do
        grep -n "^Next  *$(advice_pattern $row)\$" "$file" | sed "s/:.*/ $row/"
    done | sort -n | cut -d ' ' -f 2 | xargs)
    want "the advice must be '$*', is '$rows': $(cat "$file")" [ "$rows" = "$*" ]
}

# run_check CODE: unlike `check`, it accepts a node in standby.
run_check() {
    ends "$1" check root@n1 --skip packages,sources,proxy,room,restart,versions
}

echo "a node is lost; an attempt to fence it had failed before it last joined"
new_cluster "$(primitive web)" "$(location web n3 50)"
fails_to_fence n3 '1 day ago'
loses_power n3
has_flags n3 '[false,false,false]'
advises "$tmp/out" BRING_BACK SHOW_FAILURES
run_check 1
expect_no_match "$tmp/out" stonith_admin

echo "the new attempt fails too"
fails_to_fence n3 now
run_check 1
expect_match "$tmp/out" 'n3: .*web'
expect_match "$tmp/out" 'stonith_admin --confirm n3'
expect_no_match "$tmp/out" 'systemctl start'
has_flags n3 '[false,true,false]'
advises "$tmp/out" CONFIRM_FENCING BRING_BACK
want "the advice must work" follow CONFIRM_FENCING "$tmp/out" 0
want "web must run again: $(placement)" [ "$(placement | grep -c ' web@n[12] ')" = 1 ]

echo "after the confirmation it is only down"
has_flags n3 '[false,false,false]'
advises "$tmp/out" BRING_BACK
run_check 1
expect_match "$tmp/out" 'systemctl start corosync pacemaker'
expect_no_match "$tmp/out" stonith_admin

echo "a node cannot be fenced while another one returns from its update, and no update is blamed"
# n3 runs nothing, so that the run does not wait for a failover at its end.
new_cluster "$(clone cache)" "$(location cache-clone n3 -INFINITY)$(location power n3 -INFINITY)"
start_installing --recover-limit 1s
loses_power n3
fails_to_fence n3 now
await recorded n3 NodeUnfenced
touch "$tmp/go"
ends_run 1
expect_log_wording 'n3 .*stonith_admin'
has_conditions n3 '["Down","Unfenced"]'
expect_wording "$tmp/summary" '^Now  *n3 '
expect_no_match "$tmp/summary" '^n3: .*stonith_admin'
advises "$tmp/summary" CONFIRM_FENCING BRING_BACK
ends 0 status root@n1 --format json
is '[.Marks[] | [.Node, .Reason]]' '[["n1","Unchecked"]]'
want "Caucus must not confirm the fencing itself" [ -e "$paper/unfenced" ]
want "the advice must work" follow CONFIRM_FENCING "$tmp/summary" 0
is_placed cache@n1 cache@n2

echo "a confirmation during the run lets the updated node succeed"
new_cluster "$(clone cache)"
start_installing
loses_power n3
touch "$tmp/go"
await recorded n1 OtherNodeUnclean
fails_to_fence n3 now # the run only waits by now, and this does not change the CIB
await recorded n3 NodeUnfenced
ends 0 status root@n1
advises "$tmp/out" CONFIRM_FENCING
want "the advice must work" follow CONFIRM_FENCING "$tmp/out" 0
await recorded n1 Succeeded
ends 0 stop root@n1
ends_run 3
has_conditions n1 null
expect_wording "$tmp/summary" '^n3: '
expect_no_match "$tmp/summary" '^[^0-9].*stonith_admin'
has_conditions n3 '["Down"]'

echo "a node is lost during a run and then fenced, despite an old attempt that failed"
new_cluster "$(clone cache)"
fails_to_fence n3 '1 day ago'
start_installing
loses_power n3
touch "$tmp/go"
await recorded n1 OtherNodeUnclean
stonith_admin --confirm n3 # stands for a fencing that works
await recorded n1 Succeeded
ends 0 stop root@n1
ends_run 3
expect_log_wording 'n3 .* down$'
expect_no_match "$tmp/summary" 'stonith_admin\|blocked'
has_conditions n3 '["Down"]'
advises "$tmp/summary" BRING_BACK

echo "the short summary does not give the remedy for the lost node to a node that has waited for it"
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": [{"count": 3, "name": "n%", "fence_needs": "node_power"}],
       "roles": [{"name": "web", "node": "n1"}], "updates": [{"id": "k", "restart": true}]}' >"$tmp/ipmi.json"
SHELL=/bin/sh script -qc "'$CAUCUS' simulate $tmp/ipmi.json --engine heap --fault crash:node=n1,at=1m" /dev/null </dev/null |
    tr -d '\r' >"$tmp/screen"
expect_match "$tmp/screen" 'n3: .*(OtherNodeUnclean)'
expect_wording "$tmp/screen" 'real cluster: .*n1'
expect_no_match "$tmp/screen" 'real cluster: .*n3'

echo "a stop fails in a drain, and on-fail=block keeps the node running"
new_cluster '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations>
    <op id="web-stop" name="stop" interval="0" timeout="20s" on-fail="block"/></operations></primitive>' "$(location web n1 50)"
echo --op-fail=web_stop_0@n1=1 >"$paper/broken"
start --node-order n1,n2,n3
ends_run 1
want "the progress must name the blocked node" recorded n1 NodeBlocked
expect_log_wording 'n1 .*blocked'
has_conditions n1 '["Suspended","Blocked"]'
expect_wording "$tmp/summary" '^Now  *n1 '
advises "$tmp/summary" UNBLOCK
run_check 1
expect_match "$tmp/out" 'crm_resource --cleanup --node n1'
has_flags n1 '[true,false,true]'
expect_match "$tmp/out" '^n1  *blocked '
advises "$tmp/out" UNBLOCK
: >"$paper/broken"
want "the advice must work" follow UNBLOCK "$tmp/summary" 0 0
expect_match "$tmp/summary.followed" 'web.* n1 (blocked)'
has_flags n1 '[true,false,false]'
advises "$tmp/out"
want "web must run again: $(placement)" [ "$(placement | grep -c ' web@')" = 1 ]

finish "$checks checks"
