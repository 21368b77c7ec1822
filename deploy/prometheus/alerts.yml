# Add this file to rule_files in prometheus.yml.
# Every node exports its own view, so the rules combine the views within one cluster. A cluster is identified by the job,
# the name in its topology (cluster_name) and, if you set one, the target label "cluster".
groups:
  - name: clusterras
    rules:
      # These add cluster_name.
      - record: instance:clusterras_master_known:named
        expr: clusterras_master_known * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      - record: instance:clusterras_quorum_spare:named
        expr: clusterras_quorum_spare * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      - record: instance:clusterras_node_state:named
        expr: clusterras_node_state * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      - record: instance:clusterras_link_loss_ratio:named
        expr: clusterras_link_loss_ratio * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      - record: instance:clusterras_panic_reporting_state:named
        expr: clusterras_panic_reporting_state * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      - record: instance:clusterras_health_problem:named
        expr: clusterras_health_problem * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info
      # Agents are counted, not named. These two leave out the agents in maintenance.
      - record: state:clusterras_agents:max
        expr: >-
          max by (job, cluster, cluster_name, state)
          (clusterras_agents{maintenance="false"} * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info)
      - record: state:clusterras_agents_panic_reporting:max
        expr: >-
          max by (job, cluster, cluster_name, state)
          (clusterras_agents_panic_reporting{maintenance="false"} * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info)

      # The nodes in "rasctl maintenance". Their alerts wait until it ends.
      - record: node:clusterras_node_maintenance:max
        expr: >-
          max by (job, cluster, cluster_name, node)
          (clusterras_node_maintenance * on (job, cluster, instance) group_left (cluster_name) clusterras_cluster_info) == 1

      # Everything that rasctl health lists, except what another rule here covers. The severity is the problem's own.
      - alert: ClusterRasHealthProblem
        expr: >-
          max by (job, cluster, cluster_name, code, node, severity) (instance:clusterras_health_problem:named{code!~
          "open_incident|storage_stalled|no_spare_voter|panic_reporting|certificate_expiring|agents_(failed|down|unreachable|degraded|panic_reporting)"}) == 1
          unless on (job, cluster, cluster_name, code) label_replace(
          max by (job, cluster, cluster_name) (instance:clusterras_master_known:named) == 0, "code", "no_master", "", "")
          unless on (job, cluster, cluster_name, node) node:clusterras_node_maintenance:max
        for: 1m
        annotations:
          summary: "{{ or $labels.node `The cluster` }} has the problem {{ $labels.code }}; rasctl health shows the fix"
      - alert: ClusterRasNodeDied
        expr: >-
          max by (job, cluster, cluster_name, node, state) (instance:clusterras_node_state:named{state=~"told|silent"}) == 1
          unless on (job, cluster, cluster_name, node) node:clusterras_node_maintenance:max
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} {{ if eq $labels.state `silent` }}is unresponsive{{ else }}reported a panic, reboot or power-off{{ end }}"
      - alert: ClusterRasAgentsDied
        expr: state:clusterras_agents:max{state=~"silent|panicked|rebooting|powered_off"} > 0
        labels: { severity: critical }
        annotations:
          summary: "Agents in the state {{ $labels.state }}: {{ $value }}; run rasctl nodes --state {{ $labels.state }}"
      - alert: ClusterRasAgentsNotUp
        expr: state:clusterras_agents:max{state=~"degraded|unknown|agent_down|unreachable"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Agents in the state {{ $labels.state }}: {{ $value }}; run rasctl nodes --state {{ $labels.state }}"
      - alert: ClusterRasAgentsNotArmed
        expr: state:clusterras_agents_panic_reporting:max{state!~"armed|unverified|degraded|send_only|disabled|unknown"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Agents that would not report a panic ({{ $labels.state }}): {{ $value }}; rasctl status shows the fix"
      - alert: ClusterRasNoMaster
        expr: max by (job, cluster, cluster_name) (instance:clusterras_master_known:named) == 0
        for: 5s
        labels: { severity: critical }
        annotations:
          summary: "The cluster has no master, so reports are not acked; run rasctl status"
      # This one fires during maintenance too, because the risk is the same.
      - alert: ClusterRasNoSpareVoter
        expr: max by (job, cluster, cluster_name) (instance:clusterras_quorum_spare:named) <= 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The cluster cannot tolerate another voter failure; run rasctl status"
      - alert: ClusterRasDiskStalled
        expr: clusterras_storage_stalled == 1 unless on (job, cluster, instance) clusterras_in_maintenance == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its ledger; check its disk"
      - alert: ClusterRasLinkLossy
        expr: >-
          instance:clusterras_link_loss_ratio:named > 0.2 unless on (job, cluster, cluster_name, peer)
          label_replace(instance:clusterras_node_state:named{state=~"told|silent|off|shutting down"} == 1 or node:clusterras_node_maintenance:max,
          "peer", "$1", "node", "(.*)")
          unless on (job, cluster, instance) clusterras_in_maintenance == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is losing heartbeats from {{ $labels.peer }} on rail {{ $labels.die }}"
      # Nodes with the module source disabled, and nodes that are down, do not fire this.
      - alert: ClusterRasPanicReportingNotArmed
        expr: >-
          max by (job, cluster, cluster_name, node, state)
          (instance:clusterras_panic_reporting_state:named{state!~"armed|unverified|degraded|send_only|disabled|unknown"}) == 1
          unless on (job, cluster, cluster_name, node) instance:clusterras_node_state:named{state=~"told|silent|off|shutting down"} == 1
          unless on (job, cluster, cluster_name, node) node:clusterras_node_maintenance:max
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} would not report a panic ({{ $labels.state }}); rasctl status shows the fix"
      - alert: ClusterRasCertificateExpiresSoon
        expr: clusterras_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400 >= 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A TLS certificate of {{ $labels.instance }} expires within 30 days; renew it"
      # An expired certificate also fails the scrape, so this keeps the last value for a day.
      - alert: ClusterRasCertificateExpiring
        expr: last_over_time(clusterras_tls_certificate_expiry_timestamp_seconds[1d]) - time() < 7 * 86400
        labels: { severity: critical }
        annotations:
          summary: "A TLS certificate of {{ $labels.instance }} has expired or expires within 7 days; renew it"
