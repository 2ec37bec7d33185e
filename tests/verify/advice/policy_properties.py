#!/usr/bin/env python3
"""Tests two properties of "less safe" on generated clusters, and exits with 1 if one does not hold.

- For each option that limits harm, `caucus policy check` lists the looser value as safer, or rejects the tighter one,
  only if a run of $CAUCUS_BUILD/tests/plain_runs is worse in that very figure with the tighter value. A soak, for
  example, keeps a node drained for longer.
- If the check rejects what `forecast --vary`, `tune` or a campaign recommends, that command's answer says so.
"""
import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True

import clusters
from policy_check import save

Json = dict[str, Any]

RUNS, SEED = 100, 1
SLOW_COMMANDS_EVERY = 5  # clusters

# For each key of a finding about safety: the kind of bad update that all runs have, and the sum of plain_runs.
EVIDENCE = {
    "WritesLost": (None, "writes_lost"), "QuorumLost": (None, "quorum_lost"), "ServiceLeftDown": (None, "left_down"),
    "NodesLost": (None, "lost"), "NoSpareVoteSeconds": (None, "no_spare_vote"),
    "NoSpareCopySeconds": (None, "no_spare_copy"), "DowntimeSeconds": (None, "downtime"),
    "TotalDowntimeSeconds": (None, "total_downtime"), "Finishes": (None, "aborted_runs"),
    "NodesHarmedIfUpdateFails": ("fails", "harmed"), "NodesHarmedIfUpdateBreaks": ("breaks", "harmed"),
    "NodesHarmedIfUpdateKills": ("kills", "harmed"), "NodesHarmedIfUpdateCrashes": ("crashes", "harmed"),
    "QuorumLostIfUpdateCrashes": ("crashes", "quorum_lost"),
}
NOT_SAFETY = {"Finishes", "NodesUnpatched", "FitsWindow", "DaysUnpatched", "DurationSeconds"}


