---
- name: Install packages
  ansible.builtin.include_tasks: packages.yml
  when: clusterras_host.missing + clusterras_new_packages != []

- name: Install the bundle
  ansible.builtin.include_tasks: bundle.yml
  when: clusterras_new_files != []

- name: Inspect the node again
  ansible.builtin.import_tasks: probe.yml

- name: Load the installed kernel module
  ansible.builtin.shell:
    cmd: >-
      modinfo -n clusterras && { test ! -d /sys/module/clusterras || rmmod clusterras; } && modprobe clusterras ||
      { echo "Cannot load the module. See dkms status and the kernel log, or set clusterras_module: false." >&2; false; }
  changed_when: true
  when: clusterras_module | bool and not clusterras_host.module_is_current

- name: Set up crash capture
  ansible.builtin.include_tasks: fix.yml
  vars:
    clusterras_applies: true
  when: clusterras_fix | bool

- name: Enable and start rasd
  ansible.builtin.systemd:
    name: "{{ clusterras_service }}.service"
    enabled: true
    state: started
  when: not (clusterras_host.running and clusterras_host.enabled)
