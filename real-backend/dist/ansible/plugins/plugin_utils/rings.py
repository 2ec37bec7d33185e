"""Collects the versions that earlier rings have survived, from Caucus's verdicts in their status and stored reports.

The controller remembers nothing, so a failure or rollback since the earlier ring's play counts too.
"""
from __future__ import annotations

import json
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from .cluster import Cluster, FleetError


class Version(NamedTuple):
    plugin: str
    package: str
    version: str | None


class History:
    """The updates that one cluster has installed, and those that were rolled back since.

    The runs need not have succeeded: during an incident none does. What counts is that the cluster is in order now.
    """

    def __init__(self) -> None:
        self.installed: dict[Version, set[str]] = {}  # the update ids, oldest version first
        self.rolled_back: set[Version] = set()

    def add(self, run: dict[str, Any]) -> None:
        is_rollback = any(note["Id"] == "Rollback" for note in run["Notes"])
        for node in run["NodeResults"]:
            if is_rollback and node["DetailsMissing"]:  # it may have undone anything
                self.installed.clear()
            for update in node["InstallResults"]:
                version = Version(update["Plugin"], update.get("PackageName") or update["UpdateId"], update.get("Version"))
                if is_rollback:
                    self.rolled_back.add(version._replace(version=update.get("PreviousVersion")))
                elif update["UpdateResultCode"] == "Succeeded":
                    self.installed[version] = self.installed.pop(version, set()) | {update["UpdateId"]}
                    self.rolled_back.discard(version)

    def latest_versions(self, excluded: set[Version]) -> set[Version]:
        """Returns the latest version of each package."""
        return set({(version.plugin, version.package): version for version in self.installed if version not in excluded}.values())


def find_objections(status: dict[str, Any]) -> Iterator[str]:
    """Yields the reasons why a cluster may be suffering from an update."""
    if status["RunState"] != "RunNotInProgress" or status["Resting"]:
        yield "a run has not finished"
    if not status["MarksReadable"]:
        yield "its marks cannot be read"
    yield from (f"{mark['Node']} is marked ({mark['Reason']})" for mark in status["Marks"])
    yield from (item["Message"] for item in status["Items"] if item["Id"] == "FailingSinceUpdate")
    for node in status["Nodes"]:
        update = node["Update"]
        if update["State"] not in ("Complete", "Unknown") and update["Reason"] != "LeftOut":
            yield f"{node['Node']}: {update['Message']}"
        elif update["State"] != "Unknown" and not node["Online"]:
            yield f"{node['Node']} is offline"


def ask(cluster: Cluster, command: list[str], options: list[str]) -> str:
    output = cluster.call(command, options)
    if output.code != 0:
        raise FleetError(f"{cluster.name} of an earlier ring cannot be asked: {output.stderr}")
    return output.stdout


def read_history(cluster: Cluster) -> History:
    """Fails unless the cluster is healthy."""
    cluster.write_cluster_file()
    if objections := list(find_objections(json.loads(ask(cluster, ["status"], [])))):
        raise FleetError(f"{cluster.name} of an earlier ring is not in order: {'; '.join(objections)}")
    with tempfile.TemporaryDirectory() as directory:
        ask(cluster, ["report", "export"], [f"--out={directory}/reports"])
        runs = [json.loads(path.read_bytes())["ClusterResult"] for path in Path(directory).glob("reports/*/report.json")]
    history = History()
    for run in sorted(runs, key=lambda run: str(run["StartTimestamp"])):
        history.add(run)
    return history


def survived_updates(rings: list[list[Cluster]]) -> dict[str, Any]:
    """Returns the list for `--approved`. It asks one cluster at a time, so that a wrong password fails only once."""
    histories = [[read_history(cluster) for cluster in ring] for ring in rings]
    rolled_back = {version for ring in histories for history in ring for version in history.rolled_back}
    # A cluster may have had to replace a version that another one of its ring still has.
    replaced = {version for history in histories[-1] for version in history.installed.keys() - history.latest_versions(rolled_back)}
    updates = {(version.plugin, update_id) for history in histories[-1] for version, ids in history.installed.items()
               if version not in replaced for update_id in ids}
    return {"caucus_approved": 1, "updates": [{"Plugin": plugin, "UpdateId": update_id} for plugin, update_id in sorted(updates)]}
