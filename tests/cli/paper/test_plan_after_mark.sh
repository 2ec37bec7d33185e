#!/bin/sh
# A plan agrees with the run that follows it, on a node that was marked without a failed service [SPEC 10.4].
# tests/cli/plan_incidents.sh has the marks of failed services.
. tests/cli/paper_apt.sh
restarting=app

# plan_ends CODE [OPTION]...
plan_ends() {
    plan_code=$1
    shift
    ends "$plan_code" plan root@n2 --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false --jobs 1 --runs 10 \
        --skip packages,sources,proxy,room,restart,versions "$@"
}

# both_end CODE [OPTION]...
both_end() {
    plan_ends "$@"
    night "$@"
}

echo "a lost node has returned"
cluster_with_apt 2
release app 2
echo sbd.service >"$paper/n1/fails-at-boot"
night 1 --reboot-timeout-minutes 3s --max-lost-nodes 0 --max-retries-per-node 0
rm "$paper/n1/outside" "$paper/n1/fails-at-boot" "$paper/n1/units"
converge --node-up n1
echo n1 >>"$paper/members"

echo "on its old kernel it proves nothing, unless the run restarts it"
mkdir "$paper/n1/boot"
touch "$paper/n1/boot/vmlinuz-$(uname -r)" "$paper/n1/boot/vmlinuz-99.1.0-$(uname -r | cut -d- -f2-)"
ends 0 capture root@n2 --out "$tmp/old.json"
expect_json "$tmp/old.json" '.nodes[0].mark_state == "unproven"'
for restarts in false true; do
    jq ".nodes[0].restart_needed = $restarts" "$tmp/old.json" >"$tmp/scenario.json"
    "$CAUCUS" forecast "$tmp/scenario.json" --runs 10 --jobs 1 --format json >"$tmp/out" || :
    expect_json "$tmp/out" "(.Error == null) == $restarts"
done
rm -r "$paper/n1/boot"
both_end 0
versions_are app '2 2'

echo "a gate has failed, so the run needs that gate, even if the node gets another update"
restarting=
release app 3
gate="command=[ -e $tmp/open ] || ! grep -q app=3 $paper/updated"
night 1 --gate "$gate"
touch "$tmp/open"
plan_ends 0 --gate "$gate"
release tls 2
both_end 1
both_end 0 --gate "$gate"

echo "the coordinator has died before it checked the node"
release app 4
start_arguments="root@n2 --force --no-forecast --progress --node-order n1,n2 --cau-plugin-name apt --soak 1m"
# shellcheck disable=SC2086 # a list of arguments
coordinate $start_arguments --cau-plugin-arguments NeedRestart=false
await logged 'n1 .*pauses'
kill -KILL "$coordinator"
wait "$coordinator" || :
ends 0 recover root@n2 --force
ends 0 status root@n2 --format json
expect_json "$tmp/out" '[.Marks[].Reason] == ["Unchecked"]'
both_end 0
versions_are app '4 4'

finish "$checks checks"
