#!/usr/bin/env python3
"""generate_plans.py COUNT: writes random clusters, each with a plan that compares `ansible` with ansible_loop.py."""
import json
import random
import sys
from pathlib import Path


def spread(median: str) -> object:
    return {"lognormal": {"median": median, "sigma": 0.6}}


def cluster(draw: random.Random, size: int) -> object:
    sites = [f"site{i}" for i in range(draw.randint(1, 3))]
    names = [f"n{i}" for i in range(size)]
    primary, replica = draw.sample(names, 2)
    database = {"service": "db", "promotable": True, "probed": draw.random() < 0.5, "catch_up": "3m"}
    roles: list[dict[str, object]] = [{"name": "db1", "node": primary, "promoted": True, **database},
                                      {"name": "db2", "node": replica, **database}]
    roles += [{"name": f"app{i}", "node": draw.choice(names)} for i in range(draw.randint(0, 4))]
    return {
        "caucus": 1,
        "cluster": {"name": "generated"},
        "sites": [{"name": site} for site in sites],
        "node_defaults": {"boot": draw.choice(["2m", spread("4m")])},
        "nodes": [{"name": name, "site": sites[i % len(sites)], "updating_suspended": i > 0 and draw.random() < 0.05}
                  for i, name in enumerate(names)],
        "roles": roles,
        "plugins": [{"name": "apt"}, {"name": "firmware"}],
        "updates": [{"id": "kernel", "plugin": "apt", "install": spread("3m"), "restart": True,
                     "failure": draw.choice([0, 0.05, 0.3]), "nodes": draw.sample(names, size - 1)},
                    {"id": "bios", "plugin": "firmware", "install": "1m", "failure": 0.05,
                     "nodes": draw.sample(names, size // 2)}],
        "faults": [{"kind": "crash", "every": {"exponential": {"mean": draw.choice(["4h", "2d"])}}, "repair": "15m"}],
    }


def plan(draw: random.Random, number: int, size: int) -> object:
    settings = {"serial": draw.randint(1, size), "max_fail_percentage": draw.choice([0, 30, 100]),
                "forks": draw.randint(1, 5), "retries": draw.randint(0, 2)}
    imitation = {"command": str(Path(__file__).resolve().with_name("ansible_loop.py")), "drain_first": 1,
                 "parameter": " ".join(map(str, settings.values())), "reply_timeout": "1h",
                 "reboot_timeout": "10m", "drain_timeout": "10m"}
    return {"campaign": 1, "scenario": f"cluster{number}.json", "seed": number, "runs": 10,
            "policies": [{"name": "built-in", "decider": "ansible", "settings": settings},
                         {"name": "imitation", "decider": "program", "settings": imitation}]}


def main() -> None:
    for number in range(1, int(sys.argv[1]) + 1):
        draw = random.Random(number)
        size = draw.randint(3, 14)
        Path(f"cluster{number}.json").write_text(json.dumps(cluster(draw, size)))
        Path(f"plan{number}.json").write_text(json.dumps(plan(draw, number, size)))


main()
