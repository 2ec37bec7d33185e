#!/usr/bin/env python3
"""Judges the recommendations, verdicts and intervals of `caucus forecast` on generated clusters.

It knows $CAUCUS only by its command line and JSON, so it can examine an earlier version too. The true figures come
from $CAUCUS_BUILD/tests/plain_runs. It exits with 1 unless all of this holds:

- At least 95 % of the recommendations are the reference's or tie with it.
- A recommendation stays the same if the values are given in reverse order.
- `caucus policy check` accepts every recommended change, and no two seeds recommend opposite changes: a higher and a
  lower number or duration, or two sites in opposite orders.
- Verdicts are false no more often than their confidence of 95 % allows, and generous limits mostly get a PASS.
- At least 92 % of the intervals contain the true value, and at least 85 % of those of each measure. All seeds and rows
  of a cluster share the reference's error, so the share of one measure varies more than that of all.
"""
import argparse
import hashlib
import itertools
import json
import math
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

sys.dont_write_bytecode = True

import clusters
import reference
from reference import Estimate

REFERENCE_SEED = 900000  # plus the cluster's number; the judged seeds are small
BATCHES = 100
REVERSED_EVERY = 5  # clusters
NEAR_LIMIT_RUNS = 2000
SECONDS = {"": 1, "s": 1, "m": 60, "h": 3600}
INTERVALS_MIN = 100  # of one measure; the share of fewer says too little

# The key in a row of the JSON, the sum of plain_runs, and for a mean the runs that it covers.
FIGURES = (("QuorumLost", "quorum_lost", None), ("ServiceLeftDown", "left_down", None),
           ("Finishes", "finished_runs", None), ("NodesLost", "lost", "runs"),
           ("NodesHarmedPerBadUpdate", "harmed", "bad_runs"), ("NodesUnpatched", "unpatched", "runs"))
EVENTS = {"quorum_lost": "quorum_lost", "down>5m": "long_outage", "failed": "failed_runs"}


def binomial_tail(hits, trials, probability):
    """Returns the probability of at least that many hits."""
    return sum(math.comb(trials, k) * probability ** k * (1 - probability) ** (trials - k)
               for k in range(hits, trials + 1))


def measure_distance(stated, true):
    """Returns how far the true value is from the stated one, where 1 is the end of the stated interval.

    The interval is widened in quadrature by the reference's own, as in Newcombe's interval for a difference. A valid
    interval then still misses as often as it would miss the exact value.
    """
    if stated.value < true.value:
        allowed = math.hypot(stated.high - stated.value, true.value - true.low)
    else:
        allowed = math.hypot(stated.value - stated.low, true.high - true.value)
    return (stated.value - true.value) / max(allowed, 1e-9)


def read_estimate(row, key, true, runs, is_share, reference_runs):
    """Returns a figure and its interval. A version that states none gets the one that its plain runs would have."""
    value = row[key]
    if "Intervals" in row:
        return Estimate(value, *row["Intervals"][key])
    if is_share:
        return reference.wilson_interval(value, runs, reference.Z_TWO_SIDED)
    half = (true.high - true.value) * math.sqrt(reference_runs / runs)
    return Estimate(value, value - half, value + half)


def list_directions(old, new):
    """Returns what a change from one value to another does, as pairs whose reverse is the opposite change."""
    amounts = [re.fullmatch(r"(\d+)([smh]?)", value) for value in (old, new)]
    if not all(amounts):
        return set(itertools.combinations(new.split(","), 2))
    before, after = (int(amount[1]) * SECONDS[amount[2]] for amount in amounts)
    return {("less", "more") if after > before else ("more", "less")} if after != before else set()


