#!/usr/bin/env python3
"""Two judges of simulations in which services depend on each other. Neither needs a testbed.

Each seed draws chains of primitives, groups and clones, and captures them. Whole runs are then simulated without a
fault, and with a crash, a failed start in a drain and in a failback, a failed monitor, and an update that breaks a service.

    needs    No service is up without what it is colocated with or ordered after. This judge knows the constraints from
             the generator, and reads only the events of a run.
    shuffle  The same CIB with its resources in another order gives the same outages. It is compared only if Pacemaker's
             own answers are the same for both: the placements, and what it restarts when a node returns.
"""
import argparse
import itertools
import json
import os
import random
import re
import shutil
import sys
import tempfile
import xml.etree.ElementTree as ET
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Iterator

sys.dont_write_bytecode = True
from crash_placement import CAUCUS, ChainConfiguration, Need, draw_healthy_cluster, parse_seeds, run  # noqa: E402

Json = dict[str, Any]


@dataclass(frozen=True)
class Change:
    at: str
    service: str
    node: str
    kind: str  # "started", "stopped", or "lost" if nothing could stop its dependents first


def capture(folder: Path, name: str, nodes: list[str], seed: int) -> Json:
    """Returns the scenario of NAME.xml, with durations that depend only on the seed and on the service."""
    run(CAUCUS, "capture", "--cib", folder / f"{name}.xml", "--corosync-conf", folder / "corosync.conf",
        "--questions", 2 * len(nodes), "--fencing-time", "5s", "--out", folder / f"{name}.json")
    scenario: Json = json.loads((folder / f"{name}.json").read_text())
    for role in scenario["roles"]:
        rng = random.Random(f"{seed} {role['service']}")
        role.pop("unknown", None)
        role.update(stop=f"{rng.randint(1, 9)}s", start=f"{rng.choice([2, 3, 5, 7, 19])}s")
    # The second coordinator changes nothing, but keeps the simulation going until the cluster is at rest.
    scenario.update(start="2030-01-01", updates=[{"id": "kernel", "install": "1m", "restart": True}],
                    coordinators=[{"name": "run"}, {"name": "later", "start": "6h", "policy": {"what_if": True}}])
    return scenario


def draw_faults(rng: random.Random, scenario: Json) -> dict[str, Json]:
    """Returns what each simulation adds to the scenario."""
    roles = sorted((role["service"], role["node"]) for role in scenario["roles"] if not role.get("promotable"))
    nodes = [node["name"] for node in scenario["nodes"]]

    def fail(kind: str, at: str, is_at_home: bool) -> Json:
        service, node = rng.choice(roles)
        return {"faults": [{"kind": kind, "at": at, "services": [service], "nodes": [node] if is_at_home else nodes}]}

    moment = {"node": rng.choice(nodes), "state": rng.choice(["Suspending", "Installing", "Resuming"]),
              "after": f"{rng.randrange(20)}s"}
    return {"no fault": {},
            "crash": {"faults": [{"kind": "crash", "nodes": [rng.choice(roles)[1]], "when": moment, "repair": "10m"}]},
            "failed start": fail("failed_start", "0s", False),
            "failed failback": fail("failed_start", "0s", True),
            "failed monitor": fail("failed_monitor", "1s", True),
            "bad update": {"updates": [{**scenario["updates"][0], "breaks": [rng.choice(roles)[0]]}]}}


def read_lines(path: Path) -> list[Json]:
    return [json.loads(line) for line in path.read_text().splitlines()]


def simulate(folder: Path, name: str, scenario: Json) -> Path:
    (folder / f"{name}.json").write_text(json.dumps(scenario))
    run(CAUCUS, "simulate", folder / f"{name}.json", "--engine", "heap", "--no-charts", "--force", "--out", folder / name,
        codes=range(6))
    return folder / name


# ---- needs ----

def read_changes(out: Path, scenario: Json) -> list[Change]:
    services = {role["name"]: role["service"] for role in scenario["roles"]}
    changes, crashed = [], set()
    for event in read_lines(out / "world.ndjson"):
        if event["Event"] in ("crash", "fenced"):
            crashed.add(event["Node"])
        elif event["Event"] == "role_started":
            crashed.discard(event["Node"])
            changes.append(Change(event["Timestamp"], services[event["Role"]], event["Node"], "started"))
        elif event["Event"] == "role_stopped":
            kind = "lost" if event["Node"] in crashed else "stopped"
            changes.append(Change(event["Timestamp"], services[event["Role"]], event["Node"], kind))
    primary = next((role["node"] for role in scenario["roles"] if role["promoted"]), None)
    for event in read_lines(out / "services.ndjson"):
        if event.get("Service") == "db" and "State" in event and event.get("Node") != primary:
            node = event.get("Node")
            changes.append(Change(event["Timestamp"], "db primary", node or primary, "started" if node else "lost"))
            primary = node
    return sorted(changes, key=lambda change: change.at)


