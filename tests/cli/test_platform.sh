#!/bin/sh
# A scenario with its own SimGrid platform: durations, state files, the saved copy, and bad platforms.
. tests/lib/checks.sh
[ "$CAUCUS_WITH_SIMGRID" = 1 ] || { echo "this build has no SimGrid" && exit 77; }
plain_download=$CAUCUS_BUILD/tests/plain_download
export COLUMNS=2000
cd "$tmp"
mkdir in in/grid

cat >in/grid/good.xml <<'END'
<?xml version="1.0"?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="lab" routing="Floyd">
    <!-- <host id="old" state_file="gone.txt"/> -->
    <host id="mirror" speed="1Gf"/>
    <host id="a" speed="2Gf"/>
    <host id="b" speed="1Gf"/>
    <host id="c 1" speed="250Mf"/>
    <link id="near" bandwidth="10MBps" latency="1ms"/>
    <link id="far" bandwidth="4MBps" latency="40ms"/>
    <link id="side" bandwidth="2MBps" latency="5ms"/>
    <route src="mirror" dst="a"><link_ctn id="near"/></route>
    <route src="a" dst="b"><link_ctn id="far"/></route>
    <route src="mirror" dst="c 1"><link_ctn id="side"/></route>
  </zone>
</platform>
END
cat >base.json <<'END'
{"caucus": 1, "cluster": {"name": "lab"}, "platform": {"file": "grid/p.xml", "repository": "mirror"},
 "nodes": [{"name": "a"}, {"name": "b"}, {"name": "c_1"}], "updates": [{"id": "u", "size": "80MB", "install": "20s"}]}
END

# prepare SED JQ: writes the platform and the scenario in/s.json, each with a change.
prepare() {
    sed "$1" in/grid/good.xml >in/grid/p.xml
    jq "$2" base.json >in/s.json
}
simulate() {
    simulate_out=$1
    shift
    ends 0 simulate "$@" --out "$simulate_out" --force --no-charts
}
# seconds DIR NODE STATE: how long the node first was in that state, according to the report.
seconds() {
    jq --arg node "$2" --arg state "$3" '
        def time: .Timestamp | (.[:19] + "Z" | fromdate) + (.[20:23] | tonumber) / 1000;
        .ClusterResult.NodeResults[] | select(.Node == $node) | .TimingBreakdownUTC |
        (map(.State) | index($state)) as $i | (.[$i + 1] | time) - (.[$i] | time)' "$1/report.json"
}
# near WHAT ACTUAL EXPECTED TOLERANCE
near() {
    want "$1 must be $3, is $2" awk "BEGIN { exit !($2 - $3 <= $4 && $3 - $2 <= $4) }"
}
# downloads_match FLAG...: compares run/ with the plain program. Messages and rounding add up to 3 ms.
downloads_match() {
    "$plain_download" --log=root.thres:critical "$@" in/grid/p.xml 80000000 mirror a b "c 1" | sed 's/^c /c_/' >plain
    need 3 downloads "$(wc -l <plain)"
    while read -r node expected; do
        near "the download to $node ($*)" "$(seconds run "$node" Staging)" "$expected" 0.003
    done <plain
}

echo "downloads take as long as in a plain SimGrid program"
prepare '' .
simulate run in/s.json
downloads_match
default=$(seconds run b Staging)
for model in CM02 SMPI; do
    prepare '' ".platform.network_model = \"$model\""
    simulate run in/s.json
    downloads_match --cfg=network/model:$model
    want "$model must differ from the default" [ "$(seconds run b Staging)" != "$default" ]
done
config='s|<zone id|<config><prop id="network/model" value="CM02"/><prop id="tracing" value="yes"/></config>&|'
prepare "$config" .
simulate run in/s.json
expect_wording err tracing
# Here and below, SimGrid's acknowledgments take 5 % of a link.
near "with the file's own model, the download" "$(seconds run c_1 Staging)" 42.005 0.003
prepare "$config" '.platform.network_model = "LV08"'
simulate run in/s.json
near "with the scenario's model over the file's, the download" "$(seconds run b Staging)" "$default" 0