class Judge:
    def __init__(self, arguments, folder):
        self.folder = folder
        self.seeds = range(1, arguments.seeds + 1)
        self.reference_runs = arguments.runs
        self.counts = Counter()
        self.distances = defaultdict(list)  # by measure
        self.verdicts = defaultdict(lambda: defaultdict(list))  # by verdict, cluster and event: was it given falsely?
        self.failures = []

    def run_forecast(self, path, seed, *flags, may_refuse=False):
        command = [os.environ["CAUCUS"], "forecast", str(path), "--seed", str(seed), "--jobs", "1", "--format", "json"]
        done = subprocess.run(command + list(flags), capture_output=True, text=True, check=False)
        if done.returncode in (0, 1):
            return json.loads(done.stdout)
        if may_refuse and done.returncode in (64, 65):
            return None
        sys.exit(f"{' '.join(done.args)} exited with {done.returncode}: {done.stderr}")

    def run_reference(self, number, scenario, policy):
        """Returns the batches of plain runs with these further options. The folder keeps them."""
        text = json.dumps({**scenario, "policy": {**scenario["policy"], **policy}})
        name = f"{number}-{self.reference_runs}-{hashlib.sha256(text.encode()).hexdigest()[:12]}"
        path, kept = self.folder / f"{name}.json", self.folder / f"{name}.ndjson"
        if not kept.exists():
            path.write_text(text)
            command = [Path(os.environ["CAUCUS_BUILD"], "tests", "plain_runs"), path, REFERENCE_SEED + number, BATCHES,
                       self.reference_runs // BATCHES]
            kept.write_bytes(subprocess.check_output([str(argument) for argument in command]))
        return [json.loads(line) for line in kept.read_text().splitlines()]

    def check_figures(self, where, row, runs, batches):
        for key, name, per in FIGURES:
            if row[key] is None:
                self.failures.append(f"{where}: {key} is missing")
                continue
            true = reference.estimate_mean(batches, name, per) if per else reference.estimate_share(batches, name)
            stated = read_estimate(row, key, true, runs, per is None, self.reference_runs)
            self.add_interval(where, key, stated, true)

    def add_interval(self, where, key, stated, true):
        if abs(stated.value - true.value) < 1e-9 and true.value == round(true.value):
            return  # nothing varies, so any interval would do
        distance = measure_distance(stated, true)
        self.distances[key].append(distance)
        if abs(distance) > 2:
            print(f"  far off: {where}: {key} is {stated.value:.4g} ({stated.low:.4g} to {stated.high:.4g}), "
                  f"but truly {true.value:.4g} ({true.low:.4g} to {true.high:.4g})")

    def check_changes(self, number, path, changes):
        """Each change is a current value, a recommended one, and its flags."""
        for _, _, flags in changes:
            command = [os.environ["CAUCUS"], "policy", "check", "--on", str(path), "--jobs", "1", *shlex.split(flags)]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.counts.update(changes=1, accepted=done.returncode == 0)
            if done.returncode != 0:
                self.failures.append(f"cluster {number}: policy check rejects {flags}: {done.stdout}{done.stderr}")
        default = str(len(json.loads(path.read_text())["nodes"]) // 3)  # of max_failed_nodes
        directions = {pair for old, new, _ in changes
                      for pair in list_directions(default if old == "default" else old, new)}
        if any(pair[::-1] in directions for pair in directions):
            self.counts.update(opposite=1)
            self.failures.append(f"cluster {number}: seeds recommend opposite changes")

    def check_comparison(self, number, path, option, values, rows):
        losers = reference.rule_out({value: reference.average(batches) for value, batches in rows.items()})
        acceptable = reference.find_acceptable(rows) | (set(rows) - set(losers))
        choices, changes = [], set()
        for seed in self.seeds:
            answer = self.run_forecast(path, seed, "--vary", f"{option}={';'.join(values)}")
            choice = answer["Recommended"]["Options"][option]
            held = answer["Recommended"]["Flags"].partition(" --max-lost-nodes ")[2]
            if held:  # a row that the command has added, which the reference must simulate too
                added = f"{choice}, max_lost_nodes={held}"
                rows = {**rows, added: self.run_reference(number, json.loads(path.read_text()),
                                                          {option: choice, "max_lost_nodes": held})}
                choice = added
            choices.append(choice)
            if not answer["KeepCurrent"]:
                changes.add((answer["Current"]["Options"][option], answer["Recommended"]["Options"][option],
                             answer["Recommended"]["Flags"]))
            # The check's verdicts have a judge of their own.
            dropped = {row["Options"][option] for row in answer["Rows"] if row.get("RejectedByCheck")} - {choice}
            rest = {value: batches for value, batches in rows.items() if value not in dropped}
            exact = choice not in reference.rule_out({value: reference.average(rest[value]) for value in rest})
            is_acceptable = exact or choice in acceptable
            self.counts.update(recommendations=1, exact=exact, acceptable=is_acceptable)
            if not is_acceptable:
                print(f"  wrong advice: seed {seed}: {option}={choice} loses in {losers.get(choice, 'the reference')}")
            for value, row in {row["Options"][option]: row for row in answer["Rows"] + [answer["Current"]]}.items():
                self.check_figures(f"seed {seed}, {option}={value}", row, answer["Runs"], rows[value])
        self.check_changes(number, path, changes)
        print(f"  advice: {' '.join(choices)}; reference: {' '.join(value for value in rows if value not in losers)}" +
              "".join(f"; {value} loses in {name}" + " (too close to call)" * (value in acceptable)
                      for value, name in losers.items()))
        if number % REVERSED_EVERY == 0:
            answer = self.run_forecast(path, self.seeds[0], "--vary", f"{option}={';'.join(reversed(values))}")
            self.counts.update(reversals=1)
            if answer["Recommended"]["Options"][option] != choices[0].partition(", max_lost_nodes")[0]:
                self.failures.append(f"cluster {number}: the order of the values decides")

    def check_verdicts(self, number, path, seed, limits, truths, *flags):
        """`limits` has a list for each event. A verdict is false if the reference is 95 % sure of the opposite."""
        asked = [(event, float(f"{limit:.3g}")) for event in limits for limit in limits[event] if 1e-4 <= limit < 1]
        texts = [f"--require=P({event})<{limit}" for event, limit in asked]
        answers = self.run_forecast(path, seed, *texts, *flags)["Requirements"] if asked else []
        for event in limits:
            true = truths[event]
            own = [(limit, answer) for (name, limit), answer in zip(asked, answers) if name == event]
            # The limits of one event share their runs, so together they are one chance of a false verdict.
            for verdict, wrong in (("PASS", [answer for limit, answer in own if limit <= true.low]),
                                   ("FAIL", [answer for limit, answer in own if limit >= true.high])):
                false = [answer["Text"] for answer in wrong if answer["Verdict"] == verdict]
                if wrong:
                    self.verdicts[verdict][number, event].append(bool(false))
                if false:
                    print(f"  false {verdict}: seed {seed}: {', '.join(false)}, but truly {true.value:.4g}")
            for limit, answer in own:
                self.counts.update({answer["Verdict"]: 1})
                if limit >= max(0.01, 1.9 * true.high):
                    self.counts.update(generous=1, generous_passed=answer["Verdict"] == "PASS")
            if own and true.value + own[0][1]["Probability"] > 0:
                answer = own[0][1]
                distance = measure_distance(Estimate(answer["Probability"], answer["Low"], answer["High"]), true)
                self.counts.update(bounds=1, low_holds=distance <= 1, high_holds=distance >= -1)

    def check_requirements(self, number, path, batches):
        """Limits near the true value would make forecast choose up to 100,000 runs, so they get a fixed number. One
        further seed leaves the number to forecast, with limits that are further away."""
        truths = {event: reference.estimate_share(batches, name, reference.Z_ONE_SIDED)
                  for event, name in EVENTS.items()}
        near = {event: [0.5 * true.low, 0.99 * true.low, 1.01 * true.high, 1.3 * true.high, max(0.01, 2 * true.high)]
                for event, true in truths.items()}
        far = {event: [0.7 * true.low, 1.4 * true.high] if true.low > 0.005 else [0.02]
               for event, true in truths.items()}
        for seed in self.seeds:
            self.check_verdicts(number, path, seed, near, truths, "--runs", str(NEAR_LIMIT_RUNS))
        self.check_verdicts(number, path, self.seeds[-1] + 1, far, truths)

    def check_cluster(self, number):
        scenario, option, values = clusters.generate(number)
        path = self.folder / f"{number}.json"
        path.write_text(json.dumps(scenario, indent=1))
        if "auto" in values and not self.run_forecast(path, 1, "--canary", "auto", "--runs", "10", may_refuse=True):
            self.failures.append(f"cluster {number}: canary=auto is refused")
            values.remove("auto")  # so that an earlier version is still judged on the others
        print(f"cluster {number}: {len(scenario['nodes'])} nodes, {option}={';'.join(values)}", flush=True)
        current = scenario["policy"].get(option, "default")
        rows = {value: self.run_reference(number, scenario, {option: value}) for value in values}
        if current == "default":
            rows[current] = self.run_reference(number, scenario, {})
        self.check_comparison(number, path, option, values, rows)
        self.check_requirements(number, path, rows[str(current)])

    def report_share(self, what, hits, count, least, note=""):
        print(f"{what}: {hits} of {count} ({100 * hits / max(count, 1):.1f} %){note}")
        if hits < least * count:
            self.failures.append(f"{what}: fewer than {100 * least:.0f} %")

    def report_intervals(self, what, distances, least):
        """A 95 % interval of the right width has a spread of 1, and one that is twice too wide has 0.5."""
        spread = reference.Z_TWO_SIDED * math.sqrt(sum(min(d * d, 100) for d in distances) / max(len(distances), 1))
        self.report_share(f"intervals that hold, {what}", sum(abs(d) <= 1 for d in distances), len(distances),
                          least if len(distances) >= INTERVALS_MIN else 0,
                          f", spread {spread:.2f}" + ", far too wide" * (spread < 0.5))

    def report_verdicts(self, verdict):
        chances = [false for series in self.verdicts[verdict].values() for false in series]
        print(f"false {verdict}: {sum(chances)} in {len(chances)} chances")
        if binomial_tail(sum(chances), len(chances), 0.05) < 0.01:
            self.failures.append(f"more than 5 % of the chances of a false {verdict} gave one")
        for (number, event), series in self.verdicts[verdict].items():
            if binomial_tail(sum(series), len(series), 0.05) < 0.001:
                self.failures.append(f"cluster {number}: P({event}) gets a false {verdict} with {sum(series)} of "
                                     f"{len(series)} seeds")

    def report(self):
        counts = self.counts
        self.report_share("recommendations that are the reference's or tie with it", counts["acceptable"],
                          counts["recommendations"], 0.95, f", {counts['exact']} without allowing for its error")
        print(f"recommended changes that policy check accepts: {counts['accepted']} of {counts['changes']}")
        print(f"clusters on which seeds recommend opposite changes: {counts['opposite']}")
        print(f"comparisons repeated in reverse order: {counts['reversals']}")
        print("verdicts: " + ", ".join(f"{counts[name]} {name}" for name in ("PASS", "FAIL", "INCONCLUSIVE")))
        self.report_verdicts("PASS")
        self.report_verdicts("FAIL")
        self.report_share("generous limits that pass", counts["generous_passed"], counts["generous"], 0.5)
        for bound in ("low", "high"):
            self.report_share(f"{bound} bounds of requirements that hold", counts[f"{bound}_holds"], counts["bounds"],
                              0.92 if counts["bounds"] >= INTERVALS_MIN else 0)
        for key, _, _ in FIGURES:
            self.report_intervals(key, self.distances[key], 0.85)
        self.report_intervals("all measures", sum(self.distances.values(), []), 0.92)
        for failure in self.failures:
            print(f"FAIL: {failure}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="*", type=int, default=range(1, 21), help="their numbers [1 to 20]")
    parser.add_argument("--seeds", type=int, default=5, help="seeds for each cluster [5]")
    parser.add_argument("--runs", type=int, default=20000, help="plain runs for each policy [20000]")
    parser.add_argument("--keep", type=Path, help="a folder that keeps the scenarios, and the plain runs for reuse; "
                                                  "empty it when the simulator has changed")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        folder = (arguments.keep or Path(temporary)).resolve()
        folder.mkdir(parents=True, exist_ok=True)
        judge = Judge(arguments, folder)
        for number in arguments.clusters:
            judge.check_cluster(number)
    judge.report()
    return 1 if judge.failures else 0


if __name__ == "__main__":
    sys.exit(main())
