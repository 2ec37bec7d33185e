---
- name: Update the ring {{ ring }}
  caucus.fleet.update:
    after: "{{ rings[: rings.index(ring)] }}"
    ignore: "{{ caucus_ignore | default([]) }}"
    options: "{{ caucus_options | default([]) }}"
    run_options: "{{ caucus_run_options | default([]) }}"
    plan_options: "{{ caucus_plan_options | default([]) }}"
    directory: "{{ caucus_directory | default(omit) }}"
  when: ring in group_names and caucus_cluster is defined
