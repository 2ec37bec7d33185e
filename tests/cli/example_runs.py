#!/usr/bin/env python3
"""example_runs.py FIRST LAST - generates the studies with these numbers, runs each command that they print for a
failed requirement or a chance of harm, and checks that the run has that harm. A missing command is a failure too.

To cover another command, write a function that yields its claims, and add it to STUDIES."""

import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Claim = tuple[str, str | None]  # a harm, and the command that is said to show it


def is_aborted(run: Json) -> bool:
    return run["outcome"] not in ("Succeeded", "PartiallyFailed") and (
        run["outcome"] != "Failed" or run["nodes_untried"] > 0
    )


# By the result of a run, which includes its aftermath. Names are compared in lower case and without underscores.
HARMS: dict[str, Callable[[Json], bool]] = {
    "failed": lambda run: run["outcome"] == "Failed",
    "partiallyfailed": lambda run: run["outcome"] == "PartiallyFailed",
    "canceled": lambda run: run["outcome"] == "Canceled",
    "refused": lambda run: run["outcome"] == "Refused",
    "notended": lambda run: run["outcome"] == "NotEnded",
    "nodefailed": lambda run: run["nodes_failed"] > 0,
    "quorumlost": lambda run: run["quorum_losses"] > 0,
    "quorum": lambda run: run["quorum_losses"] > 0,
    "leftsuspended": lambda run: run["left_suspended"] > 0,
    "writeslost": lambda run: run["writes_lost"] > 0,
    "laglost": lambda run: run["writes_lost"] > 0,
    "outdatedpromoted": lambda run: run["writes_lost"] > 0,
    "serviceleftdown": lambda run: run["services_lost"] > 0,
    "aborted": is_aborted,
    "finishes": is_aborted,
    "longer:12m": lambda run: is_aborted(run) or run["length_ms"] > 720000,
    "down>20s": lambda run: run["services_lost"] > 0 or run["worst_service_down_ms"] > 20000,
    "down<=20s": lambda run: run["services_lost"] > 0 or run["worst_service_down_ms"] > 20000,
}
EVENTS = ["failed", "node_failed", "quorum_lost", "writes_lost", "left_suspended", "longer:12m", "down>20s"]


