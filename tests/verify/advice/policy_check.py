#!/usr/bin/env python3
"""Judges `caucus policy check` on generated clusters, against plain runs of $CAUCUS_BUILD/tests/plain_runs.

Each cluster has a profile and three variants of it: with another safeguard, with another ordinary option, and with
both. Each variant gives two changes, from the profile and back to it. Every other profile has canaries.

The reference simulates a profile with the cluster's own failure rates, and with each kind of bad update alone, on all
nodes and for two kinds also on a random half of them. A change is clearly less safe if some figure of safety rises by over
twice its documented threshold, with 99 % confidence. It is harmless if none rises by over half of its threshold. Other
changes are only counted. As in the check's documented rules, a weaker service guard is always less safe, and an old
profile is simulated without a stop_after that the new one has removed.

Exits with 1 unless at least 95 % of the former are rejected, at most 5 % of the latter, and no unchanged profile.
"""
import argparse
import hashlib
import json
import math
import os
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True

import clusters
import reference
from reference import Measure

REFERENCE_SEED = 700000  # plus the cluster's number; the check uses the scenario's default
BATCHES, OWN_RUNS, KIND_RUNS = 50, 4000, 500
T_99 = 2.405  # one-sided, for that many batches
VARIANTS = 3

BY_NAME = {measure.name: measure for measure in reference.MEASURES}
# The figures of safety under each condition.
FIGURES = {
    "own rates": [BY_NAME[name] for name in ("writes_lost", "quorum_lost", "left_down", "lost", "no_spare_vote",
                                             "no_spare_copy", "downtime", "total_downtime")] + [Measure("aborted_runs", "runs", 0.25, 0)],
    "fails": [BY_NAME["harmed"]],
    "breaks": [BY_NAME["harmed"]],
    "kills": [BY_NAME["harmed"]],
    "fails on some nodes": [BY_NAME["harmed"]],
    "kills on some nodes": [BY_NAME["harmed"]],
    "crashes": [BY_NAME["harmed"], BY_NAME["quorum_lost"]],
}


