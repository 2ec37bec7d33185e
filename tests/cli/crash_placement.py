#!/usr/bin/env python3
"""Compares the simulation of a captured cluster with Pacemaker's scheduler, after the crash of a node.

Each seed draws a configuration. Two of its nodes crash, each once alone and once while another node is in standby.
The reference is `crm_simulate --node-fail` on the original CIB, repeated until the cluster is at rest. It shares
nothing with the questions of the capture, which put nodes into standby on a reduced copy.

The test fails if the simulation ever runs a service that Pacemaker leaves down, or if fewer than 98 % of the crashes
end with every service, clone instance and primary on the same node in both. It also prints the agreement per service,
for which a clone counts once, and its primary once more.
"""
import argparse
import itertools
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from pathlib import Path

CAUCUS = os.environ.get("CAUCUS", "caucus")
AGREEMENT = 0.98
TRANSITIONS_MAX = 6
# The simulated run begins long after the faults, and is not compared.
START, RUN_BEGINS = "2030-01-01", "2030-01-01T01:00"


class Configuration:
    """A random CIB, without any history of operations."""

    def __init__(self, rng):
        self.rng = rng
        self.ids = itertools.count()
        self.nodes = [f"n{i + 1}" for i in range(rng.choice([2, 3, 3, 4, 4, 5]))]
        self.has_capacities = rng.random() < 0.3
        self.services = {}  # the primitives of each primitive or group that can move
        self.scores = {}  # the promotion scores of each promotable primitive, by node
        self.root = ET.Element("cib", {"validate-with": "pacemaker-3.7", "epoch": "1", "num_updates": "0",
                                       "admin_epoch": "0", "have-quorum": "1", "dc-uuid": "1"})
        config = ET.SubElement(self.root, "configuration")
        options, nodes, self.resources, self.constraints, defaults = (
            ET.SubElement(config, tag) for tag in ("crm_config", "nodes", "resources", "constraints", "rsc_defaults"))
        strategy = rng.choice(["utilization", "balanced", "minimal"]) if self.has_capacities else "default"
        self.add_pairs(options, "cluster_property_set", {"cluster-name": "drawn", "placement-strategy": strategy})
        self.add_pairs(defaults, "meta_attributes", {"resource-stickiness": rng.choice([0, 1, 100, 100, 1000, "INFINITY"])})
        for number, name in enumerate(self.nodes, 1):
            node = ET.SubElement(nodes, "node", id=str(number), uname=name)
            if self.has_capacities:
                self.add_pairs(node, "utilization", {"memory": rng.choice([4, 6, 8])})
        ET.SubElement(self.resources, "primitive", {"id": "strip", "class": "stonith", "type": "fence_apc_snmp"})
        self.add_resources()
        self.add_status()

    def add_resources(self) -> None:
        rng = self.rng
        for i in range(rng.randint(1, 5)):
            self.add_service(f"app{i + 1}")
        self.relate_services()
        if rng.random() < 0.4:
            self.add_clone("storage")
        for name in ["db", "cache"][:rng.choice([0, 0, 1, 1, 1, 2])]:
            self.add_promotable(name)

    def add(self, parent, tag, attributes=None):
        return ET.SubElement(parent, tag, {"id": f"id{next(self.ids)}",
                                           **{name: str(value) for name, value in (attributes or {}).items()}})

    def add_pairs(self, parent, tag, pairs):
        element = self.add(parent, tag)
        for name, value in pairs.items():
            self.add(element, "nvpair", {"name": name, "value": value})

    def add_primitive(self, parent, name, agent="Dummy"):
        return self.add(parent, "primitive", {"id": name, "class": "ocf", "provider": "pacemaker", "type": agent})

    def locate(self, resource, score, **more):
        self.add(self.constraints, "rsc_location",
                 {"rsc": resource, "node": self.rng.choice(self.nodes), "score": score, **more})

    def colocate(self, resource, other, score, **roles):
        self.add(self.constraints, "rsc_colocation", {"rsc": resource, "with-rsc": other, "score": score,
                                                      **{name.replace("_", "-"): role for name, role in roles.items()}})

    def order(self, first, then, action="start"):
        self.add(self.constraints, "rsc_order",
                 {"first": first, "first-action": action, "then": then, "then-action": "start"})

    def add_service(self, name):
        rng = self.rng
        is_group = rng.random() < 0.4
        parent = self.add(self.resources, "group", {"id": name}) if is_group else self.resources
        self.services[name] = [f"{name}-{i + 1}" for i in range(rng.randint(2, 3))] if is_group else [name]
        for member in self.services[name]:
            primitive = self.add_primitive(parent, member)
            if self.has_capacities:
                self.add_pairs(primitive, "utilization", {"memory": 1 if is_group else rng.randint(1, 4)})
        if rng.random() < 0.5:
            self.locate(name, rng.choice([50, 200, "INFINITY"]))
        if rng.random() < 0.25:
            self.locate(rng.choice([name, *self.services[name]]), "-INFINITY")

    def relate_services(self):
        for first, second in itertools.combinations(self.services, 2):
            draw = self.rng.random()
            if draw < 0.1:
                self.colocate(second, first, self.rng.choice(["INFINITY", "INFINITY", 500]))
                self.order(first, second)
            elif draw < 0.25:
                self.colocate(second, first, self.rng.choice(["-INFINITY", "-INFINITY", -5000]))
            elif draw < 0.3:
                self.order(first, second)

    def add_clone(self, name):
        rng = self.rng
        clone = self.add(self.resources, "clone", {"id": f"{name}-clone"})
        copies = rng.choice([len(self.nodes), len(self.nodes), 2])
        self.add_pairs(clone, "meta_attributes", {"interleave": rng.choice(["true", "false"]), "clone-max": copies})
        self.add_primitive(clone, name)
        if rng.random() < 0.3:
            self.locate(f"{name}-clone", "-INFINITY")
        for service in self.services:
            if rng.random() < 0.4:
                self.colocate(service, f"{name}-clone", "INFINITY")
                self.order(f"{name}-clone", service)

    def add_promotable(self, name):
        rng = self.rng
        parent, others = f"{name}-clone", [service for service in self.services if service.startswith("app")]
        clone = self.add(self.resources, "clone", {"id": parent})
        copies = rng.choice([len(self.nodes), len(self.nodes), 2])
        self.add_pairs(clone, "meta_attributes", {"promotable": "true", "clone-max": copies})
        operations = ET.SubElement(self.add_primitive(clone, name, "Stateful"), "operations")
        for role, interval in ("Promoted", "10s"), ("Unpromoted", "11s"):
            self.add(operations, "op", {"name": "monitor", "role": role, "interval": interval})
        self.scores[name] = {node: rng.choice([1000, 1000, 990, 980, 100, "-INFINITY"]) for node in self.nodes}
        self.scores[name][rng.choice(self.nodes)] = 1001
        if rng.random() < 0.25:
            self.locate(parent, "-INFINITY", role="Promoted")
        if rng.random() < 0.15:
            self.locate(parent, "-INFINITY")
        if rng.random() < 0.7:
            address = f"{name}-address"
            self.services[address] = [address]
            self.add_primitive(self.resources, address)
            self.colocate(address, parent, rng.choice(["INFINITY", "INFINITY", 2000]), with_rsc_role="Promoted")
            if rng.random() < 0.7:
                self.order(parent, address, "promote")
            if rng.random() < 0.25:
                self.locate(address, "-INFINITY")
        draw = rng.random()
        if draw < 0.25:
            self.colocate(parent, rng.choice(others), "INFINITY", rsc_role="Promoted")
        elif draw < 0.4:
            service = rng.choice(others)
            self.colocate(service, parent, "INFINITY", with_rsc_role="Promoted")
            self.order(parent, service, "promote")
        elif draw < 0.5:
            self.colocate(rng.choice(others), parent, "-INFINITY", with_rsc_role="Promoted")

    def add_status(self):
        status = ET.SubElement(self.root, "status")
        for number, node in enumerate(self.nodes, 1):
            state = ET.SubElement(status, "node_state", id=str(number), uname=node, in_ccm="true", crmd="online",
                                  join="member", expected="member")
            self.add_pairs(self.add(state, "transient_attributes"), "instance_attributes",
                           {f"master-{name}": scores[node] for name, scores in self.scores.items()})

    def corosync_conf(self):
        nodes = "".join(f"node {{\nname: {node}\nnodeid: {i}\nring0_addr: 192.0.2.{i}\n}}\n"
                        for i, node in enumerate(self.nodes, 1))
        return (f"totem {{\nversion: 2\ncluster_name: drawn\n}}\nnodelist {{\n{nodes}}}\n"
                f"quorum {{\nprovider: corosync_votequorum\ntwo_node: {int(len(self.nodes) == 2)}\n}}\n")


