"""The module caucus.fleet.read_rings. It reads the variables of every node, so that no mistake waits for its ring."""
from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ..plugin_utils.cluster import FleetError
from ..plugin_utils.inventory import Inventory
from ..plugin_utils.lists import LISTS, parse_list

DEFAULT_RINGS = ("test", "staging", "production")


class ActionModule(ActionBase):  # type: ignore[misc]  # Ansible has no type annotations
    _requires_connection = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        try:
            return self._read(Inventory(self._task, self._templar, task_vars or {}, Path()))
        except FleetError as error:
            return {"failed": True, "msg": str(error)}

    def _read(self, inventory: Inventory) -> dict[str, Any]:
        clusters = inventory.cluster_names_in("all")
        if not clusters:
            raise FleetError("no host of the inventory has the variable caucus_cluster, which names the group of its cluster's nodes")
        values: dict[str, set[tuple[str, ...]]] = {f"caucus_{name}": set() for name in LISTS}
        for host in (host for cluster in clusters for host in inventory.hosts_of(cluster)):
            for name, value in inventory.variables(host, list(values)).items():
                values[name].add(tuple(parse_list(name, value)))
        rings, *others = values["caucus_rings"] or [DEFAULT_RINGS]
        if others or not rings:
            raise FleetError("caucus_rings must be one list of groups for all hosts")
        played = [name for name in clusters if self._is_in_ring(inventory, name, rings) and inventory.is_in_play(name)]
        if not played:
            raise FleetError(f"the play has no cluster in the rings {', '.join(rings)}; check --limit and caucus_rings")
        return {"rings": list(rings), **{key: sorted({name for names in values[f"caucus_{key}"] for name in names})
                                         for key in ("ignore", "take_over")}}

    def _is_in_ring(self, inventory: Inventory, cluster: str, rings: tuple[str, ...]) -> bool:
        nodes = set(inventory.nodes_of(cluster))
        hint = "; set caucus_rings to the groups of your rings"
        parts = [part for ring in rings if (part := nodes.intersection(inventory.hosts_of(ring, hint)))]
        if parts and parts != [nodes]:
            raise FleetError(f"all nodes of {cluster} must be in the same one of the rings {', '.join(rings)}")
        if not parts and inventory.is_in_play(cluster):
            self._display.warning(f"{cluster} is in none of the rings {', '.join(rings)}, and is not updated")
        return bool(parts)
