---
# Internal values. Ansible evaluates each when it is used, so they follow the latest registered results.
clusterras_server_dir: >-
  {{ [playbook_dir, clusterras_bundles | expanduser, clusterras_node ~ ('.node' if clusterras_node in ['ca', 'admin'] else '')]
     | path_join | realpath }}
clusterras_agent_dir: "{{ [playbook_dir, clusterras_bundles | expanduser, 'agent.bundle'] | path_join | realpath }}"
clusterras_bundle_dir: "{{ clusterras_agent_dir if clusterras_is_agent else clusterras_server_dir }}"
clusterras_service: "{{ 'rasd-agent' if clusterras_is_agent else 'rasd' }}"
clusterras_config: "{{ 'agent.json' if clusterras_is_agent else 'rasd.json' }}"
clusterras_ca: "{{ 'ca.crt' if clusterras_is_agent else 'tls/ca.crt' }}"
clusterras_agent_joined: 'agent[.](joined|resumed)|"cluster":"'
clusterras_servers: >-
  {{ ansible_play_batch | map('extract', hostvars) | rejectattr('clusterras_is_agent') | map(attribute='inventory_hostname') }}
clusterras_package_dir: "{{ [playbook_dir, clusterras_packages | expanduser] | path_join | realpath }}"
clusterras_bundle_entries: "{{ clusterras_bundle_found.files | rejectattr('isdir') | sort(attribute='path') }}"
clusterras_bundle_names: "{{ clusterras_bundle_entries | map(attribute='path') | map('relpath', clusterras_bundle_dir) }}"
clusterras_bundle_required: >-
  {{ ['agent.json', 'ca.crt', 'join-token'] if clusterras_is_agent
     else ['rasd.json', 'topology.json', 'cluster.key', 'tls/ca.crt', 'tls/node.crt', 'tls/node.key'] }}
clusterras_staging_dir: /run/clusterras-bundle

clusterras_package_names: "{{ ['clusterras'] + (['clusterras-dkms'] if clusterras_module | bool else []) }}"
clusterras_package_pattern: >-
  {{ {'deb': '^NAME_([0-9][^_]*)_(ARCH|all)[.]deb$', 'rpm': '^NAME-([0-9][^-]*-[^-]+)[.](ARCH|noarch)[.]rpm$'}[clusterras_host.format]
     | replace('ARCH', clusterras_host.architecture) }}

# The forms that rasctl accepts. A new node has no rasctl to ask.
clusterras_fix_patterns:
  local: '/[\w./+-]*'
  nfs: '([\w.-]+|\[[0-9A-Fa-f:.]+\]):/[\w./+-]*'
  ssh: '[\w.-]+@([\w.-]+|\[[0-9A-Fa-f:.]+\]):/[\w./+-]*'
  ssh_key: '/[\w./+-]*'
  dump_dir: '/[\w./+-]*'
  crashkernel: '(?i:(6[4-9]|[7-9]\d|[1-9]\d{2,6})M|[1-9]\d{0,3}G)'
  serial_console: 'tty[A-Z][A-Za-z]{0,7}\d{1,3},\d{4,7}([noe][78]r?)?|hvc\d'
clusterras_fix_switches: [watchdog, no_notifier]
clusterras_skip_arguments: >-
  {{ (clusterras_doctor_skip + ([] if clusterras_module | bool else ['CR02'])) | map('regex_replace', '^', '--skip=') }}
clusterras_fix_command: >-
  {%- set words = ['rasctl', 'doctor', '--fix', '--json'] + clusterras_skip_arguments -%}
  {%- for name, value in clusterras_fix_options.items() if name not in clusterras_fix_switches or value | bool -%}
  {%- set _ = words.append('--' ~ name | replace('_', '-') ~ ('' if name in clusterras_fix_switches else '=' ~ value)) -%}
  {%- endfor -%}
  {{ words }}

# These warnings do not make a restart less safe, and the role may be their fix.
clusterras_health_harmless:
  - panic_reporting
  - agents_panic_reporting
  - agents_never_joined
  - agents_off
  - agents_token_expiring
  - agents_token_invalid
  - agents_ca_outdated
  - agents_servers_outdated
  - inventory_pending
  - reload_failed
  - restart_needed
  - rules_differ
  - handlers_differ
  - backup_failed
  - backup_overdue
  - crash_notifier
  - certificate_expiring
  - channels_differ
  - notification_failed
  - notification_dropped
  - notification_delayed
  - tls_files
  - revocations_file
  - insecure
  - handler_missing
  - store_failed
  - archive_damaged
  - bmc_unavailable
  - bmc_wrong
  - bmc_unverified
  - bmc_log_full
  - console_unverified
  - condition_warning
  - condition_critical
  - quarantined
clusterras_poll_seconds: 3
