#!/usr/bin/env python3
"""A blind test of the simulation against real nodes.

Each seed draws a cluster and one fault from what the testbed can do, whether or not the simulator knows that fault.
Five clusters in six have services that depend on each other, and many have two fence levels (blind_cib.py).
The test captures the cluster and records the prediction and the worst case. Only then does it update one node, inject
the fault, and measure each service's outage from the records of the testbed's supervisor.

Every fourth seed has a second trial, on five nodes with long timeouts. There a client measures the outage of an address.

The test fails if an outage exceeds the worst case by more than 5 s and 10 % (for the client, 25 %), unless the verdict
names the cause as not covered. With 50 outages or more, it also fails if fewer than nine in ten are within 25 % or 5 s of
the prediction.
"""
import argparse
import concurrent.futures
import json
import math
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET
from datetime import datetime
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
from blind_cib import Extras, draw_extras, edit_configuration  # noqa: E402

CAUCUS = os.environ.get("CAUCUS", "caucus")
LAYOUTS = ["two_node", "qdevice", "three", "sites"]
FAULT_LENGTH = 50  # seconds; longer than fencing takes to give up
POLICY = {"recover_limit": "90s", "reboot_timeout_minutes": 2, "quorum_wait_minutes": 1, "max_retries_per_node": 0}
JOIN = "5s"  # from the end of a testbed node's boot until Pacemaker has probed its services
AGENT = "/usr/lib/ocf/resource.d/testbed/service"
OPERATIONS = {"failed_stop": "stop", "failed_start": "start", "failed_promotion": "promote", "failed_demotion": "demote"}


def draw_cluster(rng, layout):
    count = {"three": 3, "sites": 4}.get(layout, 2)
    nodes = [{"name": f"node{i + 1}"} for i in range(count)]
    scenario = {
        "caucus": 1, "name": "blind",
        "cluster": {"name": "real", "detection": "6600ms", "lock_settle": "8s", "fencing": {"delay": "2s"}},
        "network": {"sharing": "none"},
        "node_defaults": {"shutdown": "1s", "boot": "15s", "startup": "1s",
                          "fence_needs": rng.choice(["nothing", "site_power", "node_power"])},
        "nodes": nodes, "plugins": [{"name": "apt", "scan": "1s"}],
        "updates": [{"id": "linux-image", "install": "8s", "restart": True}],
        "policy": {"force": True, **POLICY}}
    if layout == "two_node":
        scenario["cluster"]["quorum"] = {"two_node": True}
        rng.choice(nodes)["fencing_delay"] = "8s"
    elif layout != "three":
        scenario["cluster"]["quorum"] = {"witness": {"algorithm": "ffsplit"}}
    if layout in ("two_node", "sites"):
        scenario["sites"] = [{"name": "east"}, {"name": "west"}]
        for i, node in enumerate(nodes):
            node["site"] = "east" if i < count / 2 else "west"

    return scenario


def draw_roles(rng: random.Random, scenario: dict[str, Any], has_chain: bool) -> Extras:
    """Adds the roles to the scenario, in a random order of services, and returns what it cannot express."""
    names = [node["name"] for node in scenario["nodes"]]
    hosts = rng.sample(names, min(len(names), 3))
    web = {"service": "web", "name": "web", "node": rng.choice(names)}
    if rng.random() < 0.2:
        web["on_fail"] = {"stop": "block", "start": "block", "monitor": "fence"}
    roles = [web] + [{"service": "db", "name": f"db{i + 1}", "node": host, "promotable": True, "promoted": i == 0,
                      "promote": "1s", "demote": "1s", "score": 100 - i, "nodes": sorted(hosts)}
                     for i, host in enumerate(hosts)]
    extras = draw_extras(rng, roles, names, has_chain, scenario["node_defaults"]["fence_needs"] != "nothing")
    services = list(dict.fromkeys(role["service"] for role in roles))
    slow = rng.choice([None, ("db", "promote"), *((service, operation) for service in services
                                                  for operation in ("stop", "start", "start"))])
    length = f"{rng.randrange(20, 31)}s"
    for role in roles:
        role.update(monitor="2s", stop="1s", start="1s", stop_timeout="40s", start_timeout="40s")
        if slow is not None and slow[0] == role["service"]:
            role[slow[1]] = length
    rng.shuffle(services)
    scenario["roles"] = sorted(roles, key=lambda role: services.index(role["service"]))
    return extras


