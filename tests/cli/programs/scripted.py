#!/usr/bin/env python3
"""A policy for tests. Its parameter is a batch size, or a fault that it shows from run $FAULTY_FROM on.

It appends the ids of its processes to the file $PIDS, and its messages to $MESSAGES.
"""
import json
import os
import signal
import subprocess
import sys


def append(variable: str, line: object) -> None:
    with open(os.environ.get(variable, os.devnull), "a") as file:
        print(line, file=file)


def start_children() -> None:
    """Starts one child in this process group, and one that leaves it."""
    children = [subprocess.Popen(["sleep", "3600"], start_new_session=leaves) for leaves in (False, True)]
    append("PIDS", "\n".join(str(child.pid) for child in children))


def misbehave(fault: str) -> None:
    if fault in ("exit", "hang"):
        start_children()
    if fault == "exit":
        sys.exit(3)
    elif fault == "hang":
        signal.pause()
    elif fault == "crash":
        os.kill(os.getpid(), signal.SIGKILL)
    elif fault == "flood":
        while True:
            sys.stdout.write("x" * 65536)
    else:
        os.write(1, fault.replace("|", "\n").encode() + b"\n")


append("PIDS", os.getpid())
for text in sys.stdin:
    append("MESSAGES", text.strip())
    message = json.loads(text)
    if "start" in message:
        nodes, parameter = message["nodes"], message["start"]["parameter"]
        run = int(message["start"]["seed"].split("/")[1])
    nodes.update(message["nodes"])
    if not parameter.isdigit() and run >= int(os.environ.get("FAULTY_FROM", 0)):
        misbehave(parameter)
        continue
    pending = [name for name, node in nodes.items() if node["state"] == "pending"]
    is_busy = any(node["state"] == "updating" for node in nodes.values())
    batch = pending[:int(parameter) if parameter.isdigit() else 1]
    print(json.dumps({"protocol": 1, "begin": [] if is_busy else batch}), flush=True)
