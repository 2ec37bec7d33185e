---
- name: Update the ring {{ ring }}
  caucus.fleet.update:
    rings: "{{ caucus_fleet.rings }}"
    after: "{{ caucus_fleet.rings[: caucus_fleet.rings.index(ring)] }}"
    ignore: "{{ caucus_fleet.ignore }}"
    take_over: "{{ caucus_fleet.take_over }}"
    allow_untested: "{{ caucus_allow_untested | default([]) }}"
    options: "{{ caucus_options | default([]) }}"
    run_options: "{{ caucus_run_options | default([]) }}"
    plan_options: "{{ caucus_plan_options | default([]) }}"
    directory: "{{ caucus_directory | default(omit) }}"
  when: ring in group_names