def draw_fault(rng, scenario, is_race):
    """Returns the node to update, and the fault in the words of a scenario, even if it has none for its kind."""
    web, primary = (next(role["node"] for role in scenario["roles"] if role["name"] == name) for name in ("web", "db1"))
    victim = rng.choice([role for role in scenario["roles"] if role["service"] != "db"])
    kinds = ["crash"] * 4 + ["failed_start"] * 4 + ["failed_monitor"] * 3 + [
        "hang", "isolate", "failed_stop", "failed_stop", "failed_promotion", "failed_demotion"]
    kinds += ["site_power", "partition"] * 2 if "sites" in scenario else []
    kind = "partition" if is_race else rng.choice(kinds)
    if kind in OPERATIONS:
        service = rng.choice([victim["service"]] * 4 + ["db"]) if kind in ("failed_stop", "failed_start") else "db"
        updated = primary if service == "db" else victim["node"]
        fault = {"kind": kind, "at": "0s", "services": [service], "fails_after": rng.choice(["never", "never", "2s"])}
        if kind == "failed_start" and rng.random() < 0.6:  # in the failback, not in the drain
            fault["nodes"] = [updated]
        return updated, fault
    updated = rng.choice([role["node"] for role in scenario["roles"]])
    state = rng.choice(["Suspending", "Installing", "Resuming", "Resuming"] + ([] if is_race else ["Restarting"]))
    # A failback begins 3 to 6 s after a node's return, depending on the machine, so no fault is drawn for that time.
    after = rng.choice([1, 2, 8, 9] if state == "Resuming" else [2, 3, 4, 5])
    fault = {"kind": kind, "when": {"node": updated, "state": state, "after": f"{after}s"}}
    if kind == "failed_monitor":
        fault["services"] = [victim["service"]]
        if victim.get("clone"):
            fault["nodes"] = [rng.choice([node["name"] for node in scenario["nodes"] if node["name"] != updated])]
    elif kind in ("site_power", "partition"):
        fault["sites"] = [rng.choice(["east", "west"])]
    else:
        others = [node["name"] for node in scenario["nodes"] if node["name"] != updated]
        fault["nodes"] = [rng.choice([node for node in (web, victim["node"], primary) if node != updated] or others)]
    if kind != "failed_monitor":
        fault["lasts" if kind in ("isolate", "partition") else "repair"] = f"{FAULT_LENGTH}s"
    return updated, fault


def draw(seed):
    """The layouts take turns, and every other pair with two_node has a fence race."""
    rng = random.Random(seed)
    layout = LAYOUTS[seed % len(LAYOUTS)]
    scenario = draw_cluster(rng, layout)
    is_race = seed % (2 * len(LAYOUTS)) == 0
    if is_race:
        scenario["node_defaults"]["fence_needs"] = "nothing"
    extras = draw_roles(rng, scenario, has_chain=seed % 6 != 5)
    return (layout, scenario, extras, *draw_fault(rng, scenario, is_race))


def seconds(text):
    return int(text.rstrip("s"))


