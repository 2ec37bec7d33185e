#!/bin/sh
# `caucus capture --cib`: a saved configuration becomes a scenario whose roles move as Pacemaker moves
# them, without a word that may be secret.
. tests/golden/rig.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
scenarios=$PWD/scenarios
without_pictures
cd "$tmp"
mask_wording '/circle.json/s/line [0-9]+/line N/' # depends on the answers of Pacemaker's scheduler

ends 0 capture --cib "$cluster" --corosync-conf "$corosync" --out shop.json
want "nothing is printed beside the file" [ ! -s out ]
record_wording "what is assumed" <err
want "five assumptions: $(cat err)" [ "$(cut -d : -f 3 err | xargs)" = 'status replicas updates resources fencing' ]
expect_match err 'assumed: fencing: .* 5s.* --fencing-time'
ends 2 simulate shop.json
want "a simulation must call its downtime a guess" grep -q 'note: the downtime is a guess' err
ends 2 simulate shop.json --fault failed_monitor:service=web,at=24h --out member
want "a member must stand for its group" [ "$(jq -c '.faults[0].services' member/scenario.json)" = '["shop"]' ]
jq '.roles[].parent = "both"' shop.json >both.json
ends 2 simulate both.json --fault failed_monitor:service=both,at=24h --out both
want "a clone must stand for each of its services" [ "$(jq '.faults[0].services | length' both/scenario.json)" -gt 1 ]
ends 0 scenario check shop.json
expect_wording out '^shop.json: '
want "Pacemaker's answers are in it, so there is no note" [ "$(wc -l <out)" = 1 ]
ends 0 scenario check "$scenarios/contoso-fc1.json"
expect_wording out -o ': note: .*' # about who moves roles

# Scores send "shop" to anna, then to bert; "licence" runs on cora alone; "pg" is promoted on one node.
jq -r '.cluster.name, (.nodes[] | "\(.name) \(.site) \(.votes)"),
    (.roles[] | "\(.name) \(.node) \(.promoted) \(.clone // false)")' shop.json >now
cat >want <<'END'
shop
anna east 1
bert east 1
cora west 2
shop anna false false
pg anna false true
pg@2 bert true true
pg@3 cora false true
licence cora false false
END
want "nodes and roles are the cluster's" diff -u want now

run captured shop.json
jq -r 'select(.Event == "role_started" and .Role == "shop") | .Node' captured/world.ndjson | uniq >now
printf 'bert\nanna\n' >want
want "the group goes to its second choice and returns" diff -u want now
want "no move of a usual run is guessed" eval '! grep -q placement_guessed captured/world.ndjson'

# A clone that is ordered after the group stops everywhere before the group does, and starts after it.
sed 's|</resources>|<clone id="apps"><primitive id="app" class="systemd" type="app"/></clone>&|
    s|</constraints>|<rsc_order id="o" first="shop" then="apps"/>&|' "$cluster" >ordered.xml
ends 0 capture --cib ordered.xml --out ordered.json
run ordered ordered.json --nodes anna --failback-mode NoFailback
jq -r 'select(.Role // "" | test("^(shop|app)")) | "\(.Event) \(.Role | sub("@.*"; "")) \(.Node)"' \
    ordered/world.ndjson | head -n 7 >now
cat >want <<'END'
role_stopped app anna
role_stopped app bert
role_stopped app cora
role_stopped shop anna
role_started shop bert
role_started app bert
role_started app cora
END
want "the order of a drain is Pacemaker's" diff -u want now
ends 0 forecast ordered.json --runs 10
expect_wording out '^Downtime  *app .*; shop ' # a clone that runs nowhere is down
expect_wording out '^Fails  *cora: .*licence'
ends 0 forecast ordered.json --runs 10 --format json
is '[.Services[] | select(.Name == "app" or .Group == "shop").Unknown]' '[true,true,true]'
jq '.placement.order += [{first: "app", then: "shop"}]' ordered.json >circle.json
expect_refusal 65 'placement.order: ' scenario check circle.json

# A promotion takes as long as the last one, and a resync that is under way comes to an end.
crm_simulate --simulate --quorum true --node-up anna --node-up bert --node-up cora --xml-file "$cluster" \
    --save-output ordered.xml >/dev/null
sed '/operation_key="pg_start_0"/s/exec-time="0"/exec-time="900"/
    0,/operation_key="pg_start_0"/s/"pg_start_0" operation="start"\(.*\)"900"/"pg_promote_0" operation="promote"\1"7000"/
    s|<nvpair id="bert-site"|<nvpair id="r" name="master-pg" value="5"/>&|
    s|<nvpair id="anna-site"|<nvpair id="m" name="master-pg" value="9"/><nvpair id="s" name="caucus-storage" value="degraded"/>&|' \
    ordered.xml | "$CAUCUS" capture --cib - --out timed.json 2>err
