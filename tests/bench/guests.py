"""guests.py NODES GUESTS - prints the CIB of a virtualization cluster, as `cibadmin --query` would.

The guests migrate, need memory, and depend on a cloned file system. They fill the nodes so that one node can be spared.
Each resource has been probed on each node.
"""
import hashlib
import math
import sys
from typing import NamedTuple

TRANSITION = "11111111-2222-3333-4444-555555555555"
MONITOR_MS = 30000
TIMEOUT_MS = 60000


class Resource(NamedTuple):
    name: str
    agent: str
    parameters: dict[str, str]
    nodes: list[str]
    memory: int = 0


def pairs(element: str, owner: str, values: dict[str, str]) -> str:
    items = "".join(f'<nvpair id="{owner}-{name}" name="{name}" value="{value}"/>' for name, value in values.items())
    return f'<{element} id="{owner}-{element}">{items}</{element}>'


def primitive(resource: Resource) -> str:
    name = resource.name
    guest = (pairs("meta_attributes", name, {"allow-migrate": "true"}) +
             pairs("utilization", name, {"memory": str(resource.memory)})) if resource.memory else ""
    operations = "".join(f'<op id="{name}-{action}" name="{action}" interval="{interval}ms" timeout="{TIMEOUT_MS}ms"/>'
                         for action, interval in [("start", 0), ("stop", 0), ("monitor", MONITOR_MS)])
    return (f'<primitive id="{name}" {resource.agent}>{pairs("instance_attributes", name, resource.parameters)}{guest}'
            f"<operations>{operations}</operations></primitive>\n")


def digest(parameters: dict[str, str]) -> str:
    """Pacemaker's digest of an operation's parameters. With any other value, it would restart the resource."""
    attributes = "".join(f' {name}="{value}"' for name, value in sorted(parameters.items()))
    return hashlib.md5(f" <parameters{attributes}/>\n".encode(), usedforsecurity=False).hexdigest()


def operation(resource: Resource, node: str, action: str, interval: int, code: int) -> str:
    name = f"{resource.name}_{action}_{interval}"
    key = f"1:1:{code}:{TRANSITION}"
    parameters = resource.parameters | ({"CRM_meta_timeout": str(TIMEOUT_MS)} if interval else {})
    return (f'<lrm_rsc_op id="{name if interval else resource.name + "_last_0"}" operation_key="{name}" operation="{action}" '
            f'crm-debug-origin="do_update_resource" crm_feature_set="3.10.0" transition-key="{key}" '
            f'transition-magic="0:{code};{key}" exit-reason="" on_node="{node}" call-id="{3 if interval else 2}" '
            f'rc-code="{code}" op-status="0" interval="{interval}" last-rc-change="1700000000" exec-time="2000" '
            f'queue-time="0" op-digest="{digest(parameters)}"/>')


def history(resource: Resource, node: str) -> str:
    operations = (operation(resource, node, "start", 0, 0) + operation(resource, node, "monitor", MONITOR_MS, 0)
                  if node in resource.nodes else operation(resource, node, "monitor", 0, 7))
    return f'<lrm_resource id="{resource.name}" {resource.agent}>{operations}</lrm_resource>\n'


def print_cib(node_count: int, guest_count: int) -> None:
    nodes = [f"host{i + 1}" for i in range(node_count)]
    fence = Resource("fence", 'class="stonith" type="fence_ipmilan"', {"ip": "192.0.2.1"}, nodes[:1])
    images = Resource("images", 'class="ocf" provider="heartbeat" type="Filesystem"', {"directory": "/images"}, nodes)
    guests = [Resource(f"guest{i + 1}", 'class="ocf" provider="heartbeat" type="VirtualDomain"',
                       {"config": f"/images/guest{i + 1}.xml"}, [nodes[i % node_count]], 1024 << i // node_count % 3)
              for i in range(guest_count)]
    capacity = math.ceil(sum(guest.memory for guest in guests) / (node_count - 1)) + 4096

    print('<cib crm_feature_set="3.10.0" validate-with="pacemaker-3.5" epoch="1" num_updates="0" admin_epoch="0" '
          'have-quorum="1" dc-uuid="1"><configuration><crm_config>')
    print(pairs("cluster_property_set", "options", {"cluster-name": "guests", "placement-strategy": "balanced"}))
    print("</crm_config><nodes>")
    for number, node in enumerate(nodes, 1):
        print(f'<node id="{number}" uname="{node}">{pairs("utilization", node, {"memory": str(capacity)})}</node>')
    print(f'</nodes><resources>{primitive(fence)}<clone id="storage">')
    print(f'{pairs("meta_attributes", "storage", {"interleave": "true"})}{primitive(images)}</clone>')
    print(*map(primitive, guests), "</resources><constraints>")
    for guest in guests:
        print(f'<rsc_colocation id="{guest.name}-with" rsc="{guest.name}" with-rsc="storage" score="INFINITY"/>'
              f'<rsc_order id="{guest.name}-after" first="storage" then="{guest.name}"/>')
    print(f'</constraints><rsc_defaults>{pairs("meta_attributes", "defaults", {"resource-stickiness": "100"})}')
    print("</rsc_defaults></configuration><status>")
    for number, node in enumerate(nodes, 1):
        print(f'<node_state id="{number}" uname="{node}" in_ccm="true" crmd="online" join="member" expected="member">'
              f'<lrm id="{number}"><lrm_resources>')
        print(*(history(resource, node) for resource in [fence, images, *guests]), "</lrm_resources></lrm></node_state>")
    print("</status></cib>")


if __name__ == "__main__":
    if len(sys.argv) != 3 or not all(argument.isdecimal() for argument in sys.argv[1:]) or int(sys.argv[1]) < 2:
        print("usage: tests/bench/guests.py NODES GUESTS, with at least two nodes", file=sys.stderr)
        sys.exit(64)
    print_cib(int(sys.argv[1]), int(sys.argv[2]))
