# For rule_files of Prometheus. Every node tells its own view, so most rules ask what any of them, or all of them, see.
groups:
  - name: clusterras
    rules:
      - alert: ClusterRasNodeDied
        expr: max by (node, state) (clusterras_node_state{state=~"told|silent"}) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} is {{ $labels.state }}: its end was told, or it fell silent"
      - alert: ClusterRasNoMaster
        expr: max(clusterras_master_known) == 0
        for: 5s
        labels: { severity: critical }
        annotations:
          summary: "No node knows a master: what happens now is kept, and nobody can ack it"
      - alert: ClusterRasNoSpareVoter
        expr: max(clusterras_quorum_spare) <= 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The control group can lose no more voter"
      - alert: ClusterRasDiskStalled
        expr: clusterras_storage_stalled == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} takes no writes"
      - alert: ClusterRasLinkLossy
        expr: clusterras_link_loss_ratio > 0.2 unless on (peer) label_replace(clusterras_node_state{state=~"told|silent"} == 1, "peer", "$1", "node", "(.*)")
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} loses heartbeats of {{ $labels.peer }} on DIE {{ $labels.die }}"
      # Nodes with the module source disabled, and nodes that are down, do not fire this.
      - alert: ClusterRasPanicReportingNotArmed
        expr: max by (node, state) (clusterras_panic_reporting_state{state!~"armed|degraded|send_only|disabled|unknown"}) == 1 unless on (node) clusterras_node_state{state=~"told|silent"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} would not report a panic ({{ $labels.state }}); rasctl status shows the fix"