want "times of starts and promotions" jq -e '[.roles[] | select(.clone) | [.start, .promote]] | unique ==
    [["900ms", "7000ms"]]' timed.json
ends 0 forecast timed.json --runs 10
expect_wording out '^Based on .*resync 5m'
want "and bars nobody" grep -q '^Order .*anna' out
rm ordered.xml

# Nodes that had been out of service before say standby=off ever after; roles move all the same.
awk '{ sub("</instance_attributes></node>", "<nvpair id=\"off" NR "\" name=\"standby\" value=\"off\"/>&") } 1' \
    "$cluster" >after.xml
want "each node says so" [ "$(grep -c 'name="standby" value="off"' after.xml)" -eq 3 ]
ends 0 capture --cib after.xml --corosync-conf "$corosync"
jq .placement shop.json >want
jq .placement out >now
want "placements after a run" diff -u want now
rm after.xml

ends 0 capture --cib "$cluster" --questions 0 --site 'anna=north, cora=south'
want "standard output is the scenario, and --site wins" \
    [ "$(jq -r '.nodes[] | select(.name == "cora") | .site' out)" = south ]

# As people save them: in the archive of `pcs config backup`, in UTF-16, with a byte order mark.
mkdir saved
cp "$cluster" saved/cib.xml
cp "$corosync" saved/corosync.conf
tar -C saved -cjf saved/backup.tar.bz2 cib.xml corosync.conf
ends 0 capture --cib saved/backup.tar.bz2
want "a backup has both files" cmp out shop.json
bzip2 <"$cluster" >saved/pe-input-7.bz2
ends 0 capture --cib saved/pe-input-7.bz2 --corosync-conf "$corosync"
want "a scheduler input is a CIB" cmp out shop.json
sed '1s/?>/ encoding="UTF-16"&/' "$cluster" | iconv -t UTF-16 >saved/cib.xml
{ printf '\357\273\277' && sed '/^#/d; s/$/\r/' "$corosync"; } >saved/corosync.conf
ends 0 capture --cib saved/cib.xml --corosync-conf saved/corosync.conf
want "encodings change nothing" cmp out shop.json
rm -r saved

# Without the attribute, fencing levels tell sites: anna and bert hang on one socket, cora and dora on another.
sed 's/name="site"/name="room"/
    s|<resources>|<fencing-topology><fencing-level id="l1" index="1" target-pattern="^(anna\|bert)$" devices="pdu-a"/>\
        <fencing-level id="l2" index="1" target="cora" devices="ilo-c,pdu-b"/>\
        <fencing-level id="l3" index="1" target="dora" devices="pdu-b"/></fencing-topology>&|
    s|</nodes>|<node id="4" uname="dora"/>&|' "$cluster" >levels.xml
ends 0 capture --cib levels.xml --questions 0
want "sites by fencing levels" \
    [ "$(jq -r '[.nodes[].site] | join(" ")' out)" = "pdu-a pdu-a pdu-b pdu-b" ]
rm levels.xml

# The parameters of agents may be secrets: nothing that is made of the scenario has them, and no
# complaint about a broken file.
sed 's/<nodes>/<nodes/' "$cluster" >broken.xml
ends 65 capture --cib broken.xml
mv err broken.err
ends 0 forecast shop.json --runs 10
mv out forecast.txt
ends 0 forecast shop.json --runs 10 --format json
mv out forecast.json
ends 2 simulate shop.json --out shown
for made in forecast.json shown/scenario.json shown/report.html shown/timeline.svg; do
    want "$made must be there" [ -s "$made" ]
done
want "no parameter gets out" [ "$(grep -rl planted . | sort)" = ./broken.xml ]

