#!/bin/sh
# Where services contend for places or depend on each other, verdicts follow Pacemaker's scheduler.
. tests/golden/rig.sh
. tests/cli/capture/cib.sh
cd "$tmp"
fence=$(device fence fence_apc)

# asked EXPECTED [FLAG]...: the limits, and how many different pairs and triples have an answer
asked() {
    expected=$1
    shift
    ends 0 capture --cib cib.xml --fencing-time 5s --out c.json "$@"
    found=$(jq -r '.placement | [.limits, ((2, 3) as $size | [.moves[].out | select(length == $size) | sort] |
        unique | length)] | join(" ")' c.json)
    want "expected $expected, found $found" [ "$found" = "$expected" ]
}

cluster 7 "$fence$(machines 2)" ""
asked "none 0 0"
cluster 7 "$fence$(machines 12)" "" placement-strategy=balanced
asked "contention 21 0"
ends 1 verify ./c.json --nodes n1 --faults 1 --jobs 1 --fault-kinds crash --require 'down<=1m'
want "seven nodes have no room for the loss of two" grep -q FAIL out

want "eleven other machines fill five nodes" [ "$(jq .placement.blocked_nodes c.json)" = 5 ]

# Without failback, vm1 and vm2 take both spare nodes of vm3. No answer begins at that placement.
locations=$(for place in vm1:n1:10 vm1:n5:5 vm1:n7:1 vm2:n2:10 vm2:n6:5 vm2:n4:1 vm3:n3:10 vm3:n5:5 vm3:n6:5 \
    fence:n7:1 fence:n4:1; do
    echo "$place" | sed -E "s|(.*):(.*):(.*)|<rsc_location id='\\1-\\2' rsc='\\1' node='\\2' score='\\3'/>|"
done)
cluster 7 "$fence$(machines 3 2)" "$locations" placement-strategy=utilization symmetric-cluster=false
asked "contention 21 0"
ends 1 verify ./c.json --nodes n1,n2 --failback-mode NoFailback --faults 1 --jobs 1 --fault-kinds crash \
    --require 'down:vm3<=2m' --format json
expect_json_wording '.Requirements[0].Missing' placement # an answer from another one is no evidence
want "no command is sure to supply one: $(cat out)" [ "$(jq '.Requirements[0].Command' out)" = null ]

cluster 4 "$fence$(machines 2)" "$(apart 2)"
asked "contention 0 0" --questions 0
asked "contention 6 4" --questions 0 --nodes-out 3
ends 64 capture --cib cib.xml --nodes-out 17

cluster 3 "$fence$(machines 1)<clone id='dbs'>$(attributes meta_attributes meta promotable=true)
    <primitive id='db' class='ocf' provider='pacemaker' type='Stateful'/></clone>" \
    "<rsc_colocation id='with' rsc='vm1' with-rsc='dbs' with-rsc-role='Master' score='INFINITY'/>"
asked "dependencies 3 0"
jq '.updates[0].breaks = ["vm1"] | (.roles[] | select(.promotable)).catch_up = "0s"' c.json >broken.json
without_pictures
run broken ./broken.json
want "the start fails on both nodes whose copies are current" [ "$(grep -c '"start_failed"' broken/world.ndjson)" = 2 ]
want "the promotion returns to the node that was not updated" [ "$(jq -s '[.[] | select(.Service == "vm1")] |
    last.State == "Up" and last.Node == first.Node' broken/services.ndjson)" = true ]
finish "placement is asked"
