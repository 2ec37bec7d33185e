"""Turns the output of `caucus run` and `caucus plan` into the result of a task."""
from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from .cluster import Output
from .rings import package_of


def base_result(output: Output) -> dict[str, Any]:
    """Returns the result of a command that ended before it had one of its own."""
    return {"changed": False, "failed": output.code != 0, "rc": output.code, "stderr": output.stderr, "updates": [],
            "msg": output.stderr.rpartition("\n")[2] or f"caucus exited with {output.code}"}


def describe_count(updates: list[str]) -> str:
    return "1 update" if len(updates) == 1 else f"{len(updates)} updates"


def run_result(output: Output) -> dict[str, Any]:
    result = base_result(output)
    records = [json.loads(line) for line in output.stdout.split("\n")[:-1]]  # a killed run may leave half a line
    installs, nodes, runs = ([record for record in records if record["Type"] == kind]
                             for kind in ("UpdateInstallResult", "NodeResult", "ClusterResult"))
    result["changed"] = bool(installs) or any(node["NodeSuspendedTimestamp"] for node in nodes)
    result["updates"] = sorted({install["UpdateId"] for install in installs if install["UpdateResultCode"] == "Succeeded"})
    if runs:
        run = runs[0]  # an automatic rollback may follow
        cause = run.get("FirstCause") or run["ErrorRecordData"]
        result.update(
            status=run["Status"], run_id=run["RunId"],
            left_out=sorted({f"{node['Node']}: {omission['Message']}" for node in nodes for omission in node.get("LeftOut", [])}),
            msg=f"{run['Status']}: " + (cause["Message"] if cause else f"{describe_count(result['updates'])} installed"))
    return result


def explain_unapproved(result: dict[str, Any], tested: dict[str, str], suspects: dict[str, str]) -> None:
    """Adds to the result why updates were left out. dnf and zypper name them without the architecture."""
    updates = {update for line in result["left_out"] for update in line.partition(": not approved: ")[2].split(", ") if update}
    suspects = {**{re.sub(r"\.\w+=", "=", update): cluster for update, cluster in suspects.items()}, **suspects}
    others = updates - suspects.keys()
    result["untested"] = sorted(set(map(package_of, others)) - {*tested, *tested.values()})
    reasons = [f"{update} is suspect on {suspects[update]}" for update in sorted(updates - others)]
    if waiting := sorted(update for update in others if package_of(update) not in result["untested"]):
        reasons.append(f"not all nodes of the earlier ring have {', '.join(waiting)}")
    if result["untested"]:
        reasons.append(f"no earlier ring has {', '.join(result['untested'])} (to update such a package, add it to caucus_allow_untested)")
    result["msg"] += "; updates were left out" + (f": {'; '.join(reasons)}" if reasons else "")


def plan_result(output: Output, directory: Path) -> dict[str, Any]:
    result = base_result(output)
    if output.code in (0, 1) and output.stdout:
        plan = json.loads(output.stdout)
        updates = sorted({update["UpdateId"] for update in plan["Updates"]})
        result.update(changed=bool(updates), updates=updates, plan=str(directory),
                      msg=f"Ready: {describe_count(updates)}" if plan["Ready"] else f"Not ready: {'; '.join(plan['Obstacles'])}")
    return result
