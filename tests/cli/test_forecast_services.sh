#!/bin/sh
# From a CIB to its forecast: what becomes of the services, and what the service guard does about them.
. tests/lib/checks.sh
. tests/cli/capture/services.sh
cd "$tmp" || exit 1

# forecast [OPTION]...: of cib.xml. The scenario is in c.json, capture's notes in assumed, the lines in out.
forecast() {
    ends 0 capture --cib cib.xml --out c.json
    mv err assumed
    again "$@"
}
again() {
    ends 0 forecast c.json --runs 10 --format json "$@"
    mv out forecast.json
    jq -r .Text forecast.json >out
    unwrap out | grep -E '^(Downtime|Waits|Fails|Restarts|At risk|Note) ' | record_wording "forecast${*:+ $*} of $(jq -r '[.Services[].Name] | join(", ")' forecast.json)"
}

# A primary, a replica that can take over, one that cannot, and a helper clone listed before them.
helper="<clone id=\"helpers\">$(resource helper heartbeat:Dummy)</clone><clone id=\"pings\">$(resource ping pacemaker:ping)</clone>"
running 'a=20 b=10 c=-INFINITY' "$helper$(database example:sql)" "$with_primary" >cib.xml
forecast
expect_json forecast.json '.Order == []'
again --may-lose-writes db
expect_json c.json '[.roles[] | select(.service == "db") | [.node, .promoted, .score, .monitor, .probed]] | sort ==
    [["a", true, 10, "25000ms", null], ["b", false, 10, "25000ms", null], ["c", false, -1000000, "25000ms", null]]'
expect_json c.json '[.roles[] | select(.guarded == false) | .service] | unique == ["ping"]'
expect_match out '^Order      c, b, a$'
expect_match out '^Downtime   address .*3m30s; db .*2m50s$'
expect_match out '^Waits .* [23][0-9]s .*a, b, c.* db '
expect_match out '^At risk    db: .*/etc/caucus/replica-probes'
expect_json c.json '[.roles[] | select(.promotable) | .unmeasured] == [true, true, true]'
expect_json forecast.json '.Services | map([.Name, .Unknown, .DownSecondsAtMost]) ==
    [["helper", false, 0], ["db", true, 170], ["address", true, 210]]'
sed -i 's/"unmeasured": true/"unmeasured": false/' c.json # now a replica needs a primary to get its score
again
expect_wording out '^Worst case .*db'

# PostgreSQL is probed. Its replica does not replicate, so the primary waits and stays.
running 'a=1001 b=-1000' "$(database heartbeat:pgsqlms)" "$with_primary" >cib.xml
forecast
expect_match out '^Order      b$'
expect_match out '^Downtime   none$'
expect_match out '^Waits .* 30m .* a\b'
expect_match out '^Fails      a: .*db'
expect_no_match out force_pause
expect_json forecast.json '.NotDone[0] | .Error == "NothingToPromote" and .Service == "db"'
# Whether db also restarts on the other node here differs between the schedulers of Pacemaker 2 and 3, and so do the times.
mask_wording '/^## forecast --may-stop db-clone/,/^Waits/{/^Restarts/d;s/[0-9][0-9m]*s/TIME/g}'
again --may-stop db-clone,address
expect_match out '^Order      b, a$'

# Only a measured replica is waited for.
running 'a=2 b=1' "$(database heartbeat:mysql test_passwd=secret)" "$with_primary" >cib.xml
forecast
expect_json c.json '[.roles[] | select(.promotable) | .probed and .outranks_primary] == [true, true]'
expect_json forecast.json '.Services[0].Outages == 1'

# The replica of this agent has no score. It is promoted once, and nothing restarts.
running 'a=100 b' "$(database heartbeat:mariadb)" "$with_primary" >cib.xml
forecast
expect_json forecast.json '.Services[0].Outages == 1'
expect_no_match out '^Restarts\|^Fails'

# A clone may need a majority.
running 'a b' "<clone id=\"all\">$(resource etcd heartbeat:anything)</clone>" >cib.xml
forecast
expect_match out '^At risk    etcd: '
expect_match out '^Note       etcd: .* --min-instances'
again --min-instances etcd=1
expect_no_match out 'etcd: .* --min-instances\|^Fails'
again --min-instances etcd=majority
expect_match out '^Fails      a: .*etcd'
expect_json forecast.json '.NotDone[0].Error == "TooFewInstances"'

# A constraint bars a promotion whatever the score is.
running 'a=20 b=10' "$(database linbit:drbd)" \
    "$with_primary"'<rsc_location id="l" rsc="db-clone" role="Promoted" node="b" score="-INFINITY"/>' >cib.xml
forecast
expect_json forecast.json '.NotDone[0] | [.Node, .Error, .Service] == ["a", "NothingToPromote", "db"]'

