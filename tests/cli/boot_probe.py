"""What like_corosync.py and like_mount.py share: their namespaces, and the helper's answer to the rule boot-files."""
import json
import os
import subprocess
import sys
from typing import Callable

NAMESPACES = ["unshare", "--mount", "--net", "--ipc", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc"]


def run(*command: object) -> str:
    return subprocess.run([str(word) for word in command], check=True, stdout=subprocess.PIPE, text=True).stdout


def skip(reason: str) -> None:
    print(reason)
    sys.exit(77)


def enter_namespaces() -> None:
    """Starts the script again in new namespaces, with an empty /run. Its mounts and processes end with it."""
    if os.environ.get("CAUCUS_JUDGE"):
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
        return
    os.environ.update(CAUCUS_JUDGE="1", PATH=os.environ["PATH"] + ":/usr/sbin")
    if os.geteuid() != 0:
        skip("needs root")
    if subprocess.run([*NAMESPACES, "true"], check=False).returncode != 0:
        skip("namespaces cannot be created here")
    os.execvp("unshare", [*NAMESPACES, sys.executable, *sys.argv])


def probe(prefix: tuple[str, ...] = ()) -> tuple[list[str], str | None]:
    """Returns the helper's findings, and the checksum of Corosync's key. `prefix` is a command that starts the helper."""
    request = {"n": 1, "verb": "Check", "arguments": [{"name": "boot-files", "value": ""}]}
    findings, checksum = [], None
    with subprocess.Popen([*prefix, os.environ["CAUCUS"] + "-node", "session"], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, encoding="utf-8") as helper:
        print(json.dumps(request), file=helper.stdin, flush=True)
        for line in helper.stdout:
            reply = json.loads(line)
            if reply["kind"] == "End":
                assert reply.get("code", "Ok") == "Ok", line
                return findings, checksum
            if reply.get("name") == "boot-files":
                findings.append(reply["text"].splitlines()[0])
            elif reply.get("name") == "corosync-key":
                checksum = reply["text"]
    raise AssertionError("the helper has not answered")


def judge_seeds(judge: Callable[[int], bool]) -> None:
    """Judges the seeds in the arguments, each a number or FIRST..LAST, and exits with 1 if one fails."""
    ranges = [word.split("..") for word in sys.argv[1:]]
    results = [judge(seed) for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]
    print(f"{sum(results)} of {len(results)} verdicts agree")
    sys.exit(0 if results and all(results) else 1)
