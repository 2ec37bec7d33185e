---
# Updates the rings in order, with as many clusters at a time as Ansible has forks. Each ring is an inventory group.
- name: Update the clusters ring by ring
  # A play without any host would succeed.
  hosts: "{{ 'all' if groups['all'] else 'localhost' }}"
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tasks:
    - name: Check the inventory # noqa: run-once[task]
      caucus.fleet.read_rings:
      run_once: true
      register: caucus_fleet

    # Every host includes every ring, which keeps the rings in order.
    - name: Go through the rings
      ansible.builtin.include_tasks: tasks/ring.yml
      loop: "{{ caucus_fleet.rings }}"
      loop_control:
        loop_var: ring
      when: caucus_cluster is defined