echo "host speeds and migrations"
near "the installation at 2 Gf" "$(seconds run a Installing)" 10 0.1
near "the installation at 250 Mf" "$(seconds run c_1 Installing)" 80 0.1
prepare '' '.platform += {reference_gflops: 0.25, network_model: "CM02"} |
    .roles = [{name: "vm", node: "a", size: "400MB", nodes: ["a", "b"]}]'
simulate run in/s.json
near "the installation at the reference speed" "$(seconds run c_1 Installing)" 20 0.1
expect_wording "$tmp/err" 'reference_gflops' # the other hosts are faster than that
near "the migration at 4 MB/s" "$(seconds run a Suspending)" 105 0.5

echo "a download that is cut starts over after the heal"
prepare '' '.platform.network_model = "CM02" | .faults = [{kind: "isolate", nodes: ["c_1"], at: "15s", lasts: "1s"}]'
simulate run in/s.json
near "the download" "$(seconds run c_1 Staging)" 53 0.3

echo "state files are crashes and repairs, in both engines"
printf '# a <comment>\r\n1 0\r\n3 1\r\n' >in/grid/b.txt
prepare 's|<host id="b"|& state_file="b.txt"|; s|<link id="far"|& bandwidth_file="none.txt"|' .
for engine in heap simgrid; do
    simulate run in/s.json --engine $engine
    expect_wording err bandwidth_file
    [ $engine = simgrid ] || expect_wording err heap
    [ $engine = simgrid ] || want "the heap engine writes no platform" [ ! -e run/platform.xml ]
    jq -r 'select(.Event == "crash" or .Event == "repaired") | "\(.Event) \(.Node) \(.Timestamp[14:23])"' \
        run/world.ndjson | xargs >events
    want "$engine: $(cat events)" grep -qx 'crash b 00:01.000 repaired b 00:03.000' events
done

echo "the run directory needs no input file, and its platform is an input"
mv in moved
sh run/cmd.sh --out again --no-charts >out 2>err || fail "cmd.sh: $(cat err)"
want "cmd.sh must repeat the run" diff -r run again
jq '.platform.file = "run/platform.xml"' base.json >reuse.json
simulate again reuse.json
want "the saved platform must give the same run" cmp run/world.ndjson again/world.ndjson
want "and stay the same" cmp run/platform.xml again/platform.xml
want "SimGrid must accept it" "$plain_download" run/platform.xml 1 mirror a >out
mv moved in

echo "so is a generated platform, whatever the nodes are called"
jq 'del(.platform) | .sites = [{name: "x", latency: "0s", bandwidth: "1MB/s"}] |
    .nodes = [{name: "world", speed: 0.5}, {name: "r0"}, {name: "s0"}]' base.json >generated.json
simulate run generated.json
jq '.platform = {file: "run/platform.xml"}' generated.json >reuse.json
simulate again reuse.json
near "the download" "$(seconds again r0 Staging)" "$(seconds run r0 Staging)" 0.002
near "the installation" "$(seconds again world Installing)" "$(seconds run world Installing)" 0.002
jq '.nodes[1].name = "repository"' generated.json >named.json
simulate run named.json

echo "studies"
prepare '' .
ends 0 verify in/s.json
expect_wording out platform
ends 0 forecast in/s.json --runs 10 --format json
is .Engine '"simgrid"'
expect_wording err heap
echo '{"campaign": 1, "scenario": "s.json", "runs": 2}' >in/plan.json
ends 0 campaign in/plan.json --out study --shard 1/1
prepare 's/4MBps/5MBps/' .
ends 65 campaign in/plan.json --out study --shard 1/1
expect_wording err platform
ends 0 campaign repeat study 0 1 --out repeated --no-charts
near "in a campaign, the download" "$(seconds repeated b Staging)" "$default" 0

