---
# Sets up or upgrades every host of the inventory; see docs/guides/ansible.md.
- name: Set up ClusterRas
  hosts: all
  become: true
  gather_facts: false
  roles:
    - clusterras