@dataclass(frozen=True)
class Need:
    """What a service needs, in the names of a capture. "NAME primary" stands for a promotion."""
    service: str
    base: str
    is_ordered: bool
    is_colocated: bool
    restarts_all: bool = False  # a clone without interleave


class ChainConfiguration(Configuration):
    """Chains of primitives and groups, which may rest on clones or on a primary."""

    def add_resources(self) -> None:
        rng = self.rng
        self.needs: list[Need] = []
        names = rng.sample([f"app{i + 1}" for i in range(9)], rng.randint(2, 4))
        for i, name in enumerate(names):
            self.add_service(name)
            for node, score in zip(rng.sample(self.nodes, len(self.nodes)), [16, 8, 4, 2, 1]):
                self.add(self.constraints, "rsc_location", {"rsc": name, "node": node, "score": score})
            for base in rng.sample(names[:i], min(i, rng.choice([0, 1, 1, 1, 1, 2]))):
                self.tie(Need(name, base, *rng.choice([(True, True)] * 3 + [(True, False), (False, True)])), name, base)
        if rng.random() < 0.5:
            self.add_clones(rng.choice(names))
        if rng.random() < 0.3:
            self.add_database(names[0])

    def tie(self, need: Need, resource: str, base: str) -> None:
        self.needs.append(need)
        is_primary = need.base.endswith(" primary")
        if need.is_ordered:
            self.order(base, resource, "promote" if is_primary else "start")
        if need.is_colocated:
            self.colocate(resource, base, "INFINITY", **({"with_rsc_role": "Promoted"} if is_primary else {}))

    def add_clones(self, user: str) -> None:
        """Adds lock and volume, as two clones or as a cloned group."""
        interleave = self.rng.random() < 0.5
        volume = self.add(self.resources, "clone", {"id": "volume-clone"})
        self.add_pairs(volume, "meta_attributes", {"interleave": str(interleave).lower()})
        if self.rng.random() < 0.3:
            volume = self.add(volume, "group", {"id": "storage"})
            self.add_primitive(volume, "lock")
            self.needs.append(Need("volume", "lock", True, True))
        else:
            self.add_primitive(self.add(self.resources, "clone", {"id": "lock-clone"}), "lock")
            self.tie(Need("volume", "lock", True, True, not interleave), "volume-clone", "lock-clone")
        self.add_primitive(volume, "volume")
        self.tie(Need(user, "volume", True, True), user, "volume-clone")

    def add_database(self, user: str) -> None:
        clone = self.add(self.resources, "clone", {"id": "db-clone"})
        self.add_pairs(clone, "meta_attributes", {"promotable": "true"})
        operations = ET.SubElement(self.add_primitive(clone, "db", "Stateful"), "operations")
        for role, interval in ("Promoted", "10s"), ("Unpromoted", "11s"):
            self.add(operations, "op", {"name": "monitor", "role": role, "interval": interval})
        self.scores["db"] = dict(zip(self.nodes, self.rng.sample(range(1000, 6000, 1000), len(self.nodes))))
        self.tie(Need(user, "db primary", True, True), user, "db-clone")


