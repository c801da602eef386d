# For promtool test rules.
rule_files: [kstate-alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: kstate_findings_by_kind{kind="offline-partition",severity="error"}
        values: 2+0x20
      - series: node_textfile_mtime_seconds{file="/var/lib/prometheus/node-exporter/kstate.prom"}
        values: 0+0x20
    alert_rule_test:
      - { eval_time: 1m, alertname: KafkaOfflinePartitions, exp_alerts: [] }
      - { eval_time: 10m, alertname: KafkaOtherError, exp_alerts: [] }
      - eval_time: 3m
        alertname: KafkaOfflinePartitions
        exp_alerts:
          - exp_labels: { kind: offline-partition, severity: critical }
            exp_annotations: { summary: "Partitions without a leader: 2", description: Run kstate audit. }
      - eval_time: 15m
        alertname: KstateMetricsStale
        exp_alerts:
          - exp_labels: { file: /var/lib/prometheus/node-exporter/kstate.prom, severity: warning }
            exp_annotations: { summary: The kstate metrics are out of date, description: Check kstate-metrics.timer. }
  # The check of cluster a fails in minute 12, when the broker of cluster b is back.
  - interval: 1m
    input_series:
      - { series: 'kstate_up{cluster="a"}', values: 1+0x11 0 1+0x5 }
      - { series: 'kstate_up{cluster="b"}', values: 1+0x18 }
      - { series: 'kstate_assumptions{cluster="a"}', values: 1+0x11 stale 1+0x5 }
      - series: kstate_findings_by_kind{cluster="a",kind="broker-down",severity="warning"}
        values: 1+0x11 stale 1+0x5
      - series: kstate_findings_by_kind{cluster="b",kind="broker-down",severity="warning"}
        values: 1+0x11 stale
    alert_rule_test:
      - eval_time: 12m
        alertname: KafkaBrokerDown
        exp_alerts: &down
          - exp_labels: { cluster: a, kind: broker-down, severity: warning }
            exp_annotations: { summary: "Brokers down: 1", description: Run kstate audit. }
      - { eval_time: 13m, alertname: KafkaBrokerDown, exp_alerts: *down }
      - eval_time: 13m
        alertname: KstateMinISRUnknown
        exp_alerts:
          - exp_labels: { cluster: a, severity: warning }
            exp_annotations:
              summary: kstate does not know min.insync.replicas
              description: KafkaUnderMinISR cannot fire. Set KSTATE_PROPERTIES, or let kstate query the brokers.