class Trial:
    suffix = ""  # of the seed, in messages and as the name of the trial's directory
    margin = 0.1  # the share by which an outage may exceed the worst case
    draw = staticmethod(draw)

    def __init__(self, seed, work):
        self.seed = f"{seed}{self.suffix}"
        self.work = work / self.seed
        self.work.mkdir()
        self.layout, self.scenario, self.extras, self.updated, self.fault = self.draw(seed)
        self.services = self.extras.list_services(self.scenario["roles"]) or {"ip": ["ip"]}
        self.nodes = [node["name"] for node in self.scenario["nodes"]]
        self.env = {**os.environ, "CAUCUS_TESTBED": str(self.work / "bed"), "CAUCUS_TESTBED_OWNER": str(os.getpid()),
                    "XDG_STATE_HOME": str(self.work / "home")}

    def call(self, *words, program=CAUCUS, check=True):
        done = subprocess.run([program, *map(str, words)], env=self.env, cwd=self.work, capture_output=True, text=True,
                              stdin=subprocess.DEVNULL)
        if check and done.returncode != 0:
            raise RuntimeError(f"seed {self.seed}: {words} ended with {done.returncode}: {done.stderr}")
        return done

    def order(self, *words):
        self.call("testbed", "order", *words, check=words[0] != "hang")  # a node that is off cannot hang

    def on(self, node, *command, check=True):
        return self.call("testbed", "shell", node, *command, check=check).stdout

    # ---- before the run ----

    def start_cluster(self) -> None:
        self.call("testbed", "up", "bed.json")
        edited = edit_configuration(self.on("node1", "cibadmin", "--query", "--scope", "configuration"), self.extras)
        self.on("node1", "cibadmin", "--replace", "--scope", "configuration", "--xml-text", edited)
        self.on("node1", "crm_resource", "--wait", "--timeout", "180s")

    def find_durations(self, service: str) -> dict[str, Any]:
        """Those of a group are the sums of its members'."""
        members = [next(role for role in self.scenario["roles"] if role["service"] == member)
                   for member in self.services[service]]
        return {key: f"{sum(seconds(member[key]) for member in members)}s"
                for key in ("stop", "start", "promote", "demote") if key in members[0]}

    def capture(self, program):
        """Fencing, timeouts and placement come from the cluster. Only the durations are given."""
        self.call("capture", "--cib", "cib.xml", "--corosync-conf", "corosync.conf", "--fencing-time", "500ms",
                  "--out", "captured.json", program=program)
        captured = json.loads(self.call("scenario", "expand", "captured.json", program=program).stdout)
        (self.work / "captured.json").unlink()
        for role in captured["roles"]:
            role.update(self.find_durations(role.get("service", role["name"])))
            role.pop("unknown", None)
        for node in captured["nodes"]:
            node.update({key: self.scenario["node_defaults"][key] for key in ("shutdown", "boot", "startup")})
            node["site"] = next(one for one in self.scenario["nodes"] if one["name"] == node["name"]).get("site", "east")
        captured["sites"] = self.scenario.get("sites", [{"name": "east"}])
        captured["cluster"]["join"] = JOIN
        for key in ("coordinators", "links", "measured"):
            captured.pop(key, None)
        captured.update({key: self.scenario[key] for key in ("plugins", "updates", "network")})
        captured["policy"] = {**POLICY, "nodes": [self.updated]}
        return captured

    def predict(self, program, name):
        """Returns each service's predicted and longest outage, and whether the verdict names the fault as not covered."""
        captured, kind = self.capture(program), self.fault["kind"]
        (self.work / f"{name}.json").write_text(json.dumps(captured))
        verify = ["verify", f"{name}.json", "--faults", 1, "--jobs", 1, "--format", "json",
                  *(f"--require=down:{service}<=1d" for service in self.services), "--require", "out<=99"]
        done = self.call(*verify, "--fault-kinds", {"partition": "site_link"}.get(kind, kind), program=program, check=False)
        done = done if done.stdout else self.call(*verify, program=program, check=False)
        *limits, passed = json.loads(done.stdout)["Requirements"]
        worst = {service: math.inf if one["WorstSeconds"] is None else one["WorstSeconds"]
                 for service, one in zip(self.services, limits)}
        cause = "isolated_node_fences" if kind == "isolate" else kind
        is_named = kind != "partition" and cause in passed.get("NotCovered", [])

        # The second coordinator changes nothing, but keeps the simulation going after the run.
        captured["coordinators"] = [{"name": "c1"}, {"name": "later", "start": "15m", "policy": {"what_if": True}}]
        fault = {**self.fault, "kind": "crash" if kind == "site_power" else kind}
        if "services" in fault:  # a capture knows only the group of a member
            fault["services"] = [name for name, members in self.services.items() if fault["services"][0] in members]
        for faults in ([fault], []):
            (self.work / f"{name}-fault.json").write_text(json.dumps({**captured, "faults": faults}))
            if self.call("simulate", f"{name}-fault.json", "--engine", "heap", "--out", name, program=program,
                         check=False).returncode <= 5:
                break
        return {"predicted": read_prediction(self.work / name / "services.ndjson", self.services), "worst": worst,
                "not_covered": is_named, "names_slow_membership": "slow_membership" in passed.get("NotCovered", [])}

    # ---- the run ----

    def await_standby(self, node, state):
        """A fault's delay counts from the moment at which the cluster learns of the drain or the return.

        A simulated run gets there at once. A real one first asks the scheduler, which takes seconds on a busy machine.
        """
        loop = {"Suspending": "until", "Resuming": "while"}.get(state)
        query = f"""cibadmin -Q --xpath '//nodes/node[@uname="{node}"]//nvpair[@name="standby"][@value="on"]'"""
        if loop is not None:
            self.on(node, "timeout", 30, "sh", "-c", f"{loop} {query} >/dev/null 2>&1; do sleep 0.1; done")

    def await_state(self, run):
        when = self.fault["when"]
        while run.poll() is None:
            for line in (self.work / "records").read_text().splitlines():
                if f'"{when["node"]}"' in line and f'"Status":"{when["state"]}"' in line.replace('": "', '":"'):
                    self.await_standby(when["node"], when["state"])
                    time.sleep(seconds(when["after"]))
                    return
            time.sleep(0.1)
        raise RuntimeError(f"seed {self.seed}: the run ended before {when}")

    def inject(self):
        kind = self.fault["kind"]
        nodes = self.fault.get("nodes") or [node["name"] for node in self.scenario["nodes"]
                                            if node.get("site") in self.fault.get("sites", [])]
        if kind == "failed_monitor":
            for node in nodes or self.nodes:
                self.on(node, "env", f"OCF_RESOURCE_INSTANCE={self.fault['services'][0]}", AGENT, "hang", check=False)
            time.sleep(self.extras.monitor_interval + self.extras.monitor_timeout)
            return
        begin, end = {"crash": ("kill", "on"), "site_power": ("blackout", "on"), "hang": ("hang", None),
                      "isolate": ("cut", "join"), "partition": ("split", "unsplit")}[kind]
        for target in self.fault["sites"] if kind == "partition" else nodes:
            self.order(begin, target)
        time.sleep(seconds(self.fault.get("lasts") or self.fault["repair"]))
        for words in [["unsplit"]] if kind == "partition" else [[end, node] for node in nodes]:
            if end is not None:
                self.order(*words)
        if kind == "hang" and '"hung"' in self.call("testbed", "order", "status").stdout:
            self.order("reset", nodes[0])

    def update(self):
        if "at" in self.fault:
            after = self.fault["fails_after"]
            for node in self.fault.get("nodes", self.nodes):
                self.order("fail", node, OPERATIONS[self.fault["kind"]], self.fault["services"][0],
                           after if after == "never" else 1000 * seconds(after))
        with open(self.work / "records", "w") as records, open(self.work / "log", "w") as log:
            run = subprocess.Popen([CAUCUS, "run", "testbed", "--profile", "bed/profile.json", "--nodes", self.updated,
                                    "--no-forecast", "--format", "json", "--out", "run"], env=self.env, cwd=self.work,
                                   stdin=subprocess.DEVNULL, stdout=records, stderr=log)
            try:
                if "when" in self.fault:
                    self.await_state(run)
                    self.inject()
                run.wait(900)
            finally:
                run.kill()
        time.sleep(5)  # until a monitor has noticed a fault that came at the run's end
        self.call("testbed", "wait", 120 if self.extras.shape else 60, check=False)  # a blocked service never settles
        time.sleep(5)
        return run.returncode

    def measure(self, began: float) -> dict[str, Any]:
        return {"measured": measure(self.work / "facts.ndjson", self.scenario, self.services, began), "slow_membership": 0}

    def run(self, baseline):
        (self.work / "bed.json").write_text(json.dumps(self.scenario))
        try:
            self.start_cluster()
            (self.work / "cib.xml").write_text(self.on("node1", "cibadmin", "--query"))
            (self.work / "corosync.conf").write_text(self.on("node1", "cat", "/etc/corosync/corosync.conf"))
            result = {"seed": self.seed, "margin": self.margin, "shape": self.extras.shape, "own": self.predict(CAUCUS, "own")}
            if baseline:
                result["baseline"] = self.predict(baseline, "baseline")
            print(f"seed {self.seed}, {self.layout}, {self.extras.describe()}, "
                  f"update of {self.updated}: {json.dumps(self.fault)}\n"
                  f"  predicted {json.dumps(result['own'])}", flush=True)
            # Every node sees the load of the whole machine, and Pacemaker would throttle them all.
            self.on("node1", "crm_attribute", "--name", "load-threshold", "--update", "10000%")
            began = time.time()
            result["exit"] = self.update()
            shutil.copy(self.work / "bed/facts.ndjson", self.work)
            result.update(self.measure(began))
            if self.fault["kind"] == "isolate" and self.fault["nodes"][0] in read_fenced(self.work / "facts.ndjson"):
                result["own"]["not_covered"] = False  # the isolated node has lost the race, as the model assumes
            for node in self.nodes:
                (self.work / f"{node}.log").write_text(self.on(node, "cat", "/var/log/pacemaker/pacemaker.log", check=False))
            print(f"seed {self.seed}: measured {json.dumps(result['measured'])}, exit code {result['exit']}", flush=True)
            (self.work / "result.json").write_text(json.dumps(result))
            return result
        finally:
            self.call("testbed", "down", check=False)