class Study:
    """A random scenario in s.json, and random flags for it."""

    def __init__(self, number: int, home: Path, programs: str):
        self.random = random.Random(number)
        self.home = home
        # Without gnuplot on the path, no time is spent on charts.
        self.environment = {**os.environ, "PATH": programs, "COLUMNS": "80"}
        self.scenario = self.make_scenario()
        self.write("s.json", self.scenario)
        self.write("profile.json", {"max_retries_per_node": self.random.randint(0, 2), "max_failed_nodes": 1})
        self.flags = ["--seed", str(self.random.randrange(1000)), "--jobs", "1"]
        for chance, flags in [
            (0.6, ["--assume", self.random.choice(["typical", "bad-night"])]),
            (0.2, ["--durations", "install=2m,restart=40s"]),
            (0.3, ["--profile", "profile.json"]),
            (0.3, ["--reboot-timeout-minutes", "10"]),
            (0.1, ["--coordinator-outside"]),
            (0.15, ["--window", "Sat,Sun 02:00-04:00 UTC"]),
        ]:
            self.flags += flags if self.random.random() < chance else []

    def make_scenario(self) -> Json:
        pick = self.random.choice
        shape = pick(["--nodes 3", "--nodes 3 --database", "--nodes 3 --database postgresql", "--patroni",
                      "--nodes 2 --sites 2 --witness --database", "--nodes 4 --sites 2 --witness"])
        scenario: Json = json.loads(self.shell(f"caucus scenario new {shape} | caucus scenario expand -").stdout)
        scenario["policy"] = pick([{}, {"max_retries_per_node": 0}, {"canary": 1, "canary_soak": "1m"}])
        scenario["updates"][0]["install"] = pick(["20s", {"uniform": {"min": "10s", "max": "1m"}}])
        for node in scenario["nodes"]:
            node["boot"] = "20s"
        rate = {"exponential": {"mean": pick(["1h", "5h"])}}
        faults = [
            {"kind": "crash", "every": rate, "repair": pick(["5m", "never"])},
            {"kind": "isolate", "every": rate, "lasts": "2m"},
            {"kind": "no_return", "probability": "10%"},
            {"kind": "crash", "nodes": [scenario["nodes"][0]["name"]], "at": "1m", "repair": "2m"},
        ]
        if any(role.get("promotable") for role in scenario.get("roles", [])):
            faults.append({"kind": "replication_lag", "every": {"exponential": {"mean": "5m"}}, "lasts": "2m"})
        scenario["faults"] = self.random.sample(faults, self.random.randint(1, 3))
        if self.random.random() < 0.4:  # its harm comes in the aftermath
            scenario["bad_updates"] = {"crashes": "10%", "crash_delay": "20m"}
        return scenario

    def write(self, name: str, value: Json) -> None:
        (self.home / name).write_text(json.dumps(value))

    def shell(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, shell=True, cwd=self.home, env=self.environment, text=True,
                              capture_output=True, stdin=subprocess.DEVNULL)

    def ask(self, command: str, *words: str) -> Json:
        line = f"caucus {command} {shlex.join(words)} --format json"
        done = self.shell(line)
        if done.returncode > 1:
            raise RuntimeError(f"{line}: {done.stderr}")
        answer: Json = json.loads(done.stdout)
        return answer

    def requirements(self, worst_chance: float) -> list[str]:
        texts = [f"P({event})<5%" for event in self.random.sample(EVENTS, 3)]
        texts += [self.random.choice(["quorum", "down<=20s"])] if self.random.random() < worst_chance else []
        return [f"--require={text}" for text in texts]

    def shows(self, harm: str, command: str) -> bool:
        shutil.rmtree(self.home / "run", ignore_errors=True)
        self.shell(f"{command} --out run --no-charts")
        manifest = self.home / "run/manifest.json"
        return manifest.exists() and HARMS[harm.lower().replace("_", "")](json.loads(manifest.read_text())["result"])


def requirement_claims(requirements: list[Json]) -> Iterator[Claim]:
    for one in requirements:
        if one["Verdict"] == "FAIL":
            yield re.sub(r"^P\((.*)\)<.*", r"\1", one["Text"]), one.get("Example")


def forecast_claims(answer: Json) -> Iterator[Claim]:
    yield from requirement_claims(answer["Requirements"])
    chances = {key: one for key, one in (answer["Events"] | answer["Harms"]).items() if one["Probability"] > 0}
    yield from ((key, one["Example"]) for key, one in chances.items())
    # The text has one whole command, and the number of a run after each chance.
    text = " ".join(answer["Text"].replace("\\\n", " ").split())
    examples = [one["Example"] or "" for one in chances.values()]
    numbers = re.findall(r"\((run \d+)\)", text)
    if (len(numbers) != text.count("% chance that") or (numbers and not any(one in text for one in examples))
            or not all(any(one.endswith(number) for one in examples) for number in numbers)):
        raise RuntimeError(f"the text differs from the JSON: {answer['Text']}")


def forecast(study: Study) -> Iterator[Claim]:
    fault = ["--fault", "hang:probability=5%,per=drain,lasts=1m"] if study.random.random() < 0.3 else []
    subject = "- --out saved <s.json" if study.random.random() < 0.2 else "s.json"
    yield from forecast_claims(
        study.ask(f"forecast {subject}", "--runs=40", *study.flags, *fault, *study.requirements(0.1)))


def vary(study: Study) -> Iterator[Claim]:
    study.write("other.json", study.make_scenario())
    axis = study.random.choice(["max_failed_nodes=0,1", "reboot_timeout_minutes=5,20", "nodes[*].boot=20s,3m",
                                "scenario=other.json"])
    subject = "- --out saved <s.json" if study.random.random() < 0.2 else "s.json"
    answer = study.ask(f"forecast {subject}", "--runs=30", "--vary", axis, *study.flags, *study.requirements(0))
    for row in answer["Rows"]:
        yield from requirement_claims(row["Requirements"])
        yield from share_claims(row)