def caucus(*arguments: object) -> Json:
    command = [os.environ["CAUCUS"], *map(str, arguments), "--format", "json"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        sys.exit(f"{shlex.join(command)} exited with {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def list_changes(number: int, scenario: Json) -> list[tuple[str, Json, Json]]:
    """Returns each option that limits harm, with a tighter and a looser profile. Every other cluster has canaries."""
    last = len(scenario["nodes"]) - 1
    base = {"canary": "auto"} if number % 2 else {}
    values = [("max_failed_nodes", 1, last, base), ("max_lost_nodes", 0, last, {**base, "max_failed_nodes": last}),
              ("max_parallel_nodes", 1, 2, base), ("min_spare_votes", 1, 0, {**base, "max_parallel_nodes": 2}),
              ("canary", "auto", "0", {}), ("canary_soak", "15m", "0s", {"canary": "1"}), ("soak", "10m", "0s", base)]
    if any(role.get("service") == "db" for role in scenario["roles"]):
        values.append(("min_instances", ["db=2"], ["db=1"], base))
    return [(option, {**rest, option: tight}, {**rest, option: loose}) for option, tight, loose, rest in values]


class Tester:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.counts: Counter[str] = Counter()

    def fail(self, message: str) -> None:
        self.counts["failures"] += 1
        print(f"WRONG {message}", flush=True)

    def check(self, scenario: Json, *arguments: object, runs: int = RUNS) -> Json:
        return caucus("policy", "check", *arguments, "--on", save(self.folder, scenario), "--runs", runs,
                      "--jobs", 1)["Scenarios"][0]

    def find_keys(self, scenario: Json, old: Json, new: Json, effect: str) -> list[str]:
        answer = self.check(scenario, save(self.folder, new), "--against", save(self.folder, old))
        return [finding["Key"] for finding in answer["Findings"] if finding["Effect"] == effect]

    def run_plain(self, scenario: Json, policy: Json, kind: str | None) -> list[Json]:
        content = {**scenario, "policy": policy}
        if kind:
            delay = {key: value for key, value in scenario["bad_updates"].items() if key == "crash_delay"}
            content.update(faults=[], bad_updates={kind: 1, **delay})
        program = Path(os.environ["CAUCUS_BUILD"], "tests", "plain_runs")
        output = subprocess.check_output([program, save(self.folder, content), str(SEED), str(RUNS), "1"], text=True)
        return [json.loads(line) for line in output.splitlines()]

    def has_worse_run(self, scenario: Json, tight: Json, loose: Json, key: str) -> bool:
        if key not in EVIDENCE:
            return False
        if "min_instances" in tight:
            roles = [{**role, "measured_minimum": 2} if "service" in role else role for role in scenario["roles"]]
            scenario = {**scenario, "roles": roles}
        kind, name = EVIDENCE[key]
        runs = zip(self.run_plain(scenario, tight, kind), self.run_plain(scenario, loose, kind))
        return any(one[name] > other[name] for one, other in runs)

    def test_options(self, number: int, scenario: Json) -> None:
        for option, tight, loose in list_changes(number, scenario):
            gains = [key for key in self.find_keys(scenario, tight, loose, "Gain") if key not in NOT_SAFETY]
            losses = self.find_keys(scenario, loose, tight, "LessSafe")
            self.counts.update({"options": 1, "looser has a gain in safety": bool(gains), "tighter fails": bool(losses)})
            for key in sorted({*gains, *losses}):
                if self.has_worse_run(scenario, tight, loose, key):
                    print(f"cluster {number}: a tighter {option} makes a run worse in {key}", flush=True)
                else:
                    self.fail(f"cluster {number}: {key} counts against a tighter {option}, but no run is worse")

    def test_recommendation(self, what: str, scenario: Json, flags: str, text: str, runs: int = RUNS) -> None:
        if not flags:
            self.counts["current policy kept"] += 1
            return
        rejected = self.check(scenario, *shlex.split(flags), runs=runs)["LessSafe"]
        self.counts.update({"changes recommended": 1, "of those rejected": rejected})
        if rejected != ("rejects this change" in " ".join(text.split())):
            self.fail(f"{what}: the check {'rejects' if rejected else 'passes'} {flags}, but the answer is: {text}")

    def test_commands(self, number: int, scenario: Json) -> None:
        path = save(self.folder, scenario)
        for values in ("max_parallel_nodes=1,2", f"max_failed_nodes=0,1,{len(scenario['nodes']) - 1}"):
            answer = caucus("forecast", path, "--vary", values, "--runs", RUNS, "--jobs", 1)
            flags = "" if answer["KeepCurrent"] else answer["Recommended"]["Flags"]
            self.test_recommendation(f"cluster {number}, --vary {values}", scenario, flags, answer["Text"])
        if number % SLOW_COMMANDS_EVERY == 0:
            self.test_tune(number, scenario)
            self.test_campaign(number, scenario)

    def test_tune(self, number: int, scenario: Json) -> None:
        answer = caucus("tune", save(self.folder, scenario), "--candidates", 4, "--runs", 64, "--held-out", 400,
                        "--jobs", 1)
        flags = answer["Flags"] if answer["Recommended"] else ""
        self.test_recommendation(f"cluster {number}, tune", scenario, flags, answer["Text"], runs=2000)
        if answer["SaferFlags"]:
            self.test_recommendation(f"cluster {number}, tune's safer policy", scenario, answer["SaferFlags"], "", 2000)

    def test_campaign(self, number: int, scenario: Json) -> None:
        plan = {"campaign": 1, "scenario": str(save(self.folder, scenario)), "runs": RUNS,
                "factors": [{"name": "max-parallel-nodes", "path": "policy.max_parallel_nodes", "values": [1, 2]}]}
        out = self.folder / f"campaign-{number}"
        subprocess.run([os.environ["CAUCUS"], "campaign", save(self.folder, plan), "--out", out, "--jobs", "1",
                        "--shard", "1/1"], capture_output=True, check=True)
        answer = caucus("campaign", "report", out)
        flags = "" if answer["KeepCurrent"] else "--" + next(row["Name"] for row in answer["Rows"] if row["Chosen"])
        self.test_recommendation(f"cluster {number}, campaign", scenario, flags, answer["Answer"])


def test_cluster(number: int) -> Counter[str]:
    scenario = {**clusters.generate(number)[0], "seed": SEED, "policy": {}}
    with tempfile.TemporaryDirectory() as folder:
        tester = Tester(Path(folder))
        tester.test_options(number, scenario)
        tester.test_commands(number, scenario)
    print(f"cluster {number} is done", flush=True)
    return tester.counts


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="*", type=int, default=range(3001, 3021), help="their numbers")
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        counts = sum(pool.map(test_cluster, parser.parse_args().clusters), Counter())
    for name, count in counts.items():
        print(f"{name}: {count}")
    return 1 if counts["failures"] else 0


if __name__ == "__main__":
    sys.exit(main())
