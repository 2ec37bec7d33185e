"""What a cluster of the blind test has beyond a testbed's scenario: constraints, a group, slow monitors, fence levels.

The services depend on each other in one of these shapes:

    chain      fs, web and proxy run together, and start in that order
    group      the same, but fs and web form the group shop
    elsewhere  web starts after fs, which runs on another node
    clones     the clone mid needs the clone base, with or without interleave, and web needs mid
    primary    web goes with the primary of db, and proxy with web
"""
import random
import xml.etree.ElementTree as ET
from dataclasses import dataclass, field
from typing import Any

SHAPES = ["chain", "chain", "group", "elsewhere", "clones", "clones", "primary"]
GROUP = "shop"
CLONE = "testbed-clone-"  # and the name of the service


@dataclass
class Extras:
    shape: str = ""
    orders: list[tuple[str, str]] = field(default_factory=list)  # first, then
    colocations: list[tuple[str, str]] = field(default_factory=list)  # what is needed, and what needs it
    members: list[str] = field(default_factory=list)  # of the group
    interleave: bool = False
    monitor_interval: int = 0  # in seconds, like the next two; for all services but db
    monitor_timeout: int = 0
    fence_timeout: int = 0  # of the first fence level; 0: there is no second one

    def tie(self, *resources: str) -> None:
        self.orders += zip(resources, resources[1:])
        self.colocations += zip(resources, resources[1:])

    def list_services(self, roles: list[dict[str, Any]]) -> dict[str, list[str]]:
        """Returns the services of a capture, each with its primitives."""
        services = {role["service"]: [role["service"]] for role in roles if role["service"] not in self.members}
        return {**services, GROUP: self.members} if self.members else services

    def describe(self) -> str:
        return (f"{self.shape or 'independent'}{' with interleave' if self.interleave else ''}"
                f"{', two fence levels' if self.fence_timeout else ''}")


def draw_extras(rng: random.Random, roles: list[dict[str, Any]], nodes: list[str], has_chain: bool,
                can_fence_fail: bool) -> Extras:
    """Appends further services to `roles`, which begin with web and the primary of db."""
    web, primary = roles[:2]
    extras = Extras(shape=rng.choice(SHAPES) if has_chain else "", monitor_interval=rng.choice([2, 10, 20]),
                    monitor_timeout=rng.choice([20, 30]),
                    fence_timeout=rng.choice([0, 15, 20, 20]) if can_fence_fail else 0)

    def add(name: str, node: str, **keys: Any) -> None:
        roles.append({"service": name, "name": name, "node": node, **keys})

    if extras.shape in ("chain", "group"):
        add("fs", web["node"])
        add("proxy", web["node"])
        extras.members = ["fs", "web"] if extras.shape == "group" else []
        extras.tie(*([GROUP] if extras.members else ["fs", "web"]), "proxy")
    elif extras.shape == "elsewhere":
        add("fs", rng.choice([node for node in nodes if node != web["node"]]))
        extras.orders.append(("fs", "web"))
    elif extras.shape == "clones":
        roles.extend({"service": name, "name": f"{name}-{node}", "node": node, "clone": True}
                     for name in ("base", "mid") for node in nodes)
        extras.interleave = rng.random() < 0.5
        extras.tie(f"{CLONE}base", f"{CLONE}mid", "web")
    elif extras.shape == "primary":
        web.update(node=primary["node"], with_promoted=True)
        add("proxy", web["node"])
        extras.tie("web", "proxy")
    return extras


def find(parent: ET.Element, path: str) -> ET.Element:
    found = parent.find(path)
    if found is None:
        raise RuntimeError(f"the testbed's CIB has no {path}")
    return found


def add_pairs(parent: ET.Element, pairs: dict[str, str]) -> None:
    for name, value in pairs.items():
        ET.SubElement(parent, "nvpair", id=f"{parent.get('id')}-{name}", name=name, value=value)


def add_fence_levels(configuration: ET.Element, timeout: int) -> None:
    """The first device does not answer while it lacks power, and the second one always works."""
    resources = find(configuration, "resources")
    first = find(resources, "primitive[@id='fence']/instance_attributes")
    hosts = find(first, "nvpair[@name='pcmk_host_list']").attrib["value"]
    add_pairs(first, {"login_timeout": "60", "pcmk_reboot_timeout": f"{timeout}s"})
    backup = ET.SubElement(resources, "primitive", {"id": "backup", "class": "stonith", "type": "fence_testbed"})
    add_pairs(ET.SubElement(backup, "instance_attributes", id="backup-ia"), {"pcmk_host_list": hosts, "backup": "true"})
    topology = ET.SubElement(configuration, "fencing-topology")
    for node in hosts.split():
        for index, device in ("1", "fence"), ("2", "backup"):
            ET.SubElement(topology, "fencing-level", id=f"level-{node}-{index}", target=node, index=index, devices=device)


def edit_configuration(text: str, extras: Extras) -> str:
    """Returns the <configuration> of a testbed with the extras."""
    configuration = ET.fromstring(text)
    resources, constraints = find(configuration, "resources"), find(configuration, "constraints")
    for primitive in resources.iter("primitive"):
        if primitive.get("provider") == "testbed" and primitive.get("id") != "db":
            find(primitive, "operations/op[@name='monitor']").attrib.update(
                interval=f"{extras.monitor_interval}s", timeout=f"{extras.monitor_timeout}s")
    if extras.members:
        group = ET.SubElement(resources, "group", id=GROUP)
        for name in extras.members:
            member = find(resources, f"primitive[@id='{name}']")
            resources.remove(member)
            group.append(member)
    if extras.interleave:
        add_pairs(find(resources, f"clone[@id='{CLONE}mid']/meta_attributes"), {"interleave": "true"})
    for first, then in extras.orders:
        ET.SubElement(constraints, "rsc_order", id=f"{then}-after-{first}", first=first, then=then)
    for base, dependent in extras.colocations:
        ET.SubElement(constraints, "rsc_colocation",
                      {"id": f"{dependent}-with-{base}", "rsc": dependent, "with-rsc": base, "score": "INFINITY"})
    if extras.fence_timeout:
        add_fence_levels(configuration, extras.fence_timeout)
    return ET.tostring(configuration, encoding="unicode")
