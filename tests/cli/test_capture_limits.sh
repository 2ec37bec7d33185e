#!/bin/sh
# Files beyond a limit, or cut short, are refused with little memory and time, and the message names the limit.
. tests/golden/rig.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
cd "$tmp"
limited=false
# shellcheck disable=SC3045 # dash and bash have both. A build with sanitizers cannot start under the first.
if (ulimit -v 2000000 && "$CAUCUS" capture --help) >/dev/null 2>&1; then
    ulimit -v 2000000
    ulimit -t 60
    limited=true
fi

# refused PATTERN WORDS...
refused() {
    refused_pattern=$1
    shift
    ends 65 "$@"
    want "$*: the message must have '$refused_pattern': $(head -c 300 err)" grep -q -e "$refused_pattern" err
}

# repeated COUNT TEXT
repeated() {
    yes "$2" | head -n "$1" | tr -d '\n'
}

{ printf '<cib>' && repeated 200000 '<rule>' && repeated 200000 '</rule>' && printf '</cib>'; } >deep.xml
refused 'deep.xml: line 1: .* limit of 256 levels' capture --cib deep.xml
{ printf '<cib>' && repeated 256 '<rule>' && repeated 256 '</rule>' && printf '</cib>'; } >deep.xml
refused 'is not a CIB' capture --cib deep.xml

awk 'BEGIN { printf "<!DOCTYPE cib [<!ENTITY e0 \"text\">"
    for (i = 1; i < 30; i++) printf "<!ENTITY e%d \"&e%d;&e%d;\">", i, i - 1, i - 1
    print "]><cib id=\"&e29;\"/>" }' >entities.xml
refused 'entities.xml: line 1: its DOCTYPE declares an entity' capture --cib entities.xml

{ printf '<cib>' && repeated 5000000 '<a/>' && printf '</cib>'; } >wide.xml
refused 'wide.xml: .* limit of 5000000 elements and attributes' capture --cib wide.xml
{ echo '<cib' && seq -f 'a%g=">"' 10001 && echo '/>'; } >wide.xml
refused 'wide.xml: .* limit of 10000 attributes' capture --cib wide.xml
{ echo '<cib><configuration><nodes>' && repeated 65536 '<node/>' && echo '</nodes></configuration></cib>'; } >wide.xml
refused 'wide.xml: .* limit of 65535 nodes' capture --cib wide.xml

{ echo '<cib><configuration><nodes><node id="1" uname="n1"/></nodes>' && repeated 1100000 "<x id=\"$(repeated 60 x)\"/>" &&
    echo '</configuration></cib>'; } >large.xml
refused 'large.xml: .* limit of 64 MiB' capture --cib large.xml
rm wide.xml large.xml

head -c 1048576 /dev/zero | tr '\0' ' ' | bzip2 >mebibyte.bz2
for _ in $(seq 3000); do echo mebibyte.bz2; done | xargs cat >pe-input-1.bz2
refused 'pe-input-1.bz2: .* limit of 64 MiB' capture --cib pe-input-1.bz2
head -c 20 mebibyte.bz2 >pe-input-2.bz2
refused 'pe-input-2.bz2: cannot read' capture --cib pe-input-2.bz2

awk '/nodeid/ && ++seen == 2 { exit } 1' "$corosync" >cut.conf
refused 'cut.conf: is truncated: .* section nodelist.node.1 lacks' capture --cib "$cluster" --corosync-conf cut.conf
sed 's/nodeid: 3/nodeid: 4/' "$corosync" >other.conf
ends 0 capture --cib "$cluster" --corosync-conf other.conf --questions 0
want "a member that the nodelist lacks is named" grep -q 'node cora has no vote' err
{ cat "$corosync" && echo '}'; } >closed.conf
refused 'closed.conf: line [0-9]*: "}" closes no section' capture --cib "$cluster" --corosync-conf closed.conf
{ cat "$corosync" && yes 'deeper {' | head -n 9; } >deep.conf
refused 'deep.conf: line [0-9]*: .* limit of 8 levels' capture --cib "$cluster" --corosync-conf deep.conf

refused '/dev/zero: .* limit of 256 MiB' capture --cib /dev/zero
refused '/dev/zero: .* limit of 256 MiB' scenario check /dev/zero
if $limited; then
    { printf '{"caucus": 1, "note": [' && repeated 30000000 '0,' && printf '0]}'; } >wide.json
    refused 'wide.json: its 30000004 values need .* limit of 1953 MiB' scenario check wide.json

    # Counts that are each within their limit, but whose product is too large.
    scenario() { jq -cn "{caucus: 1, cluster: {name: \"c\"}, nodes: 3, updates: [{id: \"u\"}]} + {$1}"; }
    scenario 'nodes: 16000, updates: [{count: 20000, id: "u%"}]' >world.json
    echo '{"campaign": 1, "scenario": "world.json", "runs": 1}' >plan.json
    for command in 'scenario check world.json' 'simulate world.json' 'forecast world.json' 'campaign check plan.json'; do
        # shellcheck disable=SC2086 # a list of words
        refused 'more memory than is available (nodes: 16000, updates: 20000' $command
    done
    scenario 'roles: [{count: 20000, name: "r%", node: "node1"}], placement: {places: [range(50000) | {}]}' >places.json
    refused 'placement.places: 50000 places of 20000 roles need more memory' scenario check places.json
    scenario 'updates: [{count: 100000, id: "u%", description: ("x" * 50000)}]' >copies.json
    refused 'count: 100000 copies need more memory' scenario check copies.json
    scenario '' >small.json
    jq -n '{campaign: 1, scenario: "small.json", runs: 1, design: {kind: "latin_hypercube", points: 1000000},
        factors: [range(600) | {name: "f\(.)", path: "updates[0].failure", range: {from: 0, to: 1}}]}' >points.json
    refused '1000000 points of 600 factors need more memory' campaign check points.json
fi
{ printf '{"caucus": 1, "nodes": [' && repeated 1100000 '{},' && printf '{}]}'; } >long.json
refused 'long.json: a list or object has more than the limit of 1048576 members' scenario check long.json
repeated 100 '[' >deep.json
refused 'deep.json: .*64 levels' scenario check deep.json
finish "inputs beyond a limit are refused"