class ClientTrial(Trial):
    """The address runs on node5, and on node4 while that is away. The client runs on node1, which no fault hits."""
    suffix = "-client"
    margin = 0.25
    # Prints the time of each banner of sshd, and of its own end, and "-" for each attempt that fails.
    client = """until [ -e /run/client.stop ]; do
        timeout 1 bash -c 'read -r </dev/tcp/10.77.0.100/22' 2>/dev/null && echo $EPOCHREALTIME || echo -
        sleep 0.3
    done; echo $EPOCHREALTIME"""

    @staticmethod
    def draw(seed: int) -> tuple[str, dict[str, Any], Extras, str, dict[str, Any]]:
        rng = random.Random(seed)
        scenario = draw_cluster(rng, "three")
        scenario.update(nodes=[{"name": f"node{i + 1}"} for i in range(5)], roles=[])
        scenario["cluster"].update(detection="22s", lock_settle="24s", fencing={"delay": "15s"})
        # A node that booted before its loss was noticed would stop Pacemaker.
        scenario["node_defaults"].update(boot="25s", fence_needs="nothing")
        updated, host = rng.choice([("node5", "node4"), ("node3", "node5")])
        kind = rng.choice(["crash", "hang", "isolate"])
        length = "60s" if kind == "hang" else rng.choice(["5s", "30s", "60s"])  # only fencing ends a hang
        return "five", scenario, Extras(), updated, {
            "kind": kind, "nodes": [rng.choice([host] * 5 + ["node2"])], "lasts" if kind == "isolate" else "repair": length,
            "when": {"node": updated, "state": rng.choice(["Installing", "Restarting"]), "after": f"{rng.randrange(8)}s"}}

    def start_cluster(self) -> None:
        self.call("testbed", "up", "bed.json")
        for node, score in ("node1", "-INFINITY"), ("node4", 50), ("node5", 100):
            self.on("node1", "cibadmin", "--create", "--scope", "constraints", "--xml-text",
                    f'<rsc_location id="ip-{node}" rsc="ip" node="{node}" score="{score}"/>')
        self.on("node1", "crm_resource", "--wait")

    def find_durations(self, service: str) -> dict[str, Any]:
        """The address has a real agent, so both operations get the longest time that the CIB records for one."""
        path = "status//lrm_resource[@id='ip']/lrm_rsc_op"
        longest = max(int(operation.get("exec-time", 0)) for operation in ET.parse(self.work / "cib.xml").findall(path)
                      if operation.get("operation") in ("start", "stop"))
        return dict.fromkeys(("stop", "start"), f"{longest}ms")

    def update(self) -> int:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            answers = pool.submit(self.on, "node1", "bash", "-c", self.client)
            try:
                code = super().update()
            finally:
                self.on("node1", "touch", "/run/client.stop")
        (self.work / "answers").write_text(answers.result())
        return code

    def measure(self, began: float) -> dict[str, Any]:
        outage, answered_at, has_failed = 0.0, began, False
        for word in (self.work / "answers").read_text().split():  # a client that is merely slow has seen no outage
            if word != "-":
                outage += float(word) - answered_at if has_failed else 0
                answered_at = float(word)
            has_failed = word == "-"
        log = self.on("node1", "cat", "/var/log/corosync/corosync.log")
        (self.work / "corosync.log").write_text(log)
        return {"measured": {"ip": round(outage, 1)},
                "slow_membership": sum_slow_membership(log, seconds(self.scenario["cluster"]["detection"]))}


