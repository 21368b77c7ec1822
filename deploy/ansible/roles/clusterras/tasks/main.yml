---
- name: Set up ClusterRas
  any_errors_fatal: true
  ignore_errors: false
  block:
    - name: Check the variables
      ansible.builtin.import_tasks: validate.yml

    - name: Find out what differs
      ansible.builtin.import_tasks: plan.yml

    - name: Require that no host has failed
      ansible.builtin.assert:
        that: ansible_play_hosts_all | difference(ansible_play_hosts) == []
        fail_msg: >-
          {{ ansible_play_hosts_all | difference(ansible_play_hosts) | join(', ') }} failed or is unreachable, so nothing was changed.
          Correct that, or leave the host out with --limit.
        quiet: true

    # They add nothing to the quorum, and a new cluster needs all its first voters.
    - name: Set up all nodes whose rasd is not running
      ansible.builtin.include_tasks: apply.yml
      when: not ansible_check_mode and not clusterras_was_running

    - name: Go through the servers one at a time
      ansible.builtin.include_tasks: turn.yml
      loop: "{{ [] if clusterras_is_agent else clusterras_servers }}"
      loop_control:
        loop_var: clusterras_turn
      when: not ansible_check_mode

    - name: Go through the agents together
      ansible.builtin.include_tasks: agent.yml
      when: not ansible_check_mode and clusterras_is_agent
