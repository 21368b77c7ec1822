# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 5s
tests:
  - interval: 5s
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="lab"}', values: "1x22" }
      - { series: 'clusterras_cluster_info{instance="b",cluster_name="lab"}', values: "1x22" }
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
          - exp_labels: { severity: critical, cluster_name: lab, node: n03, state: told }
            exp_annotations: { summary: "n03 reported a panic, reboot or power-off" }
      - { eval_time: 10s, alertname: ClusterRasNoMaster, exp_alerts: [] }
      - eval_time: 20s
        alertname: ClusterRasNoMaster
        exp_alerts:
          - exp_labels: { severity: critical, cluster_name: lab }
            exp_annotations: { summary: "The cluster has no master, so reports are not acked; run rasctl status" }
      - { eval_time: 35s, alertname: ClusterRasNoSpareVoter, exp_alerts: [] }
      - eval_time: 45s
        alertname: ClusterRasNoSpareVoter
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab }
            exp_annotations: { summary: "The cluster cannot tolerate another voter failure; run rasctl status" }
      - eval_time: 60s
        alertname: ClusterRasDiskStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a cannot write its ledger; check its disk" }
      # Links to a dead node do not alert.
      - eval_time: 60s
        alertname: ClusterRasLinkLossy
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab, instance: a, peer: n02, die: "1" }
            exp_annotations: { summary: "a is losing heartbeats from n02 on rail 1" }
  - interval: 1m
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="b",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n01",state="armed"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n02",state="module_missing"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="b",node="n02",state="module_missing"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n03",state="disabled"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n05",state="unverified"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n04",state="no_peers"}', values: "1x10" }
      - { series: 'clusterras_node_state{instance="a",node="n04",state="silent"}', values: "1x10" }
    alert_rule_test:
      - { eval_time: 4m, alertname: ClusterRasPanicReportingNotArmed, exp_alerts: [] }
      - eval_time: 6m
        alertname: ClusterRasPanicReportingNotArmed
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab, node: n02, state: module_missing }
            exp_annotations: { summary: "n02 would not report a panic (module_missing); rasctl status shows the fix" }
  # One cluster never hides the alerts of another, even with the same node names.
  - interval: 1m
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="east"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="b",cluster_name="west"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="c",cluster="x",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="c",cluster="y",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="d",job="x",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="d",job="y",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_master_known{instance="a"}', values: "0x10" }
      - { series: 'clusterras_master_known{instance="b"}', values: "1x10" }
      - { series: 'clusterras_master_known{instance="c",cluster="x"}', values: "0x10" }
      - { series: 'clusterras_master_known{instance="c",cluster="y"}', values: "1x10" }
      - { series: 'clusterras_master_known{instance="d",job="x"}', values: "0x10" }
      - { series: 'clusterras_master_known{instance="d",job="y"}', values: "1x10" }
      - { series: 'clusterras_quorum_spare{instance="a"}', values: "0x10" }
      - { series: 'clusterras_quorum_spare{instance="b"}', values: "2x10" }
      - { series: 'clusterras_node_state{instance="b",node="n1",state="silent"}', values: "1x10" }
      - { series: 'clusterras_link_loss_ratio{instance="a",peer="n1",die="0"}', values: "1x10" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n1",state="failed"}', values: "1x10" }
    alert_rule_test:
      - eval_time: 6m
        alertname: ClusterRasNoMaster
        exp_alerts:
          - exp_labels: { severity: critical, cluster_name: east }
            exp_annotations: { summary: "The cluster has no master, so reports are not acked; run rasctl status" }
          - exp_labels: { severity: critical, cluster: x, cluster_name: lab }
            exp_annotations: { summary: "The cluster has no master, so reports are not acked; run rasctl status" }
          - exp_labels: { severity: critical, job: x, cluster_name: lab }
            exp_annotations: { summary: "The cluster has no master, so reports are not acked; run rasctl status" }
      - eval_time: 6m
        alertname: ClusterRasNoSpareVoter
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: east }
            exp_annotations: { summary: "The cluster cannot tolerate another voter failure; run rasctl status" }
      - eval_time: 6m
        alertname: ClusterRasNodeDied
        exp_alerts:
          - exp_labels: { severity: critical, cluster_name: west, node: n1, state: silent }
            exp_annotations: { summary: "n1 is unresponsive" }
      - eval_time: 6m
        alertname: ClusterRasLinkLossy
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: east, instance: a, peer: n1, die: "0" }
            exp_annotations: { summary: "a is losing heartbeats from n1 on rail 0" }
      - eval_time: 6m
        alertname: ClusterRasPanicReportingNotArmed
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: east, node: n1, state: failed }
            exp_annotations: { summary: "n1 would not report a panic (failed); rasctl status shows the fix" }
  # Certificates with 31, 29 and 6 days left, and an expired one whose scrapes fail.
  - interval: 1m
    input_series:
      - { series: 'clusterras_tls_certificate_expiry_timestamp_seconds{instance="a"}', values: "2678400x10" }
      - { series: 'clusterras_tls_certificate_expiry_timestamp_seconds{instance="b"}', values: "2505600x10" }
      - { series: 'clusterras_tls_certificate_expiry_timestamp_seconds{instance="c"}', values: "518400x10" }
      - { series: 'clusterras_tls_certificate_expiry_timestamp_seconds{instance="d"}', values: "60 stale" }
    alert_rule_test:
      - eval_time: 6m
        alertname: ClusterRasCertificateExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "A TLS certificate of b expires within 30 days; renew it" }
      - eval_time: 6m
        alertname: ClusterRasCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: critical, instance: c }
            exp_annotations: { summary: "A TLS certificate of c has expired or expires within 7 days; renew it" }
          - exp_labels: { severity: critical, instance: d }
            exp_annotations: { summary: "A TLS certificate of d has expired or expires within 7 days; renew it" }
  - interval: 30s
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="lab"}', values: "1x6" }
      - { series: 'clusterras_cluster_info{instance="b",cluster_name="lab"}', values: "1x6" }
      - { series: 'clusterras_master_known{instance="a"}', values: "0x6" }
      - { series: 'clusterras_health_problem{instance="a",code="no_master",node="n1",severity="critical"}', values: "1x6" }
      - { series: 'clusterras_health_problem{instance="a",code="cluster_key",node="n3",severity="warning"}', values: "1x6" }
      - { series: 'clusterras_health_problem{instance="b",code="cluster_key",node="n3",severity="warning"}', values: "1x6" }
      - { series: 'clusterras_health_problem{instance="b",code="open_incident",node="n2",severity="warning"}', values: "1x6" }
      - { series: 'clusterras_health_problem{instance="b",code="notification_failed",severity="warning"}', values: "1x6" }
    alert_rule_test:
      - { eval_time: 30s, alertname: ClusterRasHealthProblem, exp_alerts: [] }
      - eval_time: 2m
        alertname: ClusterRasHealthProblem
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab, code: cluster_key, node: n3 }
            exp_annotations: { summary: "n3 has the problem cluster_key; rasctl health shows the fix" }
          - exp_labels: { severity: warning, cluster_name: lab, code: notification_failed }
            exp_annotations: { summary: "The cluster has the problem notification_failed; rasctl health shows the fix" }
  # n3 is in maintenance for 10 minutes and does not return. That hides neither n2 nor the n3 of another cluster.
  - interval: 1m
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="lab"}', values: "1x20" }
      - { series: 'clusterras_cluster_info{instance="c",cluster_name="lab"}', values: "1x20" }
      - { series: 'clusterras_cluster_info{instance="z",cluster_name="west"}', values: "1x20" }
      - { series: 'clusterras_node_maintenance{instance="a",node="n2"}', values: "0x20" }
      - { series: 'clusterras_node_maintenance{instance="a",node="n3"}', values: "1x9 0x10" }
      - { series: 'clusterras_node_maintenance{instance="a",node="n4"}', values: "1x20" }
      - { series: 'clusterras_in_maintenance{instance="c"}', values: "1x20" }
      - { series: 'clusterras_node_state{instance="a",node="n2",state="silent"}', values: "1x20" }
      - { series: 'clusterras_node_state{instance="a",node="n3",state="told"}', values: "1x20" }
      - { series: 'clusterras_node_state{instance="z",node="n3",state="told"}', values: "1x20" }
      - { series: 'clusterras_health_problem{instance="a",code="agent_down",node="n4",severity="warning"}', values: "1x20" }
      - { series: 'clusterras_panic_reporting_state{instance="a",node="n4",state="module_missing"}', values: "1x20" }
      - { series: 'clusterras_link_loss_ratio{instance="a",peer="n4",die="0"}', values: "1x20" }
      - { series: 'clusterras_link_loss_ratio{instance="c",peer="n1",die="0"}', values: "1x20" }
      - { series: 'clusterras_storage_stalled{instance="c"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 8m, alertname: ClusterRasHealthProblem, exp_alerts: [] }
      - { eval_time: 8m, alertname: ClusterRasPanicReportingNotArmed, exp_alerts: [] }
      - { eval_time: 8m, alertname: ClusterRasLinkLossy, exp_alerts: [] }
      - { eval_time: 8m, alertname: ClusterRasDiskStalled, exp_alerts: [] }
      - eval_time: 8m
        alertname: ClusterRasNodeDied
        exp_alerts:
          - &n2
            exp_labels: { severity: critical, cluster_name: lab, node: n2, state: silent }
            exp_annotations: { summary: "n2 is unresponsive" }
          - &west
            exp_labels: { severity: critical, cluster_name: west, node: n3, state: told }
            exp_annotations: { summary: "n3 reported a panic, reboot or power-off" }
      - eval_time: 11m
        alertname: ClusterRasNodeDied
        exp_alerts:
          - *n2
          - *west
          - exp_labels: { severity: critical, cluster_name: lab, node: n3, state: told }
            exp_annotations: { summary: "n3 reported a panic, reboot or power-off" }
  # One alert for each state of agents, however many servers see it, and none for agents in maintenance.
  - interval: 1m
    input_series:
      - { series: 'clusterras_cluster_info{instance="a",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_cluster_info{instance="b",cluster_name="lab"}', values: "1x10" }
      - { series: 'clusterras_agents{instance="a",state="up",maintenance="false"}', values: "9000x10" }
      - { series: 'clusterras_agents{instance="a",state="panicked",maintenance="false"}', values: "500x10" }
      - { series: 'clusterras_agents{instance="b",state="panicked",maintenance="false"}', values: "499x10" }
      - { series: 'clusterras_agents{instance="a",state="silent",maintenance="false"}', values: "0x10" }
      - { series: 'clusterras_agents{instance="a",state="silent",maintenance="true"}', values: "40x10" }
      - { series: 'clusterras_agents{instance="a",state="agent_down",maintenance="false"}', values: "2x10" }
      - { series: 'clusterras_agents_panic_reporting{instance="a",state="armed",maintenance="false"}', values: "8997x10" }
      - { series: 'clusterras_agents_panic_reporting{instance="a",state="no_netpoll",maintenance="false"}', values: "3x10" }
      - { series: 'clusterras_health_problem{instance="a",code="agents_failed",severity="warning"}', values: "1x10" }
    alert_rule_test:
      - { eval_time: 8m, alertname: ClusterRasHealthProblem, exp_alerts: [] }
      - eval_time: 8m
        alertname: ClusterRasAgentsDied
        exp_alerts:
          - exp_labels: { severity: critical, cluster_name: lab, state: panicked }
            exp_annotations: { summary: "Agents in the state panicked: 500; run rasctl nodes --state panicked" }
      - eval_time: 8m
        alertname: ClusterRasAgentsNotUp
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab, state: agent_down }
            exp_annotations: { summary: "Agents in the state agent_down: 2; run rasctl nodes --state agent_down" }
      - eval_time: 8m
        alertname: ClusterRasAgentsNotArmed
        exp_alerts:
          - exp_labels: { severity: warning, cluster_name: lab, state: no_netpoll }
            exp_annotations: { summary: "Agents that would not report a panic (no_netpoll): 3; rasctl status shows the fix" }