def run(*command, codes=(0,)):
    result = subprocess.run([str(part) for part in command], capture_output=True, text=True, check=False)
    if result.returncode not in codes:
        sys.exit(f"{' '.join(result.args)} exits with {result.returncode}: {result.stderr}")
    return result.stdout


def read_scheduler_places(config, status):
    """Returns the nodes of each service. A group counts only if all its members run; "NAME primary" is a promotion."""
    found = {}
    for resource in status.iter("resource"):
        name = resource.get("id").split(":")[0]
        nodes = [node.get("name") for node in resource.findall("node")]
        found.setdefault(name, []).extend(nodes)
        if name in config.scores:
            found.setdefault(f"{name} primary", []).extend(nodes if resource.get("role") in ("Promoted", "Master") else [])
    del found["strip"]
    for service, members in config.services.items():
        nodes = [found.pop(member) for member in members]
        found[service] = nodes[0] if all(nodes) else []
    return {name: sorted(nodes) for name, nodes in found.items()}


def settle(config, source, target, *event):
    """Runs the scheduler until it has nothing to do. Returns the places, or None if it never comes to rest."""
    for _ in range(TRANSITIONS_MAX):
        answer = ET.fromstring(run("crm_simulate", "--simulate", "--xml-file", source, "--save-output", target,
                                   "--output-as=xml", *event))
        # Pacemaker 3.0 prints neither the transition nor its result after an injected event.
        if not event and answer.find("transition/rsc_action") is None and answer.find("transition/fencing_action") is None:
            return read_scheduler_places(config, answer.find("revised_cluster_status"))
        source, event = target, ()
    return None


