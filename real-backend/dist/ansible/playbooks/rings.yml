---
# Updates the rings in order, with as many clusters at a time as Ansible has forks. Each ring is an inventory group.
# For other rings than these three, add -e caucus_rings=FIRST,SECOND,...
- name: Update the clusters ring by ring
  hosts: "{{ rings }}"
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  vars:
    rings: "{{ (caucus_rings | default('test,staging,production')).split(',') }}"
  tasks:
    - name: Check that each cluster lies in one ring
      ansible.builtin.assert:
        that:
          - rings | difference(groups) | length == 0
          - rings | intersect(group_names) | length == 1
          - groups[caucus_cluster] | default([]) is subset(groups[rings | intersect(group_names) | first])
        fail_msg: The rings {{ rings | join(', ') }} must be groups, and all nodes of {{ caucus_cluster }} must be in the same one.
        quiet: true
      when: caucus_cluster is defined

    # Every host includes every ring, which keeps the rings in order.
    - name: Go through the rings
      ansible.builtin.include_tasks: tasks/ring.yml
      loop: "{{ rings }}"
      loop_control:
        loop_var: ring
