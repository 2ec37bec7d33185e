#!/bin/sh
# The command that an INCONCLUSIVE verdict prints leads to a verdict.
. tests/golden/rig.sh
. tests/cli/verdict_commands.sh
archetype=$PWD/tests/cli/archetypes/04-ascs-ers
cibs=$PWD/tests/cli/capture/cib.sh
cd "$tmp"

reaches() { # VERDICT FLAG ARGUMENT...: after one further command, which ends with FLAG
    expected=$1 flag=$2
    shift 2
    follow 1 "$@"
    want "$*: must be $expected after '$followed': $(cat verdict err)" [ "$verdict" = "$expected" ]
    want "$*: the command must end with '$flag': $followed" [ "$(echo "$followed" | grep -c -e " $flag\$")" = 1 ]
}
search() { # CODE FILE ARGUMENT...
    code=$1
    shift
    ends "$code" verify "$@" --faults 1 --fault-kinds no_return --format json
}

cat >captured.json <<'END'
{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "measured": {},
 "roles": [{"name": "db", "node": "node1", "unknown": {"stop": "10m"}}],
 "updates": [{"id": "kernel", "restart": true}]}
END

echo "durations that were never measured"
set -- verify captured.json --faults 1 --fault-kinds no_return
reaches PASS '--durations install=45m' "$@" --require 'duration<=4h'
expect_json_wording '.Requirements[0].Detail | split("; ")[1:][]'
reaches PASS '--durations operation=20s' "$@" --require 'down<=1m'
search 1 captured.json --require 'down<=1m'
expect_json_wording '.Requirements[0].Missing' ' 20s'
search 1 captured.json --require 'down<=1m' --durations operation=30s
is '.Requirements[0].Verdict' '"FAIL"'
search 1 captured.json --require 'duration<=1m'
is '.Requirements[0].Verdict' '"FAIL"' # however short they are
search 0 captured.json --require 'duration<=1h' --durations install=5m,restart=2m --durations operation=5s,fencing=1m
expect_wording err 'durations fencing=1m' # a figure without effect gets a note
jq '.measured = {install_given: true, restart_given: true} | del(.roles[0].unknown)' captured.json >given.json
search 0 given.json --require 'duration<=1h'
ends 64 forecast captured.json --durations boot=1m
ends 64 forecast captured.json --durations install=soon

echo "the user's durations replace those of a starter"
"$CAUCUS" scenario new --nodes 3 >starter.json
ends 0 verify starter.json --faults 1 --fault-kinds no_return,stop --require 'duration<=2h'
search 1 starter.json --require 'duration<=2h' --durations install=40m,restart=10m
is '.Requirements[0].Verdict' '"FAIL"'
ends 0 forecast starter.json --runs 10 --durations operation=1m
expect_wording out 'web .*4m' # two moves, each with a stop and a start

echo "a run that does not finish meets no deadline"
search 1 starter.json --require 'duration<=4h' --stop-after 5m
is '.Requirements[0].Verdict' '"FAIL"'
expect_json_wording '.Requirements[0].Detail' StopAfter
echo '{"caucus": 1, "cluster": {"name": "c"}, "nodes": 3, "updates": [{"id": "app", "fate": "fails"}]}' >failing.json
search 1 failing.json --require 'duration<=4h'
is '.Requirements[0].Verdict' '"INCONCLUSIVE"'
expect_json_wording '.Requirements[0].Missing' aborted

echo "rates and durations at once, and a larger sample"
reaches PASS '--assume typical --durations install=[0-9hm]*' forecast captured.json --runs 100 --require 'P(longer:4h)<30%'
reaches PASS '--assume typical' forecast given.json --runs 100 --require 'P(longer:4h)<30%'
jq 'del(.measured)' given.json >written.json
reaches PASS '--runs [0-9]*' forecast written.json --runs 10 --require 'P(failed)<10%'

