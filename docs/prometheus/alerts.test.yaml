# Each alert fires for the job "base-kv" and stays silent for "base-kv-healthy".
# Run with: promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: up{job="base-kv", instance="n1"}
        values: 0x30
      - series: up{job="base-kv-healthy", instance="n1"}
        values: 1x28 0 0
    alert_rule_test:
      - alertname: BaseKvNodeDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: n1 cannot be scraped }

  - interval: 1m
    input_series:
      - series: up{job="base-kv", instance="n1"}
        values: 1x14 0x15 stale
      - series: up{job="base-kv", instance="n2"}
        values: 0x30 stale
      - series: up{job="base-kv-healthy", instance="n1"}
        values: 1x30 stale
      - series: up{job="base-kv-healthy", instance="n2", zone="west"}
        values: 0x30 stale
    alert_rule_test:
      - alertname: BaseKvAllNodesDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv }
            exp_annotations: { summary: No node of base-kv can be scraped }
      - alertname: BaseKvAllNodesDown
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: No node of base-kv can be scraped }

  - interval: 1m
    input_series:
      - series: base_kv_ranges_unavailable{job="base-kv", instance="n1", store="kv.store"}
        values: 1x30
      - series: base_kv_ranges_unavailable{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0x29 1
    alert_rule_test:
      - alertname: BaseKvRangesUnavailable
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv, store: kv.store }
            exp_annotations: { summary: Some keys of kv.store are unavailable }

  - interval: 1m
    input_series:
      - series: base_kv_ranges_under_replicated{job="base-kv", instance="n1", store="kv.store"}
        values: 1x30
      - series: base_kv_ranges_under_replicated{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0x25 1x4
    alert_rule_test:
      - alertname: BaseKvUnderReplicated
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, store: kv.store }
            exp_annotations: { summary: Ranges of kv.store are under-replicated }

  - interval: 1m
    input_series:
      - series: base_kv_health_problem{job="base-kv", instance="n1", code="NotBootstrapped"}
        values: 1x30
      - series: base_kv_health_problem{job="base-kv-healthy", instance="n1", code="NotBootstrapped"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvNotBootstrapped
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv, instance: n1, code: NotBootstrapped }
            exp_annotations: { summary: n1 has not joined a cluster }

  - interval: 1m
    input_series:
      - series: base_kv_health_problem{job="base-kv", instance="n1", code="IdentityConflict"}
        values: 1x30
      - series: base_kv_health_problem{job="base-kv-healthy", instance="n1", code="IdentityConflict"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvIdentityConflict
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, code: IdentityConflict }
            exp_annotations: { summary: n1 reports a node or cluster identity conflict }

  - interval: 1m
    input_series:
      - series: base_kv_ranges_differing{job="base-kv", instance="n1", store="kv.store"}
        values: 1x30
      - series: base_kv_ranges_differing{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvReplicasDiffer
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv, store: kv.store }
            exp_annotations: { summary: Replicas of kv.store have diverged }

  - interval: 1m
    input_series:
      - series: base_kv_ranges_corrupt{job="base-kv", instance="n1", store="kv.store"}
        values: 1x30
      - series: base_kv_ranges_corrupt{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvReplicaCorrupt
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store }
            exp_annotations: { summary: n1 has a corrupt replica of kv.store }

  - interval: 1m
    input_series:
      - series: base_kv_request_errors_total{job="base-kv", instance="n1", store="kv.store", code="TryLater"}
        values: 0+60x30
      - series: base_kv_request_errors_total{job="base-kv-healthy", instance="n1", store="kv.store", code="TryLater"}
        values: 0+6x30
      - series: base_kv_request_errors_total{job="base-kv", instance="n1", store="kv.store", code="BadRequest"}
        values: 0x30
      - series: base_kv_request_errors_total{job="base-kv-healthy", instance="n1", store="kv.store", code="BadRequest"}
        values: 0+300x30
      - series: base_kv_request_duration_seconds_count{job="base-kv", instance="n1", store="kv.store", op="write"}
        values: 0+600x30
      - series: base_kv_request_duration_seconds_count{job="base-kv-healthy", instance="n1", store="kv.store", op="write"}
        values: 0+600x30
    alert_rule_test:
      - alertname: BaseKvHighErrorRate
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store }
            exp_annotations: { summary: Over 5% of requests to kv.store fail on n1 }

  - interval: 1m
    input_series:
      - series: base_kv_request_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", op="write", le="0.25"}
        values: 0+300x30
      - series: base_kv_request_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", op="write", le="0.25"}
        values: 0+600x30
      - series: base_kv_request_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", op="write", le="2.5"}
        values: 0+600x30
      - series: base_kv_request_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", op="write", le="2.5"}
        values: 0+600x30
      - series: base_kv_request_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", op="write", le="+Inf"}
        values: 0+600x30
      - series: base_kv_request_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", op="write", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: BaseKvSlowRequests
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store, op: write }
            exp_annotations: { summary: The p99 request latency of kv.store on n1 is over 500 ms }

  - interval: 1m
    input_series:
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", le="0.1"}
        values: 0+300x30
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", le="0.1"}
        values: 0+600x30
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", le="2.5"}
        values: 0+600x30
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", le="2.5"}
        values: 0+600x30
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv", instance="n1", store="kv.store", le="+Inf"}
        values: 0+600x30
      - series: base_kv_log_fsync_duration_seconds_bucket{job="base-kv-healthy", instance="n1", store="kv.store", le="+Inf"}
        values: 0+600x30
    alert_rule_test:
      - alertname: BaseKvSlowFsync
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store }
            exp_annotations: { summary: The p99 fsync latency of kv.store on n1 is over 250 ms }

  - interval: 1m
    input_series:
      - series: base_kv_log_sync_pending_seconds{job="base-kv", instance="n1", store="kv.store"}
        values: 0+60x30
      - series: base_kv_log_sync_pending_seconds{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0.01x30
    alert_rule_test:
      - alertname: BaseKvDiskStalled
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv, instance: n1 }
            exp_annotations: { summary: An fsync or a read on n1 has been blocked for over 10 s }

  - interval: 1m
    input_series:
      - series: base_kv_member_degraded{job="base-kv", instance="n1", member="n3"}
        values: 1x30
      - series: base_kv_member_degraded{job="base-kv", instance="n2", member="n3"}
        values: 1x30
      - series: base_kv_member_degraded{job="base-kv", instance="n1", member="n2"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvNodeDegraded
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, member: n3 }
            exp_annotations: { summary: 'Node n3 answers, but cannot commit promptly' }

  - interval: 1m
    input_series:
      - series: base_kv_disk_free_bytes{job="base-kv", instance="n1", store="kv.store"}
        values: 10x30
      - series: base_kv_disk_free_bytes{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 20x30
      - series: base_kv_disk_size_bytes{job="base-kv", instance="n1", store="kv.store"}
        values: 100x30
      - series: base_kv_disk_size_bytes{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 100x30
    alert_rule_test:
      - alertname: BaseKvDiskFilling
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: n1 has less than 15% free disk space }

  - interval: 1m
    input_series:
      - series: base_kv_disk_low{job="base-kv", instance="n1", store="kv.store"}
        values: 1x30
      - series: base_kv_disk_low{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvDiskFull
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: base-kv, instance: n1 }
            exp_annotations: { summary: n1 rejects writes because its disk is nearly full }

  - interval: 1m
    input_series:
      - series: base_kv_leader_changes_total{job="base-kv", instance="n1", store="kv.store"}
        values: 0+10x30
      - series: base_kv_leader_changes_total{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 0+1x30
      - series: base_kv_ranges_led{job="base-kv", instance="n1", store="kv.store"}
        values: 10x30
      - series: base_kv_ranges_led{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 10x30
    alert_rule_test:
      - alertname: BaseKvFrequentLeaderChanges
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, store: kv.store }
            exp_annotations: { summary: Ranges of kv.store average over 5 leader changes in 10 minutes }

  - interval: 1m
    input_series:
      - series: base_kv_follower_lag_entries{job="base-kv", instance="n1", store="kv.store"}
        values: 9000x30
      - series: base_kv_follower_lag_entries{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 10x30
    alert_rule_test:
      - alertname: BaseKvFollowerLagging
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store }
            exp_annotations: { summary: A follower of n1 in kv.store lags by over 5000 entries }

  - interval: 1m
    input_series:
      - series: base_kv_snapshots_failed_total{job="base-kv", instance="n1", store="kv.store"}
        values: 0+1x30
      - series: base_kv_snapshots_failed_total{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 9x30
    alert_rule_test:
      - alertname: BaseKvSnapshotsFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, store: kv.store }
            exp_annotations: { summary: Snapshots of kv.store to n1 keep failing }

  - interval: 1m
    input_series:
      - series: base_kv_loop_busy_seconds_total{job="base-kv", instance="n1"}
        values: 0+59x30
      - series: base_kv_loop_busy_seconds_total{job="base-kv-healthy", instance="n1"}
        values: 0+30x30
    alert_rule_test:
      - alertname: BaseKvOverloaded
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: The event loop of n1 is over 90% busy }

  - interval: 1m
    input_series:
      - series: base_kv_clock_offset_seconds{job="base-kv", instance="n1"}
        values: -60x30
      - series: base_kv_clock_offset_seconds{job="base-kv-healthy", instance="n1"}
        values: 1x28 60 60
    alert_rule_test:
      - alertname: BaseKvClockSkew
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: The clock of n1 differs from the other nodes by 5 s or more }

  - interval: 1m
    input_series:
      - series: base_kv_certificate_expiry_timestamp_seconds{job="base-kv", instance="n1", certificate="node"}
        values: 1000000x30
      - series: base_kv_certificate_expiry_timestamp_seconds{job="base-kv-healthy", instance="n1", certificate="node"}
        values: 2000000x30
    alert_rule_test:
      - alertname: BaseKvCertificateExpiring
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1, certificate: node }
            exp_annotations: { summary: A certificate of n1 expires within 14 days }

  - interval: 5m
    input_series:
      - series: base_kv_last_backup_timestamp_seconds{job="base-kv", instance="n1", store="kv.store"}
        values: 60x330
      - series: base_kv_last_backup_timestamp_seconds{job="base-kv", instance="n1", store="inbox.store"}
        values: 0x330
      - series: base_kv_last_backup_timestamp_seconds{job="base-kv-new", instance="n1", store="kv.store"}
        values: 0x330
      - series: base_kv_last_backup_timestamp_seconds{job="base-kv-healthy", instance="n1", store="kv.store"}
        values: 60x280 86400x50
    alert_rule_test:
      - alertname: BaseKvBackupOverdue
        eval_time: 27h
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, store: kv.store }
            exp_annotations: { summary: The last complete backup of kv.store is over 26 hours old }
      - alertname: BaseKvNeverBackedUp
        eval_time: 27h
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv-new }
            exp_annotations: { summary: The cluster has run for 26 hours without a backup }

  - interval: 1m
    input_series:
      - series: base_kv_mqtt_broker_down{job="base-kv", instance="n1", tenant="mqtt", broker="b1"}
        values: 1x30
      # A node that is cut off from everything hears no broker.
      - series: base_kv_mqtt_broker_down{job="base-kv-healthy", instance="n1", tenant="mqtt", broker="b1"}
        values: 1x30
      - series: base_kv_mqtt_broker_down{job="base-kv-healthy", instance="n2", tenant="mqtt", broker="b1"}
        values: 0x30
    alert_rule_test:
      - alertname: BaseKvMqttBrokerDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, tenant: mqtt, broker: b1 }
            exp_annotations: { summary: MQTT broker b1 of tenant mqtt is down }

  - interval: 1m
    input_series:
      - series: base_kv_inbox_backlog_bytes{job="base-kv", instance="n1"}
        values: 0x5 1000000+1000000x24
      # This node restarts.
      - series: base_kv_inbox_backlog_bytes{job="base-kv", instance="n2"}
        values: 0x5 1000000+1000000x14 0 17000000+1000000x8
      - series: base_kv_inbox_backlog_bytes{job="base-kv-healthy", instance="n1"}
        values: 0x30
      # A burst that drains slowly.
      - series: base_kv_inbox_backlog_bytes{job="base-kv-burst", instance="n1"}
        values: 0x4 50000000-1000000x25
      # A client leaves, and its backlog grows for 10 minutes.
      - series: base_kv_inbox_backlog_bytes{job="base-kv-absent", instance="n1"}
        values: 0x4 1000000+1000000x10 11000000x14
    alert_rule_test:
      - alertname: BaseKvMqttBacklogGrowing
        eval_time: 19m
      - alertname: BaseKvMqttBacklogGrowing
        eval_time: 25m
      - alertname: BaseKvMqttBacklogGrowing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv }
            exp_annotations: { summary: The backlog of MQTT subscribers has grown for 20 minutes }

  - interval: 1m
    input_series:
      - series: base_kv_inbox_dropped_active_total{job="base-kv", instance="n1", which="newest"}
        values: 0x25 1x4
      - series: base_kv_inbox_dropped_active_total{job="base-kv", instance="n2", which="newest"}
        values: 0x30
      - series: base_kv_inbox_dropped_active_total{job="base-kv", instance="n1", which="oldest"}
        values: 0x30
      # The loss was long ago, and the node restarts.
      - series: base_kv_inbox_dropped_active_total{job="base-kv-healthy", instance="n1", which="newest"}
        values: 0x5 7x19 0x4
      # A device never returns, and loses every new message.
      - series: base_kv_inbox_dropped_total{job="base-kv-dead-device", instance="n1", which="newest"}
        values: 0+5x30
      - series: base_kv_inbox_dropped_active_total{job="base-kv-dead-device", instance="n1", which="newest"}
        values: 0x30
      # Only a connected client loses messages.
      - series: base_kv_inbox_dropped_total{job="base-kv-active", instance="n1", which="newest"}
        values: 0+5x30
      - series: base_kv_inbox_dropped_active_total{job="base-kv-active", instance="n1", which="newest"}
        values: 0+5x30
      # Beside a device that never returns, a connected client loses a message.
      - series: base_kv_inbox_dropped_total{job="base-kv-both", instance="n1", which="newest"}
        values: 0+5x25 131+5x4
      - series: base_kv_inbox_dropped_active_total{job="base-kv-both", instance="n1", which="newest"}
        values: 0x25 1x4
    alert_rule_test:
      - alertname: BaseKvMqttMessagesLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv-active, which: newest }
            exp_annotations: { summary: Full MQTT queues have dropped their newest messages }
          - exp_labels: { severity: warning, job: base-kv-both, which: newest }
            exp_annotations: { summary: Full MQTT queues have dropped their newest messages }
          - exp_labels: { severity: warning, job: base-kv, which: newest }
            exp_annotations: { summary: Full MQTT queues have dropped their newest messages }
      - alertname: BaseKvMqttAbsentQueueFull
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv-both, which: newest }
            exp_annotations: { summary: The full queues of long absent MQTT clients have dropped their newest messages }
          - exp_labels: { severity: warning, job: base-kv-dead-device, which: newest }
            exp_annotations: { summary: The full queues of long absent MQTT clients have dropped their newest messages }

  - interval: 1m
    input_series:
      # Backlogs grow into a room of 1,000 MB, and an operator then deletes the sessions.
      - series: base_kv_inbox_backlog_bytes{job="base-kv", instance="n1"}
        values: 0+40000000x10 0x5
      - series: base_kv_inbox_backlog_room_bytes{job="base-kv", instance="n1"}
        values: 1000000000-40000000x10 1000000000x5
      # A cluster without backlogs has a full disk, which other alerts report.
      - series: base_kv_inbox_backlog_bytes{job="base-kv-healthy", instance="n1"}
        values: 0x15
      - series: base_kv_inbox_backlog_room_bytes{job="base-kv-healthy", instance="n1"}
        values: 0x15
    alert_rule_test:
      - alertname: BaseKvMqttBacklogRoomLow
        eval_time: 6m
      - alertname: BaseKvMqttBacklogRoomLow
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: The room for MQTT backlogs on n1 is running short }
      - alertname: BaseKvMqttBacklogRoomLow
        eval_time: 13m

  - interval: 1m
    input_series:
      - series: base_kv_expiry_lag_seconds{job="base-kv", instance="n1"}
        values: 0+20x10
      # A burst of expired keys takes two minutes to delete.
      - series: base_kv_expiry_lag_seconds{job="base-kv", instance="n2"}
        values: 0 0 0 0 0 0 0 0 60 120 0
    alert_rule_test:
      - alertname: BaseKvExpiryLagging
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: warning, job: base-kv, instance: n1 }
            exp_annotations: { summary: n1 deletes expired keys over 8 s late }
