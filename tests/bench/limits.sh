#!/bin/bash
# limits.sh CAUCUS [PATTERN] - gives Caucus an input beyond each limit of core/manual/LIMITS.md, under
# `ulimit -v 2000000`, and prints the CPU time of the refusal, children included. PATTERN selects cases by name.
#
# Exit code 1 if an input is accepted, the message does not name the limit, or a refusal takes more than 5 seconds.
# shellcheck disable=SC2016,SC2046 # jq has variables of its own; lists of flags are split on purpose
[ $# -ge 1 ] || { echo "usage: tests/bench/limits.sh CAUCUS [PATTERN]" >&2; exit 64; }
"$(dirname "$0")/build.sh" "$1"
CAUCUS=$(realpath "$1") pattern=${2:-.}
cd "$(dirname "$0")/../.." || exit
. tests/golden/rig.sh
. tests/cli/alone.sh
cib=$PWD/tests/cli/capture/cluster.xml
cd "$tmp" || exit
umask 022
TIMEFORMAT='%U %S'

limited() { (ulimit -v 2000000 -t 30 && "$@") >out 2>&1 </dev/null; }

# refused NAME MESSAGE COMMAND...: COMMAND, which may be a function, must fail with MESSAGE. A function `input`, if
# there is one, first writes the file `in`.
refused() {
    local name=$1 message=$2 code=0 seconds
    shift 2
    if [[ $name =~ $pattern ]]; then
        ! declare -F input >/dev/null || input >in
        { time limited "$@" || code=$?; } 2>cpu
        seconds=$(awk 'END { printf "%.2f", $1 + $2 }' cpu)
        printf '%-40s exit %3d %6s s\n' "$name" $code "$seconds"
        want "$name: must be refused" [ $code != 0 ]
        want "$name: the message must have '$message': $(tail -n 12 out | cut -c1-300)" grep -q -e "$message" out
        want "$name: takes more than 5 s" [ "${seconds/./}" -le 500 ]
        rm -rf in result
    fi
    unset -f input
}
caucus() { "$CAUCUS" "$@"; }
repeated() { perl -e 'print $ARGV[1] x $ARGV[0]' -- "$@"; }  # COUNT TEXT
bytes() { repeated "$(numfmt --from=iec "$1")" "${2:-x}"; } # COUNT [CHARACTER]
scenario() { jq -cn "{caucus: 1, cluster: {name: \"c\"}, nodes: 3, updates: [{id: \"u\"}]} + {${1-}}"; }
plan() { jq -cn "{campaign: 1, scenario: \"three.json\", runs: 1} + {${1-}}"; }
scenario >three.json
plan >plan.json

# ---- clusters ----

input() { scenario 'nodes: 65536'; }
refused 'nodes, as a number' 65535 caucus simulate in
input() { scenario 'nodes: [range(65536) | {name: "n\(.)"}]'; }
refused 'nodes, as a list' 65535 caucus simulate in
input() { echo '<cib><configuration><nodes>' && seq 65536 | sed 's|.*|<node id="&" uname="n&"/>|' && echo '</nodes></configuration></cib>'; }
refused 'nodes of a CIB' 65535 caucus capture --cib in
input() { cat "$cib" && repeated 1000000 "<!-- $(bytes 60) -->"; }
refused 'size of a CIB' '64 MiB' caucus capture --cib in
input() { bytes 1M ' ' | bzip2 >part && yes part | head -n 3000 | xargs cat; }
refused 'size of a compressed CIB' '64 MiB' eval 'ln -sf in in.bz2 && caucus capture --cib in.bz2'
input() { echo '<cib>' && repeated 4000000 '<a/>' && repeated 200000 '<a>'; }
refused 'nesting of XML' '256 levels' caucus capture --cib in
input() { echo '<cib>' && repeated 5000000 '<a/>' && echo '</cib>'; }
refused 'elements of XML' 5000000 caucus capture --cib in
input() { echo '<cib>' && repeated 50000 "<a $(seq -s ' ' -f 'a%g=""' 100)/>" && echo '</cib>'; }
refused 'attributes of XML' 5000000 caucus capture --cib in
input() { echo '<cib' && seq -f 'a%.0f=""' 5000001 && echo '/>'; }
refused 'attributes of one element' '10000 attributes' caucus capture --cib in
input() { echo '<!DOCTYPE cib [<!ENTITY e "text">]><cib id="&e;"/>'; }
refused 'entities of XML' 'declares an entity' caucus capture --cib in
input() { cat "${cib%/*}/corosync.conf" && yes 'deeper {' | head -n 1000000; }
refused 'nesting of corosync.conf' '8 levels' caucus capture --cib "$cib" --corosync-conf in
input() { sed "s/\"cora\"/\"$(bytes 256)\"/g" "$cib"; }
refused 'name of a node' 255 caucus capture --cib in
refused 'capture --questions' 100000 caucus capture --cib "$cib" --questions 100001
refused 'capture --site' 256 caucus capture --cib "$cib" $(seq -f '--site n%g=a' 257)
input() { bytes 300M ' '; }
refused 'size of a cluster file' '1 MiB' caucus status ./in

# ---- updates and plug-ins ----

plugins=$CAUCUS_NODE_ROOT/usr/local/lib/caucus/plugins
mkdir -p "$plugins"
for name in one two; do
    cat >"$plugins/$name" <<END
#!/bin/sh
case \$(cat) in
*'"verb":"Capabilities"'*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
*) cat $tmp/in ;;
esac
echo '{"result":"ok"}'
END
    chmod 755 "$plugins/$name"
