"""The documentation of the module. Its code is plugins/action/update.py, which runs on the controller."""

DOCUMENTATION = r"""
module: update
short_description: Update Pacemaker clusters with Caucus
author: The authors of Caucus
description:
  - Runs C(caucus run) on the controller, once for each cluster. The first node that reaches the task gets the result, and
    the other nodes are skipped. Ansible does not connect to any node.
  - A cluster is an inventory group. The variable C(caucus_cluster) of each node names that group.
    The play must include all of its nodes. Any other host of the group needs C(caucus_quorum_device=true).
  - The task first asks every cluster of the inventory for its status, and installs no version that another cluster suspects
    or has rolled back.
  - A list may also be a string, as in an INI inventory.
  - Pacemaker must know each node by its inventory name or its C(ansible_host), with or without the domain. Otherwise, set the
    node's variable C(caucus_node) to Pacemaker's name for it.
  - Caucus logs in with the address, port, user, key, timeout and arguments that Ansible's C(ssh) connection would use, and
    needs a key. The arguments must be the same for all nodes of a cluster. Caucus gets the become password through a pipe,
    and gives it to sudo.
  - Check mode runs C(caucus plan). The task is changed if the plan has updates, and fails if the plan is not ready.
  - Once a run has failed after changing its cluster, or Caucus has rejected a value such as the password, the task begins
    no further cluster.
  - If Ansible is interrupted or the task times out, each run stops as after C(caucus stop). It continues in the background
    until its nodes are back in service.
requirements:
  - Caucus in the controller's C(PATH)
options:
  after:
    description:
      - The earlier rings in their order, as names of inventory groups. Without any, all pending updates are installed.
      - The run installs only the versions that the last of these rings has installed. For a package that it lacks, the ring
        before it counts.
      - The task fails unless all clusters of these rings are healthy, and have been restarted if they need it.
      - These facts come from the clusters, which need not be in the play.
    type: list
    elements: str
    default: []
  rings:
    description: The groups whose clusters must answer, besides those of I(after). By default, the clusters of the play must.
    type: list
    elements: str
    default: []
  allow_untested:
    description: Packages that are updated although no ring of I(after) has them. C(*) matches any text.
    type: list
    elements: str
    default: []
  take_over:
    description: Clusters whose unfinished run is taken over, because its coordinator is dead.
    type: list
    elements: str
    default: []
  ignore:
    description: Clusters that are not updated, approve nothing and need not answer. Their suspects count if they do.
    type: list
    elements: str
    default: []
  options:
    description: Arguments for both C(caucus run) and C(caucus plan). Secrets belong into the file of C(--profile).
    type: list
    elements: str
    default: []
  run_options:
    description: Further arguments for C(caucus run) only.
    type: list
    elements: str
    default: []
  plan_options:
    description: Further arguments for C(caucus plan) only.
    type: list
    elements: str
    default: []
  directory:
    description:
      - Where the controller keeps the cluster file C(CLUSTER.json), the approved versions C(CLUSTER.approved) and the plan
        C(CLUSTER.plan). They contain no password, and check mode writes them too.
      - Inventories that use the same name for different clusters need different directories.
    type: path
    default: ~/.ansible/caucus
"""

EXAMPLES = r"""
- name: Install the security updates that staging has survived
  caucus.fleet.update:
    after: [test, staging]
    options: [--security]
"""

RETURN = r"""
cluster_file:
  description: The file by which every command of Caucus can reach this cluster.
  returned: if Caucus was started
  type: str
rc:
  description: The exit code of Caucus. The task fails unless it is 0.
  returned: if Caucus was started
  type: int
stderr:
  description: The messages of Caucus. After a failure, they say what to do next.
  returned: if Caucus was started
  type: str
updates:
  description: The updates that were installed on at least one node, or that the plan contains.
  returned: if Caucus was started
  type: list
  elements: str
  sample: [openssl=3.0.11-1]
status:
  description: The status of the run, such as C(Succeeded) or C(Failed).
  returned: if a run has ended
  type: str
run_id:
  description: The identifier of the run, for C(caucus report show) and C(caucus rollback).
  returned: if a run has ended
  type: str
left_out:
  description: What the run has left out, such as versions that are not approved.
  returned: if a run has ended
  type: list
  elements: str
untested:
  description: The packages that were left out because no earlier ring has them.
  returned: if a run has left something out
  type: list
  elements: str
plan:
  description: The directory of the plan, with the page C(index.html).
  returned: if a plan was made
  type: str
"""
