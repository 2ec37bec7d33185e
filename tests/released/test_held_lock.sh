#!/bin/bash
# test_held_lock.sh - opens what a released coordinator left when it died in the middle of a run: the cluster's
# configuration with its lock, its progress and a node that it had suspended, and its run directory.
#
# The cluster is the stored answers of its tools (left/) beside a CIB that can be written (tests/real/cibadmin.c).
# A session "on" a node is the helper here, under that node's name.
set -euo pipefail
# shellcheck source=tests/lib/checks.sh
. tests/lib/checks.sh
left=$PWD/tests/released/d4bfd33/left
cibadmin=$CAUCUS_BUILD/tests/cibadmin helper=$CAUCUS_BUILD/bin/caucus-node
for program in "$cibadmin" "$helper"; do
    [ -x "$program" ] || { echo "skipped: $program is not built"; exit 77; }
done
as_root=$([ "$(id -u)" = 0 ] || echo r)
unshare "-u$as_root" true 2>/dev/null || { echo "skipped: no namespaces for user $(id -un)"; exit 77; }

mkdir "$tmp/tools" "$tmp"/node{1,2,3}
ln -s "$cibadmin" "$tmp/tools/cibadmin"
answers() { # TOOL SCRIPT
    printf '#!/bin/sh\n%s\n' "$2" >"$tmp/tools/$1"
    chmod 755 "$tmp/tools/$1"
}
# Node3 is in standby as long as the CIB says it; then the role that left it, files, is back.
answers crm_mon "grep -q 'name=\"standby\" value=\"on\"' '$tmp/cib.xml' && exec cat '$left/mon.xml'
sed -e 's/standby=\"true\"/standby=\"false\"/' \\
    -e '/resource id=\"files\"/,/<.resource>/s/name=\"node1\" id=\"1\"/name=\"node3\" id=\"3\"/' '$left/mon.xml'"
answers crm_simulate "cat '$left/simulate.xml'"
answers corosync-quorumtool "cat '$left/quorum'"
answers corosync-cmapctl "grep \"^\$1\" '$left/cmap' |
    sed \"/local_node_pos/s/= .*/= \$((\${CAUCUS_NODE_ROOT##*node} - 1))/\""
answers systemctl "[ \"\$1\" != is-system-running ] || echo running"
answers ssh "while [ \"\$1\" != -- ]; do shift; done
export CAUCUS_NODE_ROOT='$tmp/'\$2
exec unshare -u$as_root sh -c 'hostname \"\$1\"; exec \"\$0\" session' '$helper' \"\$2\""
export CAUCUS_NODE_CIB=$tmp/cib.xml PATH=$tmp/tools:$PATH CAUCUS_RUNS=$tmp/runs XDG_STATE_HOME=$tmp/home
cluster=$tmp/cluster.json
echo '{"caucus_cluster": 1, "contacts": ["node1", "node2"]}' >"$cluster"

# As it was found, its coordinator heard of just now.
sed "s/\(name=\"caucus-lock\" value=\"[^\"]*:\)[0-9]*\"/\1$(date +%s000)\"/" "$left/cib.xml" >"$tmp/cib.xml"
run=$(jq -r .run "$left/run/manifest.json")

ends 0 status "$cluster" --format json
# status must know the run, and how far each node is
expect_json "$tmp/out" --arg run "$run" '.RunId == $run and .RunState == "RunInProgress" and
    ([.Nodes[] | "\(.Node) \(.State) \(.Standby)"] == ["node1 Succeeded No", "node2 Waiting No", "node3 Installing Ours"])'
ends 75 lock show "$cluster"

# An update by command, with nothing to do on any node: the run goes on without touching one.
work=(--force --cau-plugin-name exec --cau-plugin-arguments "Id=fw;Command=/bin/false;Check=/bin/true")
cp "$tmp/cib.xml" "$tmp/before.xml"
ends 75 run "$cluster" "${work[@]}" --out "$tmp/refused"
want "a run that is refused must not write to the cluster" cmp "$tmp/before.xml" "$tmp/cib.xml"

# Its run directory on its own host: another version of the core decided there, and only that one can replay it.
cp -r "$left/run" "$tmp/dead"
chmod -R go-w "$tmp/dead"
ends 65 run "$cluster" --force --resume "$tmp/dead"
want "why must be said: $(cat "$tmp/err")" grep -q '(core [0-9]' "$tmp/err"
want "what to do instead must be said: $(cat "$tmp/err")" grep -q "caucus run $cluster --take-over" "$tmp/err"
want "a directory that cannot be resumed must stay as it was" diff -r "$left/run" "$tmp/dead"
want "nor may the cluster be written to" cmp "$tmp/before.xml" "$tmp/cib.xml"

ends 0 run "$cluster" "${work[@]}" --take-over --out "$tmp/taken"
# the successor must end the run that was begun
expect_json "$tmp/taken/report.json" --arg run "$run" '.ClusterResult |
    .RunId == $run and .Status == "Succeeded" and (.NodeResults | length) == 3'
# what node1 had done before must be known
expect_json "$tmp/taken/report.json" --arg run "$run" '
    [.ClusterResult.NodeResults[] | select(.Node == "node1") | .Restarts] == [1]'
want "node3 must be back in service" [ -z "$(sed -n '/name="standby" value="on"/p' "$tmp/cib.xml")" ]
ends 0 lock show "$cluster"

# The dead coordinator's run directory.
ends 0 report "$left/run" --format text
# shellcheck disable=SC2154 # checks.sh counts them
finish "$checks answers about what d4bfd33 left"
