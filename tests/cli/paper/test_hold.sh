#!/bin/sh
# A hold keeps the primary in place for a returning replica, and prevents no failover [SPEC 9.12].
. tests/cli/paper.sh
mask_wording 's/^[0-9:]{8} +//; s/\b[0-9][0-9.hm]*[ms]\b/DURATION/g; s/caucus-hold-[[:alnum:]_.-]+/caucus-hold-ID/g'

attribute() { crm_attribute --node "$1" --lifetime reboot --name "$2" --update="$3"; }

# pair AGENT: the primary is on n1. Once n2 is updated, its replica has the better score, and lags while $tmp/lag exists.
pair() {
    cluster 2 "$(clone db "$1" promotable=true migration-threshold=0 |
        sed 's|</primitive>|<operations><op id="m" name="monitor" interval="1s" role="Promoted"/></operations>&|')" \
        '<rsc_location id="ping" rsc="db-clone"><rule id="r" role="Promoted" score-attribute="pingd">
         <expression id="e" attribute="pingd" operation="defined"/></rule></rsc_location>'
    rm -f "$tmp/lag"
    for node in n1 n2; do
        attribute $node pingd 1000
        mkdir -p "$paper/$node/etc/caucus/replica-probes"
        printf '#!/bin/sh\n[ ! -e "%s/lag" ]\n' "$tmp" >"$paper/$node/etc/caucus/replica-probes/db"
        chmod 755 "$paper/$node/etc/caucus/replica-probes/db"
    done
    attribute n1 '#health-disk' green
    score db n1 100
    score db n2 1
    echo "touch '$tmp/lag'; crm_attribute --node n2 --lifetime reboot --name master-db --update 3600" >"$paper/installer"
}
has_returned() { [ -e "$tmp/lag" ] && placement | grep -q ' db.n2 '; }
has_no_hold() { ! cibadmin --query | grep -q caucus-hold-; }

# primary_after NODE COMMAND...: starting from the saved CIB, the command must leave the primary on that node.
primary_after() {
    expected=$1
    shift
    echo "  $*"
    cp "$tmp/held" "$paper/cib"
    "$@" >/dev/null
    converge
    is_placed "db*$expected"
}
crashes_and_returns() {
    converge --node-fail n1
    converge --node-up n1
    attribute n1 pingd 1000
    attribute n1 '#health-disk' green
    attribute n1 master-db 100
}
idle_run() { # it does not wait for the marked node
    coordinate root@n1 --force --no-forecast --retry-suspects --cau-plugin-name exec \
        --cau-plugin-arguments 'Id=none;Command=/bin/true;Check=/bin/true'
    exits 0
}

echo "the hold ends when the replica has caught up"
pair mysql
start --nodes n2
await has_returned
score db n1 1 # as this agent does in each monitor
always ' db\*n1'
score db n2 1
rm "$tmp/lag"
exits 0
always ' db\*n1'
cib_lacks caucus-hold-
want "the primary does not restart" jq -e '.ClusterResult.Services[0].Outages == []' "$tmp"/runs/*/report.json
expect_no_match "$tmp/log" caucus-hold-

echo "an immediate failback waits for the replica too"
pair Stateful
echo "touch '$tmp/lag'" >"$paper/installer"
start --nodes n1 --failback-mode Immediate
await sh -c "grep -q 'rsc_location id=.caucus-hold-' '$paper/cib'"
score db n1 1
is_placed 'db*n2' db@n1
rm "$tmp/lag"
exits 0
is_placed 'db*n1'
cib_lacks 'caucus-hold-\|caucus-back-'
want "a failback is planned" jq -e 'any(.ClusterResult.Services[]; .Unexpected) | not' "$tmp"/runs/*/report.json

echo "the hold is deleted after a switchover, which the run did not plan"
pair Stateful
start --nodes n2
await has_returned
crm_resource --quiet --move --promoted --resource db-clone --node n2
converge
await has_no_hold
rm "$tmp/lag"
exits 1
want "the replica was behind" jq -e '.ClusterResult.Items[0].Id == "LostWrites"' "$tmp"/runs/*/report.json
want "the switchover is unexpected" jq -e '.ClusterResult.Services[0].Unexpected' "$tmp"/runs/*/report.json
has_logged ' db .*[0-9].*: .*promoted'

echo "a replica that never catches up keeps its hold"
pair Stateful
start --nodes n2 --recover-limit 5s
exits 1
always ' db\*n1'
expect_wording "$tmp/log" '^Note .* db .* n1.* n2 .*caucus-hold-'
cp "$paper/cib" "$tmp/held"
primary_after n1 attribute n1 master-db 101
primary_after n1 attribute n1 unrelated 1
want "it must not lapse by the clock" \
    [ "$(crm_simulate --xml-file "$tmp/held" --run --set-datetime '2099-01-01 00:00:00Z' | grep -c 'Promote ')" = 0 ]
primary_after n2 converge --node-fail n1
primary_after n2 crashes_and_returns
ends 0 status root@n2
expect_wording "$tmp/out" '^Leftover[^`]* caucus-hold-' # an effective hold is named only in the command that removes it
primary_after n2 attribute n1 standby on
primary_after n2 converge --op-inject db_monitor_1000@n1=7
primary_after n2 attribute n1 master-db 99
primary_after n2 attribute n1 master-db -INFINITY
primary_after n2 crm_attribute --node n1 --lifetime reboot --name master-db --delete
primary_after n2 attribute n1 pingd 0
primary_after n2 attribute n1 '#health-disk' yellow
primary_after n2 crm_resource --quiet --move --promoted --resource db-clone --node n2
primary_after n2 crm_resource --quiet --ban --promoted --resource db-clone --node n1
primary_after n2 sh -c "$(grep '^Note .*caucus-hold-' "$tmp/log" | cut -d '`' -f 2)"

echo "a later run removes the hold only when the replica has caught up"
cp "$tmp/held" "$paper/cib"
score db n2 1
idle_run
cib_has 'rsc_location id=.caucus-hold-'
rm "$tmp/lag"
"$CAUCUS" check root@n1 >"$tmp/log" 2>&1 || :
expect_wording "$tmp/log" ' db .* n2.*\[holds]'
idle_run
cib_lacks caucus-hold-

echo "it removes an expired hold of an earlier release"
touch "$tmp/lag"
sed -n '/<rsc_location id="caucus-hold-/,/<\/rsc_location>/p' "$tmp/held" |
    sed '/caucus-unconfirmed/d; s|</rule>|<date_expression id="until" operation="lt" end="2001-01-01T00:00:00Z"/>&|' >"$tmp/expired"
cibadmin --create --scope constraints --xml-file "$tmp/expired"
idle_run
expect_wording "$tmp/log" 2001-01-01
cib_lacks caucus-hold-

finish "holds keep the primary, and prevent no failover"
