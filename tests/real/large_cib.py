"""The resource history of large_cib.sh. PAPER/cib has none; it is generated from PAPER/running.

    large_cib.py PAPER init COUNT   adds resources, spread over the nodes
    large_cib.py PAPER print        prints the whole CIB, with each resource probed on each node
    large_cib.py PAPER converge     carries out what Pacemaker's scheduler plans, as the controller would
"""
import json
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

paper = Path(sys.argv[1])
cib = (paper / "cib").read_text()
nodes = (paper / "nodes").read_text().split()


def entry(resource, node, call, operation):
    agent = 'class="stonith" type="fence_dummy"' if resource == "power" else 'class="ocf" provider="pacemaker" type="Dummy"'
    code = 7 if operation == "monitor" else 0
    key = f"1:1:{code}:11111111-2222-3333-4444-555555555555"
    return (f'<lrm_resource id="{resource}" {agent}><lrm_rsc_op id="{resource}_last_0" '
            f'operation_key="{resource}_{operation}_0" operation="{operation}" crm-debug-origin="do_update_resource" '
            f'crm_feature_set="3.10.0" transition-key="{key}" transition-magic="0:{code};{key}" exit-reason="" '
            f'on_node="{node}" call-id="{call}" rc-code="{code}" op-status="0" interval="0" last-rc-change="1700000000" '
            f'exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>\n')


def with_history(operations, default):
    """`operations` has the last operation by resource and node; where it has none, `default` counts."""
    def state(match):
        node = match[2]
        entries = (entry(resource, node, call, last.get(node, default))
                   for call, (resource, last) in enumerate(operations.items(), 1) if last.get(node, default))
        return f'{match[1]}><lrm id="{node[1:]}"><lrm_resources>{"".join(entries)}</lrm_resources></lrm></node_state>'
    return re.sub(r'(<node_state [^>]*uname="(\w+)"[^>]*)/>', state, cib)


def init(count):
    names = [f"vm{i}" for i in range(count)]
    resources = "".join(f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>\n' for name in names)
    empty = re.sub(r"(<node_state [^>]*[^/])>.*?</node_state>", r"\1/>", cib, flags=re.S)
    (paper / "cib").write_text(empty.replace("</resources>", resources + "</resources>"))
    return {name: {nodes[i % len(nodes)]: "start"} for i, name in enumerate(names + ["power"])}


def converge(operations):
    option = '<cluster_property_set id="p"><nvpair id="p1" name="enable-startup-probes" value="false"/></cluster_property_set>'
    (paper / "next").write_text(with_history(operations, None).replace("</crm_config>", option + "</crm_config>"))
    subprocess.run([paper / "real/crm_simulate", "-x", paper / "next", "--run", "--save-graph", paper / "graph"],
                   check=True, capture_output=True)
    actions = list(ElementTree.parse(paper / "graph").iterfind("synapse/action_set/rsc_op"))
    for action in sorted(actions, key=lambda action: action.get("operation") != "stop"):
        operations[action.find("primitive").get("id")][action.get("on_node")] = action.get("operation")
    words = [f"standby@{node.get('uname')}" for node in ElementTree.fromstring(cib).iter("node")
             if node.find(".//nvpair[@name='standby'][@value='on']") is not None]
    words += [f"{resource}@{node}" for resource, last in operations.items() for node in last if last[node] == "start"]
    with open(paper / "history", "a") as history:
        print("", *words, "", file=history)
    return operations


running = paper / "running"
if sys.argv[2] == "print":
    sys.stdout.write(with_history(json.loads(running.read_text()), "monitor"))
else:
    running.write_text(json.dumps(init(int(sys.argv[3])) if sys.argv[2] == "init" else converge(json.loads(running.read_text()))))
