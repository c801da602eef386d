# Prometheus alert rules for kstate check --format prometheus, run once a minute.
# The rules on kstate_findings_by_kind respect --ignore. They need Prometheus 2.26 or later.
groups:
  - name: kstate
    rules:
      # A failed check has no findings. It keeps the last ones, so that no alert resolves or starts its wait again.
      - record: kstate:findings_by_kind:bridged
        expr: kstate_findings_by_kind or (last_over_time(kstate_findings_by_kind[3m]) and ignoring (kind, severity) kstate_up == 0)
      - alert: KstateCheckFailing
        expr: kstate_up == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "kstate cannot check the cluster"
          description: See journalctl -u kstate-metrics.
      - alert: KstateCheckIncomplete
        expr: (kstate_check_complete or (last_over_time(kstate_check_complete[3m]) and kstate_up == 0)) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "kstate cannot read the whole cluster"
          description: Run kstate check to see what is missing.
      - alert: KstateMinISRUnknown
        expr: (kstate_assumptions or (last_over_time(kstate_assumptions[3m]) and kstate_up == 0)) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "kstate does not know min.insync.replicas"
          description: KafkaUnderMinISR cannot fire. Set KSTATE_PROPERTIES, or let kstate query the brokers.
      - alert: KstateMetricsMissing
        expr: absent(kstate_up)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "There are no kstate metrics"
          description: Check kstate-metrics.timer and node_exporter.
      - alert: KstateMetricsStale
        expr: time() - node_textfile_mtime_seconds{file=~"(.*/)?kstate[^/]*[.]prom"} > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The kstate metrics are out of date"
          description: Check kstate-metrics.timer.
      - alert: KafkaNoActiveController
        expr: (kstate_controller_active or (last_over_time(kstate_controller_active[3m]) and kstate_up == 0)) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The cluster has no working controller"
          description: Run kstate why controller.
      - alert: KafkaOfflinePartitions
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="offline-partition"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Partitions without a leader: {{ $value }}"
          description: Run kstate audit.
      - alert: KafkaUnderMinISR
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="under-min-isr"}) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Partitions below min.insync.replicas: {{ $value }}"
          description: Producers with acks=all are refused. Run kstate audit.
      - alert: KafkaBrokerDown
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="broker-down"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Brokers down: {{ $value }}"
          description: Run kstate audit.
      - alert: KafkaUnderReplicatedPartitions
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="under-replicated"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Under-replicated partitions: {{ $value }}"
          description: Run kstate audit.
      - alert: KafkaTopicDeletionStuck
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="deletion-blocked"}) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "A topic deletion is stuck"
          description: Run kstate audit.
      - alert: KafkaReassignmentStuck
        expr: sum without (severity) (kstate:findings_by_kind:bridged{kind="reassignment-target-missing"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A reassignment waits for a broker that is down"
          description: Run kstate reassign --list.
      - alert: KafkaOtherError
        expr: kstate:findings_by_kind:bridged{severity="error",kind!~"offline-partition|under-min-isr|under-replicated|broker-down|replica-on-missing-broker|deletion-blocked|reassignment-target-missing|no-controller"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "kstate has found {{ $labels.kind }}"
          description: Run kstate audit.
      - alert: KafkaOtherWarning
        expr: kstate:findings_by_kind:bridged{severity="warning",kind!~"offline-partition|under-min-isr|under-replicated|broker-down|replica-on-missing-broker|deletion-blocked|reassignment-target-missing|no-controller"} > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "kstate has found {{ $labels.kind }}"
          description: Run kstate audit.