def sum_slow_membership(log: str, detection: int) -> float:
    """Returns the seconds by which joining nodes have prolonged the detection of losses, according to Corosync's log."""
    total, lost_at, has_joined = 0.0, None, False
    for hour, minute, second, message in re.findall(r"(\d\d):(\d\d):([\d.]+) (.*)", log):
        now = 3600 * int(hour) + 60 * int(minute) + float(second)
        silence = re.search(r"Token has not been received in (\d+) ms", message)
        if silence and lost_at is None:
            lost_at, has_joined = now - int(silence[1]) / 1000, False
        elif re.search("rx: host: .* is up", message):
            has_joined = True
        elif "A new membership" in message and lost_at is not None:
            total += max(0, (now - lost_at) % 86400 - detection) if has_joined else 0
            lost_at = None
    return total


def sum_outages(changes):
    """`changes` are pairs of a time and whether the service is up. An outage that does not end is infinite."""
    total, since = 0, None
    for at, is_up in changes:
        if is_up and since is not None:
            total += at - since
        since = None if is_up else at if since is None else since
    return round(total, 1) if since is None else math.inf


def read_prediction(path, services):
    rows = [json.loads(line) for line in path.read_text().splitlines()]
    return {service: sum_outages((datetime.fromisoformat(row["Timestamp"].replace("Z", "+00:00")).timestamp(),
                                  row["State"] != "Down") for row in rows if row.get("Service") == service)
            for service in services}