def draw_healthy_cluster(rng, folder, kind):
    """Draws configurations until all services of one run, and leaves it in cib.xml."""
    while True:
        config = kind(rng)
        ET.ElementTree(config.root).write(folder / "new.xml")
        places = settle(config, folder / "new.xml", folder / "cib.xml")
        if places is not None and all(places.values()):
            (folder / "corosync.conf").write_text(config.corosync_conf())
            return config


def ask_scheduler(config, folder, victim, standby):
    cib = folder / "cib.xml"
    if standby is not None:
        tree, cib = ET.parse(cib), folder / "standby.xml"
        config.add_pairs(tree.find(f"configuration/nodes/node[@uname='{standby}']"), "instance_attributes", {"standby": "on"})
        tree.write(cib)
        if settle(config, cib, cib) is None:
            return None
    return settle(config, cib, folder / "crashed.xml", "--node-fail", victim)


def draw_crashes(seed, folder, kind):
    """Returns the crashes of a seed with Pacemaker's answers, which are kept in the folder."""
    saved = folder / "crashes.json"
    if not saved.exists():
        rng = random.Random(seed)
        config = draw_healthy_cluster(rng, folder, kind)
        crashes = [{"victim": victim, "standby": standby, "places": ask_scheduler(config, folder, victim, standby)}
                   for victim in rng.sample(config.nodes, 2)
                   for standby in (None, rng.choice([node for node in config.nodes if node != victim]))]
        saved.write_text(json.dumps(crashes))
    return json.loads(saved.read_text())


def read_events(path):
    events = (json.loads(line) for line in path.read_text().splitlines())
    return [event for event in events if event["Timestamp"] < RUN_BEGINS]


