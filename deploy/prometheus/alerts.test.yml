# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 5s
tests:
  - interval: 5s
    input_series:
      - { series: 'clusterras_node_state{instance="a",node="n03",state="told"}', values: "_ _ 1x20" }
      - { series: 'clusterras_node_state{instance="a",node="n02",state="up"}', values: "1x22" }
      - { series: 'clusterras_master_known{instance="a"}', values: "1 1 0 0 0 0 1x16" }
      - { series: 'clusterras_master_known{instance="b"}', values: "1 1 0 0 0 0 1x16" }
      - { series: 'clusterras_quorum_spare{instance="a"}', values: "2 2 0x20" }
      - { series: 'clusterras_storage_stalled{instance="a"}', values: "0x10 1x12" }
      - { series: 'clusterras_link_loss_ratio{instance="a",peer="n03",die="0"}', values: "0.9x22" }
      - { series: 'clusterras_link_loss_ratio{instance="a",peer="n02",die="1"}', values: "0.5x22" }
    alert_rule_test:
      - { eval_time: 5s, alertname: ClusterRasNodeDied, exp_alerts: [] }
      - eval_time: 10s
        alertname: ClusterRasNodeDied
        exp_alerts:
          - exp_labels: { severity: critical, node: n03, state: told }
            exp_annotations: { summary: "n03 is told: its end was told, or it fell silent" }
      - { eval_time: 10s, alertname: ClusterRasNoMaster, exp_alerts: [] }
      - eval_time: 20s
        alertname: ClusterRasNoMaster
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "No node knows a master: what happens now is kept, and nobody can ack it" }
      - { eval_time: 35s, alertname: ClusterRasNoSpareVoter, exp_alerts: [] }
      - eval_time: 45s
        alertname: ClusterRasNoSpareVoter
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The control group can lose no more voter" }
      - eval_time: 60s
        alertname: ClusterRasDiskStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "The disk of a takes no writes" }
      # A dead node hides what its links say.
      - eval_time: 60s
        alertname: ClusterRasLinkLossy
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, peer: n02, die: "1" }
            exp_annotations: { summary: "a loses heartbeats of n02 on DIE 1" }
  - interval: 1m
    input_series:
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n01",state="armed"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n02",state="module_missing"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="b",node="n02",state="module_missing"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n03",state="disabled"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n04",state="no_peers"}', values: "1x10" }
      - { series: 'clusterras_node_state{instance="a",node="n04",state="silent"}', values: "1x10" }
    alert_rule_test:
      - { eval_time: 4m, alertname: ClusterRasPanicReportingNotArmed, exp_alerts: [] }
      - eval_time: 6m
        alertname: ClusterRasPanicReportingNotArmed
        exp_alerts:
          - exp_labels: { severity: warning, node: n02, state: module_missing }
            exp_annotations: { summary: "n02 would not report a panic (module_missing); rasctl status shows the fix" }