# wrong CODE FACT ARGUMENT...
wrong() {
    wrong_code=$1 wrong_fact=$2
    shift 2
    expect_refusal "$wrong_code" "^caucus capture: $wrong_fact" capture "$@"
    want "$*: one line: $(cat err)" [ "$(wc -l <err)" = 1 ]
}
: >empty
echo '<cib><configuration><nodes/></configuration></cib>' >nobody.xml
echo '<pacemaker-result/>' >status.xml
cp "$scenarios/shop.json" notes.txt
wrong 64 '.*CLUSTER .*--cib.*`caucus capture --help`'
wrong 64 '.*CLUSTER .*--cib' somewhere --cib "$cluster"
wrong 64 '--corosync-conf.* --cib' somewhere --corosync-conf "$corosync"
wrong 64 '--site: .*NODE=SITE.*"cora"' --cib "$cluster" --site cora
wrong 64 '--site dora=south: ' --cib "$cluster" --site dora=south
wrong 65 'missing.xml: No such file or directory' --cib missing.xml
wrong 65 'empty: .*XML.* 1\b.*`cibadmin --query`.*`crm configure save xml`' --cib empty
printf '[web]\nanna ansible_host=192.0.2.1\n' >hosts.ini
wrong 65 'hosts.ini: .*`cibadmin --query`.* root@node1' --cib hosts.ini
cp "$cluster" saved.xml
wrong 65 './saved.xml: is a saved CIB.*--cib' ./saved.xml
cp "$corosync" swapped.conf
wrong 65 'swapped.conf: .*--corosync-conf' --cib swapped.conf
wrong 65 'nobody.xml: .*<configuration><nodes>' --cib nobody.xml
wrong 65 'status.xml: .*<cib>.*<configuration>.*`cibadmin --query`' --cib status.xml
wrong 65 'notes.txt: .*corosync.conf.* totem.* nodelist.* quorum' --cib "$cluster" --corosync-conf notes.txt
sed 's/cluster_name: shop/cluster_name: other/' "$corosync" >renamed.conf
ends 0 capture --cib "$cluster" --corosync-conf renamed.conf --questions 0
sed -E 's/(name|ring0_addr): .*/&-2/' "$corosync" >foreign.conf
wrong 65 "foreign.conf: .*another cluster's" --cib "$cluster" --corosync-conf foreign.conf
grep -v 'name="cluster-name"' "$cluster" >unnamed.xml
ends 0 capture --cib unnamed.xml --corosync-conf renamed.conf --questions 0
wrong 65 "foreign.conf: .*another cluster's" --cib unnamed.xml --corosync-conf foreign.conf
sed -E 's/^([[:space:]]*name: .*)/\1.example.org/' "$corosync" >domain.conf
ends 0 capture --cib unnamed.xml --corosync-conf domain.conf --questions 0
mkdir report
cp "$cluster" report/cib.xml
cp foreign.conf report/corosync.conf
tar -czf report.tar.gz report
ends 0 capture --cib report.tar.gz --questions 0

echo "nodelists without ids"
# write_pair ID ID ENTRY...: a CIB of anna and bert, and a corosync.conf whose last node has two votes.
write_pair() {
    echo "<cib><configuration><nodes><node id='$1' uname='anna'/><node id='$2' uname='bert'/></nodes></configuration></cib>" >pair.xml
    printf 'quorum {\nprovider: corosync_votequorum\n}\n' >pair.conf
    [ $# = 2 ] || printf 'nodelist {\nnode {\n%b\n}\nnode {\n%b\nquorum_votes: 2\n}\n}\n' "$3" "$4" >>pair.conf
}
has_votes() { # VOTES ID ID ENTRY...
    votes=$1
    shift
    write_pair "$@"
    ends 0 capture --cib pair.xml --corosync-conf pair.conf --questions 0
    is '.nodes | sort_by(.name) | map(.votes)' "$votes"
}
has_votes '[2,1]' 3221225986 1073742337 'ring0_addr: 192.0.2.1' 'ring0_addr: 192.0.2.2'
has_votes '[2,1]' 7 8 'ring0_addr: bert' 'ring0_addr: anna'
has_votes '[1,2]' anna 1b4e-28ba 'nodeid: 1\nname: anna' 'nodeid: 2\nname: bert'
has_votes '[1,1]' anna bert
write_pair anna bert 'ring0_addr: 192.0.2.1' 'ring0_addr: 192.0.2.2'
wrong 65 'pair.xml: .*nodelist.*`name: anna`' --cib pair.xml --corosync-conf pair.conf

echo "a nodelist with more nodes than the CIB"
write_pair 1 2
printf 'nodelist {\n%s\n}\n' "$(printf 'node {\nnodeid: %s\nname: %s\n}\n' 1 anna 2 bert 3 cora)" >>pair.conf
ends 0 capture --cib pair.xml --corosync-conf pair.conf --questions 0
is .cluster.quorum.expected_votes 3
ends 1 check pair.xml --corosync-conf pair.conf
want "the absent node must be named" grep -q 'assumed: cora: ' err
want "no node can be spared" grep -q 'has 2 votes and needs 2' out
sed -i 's/^provider.*/&\ndevice {\nmodel: net\nnet {\nalgorithm: lms\n}\n}/' pair.conf
ends 0 capture --cib pair.xml --corosync-conf pair.conf --questions 0
is '.cluster.quorum | [.expected_votes, .witness.votes]' '[5,2]'
finish "a saved configuration becomes a scenario"
