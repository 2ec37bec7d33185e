"""Finds the clusters of the inventory, and the settings with which Ansible would log in to their nodes."""
from __future__ import annotations

import getopt
import os
import re
import shlex
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from multiprocessing import current_process
from pathlib import Path
from typing import Any, TypeVar

from ansible import constants
from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.loader import become_loader, connection_loader

from .cluster import Cluster, FleetError

T = TypeVar("T")

SSH_OPTIONS = "46AaCfGgKkMNnqsTtVvXxYyB:b:c:D:E:e:F:I:i:J:L:l:m:O:o:P:p:Q:R:S:W:w:"
SSH_PATH_OPTIONS = {"-E", "-F", "-i"}
SSH_PATH_SETTINGS = {"certificatefile", "globalknownhostsfile", "identityagent", "identityfile", "userknownhostsfile"}
# Ansible shares connections by default. Caucus needs its own, so that it notices when a node dies.
SSH_SHARING_SETTINGS = {"controlmaster", "controlpath", "controlpersist"}


@dataclass
class Node:
    names: list[str]  # those that Pacemaker may use, the most likely one first
    address: str
    key: str | None
    ssh_arguments: list[str]
    password: str | None = field(repr=False)


class Inventory:
    def __init__(self, task: Any, templar: Any, task_vars: dict[str, Any], directory: Path):
        self._task = task
        self._templar = templar
        self._groups: dict[str, list[str]] = task_vars["groups"]
        self._play_hosts = set(task_vars["ansible_play_hosts_all"])
        self._host_variables: dict[str, Any] = {}
        self._directory = directory
        # Loading a plug-in registers its settings.
        self._ssh = connection_loader.get("ssh", class_only=True)
        self._sudo = become_loader.get("sudo", class_only=True)
        # The password of --ask-become-pass. In the task's own copy of the context, a variable of its host replaces it.
        self._asked_password = getattr(current_process(), "_play_context").become_pass

    def hosts_of(self, group: str, hint: str = "") -> list[str]:
        if group not in self._groups:
            raise FleetError(f"the inventory has no group {group}{hint}")
        return self._groups[group]

    def nodes_of(self, cluster: str) -> list[str]:
        return [host for host in self.hosts_of(cluster) if not self.is_quorum_device(host)]

    def is_quorum_device(self, host: str) -> bool:
        return bool(boolean(self.variables(host, ["caucus_quorum_device"]).get("caucus_quorum_device"), strict=False))

    def is_in_play(self, cluster: str) -> bool:
        return not self._play_hosts.isdisjoint(self.nodes_of(cluster))

    def check_whole(self, cluster: str) -> None:
        if self.is_in_play(cluster) and (missing := [node for node in self.nodes_of(cluster) if node not in self._play_hosts]):
            raise FleetError(f"Caucus updates all of {cluster}, but the play leaves out {', '.join(missing)}; "
                             "limit it to whole clusters")

    def check_nodes(self, cluster: Cluster, members: list[str]) -> None:
        """Fails unless each host is one of the nodes that Pacemaker has."""
        addresses = {cluster.nodes.get(name) or cluster.nodes.get(short_name(name)) for name in members}
        if strangers := [host for host, address in zip(self.nodes_of(cluster.name), cluster.contacts) if address not in addresses]:
            raise FleetError(f"the cluster that answers for {cluster.name} has the nodes {', '.join(members)}, and not "
                             f"{', '.join(strangers)}; correct caucus_cluster or caucus_node, or set caucus_quorum_device=true")

    @cached_property
    def all_cluster_names(self) -> list[str]:
        names = set()
        for host in self.hosts_of("all"):
            with suppress(FleetError, AnsibleError):  # a variable of the play need not fit the hosts outside it
                names.add(self.cluster_name_of(host))
        return sorted(name for name in names if name)

    def cluster_name_of(self, host: str) -> str | None:
        name = self.variables(host, ["caucus_cluster"]).get("caucus_cluster")
        if name is not None and host not in self._groups.get(str(name), []):
            raise FleetError(f"caucus_cluster of {host} must name a group that contains this host, but is {name}")
        return None if name is None or self.is_quorum_device(host) else str(name)

    def cluster_names_in(self, group: str) -> list[str]:
        return sorted({name for host in self.hosts_of(group) if (name := self.cluster_name_of(host))})

    def cluster(self, name: str) -> Cluster:
        if "/" in name:
            raise FleetError(f"the name of the cluster {name} must not contain a slash")
        hosts = self.nodes_of(name)
        common(name, "caucus_cluster", [self.cluster_name_of(host) for host in hosts])
        nodes = [self._node(host) for host in hosts]
        arguments = common(name, "ssh arguments (what differs belongs into ~/.ssh/config)", [node.ssh_arguments for node in nodes])
        keys = dict.fromkeys(node.key for node in nodes if node.key)
        return Cluster(name, self._directory, [node.address for node in nodes], addresses_by_name(nodes),
                       [word for key in keys for word in ("-i", key)] + arguments,
                       common(name, "become password", [node.password for node in nodes]))

    def variables(self, host: str, names: list[str]) -> dict[str, Any]:
        """Evaluates variables as this task would on that host. Unlike hostvars, this includes those of the play."""
        if host not in self._host_variables:
            manager = self._task.get_variable_manager()
            self._host_variables[host] = manager.get_vars(play=self._task._parent._play, host=manager._inventory.get_host(host),
                                                          task=self._task)
        variables = self._host_variables[host]
        templar = self._templar.copy_with_new_env(available_variables=variables)
        return {name: templar.template(variables[name]) for name in names if name in variables}

    def _node(self, host: str) -> Node:
        config = constants.config
        plugins = {"connection": self._ssh._load_name, "become": self._sudo._load_name}
        names = [name for kind, plugin in plugins.items() for name in config.get_plugin_vars(kind, plugin)
                 if not name.startswith("delegated_vars")]
        variables = self.variables(host, [*names, "caucus_node", "ansible_become_method"])
        keywords = {name: value for name in ("remote_user", "port") if (value := getattr(self._task, name))}

        def setting(name: str, kind: str = "connection") -> Any:
            return config.get_config_value(name, plugin_type=kind, plugin_name=plugins[kind], keys=keywords, variables=variables)

        password = setting("become_pass", "become") or self._asked_password
        method = str(variables.get("ansible_become_method") or self._task.become_method)
        if password and method.rpartition(".")[2] != "sudo":
            raise FleetError(f"Caucus becomes root only with sudo, but the password of {host} is for {method}")

        target, user, port, key = str(setting("host")), setting("remote_user"), setting("port"), setting("private_key_file")
        address = (f"{user}@" if user else "") + (f"[{target}]" if ":" in target else target) + (f":{port}" if port else "")
        # ssh uses the first value of a setting, so the order is that of Ansible.
        arguments = [setting("ssh_args"), None if setting("host_key_checking") else "-o StrictHostKeyChecking=no",
                     f"-o ConnectTimeout={setting('timeout')}", setting("ssh_common_args"), setting("ssh_extra_args")]
        node_names = [str(variables["caucus_node"])] if "caucus_node" in variables else [host, target]
        return Node(node_names, address, absolute_path(str(key)) if key else None,
                    convert_ssh_arguments(host, " ".join(filter(None, arguments))), str(password) if password else None)