def share_claims(row: Json) -> Iterator[Claim]:
    shares = {key: row[key] or 0 for key in ("WritesLost", "QuorumLost", "ServiceLeftDown")}
    shares["Aborted"] = 1 - row["Finishes"]
    yield from ((key, row["Examples"][key]) for key, share in shares.items() if share > 1e-9)


def plan(study: Study) -> Iterator[Claim]:
    # A plan leaves out scripted faults, so only its saved scenario gives the same runs.
    out = ["--out=saved"] if any("at" in fault for fault in study.scenario["faults"]) else []
    yield from forecast_claims(
        study.ask("plan s.json", "--runs=60", *out, *study.flags, *study.requirements(0.5))["Forecast"])


def validate(study: Study) -> Iterator[Claim]:
    answer = study.ask("policy validate --on s.json", "--runs=100", *study.flags, *study.requirements(0))
    yield from requirement_claims(answer["Requirements"])


def check(study: Study) -> Iterator[Claim]:
    # The new policy gets the defaults of the options that only the old one has, even if the scenario sets them.
    study.write("old.json", {"max_retries_per_node": 5, "canary": 1, "max_failed_nodes": 0, "node_order": []})
    study.scenario["policy"]["node_order"] = [node["name"] for node in reversed(study.scenario["nodes"])]
    study.write("s.json", study.scenario)
    answer = study.ask("policy check --max-failed-nodes 1 --against old.json --on s.json", "--runs=100",
                       *study.flags, *study.requirements(0))["Scenarios"][0]
    yield from requirement_claims(answer["Requirements"])
    for one in answer["Findings"]:
        if one["Effect"] == "LessSafe" and one["Key"].lower() in HARMS:
            yield one["Key"], one["Example"]


def tune(study: Study) -> Iterator[Claim]:
    answer = study.ask("tune s.json", "--candidates=2", "--runs=64", "--held-out=100", *study.flags,
                       *study.requirements(0))
    for one in answer.values():
        yield from requirement_claims(one.get("Requirements", []) if isinstance(one, dict) else [])


def campaign(study: Study) -> Iterator[Claim]:
    factor = study.random.choice([{"path": "updates[0].install", "values": ["10s", "10m"]},
                                  {"path": "policy.max_retries_per_node", "values": [0, 2]}])
    study.write("plan.json", {"campaign": 1, "scenario": "s.json", "runs": 30, "seed": study.random.randrange(1000),
                              "factors": [{"name": "x", **factor}]})
    study.shell("caucus campaign plan.json --out 'a study' --jobs 1")
    for row in study.ask("campaign report", "a study")["Rows"]:
        yield from share_claims(row)


# A study's number selects its command. The quick ones come more often.
STUDIES = [forecast, validate, campaign, vary, check, validate, forecast, campaign, validate, plan, forecast,
           vary, campaign, forecast, check, validate, tune]


def run_study(number: int, programs: str) -> tuple[Counter[str], list[str]]:
    ask = STUDIES[number % len(STUDIES)]
    with tempfile.TemporaryDirectory() as home:
        try:
            study = Study(number, Path(home), programs)
            claims = set(ask(study))
        except (RuntimeError, KeyError) as error:
            return Counter(), [f"study {number} ({ask.__name__}): {error!r}"]
        return Counter({ask.__name__: len(claims)}), [
            f"study {number} ({ask.__name__}): {harm} is not shown by: {command}"
            for harm, command in claims
            if command is None or not study.shows(harm, command)
        ]


def main() -> int:
    numbers = range(int(sys.argv[1]), int(sys.argv[2]) + 1)
    programs = os.path.dirname(os.environ["CAUCUS"])
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(lambda number: run_study(number, programs), numbers))
    counts = sum((count for count, _ in results), Counter[str]())
    failures = [failure for _, some in results for failure in some]
    if len(numbers) >= 50:
        failures += [f"{ask.__name__} printed no command" for ask in set(STUDIES) if not counts[ask.__name__]]
    for failure in failures:
        print("FAILED:", failure)
    print(f"{len(numbers)} studies, {counts.total()} commands ({dict(counts)}), {len(failures)} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