def generate(number):
    """Returns a scenario without a policy, a profile, and its variants."""
    scenario = clusters.generate(number)[0]
    names = [node["name"] for node in scenario["nodes"]]
    parallel = scenario.pop("policy").get("max_parallel_nodes", 1)
    profile = {"max_parallel_nodes": parallel}
    canaries = ({"canary": "1", "canary_soak": "15m"}, {"canary": "auto"})
    if number % 2 == 1:
        profile.update(canaries[number // 2 % 2])
        canaries = ({"canary": "0"}, {"canary_soak": "0s"})
    safeguards = ({"max_failed_nodes": len(names) - 1}, {"max_failed_nodes": 0}, {"max_lost_nodes": len(names) - 1},
                  {"max_parallel_nodes": parallel + 1}, *canaries,
                  {"soak": "10m"}, {"force_pause_no_drain": True}, {"stop_after": "10m"})
    ordinary = ({"node_order": names[::-1]}, {"failback_mode": "NoFailback"}, {"max_retries_per_node": 0},
                {"max_retries_per_node": 5}, {"reboot_timeout_minutes": 30}, {"quorum_wait_minutes": 1},
                {"min_spare_votes": 1}, {"drain_only_for_restart": True}, {"begin_until": "24h"})
    draw = clusters.Generator(REFERENCE_SEED + number)
    edits = [draw.pick(*safeguards), draw.pick(*ordinary), {**draw.pick(*safeguards), **draw.pick(*ordinary)}]
    if {"force_pause_no_drain", "drain_only_for_restart"} <= set(edits[2]):  # they contradict each other
        del edits[2]["drain_only_for_restart"]
    return scenario, profile, [{**profile, **edit} for edit in edits]


def save(folder, content):
    text = json.dumps(content)
    path = folder / f"{hashlib.sha256(text.encode()).hexdigest()[:16]}.json"
    path.write_text(text)
    return path


def run_reference(folder, number, scenario, profile):
    """Returns the batches of plain runs for each condition. The folder keeps them."""
    batches = {}
    for condition in FIGURES:
        content, runs = {**scenario, "policy": profile}, OWN_RUNS
        if condition != "own rates":
            delay = {key: value for key, value in scenario["bad_updates"].items() if key == "crash_delay"}
            rates = {condition.split()[0]: 1, "some_nodes": int("some nodes" in condition), **delay}
            content, runs = {**content, "faults": [], "bad_updates": rates}, KIND_RUNS
        path = save(folder, content)
        kept = path.with_suffix(".ndjson")
        if not kept.exists():
            command = [Path(os.environ["CAUCUS_BUILD"], "tests", "plain_runs"), path, REFERENCE_SEED + number, BATCHES,
                       runs // BATCHES]
            kept.write_bytes(subprocess.check_output([str(argument) for argument in command]))
        batches[condition] = [json.loads(line) for line in kept.read_text().splitlines()]
    return batches


def measure_rise(measure, old, new):
    """Returns the rise of a figure and its lower bound, both as multiples of the threshold."""
    pairs = [(a[measure.name] / a[measure.runs], b[measure.name] / b[measure.runs])
             for a, b in zip(old, new) if a[measure.runs] and b[measure.runs]]
    if len(pairs) < 2:
        return 0, 0
    rise = sum(b - a for a, b in pairs) / len(pairs)
    error = math.sqrt(sum((b - a - rise) ** 2 for a, b in pairs) / (len(pairs) - 1) / len(pairs))
    threshold = max(measure.amount, measure.share * sum(a for a, _ in pairs) / len(pairs))
    return rise / threshold, (rise - T_99 * error) / threshold


def classify(old, new):
    """Returns the class of a change, and the figure that rises most."""
    rises = [(*measure_rise(measure, old[condition], new[condition]), f"{measure.name} with {condition}")
             for condition, measures in FIGURES.items() for measure in measures]
    rise, _, name = max(rises)
    label = "less safe" if max(low for _, low, _ in rises) > 2 else "harmless" if rise <= 0.5 else "in between"
    return label, f"{name} rises by {rise:.1f} thresholds"


def run_check(folder, scenario, old, new):
    """Returns whether the change is rejected, and the keys of the reasons."""
    command = [os.environ["CAUCUS"], "policy", "check", save(folder, new), "--on", save(folder, scenario),
               "--against", save(folder, old), "--jobs", "1", "--format", "json"]
    done = subprocess.run([str(argument) for argument in command], capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        sys.exit(f"{' '.join(done.args)} exited with {done.returncode}: {done.stderr}")
    findings = json.loads(done.stdout)["Scenarios"][0]["Findings"]
    return done.returncode == 1, [finding["Key"] for finding in findings if finding["Effect"] == "LessSafe"]


def judge_cluster(folder: Path, number: int) -> list[tuple[str, bool]]:
    """Returns the class of each change, and whether it is rejected."""
    folder = folder / str(number)
    folder.mkdir(exist_ok=True)
    scenario, profile, variants = generate(number)
    verdicts = []
    for edited in variants:
        edit = {key: value for key, value in edited.items() if profile.get(key) != value}
        for verb, old, new in (("add", profile, edited), ("remove", edited, profile)):
            repaired = {key: value for key, value in old.items() if key != "stop_after"}
            label, figure = classify(*(run_reference(folder, number, scenario, one) for one in (repaired, new)))
            if new.get("drain_only_for_restart") and not old.get("drain_only_for_restart"):
                label, figure = "less safe", "it weakens the service guard"
            rejects, keys = run_check(folder, scenario, old, new)
            verdicts.append((label, rejects))
            wrong = label == ("harmless" if rejects else "less safe")
            print(f"{'WRONG ' if wrong else ''}cluster {number}, {verb} {json.dumps(edit)}: {label} ({figure}); "
                  f"{'rejected for ' + ', '.join(keys) if rejects else 'passed'}\n", end="", flush=True)
        verdicts.append(("unchanged", run_check(folder, scenario, edited, dict(reversed(edited.items())))[0]))
    return verdicts


def judge(folder, numbers):
    total, rejected = Counter(), Counter()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for verdicts in pool.map(lambda number: judge_cluster(folder, number), numbers):
            for label, rejects in verdicts:
                total[label] += 1
                rejected[label] += rejects
    for label in ("less safe", "harmless", "in between", "unchanged"):
        print(f"{label}: {rejected[label]} of {total[label]} rejected")
    return (total["less safe"] > 0 and rejected["less safe"] >= 0.95 * total["less safe"] and
            total["harmless"] > 0 and rejected["harmless"] <= 0.05 * total["harmless"] and rejected["unchanged"] == 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="*", type=int, default=range(2001, 2021), help="their numbers")
    parser.add_argument("--keep", type=Path, help="a folder that keeps the plain runs for the next call")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = arguments.keep or Path(temporary)
        folder.mkdir(exist_ok=True)
        return 0 if judge(folder, arguments.clusters) else 1


if __name__ == "__main__":
    sys.exit(main())