done
run() { caucus run local --backend local --force --no-forecast --max-retries-per-node 0 "$@"; }
updates() { seq -f '{"update":{"id":"u%.0f"}}' "$1"; }

refused 'plug-ins' 'at most 8' run --cau-plugin-name "$(seq -s , -f 'p%g' 9)"
input() { updates 1000000; }
refused 'updates of a plug-in' 4096 run --cau-plugin-name one
input() { updates 4096; }
refused 'updates of all plug-ins' 4096 run --cau-plugin-name one,two --progress
input() { echo '#!/bin/sh' && bytes 33M '#'; }
refused 'size of a plug-in' '32 MiB' eval 'chmod 755 in && caucus plugin register local ./in --backend local'
refused 'name of a plug-in' 64 run --cau-plugin-name "$(bytes 65)"
input() { bytes 300M; }
refused 'line of a plug-in' '1048576 bytes' run --cau-plugin-name one
input() { yes '{"progress":"x"}' | head -c 70M; }
refused 'output of a plug-in' '67108864 bytes' run --cau-plugin-name one
input() { echo "{\"update\":{\"id\":\"$(bytes 257)\"}}"; }
refused 'id of an update' 256 run --cau-plugin-name one
refused 'words of a command' 256 run --cau-plugin-name exec --cau-plugin-arguments "Command=/bin/true$(repeated 256 ';Argument=a')"

# ---- runs and reports ----

printf '#!/bin/sh\n%s session </dev/null\nexec cat %s/in\n' "$(dirname "$CAUCUS")/caucus-node" "$tmp" >stand-ins/ssh
chmod 755 stand-ins/ssh
input() { bytes 300M; }
refused 'message from a helper' '256 MiB' caucus status n1 --backend local
input() { bytes 300M; }
refused 'request to a helper' '64 MiB' eval '"$(dirname "$CAUCUS")/caucus-node" session <in; false' # it ends as at the end of input
input() { bytes 300M '#'; }
refused 'size of a script' '64 MiB' run --cau-plugin-name one --pre-update-script in
refused 'retries' 64 run --max-retries-per-node 65
refused 'options' 256 run $(yes -- --force | head -n 257)
refused 'text of an option' 4096 run --reason "$(bytes 4097)"
refused '--schedule' 32 caucus role add local $(seq -f '--schedule 03:%02g' 33)
refused 'report keep' 10000 caucus report keep local 10001 --backend local
refused 'directories for calibrate' 1024 caucus calibrate $(seq 1025)

# ---- scenarios and studies ----

refused 'size of a scenario' '256 MiB' caucus simulate /dev/zero
input() { bytes 257M ' '; }
refused 'size of a profile' '256 MiB' caucus simulate three.json --profile in
refused 'size of a campaign' '256 MiB' caucus campaign check /dev/zero
input() { echo '[' && repeated 1000000 '0,' && bytes 100 '['; }
refused 'nesting of JSON' '64 levels' caucus simulate in
input() { echo '[' && repeated 130000000 '0,' && echo '0]'; }
refused 'values of JSON' '1953 MiB' caucus simulate in
input() { scenario 'node_defaults: {boot: {empirical: [range(100001) | "1s"]}}'; }
refused 'values of a distribution' 100000 caucus simulate in
input() { scenario 'node_defaults: {boot: {empirical: ["1s"]}}' | sed 's/"1s".*//' && repeated 10000000 '"1s",' && echo '"1s"]}}}'; }
refused 'values of a distribution, 10 million' 1048576 caucus simulate in
input() { printf '{"caucus": 1, "cluster": {"name": "c"}, "nodes": [' && repeated 6000000 '{"name":"a"},' && echo '{}]}'; }
refused 'nodes, 6 million' 1048576 caucus simulate in
refused 'options over a scenario' 256 caucus simulate three.json $(yes -- --soak=1s | head -n 257)
refused 'forecast --runs' 10000000 caucus forecast three.json --runs 10000001
input() { plan 'runs: 10000001'; }
refused 'runs of a cell' 10000000 caucus campaign check in
input() { plan 'factors: [("boot", "shutdown") | {name: ., path: "node_defaults.\(.)", values: [range(1; 1002) | "\(.)s"]}]'; }
refused 'cells of a campaign' 1000000 caucus campaign check in
input() { plan 'factors: [{name: "boot", path: "node_defaults.boot", values: [range(1; 1000002) | "\(.)s"]}]'; }
refused 'cells of one factor' '[0-9]00' caucus campaign check in
refused 'shards' 100000 caucus campaign plan.json --out result --shard 1/100001
refused 'runs of policy validate' 10000000 caucus policy validate --on three.json --runs 10000001
refused 'requirements' 16 caucus policy validate --on three.json $(seq -f '--require P(failed)<0.%g' 17)
refused 'roots' 10000000 caucus policy rare --on three.json --require 'P(failed)<0.1' --roots 10000001
refused 'options that tune varies' 'at most 20' caucus tune three.json --out result \
    $(printf -- '--vary %s=20m..40m ' {scan,stage,install,script,not_now,drain,resume,recover}_limit {,canary_}soak \
        {stop,warn}_after suspend_cluster_node_timeout_minutes begin_until turn_time {reboot_timeout,quorum_wait,wait_for_storage_repair_timeout}_minutes)

finish "all inputs are refused within 5 s"
