#!/usr/bin/env python3
"""Imitates the decider `ansible`.

It needs drain_first=1, the same timeouts, and the parameter "SERIAL MAX_FAIL FORKS RETRIES".
"""
import json
import sys
from typing import Any

STEPS = ["drain", "scan", "download", "install", "restart", "resume", None]


class Play:
    def __init__(self, parameter: str) -> None:
        self.serial, self.max_fail, self.forks, self.retries = map(int, parameter.split())
        self.nodes: dict[str, Any] = {}
        self.batch: list[str] = []
        self.retried: dict[str, int] = {}
        self.failed_step = -1

    def handle_failure(self, node: str, step: str, reason: str) -> dict[str, object]:
        if (step, reason) == ("install", "UpdateFailed") and self.retried.get(node, 0) < self.retries:
            self.retried[node] = self.retried.get(node, 0) + 1
            return {"retry_after": 5}
        self.failed_step = STEPS.index(step)
        return {}

    def decide(self, message: Any) -> dict[str, object]:
        self.nodes.update(message["nodes"])
        reply = self.handle_failure(**message["failure"]) if "failure" in message else {}
        at = {name: STEPS.index(node["step"]) for name, node in self.nodes.items() if node["state"] == "updating"}
        slowest = min(at.values(), default=len(STEPS))
        failures = sum(self.nodes[name]["state"] == "failed" for name in self.batch)
        too_many = failures * 100 > len(self.batch) * self.max_fail or 0 < failures == len(self.batch)
        if too_many and slowest > self.failed_step:
            reply["stop"] = "failed"
        elif not at:
            self.batch = [name for name, node in self.nodes.items() if node["state"] == "pending"][:self.serial]
            self.failed_step = -1
            reply["begin"] = self.batch
        has_free_fork = sum(node["busy"] for node in self.nodes.values()) < self.forks
        hold = [name for name, step in at.items() if step > slowest or not has_free_fork]
        return {**reply, "protocol": 1, "watch": ["steps"], "hold": hold}


for line in sys.stdin:
    received = json.loads(line)
    if "start" in received:
        play = Play(received["start"]["parameter"])
    print(json.dumps(play.decide(received)), flush=True)
