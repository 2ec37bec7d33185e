"""Asks every cluster of the inventory for its status before a ring begins. That also proves the logins and the inventory."""
from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from .cluster import EXIT_INVALID_INPUT, Cluster, FleetError, Output
from .inventory import Inventory

JOBS = 4  # a jump host's sshd begins to refuse connections when ten are logging in


def describe_clusters(inventory: Inventory, required: set[str]) -> list[Cluster]:
    """Writes the file of every cluster, so that `caucus status` also lists those that the play never reaches."""
    clusters = []
    for name in inventory.all_cluster_names:
        try:
            cluster = inventory.cluster(name)
            cluster.write_cluster_file()
            clusters.append(cluster)
        except (FleetError, AnsibleError) as error:
            if name in required:
                raise
            Display().warning(f"the suspects of {name} are unknown: {error}")
    return clusters


def ask_clusters(inventory: Inventory, required: set[str], with_versions: set[str]) -> dict[str, Any]:
    """Returns the status of each cluster that has answered. The required ones must."""
    def ask(cluster: Cluster) -> Output:
        output = cluster.call(["status"], ["--versions"] if cluster.name in with_versions else [])
        if output.code == EXIT_INVALID_INPUT and cluster.name in required:
            raise FleetError(f"{cluster.name}: {output.stderr}")
        return output

    clusters = sorted(describe_clusters(inventory, required), key=lambda cluster: cluster.name not in required)
    with ThreadPoolExecutor(JOBS) as pool:
        # With a password, the clusters take turns, so that a wrong one fails only once.
        outputs = list(map(ask, clusters) if any(cluster.password for cluster in clusters) else pool.map(ask, clusters))
    statuses, errors = {}, []
    for cluster, output in zip(clusters, outputs):
        if output.code == 0:
            statuses[cluster.name] = json.loads(output.stdout)
            if cluster.name in required:
                inventory.check_nodes(cluster, [node["Node"] for node in statuses[cluster.name]["Nodes"]])
        elif cluster.name in required:
            errors.append(f"{cluster.name} cannot be asked which updates have failed there ({output.stderr})")
        else:
            Display().warning(f"the suspects of {cluster.name} are unknown: {output.stderr}")
    if errors:
        raise FleetError(f"{'; '.join(errors)}; to go on without a cluster, add it to caucus_ignore")
    return statuses