def read_fenced(path):
    return {fact["node"] for fact in map(json.loads, path.read_text().splitlines()) if fact["fact"] == "fenced"}


def measure(path, scenario, services, began):
    """A service is up while an instance of each of its members serves on a node that clients can reach.

    During a split, the clients are on the side that serves longest, as they are on the surviving side in a simulation.
    """
    facts = [json.loads(line) for line in path.read_text().splitlines()]
    sites = {node["name"]: node.get("site") for node in scenario["nodes"]}

    def outage(members, word, client_site):
        serving, away, is_split, changes = {member: set() for member in members}, set(), False, []
        for fact in facts:
            node, words = fact.get("node"), fact.get("text", "").split()
            if fact["fact"] == "service" and words[0] in members and words[1] != "drained":
                (serving[words[0]].add if words[1] == word else serving[words[0]].discard)(node)
            elif fact["fact"] in ("down", "off", "killed") or words[:1] in (["kill"], ["blackout"], ["hang"]):
                for hosts in serving.values():
                    hosts.discard(node)
            elif fact["fact"] == "order" and words[0] in ("cut", "join"):
                (away.add if words[0] == "cut" else away.discard)(words[1])
            elif fact["fact"] == "order" and words[0] in ("split", "unsplit"):
                is_split = words[0] == "split"
            changes.append((max(fact["at"] / 1000, began),
                            all(any(not is_split or sites[one] == client_site for one in hosts - away)
                                for hosts in serving.values())))
        return sum_outages(changes)

    sides = [{name: outage(members, "promoted" if name == "db" else "started", site) for name, members in services.items()}
             for site in set(sites.values())]
    return min(sides, key=lambda side: sum(side.values()))


