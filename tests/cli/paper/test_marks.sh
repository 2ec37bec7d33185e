#!/bin/sh
# Repeated runs after a bad update, with Pacemaker's scheduler [SPEC 10].
. tests/cli/paper_packages.sh
mkdir "$tmp/bin" # without forecasts and pictures, which only take time
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus
. tests/cli/paper_role.sh
. tests/cli/advice.sh
mask_wording 's/[0-9]{8}T[0-9]{6}Z/TIME/; s/\b[0-9a-f]{8}\b/RUN/g'

# has_version VERSION NODES: exactly these nodes have installed it.
has_version() {
    having=$(cd "$paper" && grep -lx "app=$1" n?/installed | cut -d/ -f1 | xargs)
    want "version $1 must be on '$2', is on '$having': $(cat "$tmp/log")" [ "$having" = "$2" ]
}

# marks_are FILTER: of the list in `caucus status`.
marks_are() {
    ends 0 status root@n2 --format json
    want "the marks must satisfy $1: $(jq -c .Marks "$tmp/out")" [ "$(jq ".Marks | $1" "$tmp/out")" = true ]
}

has_printed() {
    want "'$1' is wanted in: $(cat "$tmp/out" "$tmp/err")" grep -q -e "$1" "$tmp/out" "$tmp/err"
}

# night CODE [OPTION]...
night() {
    night_code=$1
    shift
    coordinate root@n2 --force --progress --no-forecast --cau-plugin-name repo "$@"
    exits "$night_code"
}

echo "version 2 breaks a primitive: the canary runs it, and is marked"
cluster_with_repo 2
cibadmin --create --scope constraints --xml-text "$(location web n2 1000)"
echo 'app 2' >"$paper/repo"
fails_to_start web n2
night 1 --canary 1 --canary-soak 1ms --out "$tmp/first"
has_version 2 n2
has_logged '^n1  *Canceled .*(not started)'
has_logged '^Next  *.caucus continue root@n2`'
has_logged "^Next  *$(advice_pattern AFTER_REPAIR)"
first=$(jq -r .ClusterResult.RunId "$tmp/first/report.json")
marks_are "map([.Node, .Service, .RunId, .Suspects]) == [[\"n2\", \"web\", \"$first\", [\"app=2\"]]]"

echo "the mark survives a cleanup, a recovery and pruning, and everything shows it"
crm_resource --cleanup --node n2
ends 0 report keep root@n1 1
ends 0 recover root@n1 --force
night 1 --only-failed-of "$tmp/first" --notify "metrics=$tmp" --notify "command=cat >>$tmp/notices"
has_logged StillBroken
night 1
has_logged '^n1  *Canceled .*(not started)'
want "n1 must not be called broken" [ "$(grep -c 'n1[: ].*\(StillBroken\|does not work\)' "$tmp/log")" = 0 ]
want "no outage may be advised" [ "$(grep -c may-stop "$tmp/log")" = 0 ]
want "the marking run must be kept" [ -e "$paper/n1/var/lib/caucus/runs/$first/report.json" ]
await grep -qx 'caucus_run_nodes_marked{cluster="paper"} 1' "$tmp/caucus-paper.prom"
await grep -q 'n2 .* [0-9][0-9ms]* .*app=2.*--retry-suspects' "$tmp/notices"
night 1 --nodes n1 --what-if
has_logged SuspectUpdate
has_logged '^Marked  *n2 '
"$CAUCUS" check root@n1 >"$tmp/out" || :
has_printed 'n2 .*(ServiceFailed: web.*app=2'
ends 0 capture --for-run root@n1 --cau-plugin-name repo
has_printed '"mark_service": "web"$'
has_printed '"suspect": true'
ends 4 rollback root@n1 --force
expect_wording "$tmp/err" -w repo

echo "the role obeys the mark, and does not store the way around it"
echo '{"retry_suspects": true}' >"$tmp/profile.json"
ends 64 role add root@n1 --schedule 'Sat 22:00' --profile "$tmp/profile.json"
expect_wording "$tmp/err" 'retry_suspects: '
role add --schedule "$(($(date +%Y) + 2))-01-01 03:00 UTC" --cau-plugin-name repo
role run-now
role_exits 1
role remove
has_version 2 n2

