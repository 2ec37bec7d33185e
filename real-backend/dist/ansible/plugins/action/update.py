"""The module caucus.fleet.update. It is an action plug-in, because Ansible writes the arguments of a module to a file."""
from __future__ import annotations

import fcntl
import json
from hashlib import sha256
from pathlib import Path
from typing import Any, Callable

from ansible import constants
from ansible.plugins.action import ActionBase

from ..plugin_utils.cluster import Cluster, FleetError, write_json
from ..plugin_utils.inventory import Inventory
from ..plugin_utils.results import plan_result, run_result
from ..plugin_utils.rings import survived_updates

STRINGS = {"type": "list", "elements": "str", "default": []}
ARGUMENTS = {"after": STRINGS, "ignore": STRINGS, "options": STRINGS, "run_options": STRINGS, "plan_options": STRINGS,
             "directory": {"type": "path", "default": "~/.ansible/caucus"}}
EXIT_INVALID_INPUT = 65  # includes a password that sudo refuses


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
        """Returns the value that the first caller has computed."""
        with open(self._directory / f"{key}.lock", "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if self.get(key) is None:
                self.set(key, compute())
            return self.get(key)


class ActionModule(ActionBase):  # type: ignore[misc]  # Ansible has no type annotations
    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _, arguments = self.validate_argument_spec(ARGUMENTS)
        try:
            return self._handle_host(arguments, task_vars or {})
        except (FleetError, OSError) as error:
            return {"failed": True, "changed": False, "msg": str(error)}

    def _handle_host(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = Path(arguments["directory"]).absolute()
        inventory = Inventory(self._task, self._templar, task_vars, self._play_context.become_pass, directory)
        host = task_vars["inventory_hostname"]
        name = inventory.cluster_name_of(host)
        if name is None:
            raise FleetError(f"{host} needs the variable caucus_cluster, which names the group of its cluster's nodes")
        if name in arguments["ignore"]:
            return {"skipped": True, "changed": False, "msg": f"{name} is ignored"}
        state = TaskState(self._task._uuid)
        if (first := state.compute_once(f"host-of-{name}", lambda: host)) != host:
            return {"skipped": True, "changed": False, "msg": f"{first} has the result of {name}"}
        if missing := [node for node in inventory.hosts_of(name) if node not in task_vars["ansible_play_hosts_all"]]:
            raise FleetError(f"Caucus updates all of {name}, but the play leaves out {', '.join(missing)}; "
                             "limit it to whole clusters")
        if (failed := state.get("failed")) not in (None, name):
            raise FleetError(f"{name} was not begun, because {failed} has failed")

        cluster = inventory.cluster(name)
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        cluster.write_cluster_file()
        options = list(arguments["options"])
        if arguments["after"]:
            write_json(cluster.path("approved"), ask_earlier_rings(state, inventory, arguments["after"], arguments["ignore"]))
            options.append(f"--approved={cluster.path('approved')}")
        result = self._call_caucus(cluster, options, arguments)
        if result["rc"] == EXIT_INVALID_INPUT or (result["failed"] and result["changed"] and not self._task.check_mode):
            state.set("failed", name)
        return {**result, "msg": f"{name}: {result['msg']}", "cluster_file": str(cluster.path("json"))}

    def _call_caucus(self, cluster: Cluster, options: list[str], arguments: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            plan = cluster.path("plan")
            return plan_result(cluster.call(["plan"], [f"--out={plan}", *options, *arguments["plan_options"]]), plan)
        result = run_result(cluster.call(["run"], ["--force", *options, *arguments["run_options"]]))
        if result.get("left_out"):
            self._display.warning(f"{cluster.name}: updates were left out; see `caucus status {cluster.path('json')}`")
        return result


def ask_earlier_rings(state: TaskState, inventory: Inventory, rings: list[str], ignored: list[str]) -> Any:
    """Returns the approved updates. Only one worker asks, and the others share its answer or its error."""
    def ask() -> dict[str, Any]:
        try:
            clusters = [[inventory.cluster(name) for name in inventory.cluster_names_in(ring) if name not in ignored]
                        for ring in rings]
            if not clusters[-1]:
                raise FleetError(f"the ring {rings[-1]} has no cluster that could try the updates")
            return {"approved": survived_updates(clusters)}
        except FleetError as error:
            return {"error": str(error)}

    answer = state.compute_once(f"after-{sha256(repr((rings, ignored)).encode()).hexdigest()}", ask)
    if "error" in answer:
        raise FleetError(answer["error"])
    return answer["approved"]