if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    echo "shared links: the command keeps the policy"
    echo '{"caucus": 1, "cluster": {"name": "c"}, "sites": [{"name": "head"}, {"name": "branch", "uplink": "20Mbps"}],
           "network": {"repository": {"site": "head"}}, "nodes": [{"count": 3, "name": "n%", "site": "branch"}],
           "updates": [{"id": "kernel", "size": "900MB", "install": "1s"}]}' >thin.json
    ends 1 verify thin.json --faults 1 --fault-kinds stop --soak 1h --require 'duration<=9h' --format json
    is '.Requirements[0].Command | test("^caucus forecast thin.json --set .*soak=1h")' true
    eval "ends 0 $(jq -r '.Requirements[0].Command | ltrimstr("caucus ")' out)"
fi

echo "a command names an example so that no host can be meant"
if [ "$CAUCUS_WITH_SIMGRID" = 1 ]; then
    ends 1 plan own-platform --runs 10 --require 'down<=5m' --format json
    is '.Forecast.Requirements[0].Command | startswith("caucus forecast own-platform.json ")' true
fi

echo "a coordinator on a node"
jq '.coordinators = [{name: "first", node: "node3"}] | .policy.exclude = ["node3"]' written.json >hosted.json
ends 1 verify hosted.json --faults 1 --fault-kinds crash --require 'out<=1' --format json
is '.Requirements[0].Verdict' '"FAIL"'
expect_json_wording '.Requirements[0].Detail | split(", ")[-1]' node3
jq 'del(.policy)' hosted.json >own.json
search 1 own.json --require 'duration<=3h'
is '.Requirements[0] | .Verdict == "FAIL" and (.Detail | test("never ends"))' true
jq '.coordinators += [{name: "second", start: "1h", takeover: "now"}]' own.json >successor.json
search 1 successor.json --require 'duration<=3h' --require 'out<=3'
is '[.Requirements[].Verdict]' '["INCONCLUSIVE","INCONCLUSIVE"]'
reaches PASS --coordinator-outside verify successor.json --faults 1 --fault-kinds no_return --require 'out<=3'
# The run without faults ends here, but a crash of node3 leaves the rest to the second coordinator.
jq '.policy.exclude = ["node3"] | .nodes = 5' successor.json >excluded.json
reaches PASS --coordinator-outside verify excluded.json --faults 1 --fault-kinds crash --require quorum

if command -v crm_simulate >/dev/null; then
    echo "a new capture"
    # recapture: runs the printed command on the archetype's files.
    recapture() {
        command=$(jq -r '.Requirements[0].Command' out |
            sed "s|--cib FILE|--cib \"\$archetype.xml\"|; s|-conf FILE|-conf \"\$archetype.conf\"|")
        case $command in
        'caucus capture --cib '*) eval "ends 0 ${command#caucus }" ;;
        *) fail "the command must read the saved files, not contact a cluster: $command" ;;
        esac
    }
    ends 0 capture --cib "$archetype.xml" --out alone.json
    search 1 alone.json --require quorum
    recapture
    search 0 new.json --require 'out<=2'
    ends 0 verify new.json --faults 1 --fault-kinds update_fails --require quorum
    echo "with both of two nodes out, the scheduler has nothing to decide"
    ends 0 verify new.json --faults 1 --fault-kinds isolate --require 'out<=2'

    echo "sets of nodes that the scheduler was not asked about"
    # shellcheck source=tests/cli/capture/cib.sh
    . "$cibs"
    cluster 5 "$(device fence fence_ipmilan)$(machines 2)" "$(apart 2)"
    {
        printf 'totem {\nversion: 2\ncluster_name: c\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n'
        for n in 1 2 3 4 5; do printf 'node {\nname: n%s\nnodeid: %s\nring0_addr: 192.0.2.%s\n}\n' $n $n $n; done
        echo '}'
    } >cib.conf
    archetype=cib
    set -- --faults 1 --fault-kinds no_return --require 'out<=2' --format json
    ends 0 capture --cib cib.xml --questions 0 --out few.json
    ends 1 verify few.json "$@"
    is '.Requirements[0].Command | test("--corosync-conf FILE --nodes-out 2")' true
    rm new.json
    recapture
    ends 0 verify new.json "$@"
fi
finish "$checks checks"