echo "version 3 cures the marked node, and then reaches the other"
echo 'app 3' >"$paper/repo"
echo ": >$paper/broken" >"$paper/installer"
night 0 --canary 1 --canary-soak 1ms
want "the canary's services must be recorded" grep -q 'CanaryRuns.*"web"' "$tmp"/runs/*/services.ndjson
updated 'n2 n2 n1'
marks_are '. == []'

echo "only the check that failed clears its mark"
echo 'app 4' >"$paper/repo"
gate="command=[ -e $tmp/repaired ] || ! grep -qx app=4 $paper/\$CAUCUS_NODE/installed"
night 1 --canary 1 --canary-soak 1ms --gate "$gate" --node-order n1,n2
night 1 --canary 1 --canary-soak 1ms --gate "$gate"
touch "$tmp/repaired"
night 1
has_logged RepairUnproven
has_version 4 n1
night 0 --gate "$gate" --nodes n1
marks_are '. == []'

# For the advice that is followed below.
caucus() {
    converge
    "$CAUCUS" "$@" --force --no-forecast --nodes n2
}

# repair ARGUMENTS: n2 is repaired, but the service stays away. The run and the status advise a move with these arguments.
repair() {
    : >"$paper/broken"
    crm_resource --cleanup --node n2
    night 1
    has_logged RepairUnproven
    has_logged "crm_resource --move $1.*crm_resource --clear $1"
    ends 0 status root@n2
}

is_proven() {
    cib_lacks cli-prefer
    marks_are '. == []'
}

echo "two primitives that do not return by themselves"
cluster_with_repo 2
cibadmin --create --scope resources --xml-text "$(primitive worker)"
for service in web worker; do
    cibadmin --create --scope constraints --xml-text "$(location $service n2 1000)"
done
fails_to_start web n2
fails_to_start worker n2
night 1 --node-order n2,n1
has_logged 'ServiceFailed: web, worker, run'
for service in web worker; do
    cibadmin --delete --xml-text "<rsc_location id='$service-on-n2'/>"
done

echo "an offer of the installed version does not make it count as rolled back"
: >"$paper/n2/installed"
echo 4 >"$paper/n2/old"
night 1 --nodes n2 --what-if
has_logged StillBroken
expect_match "$tmp/log" '^Marked .*; left out: app=4'
echo app=4 >"$paper/n2/installed"
repair '--resource web --node n2; .* --resource worker --node n2'
cp "$tmp/out" "$tmp/advice"

echo "moving a service that follows a primary promotes the replica, so that has to be in sync"
cibadmin --create --scope resources --xml-text "$(clone db Stateful promotable=true)"
score db n1 1000
score db n2 10
cibadmin --create --scope constraints --xml-text \
    '<rsc_colocation id="with-db" rsc="worker" with-rsc="db-clone" with-rsc-role="Master" score="INFINITY"/>'
ends 0 status root@n2
expect_match "$tmp/out" "^Next .*$(advice_pattern PROVE_PROMOTION)"
cibadmin --delete --xml-text '<rsc_colocation id="with-db"/>'
ends 0 status root@n2
expect_match "$tmp/out" "^Next .*$(advice_pattern PROVE_REPAIR)"
want "the advice must work" follow PROVE_REPAIR "$tmp/advice" 0 0 0
is_proven

echo "after a failed promotion, a running replica is no evidence"
cluster_with_repo 2
cibadmin --create --scope resources --xml-text "$(clone db Stateful promotable=true)"
score db n2 1000
score db n1 10
echo --op-fail=db_promote_0@n2=1 >"$paper/broken"
night 1 --node-order n2,n1
marks_are 'map([.Node, .Reason, .Service]) == [["n2", "ServiceFailed", "db"]]'
score db n2 5
repair '--resource db-clone --node n2 --\(master\|promoted\)'
cp "$tmp/out" "$tmp/advice"

is_placed 'db*n1'
# Like real agents, this one gives the primary the highest score.
echo 'case $1 in *"db*n2"*) crm_attribute --node n2 --lifetime reboot --name master-db --update 1000 ;; esac' >"$paper/agent"
want "the advice must work" follow PROVE_PROMOTION "$tmp/advice" 0 0 0 0
is_proven

echo "coordinator and node die in an installation: the suspects are known without them"
cluster_with_repo 3
dies_at n3 --nodes n1,n3
ends 65 rollback --resume
expect_wording "$tmp/err" '`caucus run'
dies n3
echo "a service then fails on the node that had succeeded"
fails_to_start web n1
cibadmin --create --scope constraints --xml-text "$(location web n2 1000)"
cibadmin --create --scope constraints --xml-text "$(location web n1 2000)"
ends 0 recover root@n2 --force
marks_are 'map([.Node, .Reason, .Services, .Suspects]) ==
    [["n1", "ServiceFailed", ["web"], ["app=4"]], ["n3", "Unchecked", [], ["app=4"]]]'

echo "a node that fell back to its old kernel keeps its mark"
: >"$paper/repo"
mark='{"version": 1, "marks": [{"node": "n2", "reason": "KernelFailed", "unknown": true}]}'
cibadmin --modify --xml-text "<nvpair id='caucus-lock-marks' value='$(echo "$mark" | base64 -w0)'/>"
old=$(uname -r)
mkdir "$paper/n2/boot"
touch "$paper/n2/boot/vmlinuz-$old" "$paper/n2/boot/vmlinuz-99.${old#*.}"
printf '%s\n' "99.${old#*.}" earlier-boot told >"$paper/n2/var/lib/caucus/kernel"
ends 1 run root@n2 --force --cau-plugin-name repo --nodes n2
has_printed StillBroken
ends 0 status root@n2
expect_wording "$tmp/out" '^Now       n2 '

echo "unreadable marks refuse a run, until a person decides"
cibadmin --modify --xml-text '<nvpair id="caucus-lock-marks" value="damaged"/>'
ends 4 run root@n2 --force --cau-plugin-name repo --nodes n2
has_printed 'caucus-marks '
ends 2 run root@n2 --force --cau-plugin-name repo --nodes n2 --retry-suspects
has_printed OldKernel
cib_lacks damaged

echo "a fix clears the old failure also if the run does not suspend the node"
# break_then_publish_fix: n2 is marked for a failed instance of a clone.
break_then_publish_fix() {
    cluster_with_repo 2
    cibadmin --create --scope resources --xml-text "$(clone cache)"
    echo 'app 2' >"$paper/repo"
    fails_to_start cache n2
    night 1 --nodes n2
    echo 'app 3' >"$paper/repo"
    echo ": >$paper/broken" >"$paper/installer"
}
break_then_publish_fix
night 0 --nodes n2 --drain-only-for-restart
is_placed cache@n2
marks_are '. == []'

break_then_publish_fix
crm_attribute --node n2 --name standby --update on
converge
ends 0 run root@n2 --force --no-forecast --cau-plugin-name repo --nodes n2
is_placed standby@n2
marks_are '. == []'
crm_attribute --node n2 --name standby --delete
converge
is_placed cache@n2

echo "the mark of a node that has left the cluster goes with a newer version, but not with an older one"
break_then_publish_fix
marks=$(crm_attribute --name caucus-marks --query --quiet | base64 -d | sed 's/"n2"/"n3"/; s/"repo"/"apt"/' | base64 -w0)
sed -i "/name=.caucus-marks/s|value=\"[^\"]*\"|value=\"$marks\"|" "$paper/cib"
: >"$paper/broken"
crm_resource --cleanup --node n2
echo 'app 1.5' >"$paper/repo"
night 0 --nodes n1
marks_are 'map(.Node) == ["n3"]'
echo 'app 10' >"$paper/repo"
ends 0 status root@n2
want "the advice must work" follow NODE_HAS_LEFT "$tmp/out" 0
marks_are '. == []'

finish "$checks checks"
