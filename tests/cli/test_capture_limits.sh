#!/bin/sh
# Files beyond a limit, or cut short, are refused with little memory and time, and the message names the limit.
. tests/lib/checks.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
cd "$tmp"
mask_wording '/wide.json/s/[0-9]+ MiB/N MiB/' # depends on the sizes of structures
mask_wording 's/(pe-input-2.bz2: [^:]*: ).*/\1.../' # libarchive's message
limited=false
# shellcheck disable=SC3045 # dash and bash have both. A build with sanitizers cannot start under the first.
if (ulimit -v 2000000 && "$CAUCUS" capture --help) >/dev/null 2>&1; then
    ulimit -v 2000000
    ulimit -t 60
    limited=true
fi

# repeated COUNT TEXT
repeated() {
    yes "$2" | head -n "$1" | tr -d '\n'
}

{ printf '<cib>' && repeated 200000 '<rule>' && repeated 200000 '</rule>' && printf '</cib>'; } >deep.xml
expect_refusal 65 'deep.xml: line 1: .* 256 ' capture --cib deep.xml
{ printf '<cib>' && repeated 256 '<rule>' && repeated 256 '</rule>' && printf '</cib>'; } >deep.xml
expect_refusal 65 'deep.xml: .*CIB' capture --cib deep.xml

awk 'BEGIN { printf "<!DOCTYPE cib [<!ENTITY e0 \"text\">"
    for (i = 1; i < 30; i++) printf "<!ENTITY e%d \"&e%d;&e%d;\">", i, i - 1, i - 1
    print "]><cib id=\"&e29;\"/>" }' >entities.xml
expect_refusal 65 'entities.xml: line 1: .*DOCTYPE' capture --cib entities.xml

{ printf '<cib>' && repeated 5000000 '<a/>' && printf '</cib>'; } >wide.xml
expect_refusal 65 'wide.xml: .* 5000000 ' capture --cib wide.xml
{ echo '<cib' && seq -f 'a%g=">"' 10001 && echo '/>'; } >wide.xml
expect_refusal 65 'wide.xml: .* 10000 ' capture --cib wide.xml
{ echo '<cib><configuration><nodes>' && repeated 65536 '<node/>' && echo '</nodes></configuration></cib>'; } >wide.xml
expect_refusal 65 'wide.xml: .* 65535 ' capture --cib wide.xml

{ echo '<cib><configuration><nodes><node id="1" uname="n1"/></nodes>' && repeated 1100000 "<x id=\"$(repeated 60 x)\"/>" &&
    echo '</configuration></cib>'; } >large.xml
expect_refusal 65 'large.xml: .* 64 MiB' capture --cib large.xml
rm wide.xml large.xml

head -c 1048576 /dev/zero | tr '\0' ' ' | bzip2 >mebibyte.bz2
for _ in $(seq 3000); do echo mebibyte.bz2; done | xargs cat >pe-input-1.bz2
expect_refusal 65 'pe-input-1.bz2: .* 64 MiB' capture --cib pe-input-1.bz2
head -c 20 mebibyte.bz2 >pe-input-2.bz2
expect_refusal 65 'pe-input-2.bz2: ' capture --cib pe-input-2.bz2

awk '/nodeid/ && ++seen == 2 { exit } 1' "$corosync" >cut.conf
expect_refusal 65 'cut.conf: .*nodelist.node.1' capture --cib "$cluster" --corosync-conf cut.conf
sed 's/nodeid: 3/nodeid: 4/' "$corosync" >other.conf
ends 0 capture --cib "$cluster" --corosync-conf other.conf --questions 0
expect_wording err 'cora.*vote'
{ cat "$corosync" && echo '}'; } >closed.conf
expect_refusal 65 'closed.conf: line [0-9]*: .*"}"' capture --cib "$cluster" --corosync-conf closed.conf
{ cat "$corosync" && yes 'deeper {' | head -n 9; } >deep.conf
expect_refusal 65 'deep.conf: line [0-9]*: .* 8 ' capture --cib "$cluster" --corosync-conf deep.conf

expect_refusal 65 '/dev/zero: .* 256 MiB' capture --cib /dev/zero
expect_refusal 65 '/dev/zero: .* 256 MiB' scenario check /dev/zero
if $limited; then
    wording_part limited
    { printf '{"caucus": 1, "note": [' && repeated 30000000 '0,' && printf '0]}'; } >wide.json
    expect_refusal 65 'wide.json: .*30000004 .* 1953 MiB' scenario check wide.json

    # Counts that are each within their limit, but whose product is too large.
    scenario() { jq -cn "{caucus: 1, cluster: {name: \"c\"}, nodes: 3, updates: [{id: \"u\"}]} + {$1}"; }
    scenario 'nodes: 16000, updates: [{count: 20000, id: "u%"}]' >world.json
    echo '{"campaign": 1, "scenario": "world.json", "runs": 1}' >plan.json
    for command in 'scenario check world.json' 'simulate world.json' 'forecast world.json' 'campaign check plan.json'; do
        # shellcheck disable=SC2086 # a list of words
        expect_refusal 65 '16000 nodes .*20000 updates .*2000000' $command
    done
    scenario 'roles: [{count: 20000, name: "r%", node: "node1"}], placement: {places: [range(50000) | {}]}' >places.json
    expect_refusal 65 'placement.places: .*50000 .*20000 ' scenario check places.json
    scenario 'updates: [{count: 100000, id: "u%", description: ("x" * 50000)}]' >copies.json
    expect_refusal 65 'count: .*100000 ' scenario check copies.json
    scenario '' >small.json
    jq -n '{campaign: 1, scenario: "small.json", runs: 1, design: {kind: "latin_hypercube", points: 1000000},
        factors: [range(600) | {name: "f\(.)", path: "updates[0].failure", range: {from: 0, to: 1}}]}' >points.json
    expect_refusal 65 '1000000 .* 600 ' campaign check points.json
    wording_part
fi
{ printf '{"caucus": 1, "nodes": [' && repeated 1100000 '{},' && printf '{}]}'; } >long.json
expect_refusal 65 'long.json: .* 1048576 ' scenario check long.json
repeated 100 '[' >deep.json
expect_refusal 65 'deep.json: .*64 ' scenario check deep.json
finish "inputs beyond a limit are refused"