echo "without SimGrid"
mkdir bin
cp "$CAUCUS" "$CAUCUS-sim" bin/
bin/caucus simulate in/s.json >out 2>err || fail "the heap engine must take over: $(cat err)"
expect_wording err 'note: '

echo "bad platforms"
echo "the fault search cannot confirm a downtime that a slow host prolongs"
prepare 's/2Gf/10Mf/' '.roles = [{name: "web", node: "a", movable: false}] | .policy.may_stop = ["web"]'
ends 1 verify in/s.json --faults 1 --fault-kinds stop --require 'down:web<=20m' --format json
is '.Requirements[0].Verdict' '"INCONCLUSIVE"'
eval "ends 1 $(jq -r '.Requirements[0].Command | ltrimstr("caucus ")' out) --runs 10 --format json"
is '.Requirements[0].Verdict' '"FAIL"'

# What follows these places is SimGrid's own text, which depends on its version.
mask_wording 's/(xml: SimGrid[^:]*: (line [0-9]+: )?).*/\1.../; s/("b": )[A-Z].*/\1.../'

# platform_is_refused SED JQ FACT
platform_is_refused() {
    prepare "$1" "$2"
    expect_refusal 65 "$3" simulate in/s.json --out refused
    want "there must be one line: $(cat err)" [ "$(wc -l <err)" = 1 ]
    want "nothing may be left behind" [ ! -e refused ]
}
platform_is_refused 's/"4MBps"/"4 apples"/' . 'grid/p.xml: .*line 11: '
platform_is_refused 's/<link id="far"/<lnk id="far"/' . 'SimGrid.*line 11: '
platform_is_refused /DOCTYPE/d . 'line 2: .*<!DOCTYPE platform SYSTEM'
platform_is_refused 's/"4.1"/"3"/' . 'line 3: .*simgrid_update_xml'
platform_is_refused 's/"4.1"/"3"/; s|https://simgrid.org|http://simgrid.gforge.inria.fr|' . 'line [23]: .*simgrid_update_xml'
cluster='<cluster id="c" prefix="n" suffix="" radical="1-2" speed="1Gf" bw="1Gbps" lat="1us"/>'
platform_is_refused "s|<host id=\"b\"|$cluster&|" . 'line 8: .*<zone> of their own'
platform_is_refused 's/id="b"/id="a"/' . SimGrid
platform_is_refused '' '.platform.network_model = "Constant"' Constant
platform_is_refused '' '.nodes[1].name = "z"' '"z".* 4 .*"a", "b"'
platform_is_refused '' 'del(.platform.repository)' '"repository".*platform.repository'
platform_is_refused '/dst="b"/d' . '"mirror".*"b"'
platform_is_refused 's/4MBps/0Bps/' . '"mirror".*"b"'
platform_is_refused 's/4MBps/0Bps/' '.platform.network_model = "CM02"' '"mirror".*"b"'
platform_is_refused 's|</zone>|&<trace id="t" periodicity="-1">9 0</trace><trace_connect trace="t" element="B"/>|' . \
    '"B".*<trace_connect>'
platform_is_refused 's/Floyd/Full/; s/src="a"/src="mirror"/' '.roles = [{name: "vm", node: "a", size: 1}]' '"a".*"b"'
platform_is_refused 's|<host id="b"|& state_file="no.txt"|' . 'line 8: in/grid/no.txt: '
platform_is_refused 's|<zone id|<config><prop id="network/model" value="ns-3"/></config>&|' . ns-3
platform_is_refused '/<\/platform/d' . p.xml
platform_is_refused '' '.platform.file = "grid"' grid
platform_is_refused '/dst="b"/d' . '"mirror".*"b"'
for command in "scenario check" forecast verify; do
    # shellcheck disable=SC2086
    expect_refusal 65 '"mirror".*"b"' $command in/s.json
done
ends 65 campaign in/plan.json --out refused
want "a campaign must not begin" [ ! -e refused ]
expect_refusal 65 platform.file simulate in/grid/good.xml

finish "$checks checks"