def common(cluster: str, what: str, values: list[T]) -> T:
    if any(value != values[0] for value in values):
        raise FleetError(f"all nodes of {cluster} must have the same {what}")
    return values[0]


def addresses_by_name(nodes: list[Node]) -> dict[str, str]:
    """Maps each name, and each name without its domain, to the node's address. An ambiguous name is left out."""
    addresses: dict[str, str] = {}
    for candidates in ([(node.names[0], node.address) for node in nodes],
                       [(alias, node.address) for node in nodes for name in node.names for alias in (name, short_name(name))]):
        for name, address in candidates:
            if all(other == address for alias, other in candidates if alias == name):
                addresses.setdefault(name, address)
    return addresses


def short_name(name: str) -> str:
    return name if re.fullmatch(r"[\d.]+", name) else name.partition(".")[0]


def absolute_path(path: str) -> str:
    """Resolves a path as ssh would under Ansible. In a cluster file, a relative one would start at that file."""
    return path if path in ("none", "SSH_AUTH_SOCK") or path.startswith(("%", "$", '"')) else os.path.abspath(os.path.expanduser(path))


def convert_ssh_arguments(host: str, text: str) -> list[str]:
    try:
        options, rest = getopt.getopt(shlex.split(text), SSH_OPTIONS)
    except (getopt.GetoptError, ValueError) as error:
        raise FleetError(f"the ssh arguments of {host} are invalid: {error}") from None
    if rest:
        raise FleetError(f"the ssh arguments of {host} are invalid: {rest[0]} is not an option")
    words = []
    for option, value in options:
        if option == "-o" and (match := re.fullmatch(r"\s*(\w+)[\s=]+(.*)", value)):
            if match[1].lower() in SSH_SHARING_SETTINGS:
                continue
            if match[1].lower() in SSH_PATH_SETTINGS:
                value = f"{match[1]}={absolute_path(match[2])}"
        elif option in SSH_PATH_OPTIONS:
            value = absolute_path(value)
        if option not in ("-M", "-S"):
            words += [option, value] if value else [option]
    return words
