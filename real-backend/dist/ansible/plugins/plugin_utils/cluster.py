"""Describes a cluster to Caucus, and runs Caucus's commands on it."""
from __future__ import annotations

import json
import os
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any

EXIT_INVALID_INPUT = 65  # includes a password that sudo refuses
EXIT_LOCKED = 75
PASSWORD_VARIABLES = ("ANSIBLE_BECOME_PASS", "ANSIBLE_SUDO_PASS")


class FleetError(Exception):
    """A failure whose message is meant for the user."""


@dataclass
class Output:
    code: int
    stdout: str
    stderr: str


@dataclass
class Cluster:
    name: str
    directory: Path
    contacts: list[str]
    nodes: dict[str, str]  # the ssh address for each name that Pacemaker may use
    ssh_arguments: list[str]
    password: str | None = field(repr=False)

    def path(self, suffix: str) -> Path:
        return self.directory / f"{self.name}.{suffix}"

    def write_cluster_file(self) -> None:
        """Writes the file for good, because the commands that Caucus advises refer to it."""
        path = self.path("json")
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        if path.exists() and not self._is_described_by(path):
            raise FleetError(f"{path} describes another cluster; delete it, or use another directory")
        write_json(path, {"caucus_cluster": 1, "contacts": self.contacts, "nodes": self.nodes, "ssh": self.ssh_arguments})

    def _is_described_by(self, path: Path) -> bool:
        try:
            hosts = {address.rpartition("@")[2] for address in json.loads(path.read_bytes())["contacts"]}
        except (ValueError, LookupError, TypeError, AttributeError):
            return False
        return any(address.rpartition("@")[2] in hosts for address in self.contacts)

    def call(self, command: list[str], options: list[str]) -> Output:
        """Runs `caucus COMMAND CLUSTER OPTIONS` with JSON output.

        The output goes to files, because Caucus may outlive this process.
        """
        argv = ["caucus", *command, str(self.path("json")), "--format=json", *options]
        if self.password is not None:
            argv.append("--sudo-password-from=fd:0")
        with tempfile.TemporaryFile() as stdout, tempfile.TemporaryFile() as stderr:
            try:
                process = start_detached(argv, stdout, stderr)
            except FileNotFoundError:
                raise FleetError("caucus is not in the PATH of the controller") from None
            wait_or_stop(process, b"" if self.password is None else os.fsencode(self.password) + b"\n")
            return Output(process.returncode, read_text(stdout), read_text(stderr).strip())


def start_detached(argv: list[str], stdout: IO[bytes] | int, stderr: IO[bytes] | int) -> subprocess.Popen[bytes]:
    """Starts a process in a session of its own, with a pipe as its input and no password in its environment."""
    environment = {name: value for name, value in os.environ.items() if name not in PASSWORD_VARIABLES}
    return subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=stdout, stderr=stderr, env=environment, start_new_session=True)


def wait_or_stop(process: subprocess.Popen[bytes], stdin: bytes) -> None:
    """Waits for Caucus. If the wait ends early, even by SIGKILL, Caucus gets exactly one SIGTERM.

    One signal lets a run return its nodes to service, but a second one aborts it, and Ctrl-C makes Ansible send several.
    So only a detached shell signals Caucus, when its input ends without a line.
    """
    argv = ["/bin/sh", "-c", 'read -r _ || kill -TERM "$0"', str(process.pid)]
    with start_detached(argv, subprocess.DEVNULL, subprocess.DEVNULL) as watcher:
        process.communicate(stdin)
        watcher.communicate(b"\n")


def read_text(file: IO[bytes]) -> str:
    file.seek(0)
    return file.read().decode(errors="replace")


def write_json(path: Path, value: Any) -> None:
    """Replaces the file atomically. Only its owner can read it."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", dir=path.parent, prefix=".", delete=False) as file:
        json.dump(value, file, indent=2)
        file.write("\n")
    os.replace(file.name, path)
