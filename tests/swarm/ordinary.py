#!/usr/bin/env python3
"""Draws a healthy cluster of the kind that people run, as a saved CIB and its corosync.conf.

    ordinary.py NUMBER       prints it as a scenario, which `caucus capture` makes with Pacemaker's scheduler
    ordinary.py NUMBER DIR   writes DIR/cib.xml and DIR/corosync.conf

It has two to eight nodes, fence devices, up to two databases with their addresses, and some other services. The
program is $CAUCUS, or else that of build-ci.
"""
import json
import os
import random
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from pathlib import Path

CAUCUS = os.environ.get("CAUCUS", str(Path(__file__).resolve().parents[2] / "build-ci/bin/caucus"))
DATABASES = ["pgsql", "pgsql", "pgsqlms", "drbd", "drbd", "galera", "mariadb", "redis"]
POLICIES = [{}, {}, {}, {"max_parallel_nodes": 2}, {"canary": "auto"}, {"failback_mode": "NoFailback"},
            {"soak": "2m"}, {"auto_rollback": True}]


class Cluster:
    def __init__(self, number: int) -> None:
        self.random = random.Random(number)
        self.nodes = [f"n{i + 1}" for i in range(self.pick([2, 2, 2, 3, 3, 3, 4, 4, 5, 5, 6, 7, 8]))]
        self.has_qdevice = len(self.nodes) % 2 == 0 and self.chance(0.4)
        self.agents: dict[str, str] = {}  # of the databases, by their names
        self.ids = 0
        self.cib = ET.Element("cib", {"crm_feature_set": "3.16.1", "validate-with": "pacemaker-3.7", "epoch": "1",
                                      "num_updates": "0", "admin_epoch": "0"})
        configuration = ET.SubElement(self.cib, "configuration")
        self.options, nodes, self.resources, self.constraints, defaults = (
            ET.SubElement(configuration, tag) for tag in ("crm_config", "nodes", "resources", "constraints", "rsc_defaults"))
        ET.SubElement(self.cib, "status")
        self.add_pairs(self.options, "cluster_property_set", {"cluster-name": "ordinary"})
        self.add_pairs(defaults, "meta_attributes", {"resource-stickiness": self.pick([1, 100, 100, 1000])})
        for i, node in enumerate(self.nodes):
            ET.SubElement(nodes, "node", id=str(i + 1), uname=node)
        self.add_fencing()
        for i in range(self.pick([0, 1, 1, 1, 2, 2])):
            self.add_database(f"db{i + 1}", self.pick(DATABASES))
        for i in range(self.pick([0, 1, 2, 3]) if self.agents else 2):
            self.add_service(f"app{i + 1}")

    # Only random() gives the same sequence in every version of Python.
    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, choices):
        return choices[int(self.random.random() * len(choices))]

    def add(self, parent: ET.Element, tag: str, attributes: dict) -> ET.Element:
        self.ids += 1
        return ET.SubElement(parent, tag, {"id": f"id{self.ids}"} | {key: str(value) for key, value in attributes.items()})

    def add_pairs(self, parent: ET.Element, tag: str, pairs: dict) -> None:
        element = self.add(parent, tag, {})
        for name, value in pairs.items():
            self.add(element, "nvpair", {"name": name, "value": value})

    def add_primitive(self, parent: ET.Element, name: str, agent: str, parameters: dict | None = None) -> ET.Element:
        kind = {"class": "stonith"} if agent.startswith("fence_") else {
            "class": "ocf", "provider": "linbit" if agent == "drbd" else "heartbeat"}
        primitive = self.add(parent, "primitive", {"id": name, "type": agent} | kind)
        self.add_pairs(primitive, "instance_attributes", parameters or {})
        operations = ET.SubElement(primitive, "operations")
        self.add(operations, "op", {"name": "monitor", "interval": self.pick(["10s", "15s", "30s"]), "timeout": "30s"})
        for operation in ("start", "stop"):
            self.add(operations, "op", {"name": operation, "interval": "0", "timeout": self.pick(["20s", "60s"])})
        return primitive

    def add_location(self, resource: str, node: str, score: str) -> None:
        self.add(self.constraints, "rsc_location", {"rsc": resource, "node": node, "score": score})

    def add_fencing(self) -> None:
        agent = self.pick(["fence_ipmilan", "fence_ipmilan", "fence_xvm", "fence_apc_snmp"])
        if agent != "fence_ipmilan":
            self.add_primitive(self.resources, "fence", agent, {"pcmk_host_list": " ".join(self.nodes)})
            return
        for node in self.nodes:
            delay = {"pcmk_delay_base": "10s"} if len(self.nodes) == 2 and node == "n1" else {}
            self.add_primitive(self.resources, f"fence-{node}", agent, {"pcmk_host_list": node} | delay)
            self.add_location(f"fence-{node}", node, "-INFINITY")

    def add_database(self, name: str, agent: str) -> None:
        """The other nodes are spares, which may take a copy unless constraints keep it away."""
        count = len(self.nodes)
        agent = "drbd" if agent == "galera" and count < 3 else agent
        copies = 2 if agent == "drbd" else 3 if agent == "galera" else min(count, self.pick([2, 3, 3]))
        first = self.pick(range(count))
        hosts = [self.nodes[(first + i) % count] for i in range(copies)]
        self.agents[name] = agent
        parameters = {"pgsql": {"rep_mode": self.pick(["sync", "async"]), "node_list": " ".join(hosts)},
                      "galera": {"wsrep_cluster_address": "gcomm://" + ",".join(hosts)},
                      "mariadb": {"node_list": " ".join(hosts)}, "drbd": {"drbd_resource": name}}.get(agent)
        clone = self.add(self.resources, "clone", {"id": f"{name}-clone"})
        self.add_pairs(clone, "meta_attributes", {"promotable": "true", "notify": "true", "clone-max": copies,
                                                  "promoted-max": copies if agent == "galera" else 1})
        self.add_primitive(clone, name, agent, parameters)
        if agent in ("drbd", "galera", "mariadb") or self.chance(0.4):
            for node in self.nodes:
                if node not in hosts:
                    self.add_location(f"{name}-clone", node, "-INFINITY")
        front = self.add(self.resources, "group", {"id": f"{name}-front"})
        if agent == "drbd":
            self.add_primitive(front, f"{name}-files", "Filesystem")
            self.add_primitive(front, f"{name}-server", self.pick(["nfsserver", "apache"]))
        self.add_primitive(front, f"{name}-address", "IPaddr2")
        self.add(self.constraints, "rsc_colocation",
                 {"rsc": f"{name}-front", "with-rsc": f"{name}-clone", "with-rsc-role": "Promoted", "score": "INFINITY"})
        self.add(self.constraints, "rsc_order",
                 {"first": f"{name}-clone", "first-action": "promote", "then": f"{name}-front", "then-action": "start"})

    def add_service(self, name: str) -> None:
        kind = self.pick(["group", "group", "clone", "guest"])
        if kind == "clone":
            clone = self.add(self.resources, "clone", {"id": f"{name}-clone"})
            self.add_pairs(clone, "meta_attributes", {"interleave": "true"})
            self.add_primitive(clone, name, "nginx")
            return
        if kind == "guest":
            guest = self.add_primitive(self.resources, name, "VirtualDomain")
            self.add_pairs(guest, "meta_attributes", {"allow-migrate": "true"})
        else:
            group = self.add(self.resources, "group", {"id": name})
            self.add_primitive(group, f"{name}-address", "IPaddr2")
            self.add_primitive(group, f"{name}-server", "apache")
        if self.chance(0.5):
            self.add_location(name, self.pick(self.nodes), "50")

    def save(self, folder: Path) -> list[str]:
        """Returns the options that name the files for `caucus capture`."""
        ET.ElementTree(self.cib).write(folder / "cib.xml")
        nodes = "".join(f"  node {{\n    name: {node}\n    nodeid: {i + 1}\n    ring0_addr: 192.0.2.{i + 1}\n  }}\n"
                        for i, node in enumerate(self.nodes))
        quorum = "  two_node: 1\n" if len(self.nodes) == 2 else ""
        if self.has_qdevice:
            quorum = ("  device {\n    model: net\n    votes: 1\n"
                      "    net {\n      host: 192.0.2.100\n      algorithm: ffsplit\n    }\n  }\n")
        (folder / "corosync.conf").write_text(
            f"totem {{\n  version: 2\n  cluster_name: ordinary\n}}\nnodelist {{\n{nodes}}}\n"
            f"quorum {{\n  provider: corosync_votequorum\n{quorum}}}\n", encoding="utf-8")
        return ["--cib", str(folder / "cib.xml"), "--corosync-conf", str(folder / "corosync.conf")]


def print_scenario(cluster: Cluster) -> None:
    with tempfile.TemporaryDirectory() as name:
        path = Path(name) / "scenario.json"
        done = subprocess.run([CAUCUS, "capture", *cluster.save(Path(name)), "--out", path], capture_output=True, text=True,
                              check=False, env=os.environ | {"CAUCUS_JOBS": "1"})
        if done.returncode != 0:
            sys.exit(done.stderr)
        scenario = json.loads(path.read_bytes())
    scenario["policy"] = scenario.get("policy", {}) | cluster.pick(POLICIES)
    scenario["coordinators"] = [{"name": "c1"}]
    print(json.dumps(scenario))


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3) or not sys.argv[1].isdigit():
        sys.exit(__doc__)
    if len(sys.argv) == 3:
        Cluster(int(sys.argv[1])).save(Path(sys.argv[2]))
    else:
        print_scenario(Cluster(int(sys.argv[1])))
