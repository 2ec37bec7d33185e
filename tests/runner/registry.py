"""Reads the registered tests from ctest, and selects among them."""
import json
import subprocess
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

# Parts run one after the other, so that no real cluster competes with a compiler or a search.
PARTS = ("quick", "minutes", "checks", "long", "real", "vm", "fuzz", "clean")


class UsageError(Exception):
    """An argument is wrong."""


@dataclass
class Test:
    name: str
    part: str
    command: list[str]  # empty if the program is not built
    directory: str
    environment: dict[str, str]
    needs: list[str]  # kinds of tests/packages.txt
    seconds: float  # expected
    timeout: float
    alone: bool
    gate: bool
    advisory: bool
    covers: tuple[str, ...]  # beginnings of paths

    @property
    def is_long(self) -> bool:
        """Returns whether CI leaves the test out."""
        return self.part not in ("quick", "minutes")


def parse_test(entry: dict[str, Any]) -> Test:
    properties = {item["name"]: item["value"] for item in entry["properties"]}
    labels = properties.get("LABELS", [])
    default_part = "minutes" if "minutes" in labels else "quick"
    environment = dict(setting.split("=", 1) for setting in properties.get("ENVIRONMENT", []))
    return Test(
        name=entry["name"],
        part=next((part for part in PARTS if f"part:{part}" in labels), default_part),
        command=entry.get("command", []),
        directory=properties["WORKING_DIRECTORY"],
        environment=environment,
        needs=[label.removeprefix("needs:") for label in labels if label.startswith("needs:")],
        seconds=properties.get("COST", 3),
        timeout=properties.get("TIMEOUT", 900),
        alone=properties.get("RUN_SERIAL", False),
        gate="gate" in labels,
        advisory="advisory" in labels,
        covers=tuple(environment.get("CAUCUS_COVERS", "").split()),
    )


def read_tests(build: Path) -> list[Test]:
    if not (build / "CTestTestfile.cmake").is_file():
        raise UsageError(f"{build} is not a build directory with tests")
    listing = json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=build))
    return sorted(map(parse_test, listing["tests"]), key=lambda test: (PARTS.index(test.part), test.name))


def select_tests(tests: list[Test], patterns: list[str]) -> list[Test]:
    """Returns the tests whose part or name matches a pattern. Each pattern must match some test."""
    names = set()
    for pattern in patterns or ["*"]:
        matches = {test.name for test in tests if test.part == pattern or fnmatchcase(test.name, pattern)}
        if not matches:
            raise UsageError(f"no test matches '{pattern}'; expected a test's name, or one of: {', '.join(PARTS)}")
        names |= matches
    return [test for test in tests if test.name in names]
