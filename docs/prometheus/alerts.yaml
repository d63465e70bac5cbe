# Alert rules for base-kv. docs/monitoring.md says what to do about each alert.
# Use one scrape job per cluster, with a name that starts with "base-kv".
groups:
  - name: base-kv
    rules:
      - alert: BaseKvNodeDown
        expr: up{job=~"base-kv.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot be scraped'

      # The other critical alerts need a node that reports. Service discovery may also drop the targets of stopped nodes.
      - alert: BaseKvAllNodesDown
        expr: max by (job) (up{job=~"base-kv.*"}) == 0 or absent(up{job=~"base-kv.*"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No node of {{ or $labels.job "base-kv" }} can be scraped'

      - alert: BaseKvNodeDegraded
        expr: max without (instance) (base_kv_member_degraded) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.member }} answers, but cannot commit promptly'

      - alert: BaseKvRangesUnavailable
        expr: max without (instance) (base_kv_ranges_unavailable) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Some keys of {{ $labels.store }} are unavailable'

      - alert: BaseKvUnderReplicated
        expr: max without (instance) (base_kv_ranges_under_replicated) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Ranges of {{ $labels.store }} are under-replicated'

      - alert: BaseKvNotBootstrapped
        expr: base_kv_health_problem{code="NotBootstrapped"} > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has not joined a cluster'

      - alert: BaseKvIdentityConflict
        expr: base_kv_health_problem{code="IdentityConflict"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports a node or cluster identity conflict'

      - alert: BaseKvReplicasDiffer
        expr: max without (instance) (base_kv_ranges_differing) > 0
        labels: { severity: critical }
        annotations:
          summary: 'Replicas of {{ $labels.store }} have diverged'

      - alert: BaseKvReplicaCorrupt
        expr: base_kv_ranges_corrupt > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a corrupt replica of {{ $labels.store }}'

      - alert: BaseKvHighErrorRate
        expr: |
          sum without (code) (rate(base_kv_request_errors_total{code!~"BadRequest|NotFound|Cancelled|LeaseEnded|HistoryLost"}[5m]))
            / sum without (op) (rate(base_kv_request_duration_seconds_count[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Over 5% of requests to {{ $labels.store }} fail on {{ $labels.instance }}'

      - alert: BaseKvSlowRequests
        expr: histogram_quantile(0.99, rate(base_kv_request_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 request latency of {{ $labels.store }} on {{ $labels.instance }} is over 500 ms'

      - alert: BaseKvSlowFsync
        expr: histogram_quantile(0.99, rate(base_kv_log_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 fsync latency of {{ $labels.store }} on {{ $labels.instance }} is over 250 ms'

      - alert: BaseKvDiskStalled
        expr: max without (store) (base_kv_log_sync_pending_seconds) > 10
        labels: { severity: critical }
        annotations:
          summary: 'An fsync or a read on {{ $labels.instance }} has been blocked for over 10 s'

      - alert: BaseKvDiskFilling
        expr: min without (store) (base_kv_disk_free_bytes / base_kv_disk_size_bytes) < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has less than 15% free disk space'

      - alert: BaseKvDiskFull
        expr: max without (store) (base_kv_disk_low) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects writes because its disk is nearly full'

      - alert: BaseKvFrequentLeaderChanges
        expr: |
          sum without (instance) (increase(base_kv_leader_changes_total[10m]))
            / clamp_min(sum without (instance) (base_kv_ranges_led), 1) > 5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Ranges of {{ $labels.store }} average over 5 leader changes in 10 minutes'

      - alert: BaseKvFollowerLagging
        expr: base_kv_follower_lag_entries > 5000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A follower of {{ $labels.instance }} in {{ $labels.store }} lags by over 5000 entries'

      - alert: BaseKvSnapshotsFailing
        expr: increase(base_kv_snapshots_failed_total[10m]) > 3
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Snapshots of {{ $labels.store }} to {{ $labels.instance }} keep failing'

      - alert: BaseKvOverloaded
        expr: rate(base_kv_loop_busy_seconds_total[5m]) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is over 90% busy'

      - alert: BaseKvClockSkew
        expr: abs(base_kv_clock_offset_seconds) >= 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from the other nodes by 5 s or more'

      - alert: BaseKvExpiryLagging
        expr: base_kv_expiry_lag_seconds > 8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} deletes expired keys over 8 s late'

      - alert: BaseKvMqttBrokerDown
        expr: min without (instance) (base_kv_mqtt_broker_down) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'MQTT broker {{ $labels.broker }} of tenant {{ $labels.tenant }} is down'

      # The backlog of a client that has left grows for 10 minutes, which makes the comparison true for 15.
      - alert: BaseKvMqttBacklogGrowing
        expr: |
          max without (instance) (base_kv_inbox_backlog_bytes)
            > max without (instance) (base_kv_inbox_backlog_bytes offset 5m)
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: 'The backlog of MQTT subscribers has grown for 20 minutes'

      # Backlogs have taken a quarter of their room. From here on, the queue of a briefly absent client can be refused.
      - alert: BaseKvMqttBacklogRoomLow
        expr: base_kv_inbox_backlog_room_bytes < 3 * base_kv_inbox_backlog_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The room for MQTT backlogs on {{ $labels.instance }} is running short'

      # Clients that have been away for 10 minutes do not count.
      - alert: BaseKvMqttMessagesLost
        expr: sum without (instance) (increase(base_kv_inbox_dropped_active_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Full MQTT queues have dropped their {{ $labels.which }} messages'

      # It is apart from the previous alert, so that an abandoned session cannot hide the losses of active clients.
      - alert: BaseKvMqttAbsentQueueFull
        expr: |
          sum without (instance) (
            increase(base_kv_inbox_dropped_total[10m]) - increase(base_kv_inbox_dropped_active_total[10m])
          ) > 0
        labels: { severity: warning }
        annotations:
          summary: 'The full queues of long absent MQTT clients have dropped their {{ $labels.which }} messages'

      - alert: BaseKvCertificateExpiring
        expr: base_kv_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: 'A certificate of {{ $labels.instance }} expires within 14 days'

      - alert: BaseKvBackupOverdue
        expr: time() - max by (job, store) (base_kv_last_backup_timestamp_seconds > 0) > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: 'The last complete backup of {{ $labels.store }} is over 26 hours old'

      - alert: BaseKvNeverBackedUp
        expr: max by (job) (base_kv_last_backup_timestamp_seconds) == 0
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: 'The cluster has run for 26 hours without a backup'
