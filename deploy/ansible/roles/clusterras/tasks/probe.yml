---
- name: Inspect the node
  ansible.builtin.script:
    cmd: >-
      probe {{ clusterras_service }} {{ clusterras_ca }} {{ clusterras_module | bool | lower }} {{ clusterras_fix | bool | lower }}
      {{ clusterras_bundle_names | map('quote') | join(' ') }}
  check_mode: false
  changed_when: false
  register: clusterras_probe

- name: Note its state
  ansible.builtin.set_fact:
    # The terminal mixes warnings into the output.
    clusterras_host: "{{ clusterras_probe.stdout_lines | select('match', '[{]') | last | from_json }}"
