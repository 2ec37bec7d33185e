"""Splits the everyday tests into their smallest parts, and runs one with or without a mutant."""
import glob
import json
import os
import re
import select
import signal
import subprocess

# A test that only waits is given up after this long, whatever the load of the machine.
WALL_LIMIT_S = 600


class Case:
    """One command that exits with 0 unless it finds something."""

    def __init__(self, name, command, environment, whole=None):
        self.name, self.command, self.environment = name, command, environment
        self.whole = whole  # the test program that this is one case of
        self.cost = 0.0  # CPU seconds without a mutant
        self.reached = b""  # a byte per mutant

    def run(self, **variables):
        """Returns the exit code and the CPU seconds used."""
        silence = [(os.POSIX_SPAWN_OPEN, fd, os.devnull, os.O_RDWR, 0) for fd in (0, 1, 2)]
        pid = os.posix_spawn(self.command[0], self.command, {**self.environment, **variables},
                             file_actions=silence, setpgroup=0)
        handle = os.pidfd_open(pid)
        if not select.select([handle], [], [], WALL_LIMIT_S)[0]:
            os.killpg(pid, signal.SIGKILL)
        os.close(handle)
        _, status, usage = os.wait4(pid, 0)
        return os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime

    def measure(self, path, mutant_count):
        """Records the cost and the mutants reached. Returns the exit code."""
        with open(path, "w+b") as file:
            file.truncate(mutant_count + 1)
            code, self.cost = self.run(CAUCUS_MUTANT_REACHED=path)
            self.reached = file.read()
        return code

    def kills(self, mutant):
        limit_ms = int(50 + 10000 * self.cost)
        return self.run(CAUCUS_MUTANT=str(mutant.number), CAUCUS_MUTANT_CPU_MS=str(limit_ms))[0] != 0


def everyday_tests(build, pattern):
    """The tests of the preset ci whose names match, as ctest describes them."""
    with open("CMakePresets.json", encoding="utf-8") as file:
        preset = next(p for p in json.load(file)["testPresets"] if p["name"] == "ci")
    listing = subprocess.run(["ctest", "--show-only=json-v1", "-LE", preset["filter"]["exclude"]["label"]],
                             cwd=build, check=True, stdout=subprocess.PIPE).stdout
    return [test for test in json.loads(listing)["tests"] if re.search(pattern, test["name"])]


def source_of(test):
    """The C file of a test program; None for a script."""
    label, name = test["name"].split(".", 1)
    return next(glob.iglob(f"tests/{label}/**/test_{name}.c", recursive=True), None)


def split(test):
    """A unit test program comes first as a whole, and then case by case."""
    name, command = test["name"], test["command"]
    settings = next(p["value"] for p in test["properties"] if p["name"] == "ENVIRONMENT")
    environment = {key: value for key, value in os.environ.items() if not key.startswith("CAUCUS")}
    environment.update(setting.split("=", 1) for setting in settings)
    if name == "golden.scenarios":  # its loop over the files, on the faster engine
        simulator = environment["CAUCUS"]
        return [Case(f"{name}: {path}", [simulator, "scenario", "test", "--engine", "heap", path], environment)
                for path in sorted(glob.glob("scenarios/*.json") + glob.glob("scenarios/testbed/*.json")
                                   + glob.glob("scenarios/cases/*.json") + glob.glob("tests/golden/*.json"))]
    whole = Case(name, command, environment)
    names = []
    if source_of(test):
        with open(source_of(test), encoding="utf-8") as file:
            has_table = "unit_main(" in file.read().lower()
        if has_table:
            listing = subprocess.run(command, env={**environment, "CAUCUS_CASE": ""}, check=False,
                                     capture_output=True, text=True).stdout
            names = re.findall("^case: (.*)", listing, re.MULTILINE)
    return [whole] + [Case(f"{name}: {case}", command, {**environment, "CAUCUS_CASE": case}, whole) for case in names]
