"""The module caucus.fleet.update. It is an action plug-in, because Ansible writes the arguments of a module to a file."""
from __future__ import annotations

import fcntl
import json
from hashlib import sha256
from pathlib import Path
from typing import Any, Callable

from ansible import constants
from ansible.plugins.action import ActionBase

from ..plugin_utils.cluster import EXIT_INVALID_INPUT, EXIT_LOCKED, Cluster, FleetError, write_json
from ..plugin_utils.inventory import Inventory
from ..plugin_utils.lists import LISTS, parse_list
from ..plugin_utils.results import explain_unapproved, plan_result, run_result
from ..plugin_utils.rings import approved_list, foreign_suspects, summarize
from ..plugin_utils.survey import ask_clusters

ARGUMENTS = {"directory": {"type": "path", "default": "~/.ansible/caucus"}, **{name: {"type": "raw"} for name in ("after", *LISTS)}}


class TaskState:
    """What the worker processes of one task share. Ansible deletes it when it exits."""

    def __init__(self, task_id: str):
        self._directory = Path(constants.DEFAULT_LOCAL_TMP) / f"caucus-{task_id}"
        self._directory.mkdir(exist_ok=True)

    def get(self, key: str) -> Any:
        path = self._directory / f"{key}.json"
        return json.loads(path.read_bytes()) if path.exists() else None

    def set(self, key: str, value: Any) -> None:
        write_json(self._directory / f"{key}.json", value)

    def compute_once(self, key: str, compute: Callable[[], Any]) -> Any:
        """Returns the value that the first caller has computed, or raises its error."""
        with open(self._directory / f"{key}.lock", "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.get(key) is None:
                try:
                    self.set(key, {"value": compute()})
                except FleetError as error:
                    self.set(key, {"error": str(error)})
        if "error" in (outcome := self.get(key)):
            raise FleetError(outcome["error"])
        return outcome["value"]


class ActionModule(ActionBase):  # type: ignore[misc]  # Ansible has no type annotations
    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(ARGUMENTS)
        try:
            arguments.update({name: parse_list(name, arguments[name]) for name in ("after", *LISTS)})
            return self._handle_host(arguments, task_vars or {})
        except (FleetError, OSError) as error:
            return {"failed": True, "changed": False, "msg": str(error)}

    def _handle_host(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        inventory = Inventory(self._task, self._templar, task_vars, Path(arguments["directory"]).absolute())
        host = task_vars["inventory_hostname"]
        if inventory.is_quorum_device(host):
            return {"skipped": True, "changed": False, "msg": "Caucus does not update a quorum device"}
        name = inventory.cluster_name_of(host)
        if name is None:
            raise FleetError(f"{host} needs the variable caucus_cluster, which names the group of its cluster's nodes")
        state = TaskState(self._task._uuid)
        if (first := state.compute_once(f"host-of-{name}", lambda: host)) != host:
            return {"skipped": True, "changed": False, "msg": f"{first} has the result of {name}"}
        scope = repr([arguments[key] for key in ("rings", "after", "ignore", "take_over")])
        summary = state.compute_once(f"survey-{sha256(scope.encode()).hexdigest()}", lambda: survey(inventory, arguments))
        if name in arguments["ignore"]:
            return {"skipped": True, "changed": False, "msg": f"{name} is ignored"}
        if name not in summary["required"]:
            raise FleetError(f"{name} is in none of the rings {', '.join(arguments['rings'])}")
        if (failed := state.get("failed")) not in (None, name):
            raise FleetError(f"{name} was not begun, because {failed} has failed")
        if unknown := [other for other in summary["unknown_suspects"] if other != name and other in summary["required"]]:
            raise FleetError(f"{name} was not begun, because any update may be a suspect of {unknown[0]}; "
                             "repair that cluster, or add it to caucus_ignore")

        cluster = inventory.cluster(name)
        cluster.write_cluster_file()
        result = self._call_caucus(cluster, summary, arguments)
        # A run that was taken over can find new suspects without changing anything.
        has_acted = "run_id" in result and name in summary["locked"] or result["changed"] and not self._task.check_mode
        if result["rc"] == EXIT_INVALID_INPUT or (result["failed"] and has_acted):
            state.set("failed", name)
        return {**result, "msg": f"{name}: {result['msg']}", "cluster_file": str(cluster.path("json"))}

    def _call_caucus(self, cluster: Cluster, summary: dict[str, Any], arguments: dict[str, Any]) -> dict[str, Any]:
        options = list(arguments["options"])
        suspects = foreign_suspects(summary, cluster.name)
        if arguments["after"] or suspects:
            if any(option.partition("=")[0] == "--approved" for option in options + arguments["run_options"]):
                raise FleetError(f"the other clusters limit the versions of {cluster.name}; remove --approved from its options")
            untested = arguments["allow_untested"] if arguments["after"] else ["*"]
            write_json(cluster.path("approved"), approved_list(summary, cluster.name, untested))
            options.append(f"--approved={cluster.path('approved')}")
        if self._task.check_mode:
            plan = cluster.path("plan")
            return plan_result(cluster.call(["plan"], [f"--out={plan}", *options, *arguments["plan_options"]]), plan)
        if cluster.name in summary["locked"] and cluster.name in arguments["take_over"]:
            options.append("--take-over")
        result = run_result(cluster.call(["run"], ["--force", *options, *arguments["run_options"]]))
        if result["rc"] == EXIT_LOCKED and cluster.name in summary["locked"]:
            result["msg"] = ("another run has not finished. If its job was killed, continue it: run the playbook with "
                             f"-e caucus_take_over={','.join(sorted({cluster.name, *arguments['take_over']}))}")
        if result.get("left_out"):
            explain_unapproved(result, summary["packages"], suspects)
            self._display.warning(f"{cluster.name}: {result['msg']}; see `caucus status {cluster.path('json')}`")
        return result


def survey(inventory: Inventory, arguments: dict[str, Any]) -> dict[str, Any]:
    """Checks the arguments against the inventory, asks the clusters, and returns the summary of their answers."""
    names = inventory.all_cluster_names
    for key in ("ignore", "take_over"):
        if unknown := [name for name in arguments[key] if name not in names]:
            raise FleetError(f"caucus_{key}: {unknown[0]} is not a cluster; the clusters are {', '.join(names)}")
    rings = {ring: [name for name in inventory.cluster_names_in(ring) if name not in arguments["ignore"]]
             for ring in arguments["after"] + arguments["rings"]}
    required = {name for ring in rings.values() for name in ring}
    if not arguments["rings"]:
        required.update(name for name in names if inventory.is_in_play(name) and name not in arguments["ignore"])
    for name in sorted(required):
        inventory.check_whole(name)
    earlier = [rings[ring] for ring in arguments["after"]]
    statuses = ask_clusters(inventory, required, {name for ring in earlier for name in ring})
    if earlier and not earlier[-1]:
        raise FleetError(f"the ring {arguments['after'][-1]} has no cluster that could try the updates")
    return {**summarize(statuses, earlier), "required": sorted(required)}
