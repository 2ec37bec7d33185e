#!/usr/bin/env python3
"""Updates one node at a time, the least loaded first, and only while the cluster is healthy."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    reply: dict[str, object] = {}
    if "start" in message:  # a new run: the first message lists everything
        nodes, services, retries = message["nodes"], message["services"], 0
        reply = {"protocol": 1}
    nodes.update(message["nodes"])  # later messages list what has changed
    services.update(message["services"])

    states = [node["state"] for node in nodes.values()]
    spare_votes = message["votes"]["total"] - message["votes"]["needed"]
    ready = [(node["roles"], name) for name, node in nodes.items()
             if node["state"] == "pending" and node["online"] and node["votes"] <= spare_votes]
    healthy = all(service["up"] and len(service["instances"]) == service["configured"]
                  and all(copy["in_sync"] is not False for copy in service["instances"])
                  for service in services.values())
    healthy = healthy and all(node["storage_ok"] for node in nodes.values())
    if "failure" in message and retries < 3:
        retries += 1
        reply["retry_after"] = 60
    elif "failed" in states:
        reply["stop"] = "failed"
    elif ready and healthy and "updating" not in states:
        reply["begin"] = [min(ready)[1]]
    print(json.dumps(reply), flush=True)
