---
- name: Check names, lists and timeouts
  ansible.builtin.assert:
    that: item.holds
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop_control:
    label: "{{ item.name }}"
  loop:
    - name: clusterras_node
      holds: "{{ clusterras_node is string and clusterras_node is match('[a-z0-9][a-z0-9-]*$') }}"
      otherwise: clusterras_node is "{{ clusterras_node }}"; expected the host's name in the topology, as a string.
    - name: clusterras_doctor_skip
      holds: "{{ clusterras_doctor_skip is not string and clusterras_doctor_skip | reject('match', '(?i)(CR|KD|WD)[0-9]{2}$') | list == [] }}"
      otherwise: clusterras_doctor_skip must be a list of check ids, such as [KD29, KD34].
    - name: clusterras_health_ignore
      holds: "{{ clusterras_health_ignore is not string and clusterras_health_ignore | reject('match', '[a-z_]+$') | list == [] }}"
      otherwise: clusterras_health_ignore must be a list of problem codes, such as [degraded].
    - name: timeouts
      holds: "{{ clusterras_health_timeout | int > 0 and clusterras_reboot_timeout | int > 0 }}"
      otherwise: clusterras_health_timeout and clusterras_reboot_timeout must be at least 1.
    - name: clusterras_fix_options
      holds: >-
        {{ clusterras_fix_options is mapping and clusterras_fix_options.values() | select('none') | list == []
           and clusterras_fix_options | intersect(['local', 'nfs', 'ssh']) | length <= 1 }}
      otherwise: clusterras_fix_options must be a dictionary with no empty value and at most one of local, nfs and ssh.

- name: Check the values of clusterras_fix_options
  ansible.builtin.assert:
    that: item.value | string is match('(?a)(' ~ clusterras_fix_patterns[item.key] ~ ')\\Z')
    fail_msg: clusterras_fix_options.{{ item.key }} is "{{ item.value }}"; rasctl doctor --help shows the form of --{{ item.key | replace('_', '-') }}.
    quiet: true
  loop: "{{ clusterras_fix_options | dict2items | selectattr('key', 'in', clusterras_fix_patterns) }}"

- name: Make a host without a bundle of its own an agent
  ansible.builtin.set_fact:
    clusterras_is_agent: "{{ clusterras_server_dir is not exists and clusterras_agent_dir is exists }}"

- name: List the bundle
  ansible.builtin.find:
    paths: ["{{ clusterras_bundle_dir }}"]
    file_type: any
    excludes: ["*~", doctor-fix.state]
    recurse: true
  delegate_to: localhost
  become: false
  vars:
    ansible_become: false
  register: clusterras_bundle_found

- name: Require a complete bundle
  ansible.builtin.assert:
    that: clusterras_bundle_required is subset(clusterras_bundle_names)
    fail_msg: >-
      {{ clusterras_bundle_dir }} lacks {{ clusterras_bundle_required | difference(clusterras_bundle_names) | join(', ') }}.
      Set clusterras_bundles to the directory that rasctl init wrote, and clusterras_node to this host's name in it.
    quiet: true

- name: Note this host's node
  ansible.builtin.set_fact:
    clusterras_claim: "{{ clusterras_bundle_dir }}"
    # No server waits for an agent's turn.
    clusterras_is_done: "{{ clusterras_is_agent }}"

- name: Require one host per node
  ansible.builtin.assert:
    that: clusterras_claimants | length == 1
    fail_msg: "{{ clusterras_claimants | join(' and ') }} would all become the node {{ clusterras_node }}; set clusterras_node for each."
    quiet: true
  when: not clusterras_is_agent
  vars:
    clusterras_claimants: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('clusterras_claim', 'defined')
         | selectattr('clusterras_claim', 'eq', clusterras_claim) | map(attribute='inventory_hostname') }}
