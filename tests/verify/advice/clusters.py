"""Generates the clusters that the judge of advice examines. A cluster's number is its seed."""
import random

COMPARISONS = ("max_failed_nodes", "sites", "canary", "soak")


class Generator:
    """Draws only with random(), whose sequence is the same in every version of Python."""

    def __init__(self, number):
        self.source = random.Random(number)
        self.random_durations = self.chance(0.5)

    def chance(self, probability):
        return self.source.random() < probability

    def between(self, low, high):
        return low + int(self.source.random() * (high - low + 1))

    def pick(self, *values):
        return values[self.between(0, len(values) - 1)]

    def duration(self, low, high):
        median = f"{self.between(low, high)}s"
        if self.random_durations:
            return {"lognormal": {"median": median, "sigma": self.pick(0.2, 0.4)}}
        return median

    def roles(self, names):
        roles = [{"name": f"app{i}", "node": self.pick(*names), "stop": "5s", "start": f"{self.between(5, 60)}s"}
                 for i in range(self.between(1, 3))]
        if self.chance(0.6):
            first, catch_up = self.between(0, len(names) - 1), f"{self.between(10, 120)}s"
            roles += [{"name": f"db{i}", "service": "db", "node": names[(first + i) % len(names)], "promotable": True,
                       "promoted": i == 0, "catch_up": catch_up} for i in range(self.between(2, 3))]
        return roles

    def bad_updates(self):
        weights = {kind: self.pick(0, 1, 2, 5) for kind in ("fails", "breaks", "kills")}
        weights["crashes"] = self.pick(0, 1, 2, 5) if any(weights.values()) else 1
        rate = self.pick(0.02, 0.05, 0.1, 0.2)
        rates = {kind: round(rate * weight / sum(weights.values()), 5) for kind, weight in weights.items() if weight}
        if "crashes" in rates:
            delay = self.pick("5m", "20m", "30m", "90m")
            rates["crash_delay"] = self.pick(delay, {"exponential": {"mean": delay}})
        return rates

    def faults(self, witness):
        faults = []
        if self.chance(0.6):
            faults.append({"kind": "no_return", "probability": self.pick(0.005, 0.02)})
        if self.chance(0.4):
            faults.append({"kind": "crash", "probability": self.pick(0.005, 0.02), "per": "install", "repair": "20m"})
        if self.chance(0.4):
            faults.append({"kind": "crash", "every": {"exponential": {"mean": self.pick("7d", "30d")}}, "repair": "1h"})
        if witness and self.chance(0.6):
            faults.append({"kind": "witness_lost", "every": {"exponential": {"mean": "1d"}}, "lasts": "10m"})
        return faults


def generate(number):
    """Returns a scenario, the option to compare, and its values. They include the scenario's own value, except for
    the order of sites, whose default has no name."""
    draw = Generator(number)
    comparison = COMPARISONS[number % len(COMPARISONS)]
    count = draw.pick(3, 3, 4, 4, 5, 5, 6, 6, 7, 8, 9, 10, 12)
    sites = ["east", "west"] if comparison == "sites" or draw.chance(0.4) else ["east"]
    witness = count % 2 == 0 and draw.chance(0.7)
    names = [f"n{i + 1}" for i in range(count)]
    boot = draw.duration(40, 180)
    policy = {"max_parallel_nodes": 2} if count >= 6 and draw.chance(0.3) else {}
    scenario = {
        "caucus": 1,
        "cluster": {"name": f"c{number}", "quorum": {"witness": {"algorithm": "ffsplit"}} if witness else {}},
        "sites": [{"name": site} for site in sites],
        "nodes": [{"name": name, "site": sites[i % len(sites)], "boot": boot} for i, name in enumerate(names)],
        "roles": draw.roles(names),
        "updates": [{"id": "kernel", "install": draw.duration(60, 400), "restart": True}],
        "bad_updates": draw.bad_updates(),
        "faults": draw.faults(witness),
        "policy": policy,
    }
    if comparison == "max_failed_nodes":
        policy.update(max_failed_nodes=count // 3, max_lost_nodes=1)
        return scenario, comparison, [str(value) for value in sorted({0, count // 3, count - 1})]
    if comparison == "sites":
        return scenario, "site_aware_updating_order", ["east,west", "west,east"]
    if comparison == "canary":
        policy.update(canary="0")
        return scenario, comparison, ["0", "1", "auto"]
    # A soak is a defence against delayed crashes, so these clusters always have some.
    scenario["bad_updates"].setdefault("crashes", 0.02)
    scenario["bad_updates"].setdefault("crash_delay", draw.pick("10m", "30m"))
    if draw.chance(0.5):
        policy.update(canary="1", canary_soak="15m")
        return scenario, "canary_soak", ["0s", "15m", "45m"]
    policy.update(soak="0s")
    return scenario, "soak", ["0s", "10m", "40m"]