def judge_needs(needs: list[Need], scenario: Json, changes: list[Change]) -> Iterator[str]:
    running = {(role["service"], role["node"]) for role in scenario["roles"]}
    running |= {("db primary", role["node"]) for role in scenario["roles"] if role["promoted"]}
    stale = set()  # instances that were running when what they need was lost, or started again

    def instances(service: str) -> set[tuple[str, str]]:
        return {one for one in running if one[0] == service}

    def lacking(need: Need) -> set[tuple[str, str]]:
        hosts = {node for _, node in instances(need.base)}
        return {one for one in instances(need.service) if not (one[1] in hosts if need.is_colocated else hosts)}

    ordered = [need for need in needs if need.is_ordered]
    unsupported_since = set()  # the needs whose base was lost and has not started again
    for at, batch in itertools.groupby(changes, key=lambda change: change.at):
        for change in batch:
            instance = change.service, change.node
            (running.add if change.kind == "started" else running.discard)(instance)
            stale.discard(instance)
            for need in (need for need in ordered if need.base == change.service):
                if change.kind == "lost":
                    unsupported_since.add(need)
                elif change.kind == "started":
                    unsupported_since.discard(need)
                    stale |= {one for one in instances(need.service)
                              if one[1] == change.node or not need.is_colocated or need.restarts_all}
        for need in ordered:
            if lacking(need) and need not in unsupported_since:
                yield f"at {at}, {sorted(lacking(need))} runs without {need.base}"
    for need in needs:
        if lacking(need):
            yield f"at the end, {sorted(lacking(need))} runs without {need.base}"
    if stale:
        yield f"{sorted(stale)} was not restarted with what it needs"


# ---- shuffle ----

def shuffle_resources(rng: random.Random, folder: Path) -> None:
    tree = ET.parse(folder / "cib.xml")
    resources = next(tree.iter("resources"))
    resources[:] = rng.choice([list(reversed(resources)), rng.sample(list(resources), len(resources))])
    tree.write(folder / "shuffled.xml")


def list_answers(scenario: Json) -> list[str]:
    """Returns the scheduler's answers without the names and numbers that depend on the order of resources."""
    def describe(place: Json) -> list[tuple[str, str, str, bool]]:
        moved = dict(entry.split("=") for entry in place.get("moved", []))
        return sorted((role["service"], role["node"], moved.get(role["name"], role["node"]),
                       role["name"] in place.get("promoted", [])) for role in scenario["roles"])

    places = [describe(place) for place in scenario["placement"]["places"]]
    return sorted(str((places[move["from"]], sorted(move["out"]), move.get("failback"), places[move["to"]]))
                  for move in scenario["placement"]["moves"])


def list_restarts(folder: Path, name: str, nodes: list[str]) -> list[list[str]]:
    """Returns what Pacemaker restarts in place when each node returns. Depending on the order of resources, it may
    move a clone's instances among the nodes, which restarts what needs them."""
    def on_return(node: str) -> list[str]:
        run("crm_simulate", "--xml-file", folder / f"{name}.xml", "--simulate", "--node-down", node,
            "--save-output", folder / "down.xml")
        plan = run("crm_simulate", "--xml-file", folder / "down.xml", "--run", "--node-up", node)
        return sorted(re.findall(r"\* Restart +([^\s:]+)", plan))

    return [on_return(node) for node in nodes]


def read_outages(out: Path) -> dict[str, list[str]]:
    """Returns the times at which each service went down and came back."""
    times: dict[str, list[str]] = {}
    for event in read_lines(out / "services.ndjson"):
        own = times.setdefault(event.get("Service", ""), [])
        if "State" in event and (event["State"] == "Down") == (len(own) % 2 == 0):
            own.append(event["Timestamp"])
    return times


def judge(seed: int, folder: Path, counts: Counter[str]) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    rng = random.Random(seed)
    config = draw_healthy_cluster(rng, folder, ChainConfiguration)
    shuffle_resources(rng, folder)
    scenario, shuffled = (capture(folder, name, config.nodes, seed) for name in ("cib", "shuffled"))
    is_comparable = list_answers(scenario) == list_answers(shuffled)
    differences = []
    for name, fault in draw_faults(rng, scenario).items():
        out = simulate(folder, name.replace(" ", "-"), {**scenario, **fault})
        problem = next(judge_needs(config.needs, scenario, read_changes(out, scenario)), None)
        counts.update(runs=1, needs=problem is not None)
        if problem is not None:
            print(f"seed {seed}, {name}: {problem}", flush=True)
        if is_comparable:
            own, other = read_outages(out), read_outages(simulate(folder, f"{out.name}-shuffled", {**shuffled, **fault}))
            if own != other:
                different = sorted(service for service in own if own[service] != other[service])
                differences.append(f"seed {seed}, {name}: the order of resources changes the outages of {different}")
    if differences and list_restarts(folder, "cib", config.nodes) != list_restarts(folder, "shuffled", config.nodes):
        is_comparable, differences = False, [f"seed {seed}: not compared, because Pacemaker restarts other services"]
    counts.update(configurations=1, comparable=is_comparable, shuffle=len(differences) if is_comparable else 0)
    for line in differences:
        print(line, flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", type=parse_seeds, nargs="+", help="a seed, or FIRST..LAST")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each seed's files")
    arguments = parser.parse_args()
    os.environ["PATH"] += ":/usr/sbin"
    if shutil.which("crm_simulate") is None:
        print("crm_simulate is missing")
        return 77
    counts: Counter[str] = Counter()
    for seed in itertools.chain(*arguments.seeds):
        with tempfile.TemporaryDirectory() as temporary:
            judge(seed, (arguments.keep or Path(temporary)).resolve() / str(seed), counts)
    print(f"needs: {counts['needs']} of {counts['runs']} runs of {counts['configurations']} configurations fail\n"
          f"shuffle: {counts['shuffle']} runs differ, in the {counts['comparable']} configurations with the same answers")
    return 0 if counts["needs"] == counts["shuffle"] == 0 and 2 * counts["comparable"] >= counts["configurations"] else 1


if __name__ == "__main__":
    sys.exit(main())
