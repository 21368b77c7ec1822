---
# This also holds with another strategy, and where the play rescues or ignores a failure.
- name: Require that the earlier nodes are done
  ansible.builtin.assert:
    that: clusterras_unfinished == []
    fail_msg: "Stopping, because {{ clusterras_unfinished | join(', ') }} has not finished. The role needs the linear strategy."
    quiet: true
  vars:
    clusterras_unfinished: >-
      {%- set hosts = [] -%}
      {%- for host in ansible_play_hosts_all[: ansible_play_hosts_all.index(inventory_hostname)] -%}
      {%- set _ = hostvars[host].clusterras_is_done | default(false) or hosts.append(host) -%}
      {%- endfor -%}
      {{ hosts }}

- name: Change a running node
  when: clusterras_was_running and clusterras_changes != []
  block:
    - name: Wait until the cluster can spare this node
      ansible.builtin.include_tasks: wait.yml
      vars:
        clusterras_will_stop: true

    - name: Make the changes
      ansible.builtin.include_tasks: apply.yml

- name: Reboot for the new boot parameters
  when: clusterras_reboot | bool and clusterras_fix_plan.reboot_required
  block:
    - name: Require that the reboot will help
      ansible.builtin.assert:
        that: clusterras_fix_plan.manual_parameters | default([]) == []
        fail_msg: "Add {{ clusterras_fix_plan.manual_parameters | default([]) | join(' ') }} to this node's boot loader, and reboot it."
        quiet: true

    - name: Wait until the cluster can spare this node
      ansible.builtin.include_tasks: wait.yml
      vars:
        clusterras_will_stop: true

    - name: Reboot
      ansible.builtin.reboot:
        msg: Rebooting to reserve memory for kdump
        reboot_timeout: "{{ clusterras_reboot_timeout }}"

    - name: Ask the doctor again
      ansible.builtin.include_tasks: fix.yml
      vars:
        clusterras_applies: false

    - name: Require that the kernel has the new parameters
      ansible.builtin.assert:
        that: not clusterras_fix_plan.reboot_required
        fail_msg: The node has booted without its new parameters. Compare /proc/cmdline with the boot loader's configuration.
        quiet: true

- name: Wait until the cluster is healthy with this node
  ansible.builtin.include_tasks: wait.yml
  vars:
    clusterras_will_stop: false

- name: Check the node
  ansible.builtin.import_tasks: doctor.yml

- name: End this node's turn
  ansible.builtin.set_fact:
    clusterras_is_done: true
