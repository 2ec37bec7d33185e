#!/bin/sh
# large_cib.sh - `status` and `run` on a paper cluster of 16 nodes and 2,000 resources, each probed on each node.
cd "$(dirname "$0")/../.." || exit 1
. tests/cli/paper.sh
count=${RESOURCES:-2000}
cluster 16 ""
python3 - "$paper/cib" "$count" <<'END'
import re, sys
path, count = sys.argv[1], int(sys.argv[2])
key = "1:1:%d:11111111-2222-3333-4444-555555555555"
def history(node):
    for i in range(count):
        op, rc = ("start", 0) if i % 16 + 1 == node else ("monitor", 7)
        yield (f'<lrm_resource id="vm{i}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="vm{i}_last_0" '
               f'operation_key="vm{i}_{op}_0" operation="{op}" crm-debug-origin="do_update_resource" crm_feature_set="3.10.0" '
               f'transition-key="{key % rc}" transition-magic="0:{rc};{key % rc}" exit-reason="" on_node="n{node}" '
               f'call-id="{i + 9}" rc-code="{rc}" op-status="0" interval="0" last-rc-change="1700000000" exec-time="10" '
               f'queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>\n')
nodes = iter(range(1, 17))
text = re.sub("<lrm_resources>", lambda match: match[0] + "".join(history(next(nodes))), open(path).read())
resources = "".join(f'<primitive id="vm{i}" class="ocf" provider="pacemaker" type="Dummy"/>\n' for i in range(count))
open(path, "w").write(text.replace("</resources>", resources + "</resources>"))
END
converge
echo "the CIB has $(cibadmin --query | wc -c) bytes"

ends 0 status root@n1
want "status must show the last node: $(cat "$tmp/out")" grep -q n16 "$tmp/out"
start --nodes n16
exits 0
updated n16
is_placed vm15@n16
want "n16 must have been drained" grep -q 'standby@n16.* vm15@n[0-9]* ' "$paper/history"

finish "16 nodes and $count resources"