# Former primaries that need a person, and an agent that elects late.
backup 'a b' "$(database suse:SAPHana)" "$with_primary" >cib.xml
forecast
expect_json forecast.json 'any(.NotDone[]; .Error == "ServiceFailed" and .Service == "db")'
expect_match out '^Note       db: .*AUTOMATED_REGISTER=false'
expect_json c.json '[.roles[] | select(.promotable) | .monitor] == ["25000ms", "25000ms"]'
backup 'a b' "$(database suse:SAPHana AUTOMATED_REGISTER=true)" "$with_primary" >cib.xml
forecast
expect_no_match out '^Fails\|AUTOMATED_REGISTER'
running 'a=1000 b=-INFINITY c=-INFINITY' "$(database heartbeat:pgsql rep_mode=async 'node_list=a b c')" "$with_primary" >cib.xml
forecast
expect_match out '^Order      b, c, a$'
expect_match out '^Note       db: .*PGSQL.lock'

# A guest migrates live, unless it has to wait for a group that cannot. A time on record is no guess.
guest() { resource "$1" heartbeat:VirtualDomain "$(pairs meta_attributes "$1-m" allow-migrate=true)"; }
running 'a b c' "$(guest free)$(guest tied)<group id=\"disks\">$(resource fs heartbeat:Filesystem)$(resource nfs heartbeat:nfsserver)</group>" \
    '<rsc_order id="order" first="disks" then="tied"/><rsc_colocation id="c" rsc="tied" with-rsc="disks" score="INFINITY"/>
     <rsc_location id="l" rsc="disks" node="c" score="-INFINITY"/>' |
    sed '/operation_key="\(fs\|nfs\)_start_0"/s/exec-time="0"/exec-time="4000"/' >cib.xml
forecast
expect_json forecast.json '.Services | INDEX(.Name) | .fs.Unknown and .tied.Unknown and .free.Outages == 0'
expect_match out '1m30s.* disks'
expect_json c.json '.roles[] | select(.name == "disks") | .nodes == ["a", "b"] and .start == "8000ms" and .unknown == {stop: "40000ms"}'
expect_json c.json '.roles[] | select(.name == "tied") | .nodes == null and .migrate == null'
expect_json forecast.json '[.Services[] | select(.Group == "disks") | .Name] == ["fs", "nfs"]'

# Without interleave, a clone restarts everywhere when the one below it loses an instance.
clones() {
    backup 'a b c' "<clone id=\"lower\">$(resource locks pacemaker:controld)</clone>
        <clone id=\"upper\">$(pairs meta_attributes m "interleave=$1")$(resource files heartbeat:Filesystem)</clone>" \
        '<rsc_order id="order" first="lower" then="upper"/>' >cib.xml
    forecast
}
clones false
expect_match out '^Restarts   files: '
expect_json forecast.json '.Services[] | select(.Name == "files").Unknown'
clones true
expect_no_match out '^Restarts'
expect_match out '^Downtime   none$'
again --force-pause-no-drain
expect_match out '^Note       locks: .*dlm'

# So does a primary when what it is ordered after moves between other nodes.
backup 'a b c' "$(resource disk heartbeat:Filesystem)$(database example:sql)" "$with_primary"'
    <rsc_order id="order" first="disk" then="db-clone"/><rsc_location id="l" rsc="disk" node="a" score="500"/>
    <rsc_location id="not" rsc="db-clone" node="a" score="-INFINITY"/>' >cib.xml
forecast --nodes a
expect_json forecast.json '.Services[] | select(.Name == "db").Unknown'
expect_match out '^Restarts   db'

# A bundle is one clone on its hosts.
backup 'a b c' "<bundle id=\"box\"><podman image=\"i\" replicas=\"3\"/><network control-port=\"3121\"/>$(resource web heartbeat:apache)</bundle>" >cib.xml
forecast
expect_json c.json '[.roles[] | [.service, .node, .members]] | sort == [["box", "a", ["web"]], ["box", "b", ["web"]], ["box", "c", ["web"]]]'
expect_match out '^Downtime   none$'
expect_no_match out '^Fails'

# A backup has no tickets. What runs nowhere even so is named, and what is unmanaged bars its node.
backup 'a b' "$(resource ledger heartbeat:Dummy)$(resource old heartbeat:Dummy "$(pairs meta_attributes m target-role=Stopped)")" \
    '<rsc_ticket id="t" rsc="ledger" ticket="books"/>' >cib.xml
forecast --may-stop old
expect_json forecast.json '.Services[] | select(.Name == "ledger").Unknown'
expect_wording assumed 'assumed: .*books'
expect_wording assumed 'assumed: .* old '
running 'a b' "$(resource ledger heartbeat:Dummy "$(pairs meta_attributes m is-managed=true)")" |
    sed 's/name="is-managed" value="true"/name="is-managed" value="false"/' >cib.xml
forecast
expect_json forecast.json '.NotDone[0] | [.Node, .Error, .Service] == ["a", "RoleFixed", "ledger"]'
finish "forecasts know services"
