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
