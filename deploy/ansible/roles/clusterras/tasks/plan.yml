---
- name: Inspect the node
  ansible.builtin.import_tasks: probe.yml

- name: Choose the packages and the bundle files
  ansible.builtin.set_fact:
    clusterras_was_running: "{{ clusterras_host.running }}"
    clusterras_offered: >-
      {%- set offered = [] -%}
      {%- for path in query('fileglob', clusterras_package_dir ~ '/clusterras*') | sort -%}
      {%- for name in clusterras_package_names -%}
      {%- set version = (path | basename | regex_search(clusterras_package_pattern | replace('NAME', name), '\\1') or [''])[0] -%}
      {%- if version and clusterras_version | string in ['', version, version.split('-')[0]] -%}
      {%- set _ = offered.append({'name': name, 'version': version, 'path': path, 'installed': clusterras_host.versions[name]}) -%}
      {%- endif -%}
      {%- endfor -%}
      {%- endfor -%}
      {{ offered }}
    # The lookup decrypts files that ansible-vault has encrypted.
    clusterras_new_files: >-
      {%- set files = [] -%}
      {%- for entry in clusterras_bundle_entries -%}
      {%- if lookup('file', entry.path, rstrip=false) | hash('sha256') != clusterras_host.checksums[loop.index0] -%}
      {%- set name = entry.path | relpath(clusterras_bundle_dir) -%}
      {%- set is_public = name is search('(^topology[.]json|[.]crt|[.]crl)$') -%}
      {%- set is_program = entry.xusr and not entry.islnk and name not in clusterras_bundle_required -%}
      {%- set _ = files.append({'name': name, 'mode': '0644' if is_public else '0700' if is_program else '0600'}) -%}
      {%- endif -%}
      {%- endfor -%}
      {{ files }}

- name: Require one version of each package
  ansible.builtin.assert:
    that:
      - clusterras_offered | map(attribute='name') | sort == clusterras_package_names
      - clusterras_offered | map(attribute='version') | unique | length == 1
    fail_msg: >-
      Expected one {{ clusterras_host.format }} file of {{ clusterras_package_names | join(' and of ') }} {{ clusterras_version }}
      for {{ clusterras_host.architecture }} in {{ clusterras_package_dir }},
      but found {{ clusterras_offered | map(attribute='path') | map('basename') | join(', ') or 'none' }}.
      Correct clusterras_packages, or choose with clusterras_version.
    quiet: true

- name: Refuse a downgrade
  ansible.builtin.assert:
    that: item.version | regex_findall('[0-9]+') | map('int') | list >= item.installed | regex_findall('[0-9]+') | map('int') | list
    fail_msg: "{{ item.name }} {{ item.installed }} is newer than {{ item.path }}. The role does not downgrade; see docs/guides/upgrading.md."
    quiet: true
  loop: "{{ clusterras_offered }}"
  loop_control:
    label: "{{ item.name }}"

- name: Refuse to turn a server into an agent, or the reverse
  ansible.builtin.assert:
    that: clusterras_host.configs == [] or clusterras_config in clusterras_host.configs
    fail_msg: >-
      This host has {{ clusterras_host.configs | join(' and ') }}, and would get {{ clusterras_bundle_dir }}. Correct clusterras_bundles or
      clusterras_node. To reuse the host, disable and stop its service and move /etc/clusterras and /var/lib/clusterras away.
    quiet: true

# All agents share one agent.json, which therefore names none.
- name: Require that an agent has its host's name
  ansible.builtin.assert:
    that: clusterras_host.host_name == clusterras_node
    fail_msg: >-
      An agent joins with its short host name, which is {{ clusterras_host.host_name }} and not {{ clusterras_node }}. Correct the
      host name or clusterras_node. If this is a server, {{ clusterras_server_dir }} is missing.
    quiet: true
  when: clusterras_is_agent

- name: Refuse the bundle of another node or cluster
  ansible.builtin.assert:
    that:
      - clusterras_host.node in ['', clusterras_node]
      - clusterras_host.authorities == [] or clusterras_host.authorities | select('in', clusterras_trusted) | list != []
    fail_msg: >-
      This host is {{ clusterras_host.node or 'a node' }}, and {{ clusterras_bundle_dir }} is for
      {{ 'a cluster with another CA' if clusterras_host.node in ['', clusterras_node] else clusterras_node }}. Correct clusterras_bundles or
      clusterras_node. To reuse the host, stop rasd and move /etc/clusterras and /var/lib/clusterras away.
    quiet: true
  vars:
    clusterras_trusted: "{{ lookup('file', clusterras_bundle_dir ~ '/' ~ clusterras_ca) | regex_replace('\\s', '') }}"

- name: Note the packages to install
  ansible.builtin.set_fact:
    clusterras_new_packages: >-
      {{ clusterras_offered | rejectattr('installed', 'eq', clusterras_offered[0].version) | map(attribute='path') }}
    clusterras_fix_plan: {files: [], commands: [], reboot_required: false}

- name: Ask the doctor what it would change
  ansible.builtin.include_tasks: fix.yml
  vars:
    clusterras_applies: false
  when: clusterras_fix | bool and clusterras_new_packages + clusterras_host.missing + clusterras_new_files == []

- name: List the changes
  ansible.builtin.set_fact:
    clusterras_changes: >-
      {{ (clusterras_host.missing + clusterras_new_packages | map('basename') | list) | map('regex_replace', '^', 'install ') | list
         + clusterras_new_files | map(attribute='name') | map('regex_replace', '^', 'write /etc/clusterras/') | list
         + clusterras_fix_plan.files | map('regex_replace', '^', 'write ') | list + clusterras_fix_plan.commands
         + (['load the kernel module'] if clusterras_module | bool and not clusterras_host.module_is_current else [])
         + ([] if clusterras_host.running and clusterras_host.enabled else ['enable and start ' ~ clusterras_service]) }}

- name: Show the changes
  ansible.builtin.debug:
    msg: "{{ clusterras_steps }}"
  vars:
    clusterras_steps: >-
      {{ clusterras_changes
         + (['reboot'] if clusterras_reboot | bool and clusterras_fix_plan.reboot_required and not clusterras_is_agent else []) }}
  changed_when: ansible_check_mode
  when: clusterras_steps != []
