"""Decides which versions a cluster may get, from what the clusters have installed and marked now."""
from __future__ import annotations

from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

from .cluster import FleetError


def package_of(update: str) -> str:
    return update.partition("=")[0]


def find_objections(status: dict[str, Any]) -> Iterator[str]:
    """Yields the reasons why a cluster does not show that its versions work."""
    if status["RunState"] == "RunInProgress" or status["Resting"]:
        yield "a run has not finished"
    if status["LastRunStatus"] not in (None, "Succeeded"):
        yield f"its last run ended as {status['LastRunStatus']}"
    yield from (f"{mark['Node']} is marked ({mark['Reason']})" for mark in status["Marks"])
    yield from (f"{failure['Service']} is failing on {failure['Node']}" for failure in status["Failing"])
    for node in updated_nodes(status):
        name, versions = node["Node"], node["Versions"]
        if not node["Online"]:
            yield f"{name} is offline"
        elif versions["Error"]:
            yield f"{name} did not list its packages ({versions['Error']})"
        elif versions["Unfinished"]:
            yield f"{name} has not finished installing {', '.join(versions['Unfinished'])}"
        elif node["RestartNeeded"] or node["OldKernel"] or versions["RestartReason"]:
            yield f"{name} has to restart"


def updated_nodes(status: dict[str, Any]) -> list[dict[str, Any]]:
    """Omits remote and guest nodes, and those that are excluded from all runs."""
    return [node for node in status["Nodes"] if "Versions" in node and not node["UpdatingSuspended"]]


def summarize(statuses: dict[str, Any], earlier_rings: list[list[str]]) -> dict[str, Any]:
    """Reduces the statuses to what the clusters of a ring need. Fails unless the earlier rings are healthy."""
    tested: dict[str, set[str]] = {}
    plain_names = {}  # with dnf and zypper, a package is NAME.ARCH
    for ring in earlier_rings:
        common: dict[str, set[str]] = {}  # the versions that are on every node with the package
        for cluster in ring:
            if objections := "; ".join(find_objections(statuses[cluster])):
                raise FleetError(f"{cluster} of an earlier ring is not in order: {objections}. "
                                 "Repair and update it, or add it to caucus_ignore")
            for node in updated_nodes(statuses[cluster]):
                installed: dict[str, set[str]] = {}
                for update in node["Versions"]["Installed"]:
                    installed.setdefault(package_of(update), set()).add(update)
                for package, updates in installed.items():
                    common[package] = common.get(package, updates) & updates
                    plain_names[package] = package if node["Versions"]["Plugin"] == "apt" else package.rpartition(".")[0]
        tested.update(common)
    return {"versions": [update for updates in tested.values() for update in updates], "packages": plain_names,
            "suspects": {name: status["FormerSuspects"] + [update for mark in status["Marks"] for update in mark["Suspects"]]
                         for name, status in statuses.items()},
            "unknown_suspects": [name for name, status in statuses.items()
                                 if not status["MarksReadable"] or not all(mark["SuspectsKnown"] for mark in status["Marks"])],
            "locked": [name for name, status in statuses.items() if status["RunState"] == "RunInProgress"]}


def foreign_suspects(summary: dict[str, Any], cluster: str) -> dict[str, str]:
    """Maps the other clusters' suspects to one of those clusters. A run decides about its own cluster's, and may try them again."""
    own = set(summary["suspects"][cluster])
    return {update: name for name, updates in summary["suspects"].items() for update in updates if update not in own}


def approved_list(summary: dict[str, Any], cluster: str, untested: list[str]) -> dict[str, Any]:
    """Returns the file for `--approved`. The patterns in `untested` apply only to packages that no earlier ring has."""
    suspects = set(foreign_suspects(summary, cluster))
    tested = {package for package, plain in summary["packages"].items()
              if any(fnmatchcase(name, pattern) for name in (package, plain) for pattern in untested)}
    return {"caucus_approved": 2, "versions": sorted(set(summary["versions"]) - suspects), "packages": untested,
            "except": sorted(suspects | tested)}
