#!/bin/sh
# Nodes that a role needs one of are never out together, however many nodes may be out: capture asks
# Pacemaker which they are.
. tests/golden/rig.sh
without_pictures
cd "$tmp"

# Seven members, and a disk that only n2 and n5 can reach.
awk 'BEGIN {
    print "<cib><configuration><crm_config><cluster_property_set id=\"o\">"
    print "<nvpair id=\"o1\" name=\"cluster-name\" value=\"seven\"/>"
    print "<nvpair id=\"o2\" name=\"stonith-enabled\" value=\"false\"/></cluster_property_set></crm_config><nodes>"
    for (i = 1; i <= 7; i++) printf "<node id=\"%d\" uname=\"n%d\"/>", i, i
    print "</nodes><resources><primitive id=\"disk\" class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\"/>"
    print "</resources><constraints>"
    for (i = 1; i <= 7; i++) if (i != 2 && i != 5)
        printf "<rsc_location id=\"not-%d\" rsc=\"disk\" node=\"n%d\" score=\"-INFINITY\"/>", i, i
    print "</constraints></configuration></cib>"
}' >seven.xml

# A stand-in counts how often the scheduler is asked: most nodes have no role, so that nothing new can
# come of their return.
mkdir stand-ins
cat >stand-ins/crm_simulate <<END
#!/bin/sh
echo asked >>"$tmp/asked"
exec $(command -v crm_simulate) "\$@"
END
chmod +x stand-ins/crm_simulate
usual_path=$PATH
PATH=$tmp/stand-ins:$PATH
ends 0 capture --cib seven.xml --out seven.json
PATH=$usual_path
asked=$(wc -l <asked)
want "the scheduler must not be asked more than 20 times, was $asked times" [ "$asked" -le 20 ]
want "only n2 and n5 are kept apart" \
    [ "$(jq -c '[.nodes[] | select(.conflict_groups) | .name]' seven.json)" = '["n2","n5"]' ]

# together DIR: were both ever out?
together() {
    jq -r 'select(.Node == "n2" or .Node == "n5") | .Event' "$1/world.ndjson" |
        awk '$1 == "suspended" && ++out > 1 { both = 1 } $1 == "resumed" { out-- } END { exit !both }'
}
set -- --engine heap --max-parallel-nodes 2 --node-order n2,n5,n1
run apart seven.json "$@"
want "n2 and n5 must not be out together" eval '! together apart'
want "the disk is always where it can be" \
    [ "$(jq -r 'select(.Event == "role_started") | .Node' apart/world.ndjson | sort -u | tr '\n' ' ')" = "n2 n5 " ]
jq 'del(.nodes[].conflict_groups)' seven.json >free.json
run guarded free.json "$@"
want "without the groups the service guard keeps them apart" eval '! together guarded'
run free free.json "$@" --may-stop disk
want "without both they would be out together" together free
finish "nodes that a role needs are not out together"
