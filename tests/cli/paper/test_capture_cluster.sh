#!/bin/sh
# What capture, scan and run make of a cluster with unusual names, or with a node in maintenance.
. tests/cli/paper.sh
cd "$tmp"
plugin="--cau-plugin-name exec --cau-plugin-arguments Command=$paper/bin/update"

cluster 4 "$(primitive größe)$(primitive groesse)"
sed -i 's/value="paper"/value="Büro Nord"/' "$paper/cib" # Pacemaker's tools take only ASCII as arguments
id=0
for site in 'DC West' DC_West 'Köln 1' 東京; do
    id=$((id + 1))
    sed -i "s|<node id=\"$id\" uname=\"n$id\"|&>$(pairs instance_attributes "n$id" "site=$site")</node|; s|</node/>|</node>|" "$paper/cib"
done
converge

ends 0 capture --cib "$paper/cib" --out odd.json
want "the cluster's name is mapped" [ "$(jq -r .cluster.name odd.json)" = Buero_Nord ]
want "sites stay apart" jq -e '[.nodes[].site] | (unique | length) == 4 and .[1:] == ["DC_West", "Koeln_1", "~6771~4EAC"]' odd.json
want "no resource is missing" jq -e '[.roles[].service] | index("größe") and index("groesse")' odd.json
for name in 'cluster "Büro Nord"' 'site "DC West"' 'resource "größe"'; do
    expect_wording err "$name"
done
ends 0 forecast odd.json --runs 10
want "the forecast has the resource's own name: $(cat out)" grep -q '^Downtime .*größe' out
ends 0 capture --cib "$paper/cib" --site 'n1=Halle 2 n2=a, n3=b c'
want "--site takes spaces" [ "$(jq -r '[.nodes[].site][:3] | join(" ")' out)" = "Halle_2 a b_c" ]

# shellcheck disable=SC2086 # a list of options
ends 0 scan root@n1 $plugin
start --cluster-name 'Büro Nord' --site-aware-updating-order '東京,Köln 1,DC West'
exits 0
updated "n4 n3 n1 n2"

cluster 3 "$(primitive app)"
crm_attribute --node n3 --name maintenance --update true
converge
# shellcheck disable=SC2086
"$CAUCUS" run root@n1 --what-if $plugin >out 2>&1 || :
want "the other nodes are in the forecast's order: $(cat out)" grep -q '^Order.*n[12]' out
want "the node in maintenance is not" [ "$(grep -c '^Order.*n3' out)" = 0 ]
want "the forecast gives the reason" grep -q '^Fails.*n3.*maintenance' out

echo "a live cluster shows what is measured, and a QDevice that does not vote"
cluster 3 "$(clone db Stateful promotable=true)$(clone cache redis promotable=true)"
for node in n1 n2 n3; do
    mkdir -p "$paper/$node/etc/caucus/replica-probes"
    printf '#!/bin/sh\n' >"$paper/$node/etc/caucus/replica-probes/db"
    chmod 755 "$paper/$node/etc/caucus/replica-probes/db"
    score db $node 1
    score cache $node 1
done
mkdir "$paper/wrapped"
mv "$paper/bin/corosync-quorumtool" "$paper/wrapped/"
cat >"$paper/bin/corosync-quorumtool" <<END
#!/bin/sh
"$paper/wrapped/corosync-quorumtool" | sed '/xpected/s/3/5/; /^Quorum/s/2/3/; /^Flags/s/\$/ Qdevice/; s/ 1 n/ 1 A,NV,NMW n/'
END
chmod 755 "$paper/bin/corosync-quorumtool"
ends 0 capture root@n1 --plugin exec --out live.json
want "only db is measured" jq -e '[.roles[] | select(.promotable) | [.service, .probed, .unmeasured]] | unique ==
    [["cache", null, true], ["db", true, null]]' live.json
want "the QDevice is missing" jq -e '.cluster.quorum == {expected_votes: 5} and .nodes[0].impaired == "qdevice"' live.json
# shellcheck disable=SC2086
ends 0 forecast root@n1 --runs 10 $plugin --may-lose-writes cache
want "no node can leave: $(cat out)" grep -q '^Fails .*quorum' out
expect_wording out 'n1, n2, n3: .*QDevice'

finish "unusual clusters are captured and updated"