def judge(results, whose):
    """Prints the misses and the totals, and returns whether the predictions are good enough."""
    count = close = beyond = excused = 0
    for result in results:
        verdict = result[whose]
        for service, measured in result["measured"].items():
            predicted, worst = verdict["predicted"][service], verdict["worst"][service]
            is_close = measured == predicted or (math.isfinite(predicted) and abs(measured - predicted) <= max(5, predicted / 4))
            excess = measured - worst - max(5, worst * result["margin"]) if math.isfinite(worst) else 0
            is_beyond = excess > 0
            is_excused = verdict["not_covered"] or (verdict["names_slow_membership"] and 0 < excess <= result["slow_membership"])
            if measured == predicted == 0:
                continue
            if not is_close or is_beyond:
                print(f"{whose}: seed {result['seed']}, {service}: measured {measured} s, predicted {predicted} s, "
                      f"worst case {worst} s{', not covered' if is_excused else ''}")
            count += 1
            close += is_close
            beyond += is_beyond and not is_excused
            excused += is_beyond and is_excused
    print(f"{whose}: {close} of {count} outages in {len(results)} runs are close to the prediction; {beyond} exceed the worst "
          f"case, and {excused} more do so for a cause that the verdict names")
    return beyond == 0 and count > 0 and (close >= 0.9 * count or count < 50)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("first", type=int, nargs="?", default=1, help="the first seed")
    parser.add_argument("count", type=int, nargs="?", default=32, help="how many seeds")
    parser.add_argument("--jobs", type=int, default=3, help="how many testbeds run side by side")
    parser.add_argument("--baseline", help="another `caucus`, whose predictions of the same runs are judged too")
    parser.add_argument("--keep", type=Path, help="a new directory in which everything stays")
    options = parser.parse_args()
    if os.geteuid() != 0 or shutil.which("crm_simulate", path=os.environ["PATH"] + ":/usr/sbin") is None:
        print("skipped: needs root and crm_simulate")
        return 77
    with tempfile.TemporaryDirectory(prefix="caucus-blind.") as temporary:
        work = (options.keep or Path(temporary)).resolve()
        work.mkdir(exist_ok=True)
        seeds = range(options.first, options.first + options.count)
        # In this order, few of the large clusters run at the same time.
        trials = [kind(seed, work) for seed in seeds for kind in ([ClientTrial, Trial] if seed % 4 == 0 else [Trial])]
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            futures = [pool.submit(trial.run, options.baseline) for trial in trials]
    errors = [future.exception() for future in futures if future.exception() is not None]
    results = [future.result() for future in futures if future.exception() is None]
    for error in errors:
        print(f"error: {error!r}")
    print(f"{sum(bool(result['shape']) for result in results)} of {len(results)} runs have services that depend on each other")
    if options.baseline:
        judge(results, "baseline")
    return 0 if judge(results, "own") and not errors else 1


if __name__ == "__main__":
    sys.exit(main())
