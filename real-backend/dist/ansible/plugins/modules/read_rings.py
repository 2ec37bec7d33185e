"""The documentation of the module. Its code is plugins/action/read_rings.py."""

DOCUMENTATION = r"""
module: read_rings
short_description: Read and check the variables of the playbook caucus.fleet.rings
author: The authors of Caucus
description:
  - Fails unless the rings are groups, no cluster is split between them, and the play has a cluster. Contacts no node.
"""

EXAMPLES = r"""
- name: Check the inventory
  caucus.fleet.read_rings:
  register: caucus_fleet
"""

RETURN = r"""
rings: {description: The groups in C(caucus_rings)., returned: success, type: list}
ignore: {description: The clusters in C(caucus_ignore) of any node., returned: success, type: list}
take_over: {description: The clusters in C(caucus_take_over) of any node., returned: success, type: list}
"""