def simulate(folder, victim, standby):
    """Returns the places in the form of read_scheduler_places."""
    scenario = json.loads((folder / "captured.json").read_text())
    scenario.update(start=START, coordinators=[{"name": "late", "start": "1h"}],
                    faults=[{"kind": "crash", "nodes": [victim], "at": "20m", "repair": "never"}])
    if standby is not None:
        scenario["faults"].append({"kind": "standby", "nodes": [standby], "at": "1m"})
    (folder / "scenario.json").write_text(json.dumps(scenario))
    run(CAUCUS, "simulate", folder / "scenario.json", "--engine", "heap", "--no-charts", "--force", "--out", folder / "run",
        codes=range(6))
    nodes = {role["name"]: role["node"] for role in scenario["roles"]}
    for event in read_events(folder / "run/world.ndjson"):
        if event["Event"] in ("role_started", "role_stopped"):
            nodes[event["Role"]] = event["Node"] if event["Event"] == "role_started" else None
    states = {event["Service"]: event for event in read_events(folder / "run/services.ndjson") if "State" in event}
    places = {}
    for role in scenario["roles"]:
        service = role["service"]
        places.setdefault(service, []).extend(filter(None, [nodes[role["name"]]]))
        if role.get("promotable"):
            places[f"{service} primary"] = [] if states[service]["State"] == "Down" else [states[service]["Node"]]
    return {name: sorted(nodes) for name, nodes in places.items()}


def compare(seed, folder, kind, counts):
    folder.mkdir(parents=True, exist_ok=True)
    crashes = draw_crashes(seed, folder, kind)
    run(CAUCUS, "capture", "--cib", folder / "cib.xml", "--corosync-conf", folder / "corosync.conf",
        "--out", folder / "captured.json")
    for crash in crashes:
        real = crash["places"]
        label = f"seed {seed}, crash of {crash['victim']}" + (f", {crash['standby']} in standby" if crash["standby"] else "")
        if real is None:
            counts["restless"] += 1
            print(f"{label}: Pacemaker does not come to rest", flush=True)
            continue
        simulated = simulate(folder, crash["victim"], crash["standby"])
        different = [name for name in real if simulated[name] != real[name]]
        kinder = any(not real[name] for name in different)
        counts["compared"] += 1
        counts["outages"] += not all(real.values())
        counts["agree"] += not different
        counts["kinder"] += kinder
        counts["services"] += len(real)
        counts["services_agree"] += len(real) - len(different)
        if different:
            details = "; ".join(f"{name} on {simulated[name]} instead of {real[name]}" for name in different)
            print(f"{label}: {'KINDER: ' if kinder else ''}{details}", flush=True)


def parse_seeds(text):
    first, _, last = text.partition("..")
    return range(int(first), int(last or first) + 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", type=parse_seeds, nargs="+", help="a seed, or FIRST..LAST")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each seed's files, and reuse Pacemaker's answers")
    parser.add_argument("--chains", dest="kind", action="store_const", const=ChainConfiguration, default=Configuration,
                        help="draw chains of services, groups and clones that depend on each other")
    arguments = parser.parse_args()
    os.environ["PATH"] += ":/usr/sbin"
    if shutil.which("crm_simulate") is None:
        print("crm_simulate is missing")
        return 77
    counts = dict.fromkeys(["compared", "outages", "agree", "kinder", "restless", "services", "services_agree"], 0)
    with tempfile.TemporaryDirectory() as temporary:
        for seed in itertools.chain(*arguments.seeds):
            compare(seed, (arguments.keep or Path(temporary)).resolve() / str(seed), arguments.kind, counts)
    print("{compared} crashes, of which {outages} leave a service down: {agree} agree, {kinder} are kinder; "
          "{restless} more could not be compared".format(**counts))
    for unit, agree, total in ("crash", "agree", "compared"), ("service", "services_agree", "services"):
        print(f"agreement per {unit}: {counts[agree]} of {counts[total]} ({100 * counts[agree] / max(counts[total], 1):.2f} %)")
    is_meaningful = counts["outages"] > 0 and counts["restless"] * 10 <= counts["compared"]
    is_accurate = counts["agree"] >= AGREEMENT * counts["compared"]
    return 0 if is_meaningful and counts["kinder"] == 0 and is_accurate else 1


if __name__ == "__main__":
    sys.exit(main())
