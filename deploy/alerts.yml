# Prometheus alert rules. They expect a scrape job named `bitvelocity`; see docs/operating/monitoring.md.
# Severity `critical` needs immediate action, and `warning` needs action within days.
# The external label `bitvelocity_docs` is the start of each runbook's URL.
groups:
  - name: bitvelocity
    rules:
      - alert: BitVelocityNotWatched
        expr: absent(up{job="bitvelocity"})
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitynotwatched"
          summary: Prometheus scrapes no BitVelocity node
          description: No node alert can fire. Name the scrape job "bitvelocity". See docs/operating/monitoring.md.

      - alert: BitVelocityNodeDown
        expr: up{job="bitvelocity"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitynodedown"
          summary: "{{ $labels.instance }} cannot be scraped"
          description: >-
            The node is down, hung, unreachable or waiting for its cluster.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityNodeNotReady
        expr: bv_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitynodenotready"
          summary: "{{ $labels.instance }} is running but not ready"
          description: Request /readyz for the reason. See docs/operating/monitoring.md.

      - alert: BitVelocityNodeRestarts
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) bv_build_info
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitynoderestarts"
          summary: "{{ $labels.instance }} restarted {{ $value }} times in the last hour"
          description: Check the log before each restart. See docs/operating/troubleshooting.md.

      - alert: BitVelocityShardWithoutLeader
        expr: bv_shards_without_leader > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityshardwithoutleader"
          summary: "{{ $labels.instance }} sees no leader for {{ $value }} shards"
          description: >-
            Requests to these shards fail. The quorum is lost, or this node is partitioned.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityFrequentLeaderChanges
        expr: increase(bv_leader_changes_total[5m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityfrequentleaderchanges"
          summary: "{{ $labels.instance }} keeps seeing new leaders"
          description: Each change delays requests. Look for pauses and packet loss. See docs/operating/cluster.md.

      - alert: BitVelocityMemberNotReached
        expr: min by (job, member) (bv_member_reached) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymembernotreached"
          summary: Cluster member {{ $labels.member }} is unreachable
          description: >-
            Run `bv admin nodes` on each node. Check the process, network and certificates.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityReplicaDiverged
        expr: bv_shards_diverged > 0
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityreplicadiverged"
          summary: "{{ $labels.instance }} is quarantined because its log differs from the majority's"
          description: Keep its data directory, and run `bv admin check`. See docs/operating/integrity.md.

      - alert: BitVelocityReplicasDisagree
        expr: bv_shards_disputed > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityreplicasdisagree"
          summary: "{{ $labels.instance }} and another replica have different logs"
          description: Start the missing voters, and run `bv admin check`. See docs/operating/integrity.md.

      - alert: BitVelocityFollowerBehind
        expr: sum by (job, member) (bv_follower_lag_batches) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityfollowerbehind"
          summary: "{{ $labels.member }} lags by {{ $value | humanize }} log batches"
          description: >-
            Fault tolerance is reduced until it catches up. Check its process, disk and network.
            See docs/operating/cluster.md.

      - alert: BitVelocityDiskFullSoon
        expr: predict_linear(bv_disk_free_bytes[6h], 24 * 3600) < 0 and bv_disk_free_bytes / bv_disk_size_bytes < 0.5
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitydiskfullsoon"
          summary: The disk of {{ $labels.instance }} will be full within a day
          description: >-
            Predicted from the last six hours. A node with a full disk rejects all writes.
            See docs/operating/running.md.

      - alert: BitVelocityDiskNearlyFull
        expr: bv_disk_free_bytes / bv_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitydisknearlyfull"
          summary: Only {{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free
          description: A node with a full disk rejects all writes. See docs/operating/running.md.

      - alert: BitVelocityClockSkewed
        expr: bv_clock_skewed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityclockskewed"
          summary: The clock of {{ $labels.instance }} is wrong or has jumped
          description: Run `bv admin clock`. See docs/operating/clocks.md.

      - alert: BitVelocityClockOffset
        expr: abs(bv_clock_offset_seconds) > 1 and bv_clock_skewed == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityclockoffset"
          summary: The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}
          description: Check the time synchronization. See docs/operating/clocks.md.

      - alert: BitVelocityCertificateEndsSoon
        expr: bv_certificate_end_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitycertificateendssoon"
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: Renew it; no restart is needed. See docs/operating/certificates.md.

      - alert: BitVelocityCertificateEnds
        expr: bv_certificate_end_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitycertificateends"
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: >-
            New connections will fail after it expires. Renew it; no restart is needed.
            See docs/operating/certificates.md.

      - alert: BitVelocitySagaParked
        expr: increase(bv_sagas_total{outcome="parked"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitysagaparked"
          summary: A saga is parked and needs an operator
          description: >-
            Run `bv deadletters list`, fix the cause, then repair the saga.
            See docs/operating/repairing-runs.md.

      - alert: BitVelocitySignalUnread
        expr: increase(bv_saga_unread_signals_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitysignalunread"
          summary: A saga ended without reading a signal that it had accepted
          description: >-
            The log of {{ $labels.instance }} names the run. `bv get saga/SAGA` shows the signals.
            See docs/concepts/workflows.md.

      # A node counts missed times as it starts, before its first scrape, so increase() alone would overlook them.
      - alert: BitVelocityScheduleNotRun
        expr: >-
          increase(bv_schedule_times_total{outcome!="started"}[1h]) > 0
          or (bv_schedule_times_total{outcome!="started"} > 0 and on (job, instance) time() - process_start_time_seconds < 3600)
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityschedulenotrun"
          summary: A scheduled time started no saga ({{ $labels.outcome }})
          description: >-
            Run `bv schedules list`, then `bv schedules show SCHEDULE` for the reason.
            See docs/concepts/schedules.md.

      - alert: BitVelocityPaymentKeyFailed
        expr: bv_warning{code=~"provider_key_refused|secret_unavailable"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitypaymentkeyfailed"
          summary: A payment provider key of {{ $labels.instance }} is missing or was rejected ({{ $labels.code }})
          description: >-
            Card payments fail or are delayed. The node's log names the key.
            See docs/apps/payment-providers.md.

      - alert: BitVelocityPaymentProviderFailing
        expr: bv_warning{code="provider_failing"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitypaymentproviderfailing"
          summary: Requests from {{ $labels.instance }} to the payment provider keep failing
          description: >-
            Payments or refunds are delayed. The node's log has the cause.
            See docs/apps/soap-gateway.md.

      - alert: BitVelocityServiceFailing
        expr: bv_service_breaker_state > 0 and increase(bv_service_failures_total[10m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityservicefailing"
          summary: The service {{ $labels.service }} fails for {{ $labels.instance }}
          description: >-
            Its circuit breaker is open, so sagas wait or are compensated. Check the service and the network.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityConnectorFailing
        expr: >-
          max by (job, connector) (bv_connector_failing) == 1
          unless max by (job, connector) (bv_connector_stopped_partitions) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectorfailing"
          summary: The connector {{ $labels.connector }} is failing
          description: >-
            Run `bv connectors show {{ $labels.connector }}` for the reason. Nothing is lost while it waits.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityConnectorPositionLost
        expr: max by (job, connector) (bv_connector_stopped_partitions) > 0
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectorpositionlost"
          summary: The connector {{ $labels.connector }} has lost its position in {{ $value }} partitions
          description: >-
            They are stopped. Run `bv connectors show {{ $labels.connector }}` for the reason.
            Then choose where they resume. See docs/api/kafka.md.

      - alert: BitVelocityConnectorStalled
        expr: >-
          sum by (job, connector) (bv_connector_lag_records) > 0
          unless sum by (job, connector) (increase(bv_connector_delivered_total[5m]) + increase(bv_connector_failed_total[5m])) > 0
          unless max by (job, connector) (bv_connector_failing) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectorstalled"
          summary: The connector {{ $labels.connector }} applies none of its {{ $value }} waiting records
          description: >-
            It is probably paused. The broker's retention does not wait for it. See docs/operating/troubleshooting.md.

      - alert: BitVelocityConnectorLagging
        expr: max by (job, connector) (bv_connector_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectorlagging"
          summary: The connector {{ $labels.connector }} is {{ $value | humanizeDuration }} behind
          description: >-
            It is paused, failing, slow or no longer in the config. Retention and erasure wait for it.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityConnectorDeadLetters
        expr: max by (job, connector) (bv_connector_dead_letters) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectordeadletters"
          summary: The connector {{ $labels.connector }} has {{ $value }} dead letters
          description: >-
            Run `bv connectors deadletters list {{ $labels.connector }}`, then retry or discard them. Delivery stops at 1,000.
            See docs/operating/troubleshooting.md.

      # An incoming connector's dead letters are in the broker, so only their arrival is known.
      - alert: BitVelocityConnectorRejections
        expr: >-
          sum by (job, connector) (increase(bv_connector_failed_total[1h])) > 0
          unless max by (job, connector) (bv_connector_dead_letters) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityconnectorrejections"
          summary: Messages of the connector {{ $labels.connector }} were rejected in the last hour
          description: >-
            If it is an incoming connector, read its dead letters from the broker.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityMqttPartitionNearLimit
        expr: max by (job) (bv_mqtt_state_bytes) / (20 * 1024 * 1024) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymqttpartitionnearlimit"
          summary: An MQTT partition uses {{ $value | humanizePercentage }} of its memory for sessions
          description: Raise the number of partitions before connections are rejected. See docs/operating/mqtt.md.

      - alert: BitVelocityMqttPartitionFull
        expr: sum by (job) (increase(bv_mqtt_partition_full_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymqttpartitionfull"
          summary: A full MQTT partition rejects connections
          description: Raise the number of partitions. See docs/operating/mqtt.md.

      # Every node that serves a tenant counts the same drops, so these two rules do not sum over nodes.
      - alert: BitVelocityMqttQueueDrops
        expr: max by (job) (increase(bv_mqtt_queue_drops_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymqttqueuedrops"
          summary: MQTT queues dropped messages in the last hour
          description: Find the backlogs with `bv mqtt clients --queued`. See docs/operating/mqtt.md.

      - alert: BitVelocityMqttMessagesNotRetained
        expr: max by (job) (increase(bv_mqtt_messages_not_retained_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymqttmessagesnotretained"
          summary: MQTT messages were delivered but not retained in the last hour
          description: A publisher has exceeded its quota. The log names the topics. See docs/operating/mqtt.md.

      - alert: BitVelocityMqttSessionsDiscarded
        expr: max by (job) (increase(bv_mqtt_sessions_discarded_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitymqttsessionsdiscarded"
          summary: MQTT sessions were ended with their queues in the last hour
          description: The log names each client and the limit that it exceeded. See docs/operating/mqtt.md.

      - alert: BitVelocityHandlerUnavailable
        expr: bv_warning{code="handler_unavailable"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityhandlerunavailable"
          summary: A remote handler of {{ $labels.instance }} does not respond
          description: >-
            Its commands fail on the shards that this node leads. Restart the handler, or drain the node.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityAppsDiffer
        expr: bv_warning{code="apps_differ"} == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityappsdiffer"
          summary: A node that is connected to {{ $labels.instance }} has other applications
          description: >-
            An application that one node lacks is unavailable. Give all nodes the same [node] apps.
            See docs/operating/applications.md.

      - alert: BitVelocityReadModelFailed
        expr: bv_projection_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityreadmodelfailed"
          summary: The read model {{ $labels.projection }} on {{ $labels.instance }} has stopped
          description: >-
            Its queries fail. Run `bv admin read-models` to see the error and the event.
            See docs/operating/troubleshooting.md.

      - alert: BitVelocityOverloaded
        expr: >-
          sum by (job, instance) (rate(bv_commands_total{outcome="overloaded"}[5m]))
          / sum by (job, instance) (rate(bv_commands_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityoverloaded"
          summary: "{{ $labels.instance }} is overloaded and rejects {{ $value | humanizePercentage }} of commands"
          description: Clients receive 429. Check CPU and disk load. See docs/operating/troubleshooting.md.

      - alert: BitVelocityCommitsSlow
        expr: histogram_quantile(0.99, rate(bv_commit_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitycommitsslow"
          summary: The p99 commit latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}
          description: Slow disk writes delay every command. See docs/operating/troubleshooting.md.

      - alert: BitVelocityOpenFilesNearLimit
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) bv_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityopenfilesnearlimit"
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: New connections are rejected at the limit. Raise LimitNOFILE. See docs/operating/running.md.

      - alert: BitVelocityBackupFailing
        expr: max by (job) (bv_backup_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitybackupfailing"
          summary: Backups are failing
          description: The log of the node with bv_backup_failing has the reason. See docs/operating/backup-s3.md.

      - alert: BitVelocityBackupLagging
        expr: max by (job) (bv_warning{code="backup_lagging"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitybackuplagging"
          summary: The continuous backup is behind
          description: The writes of the last bv_backup_lag_seconds are in no backup. See docs/operating/backup-continuous.md.

      # Only the uploading node knows that a long backup is still running, so all nodes must agree.
      - alert: BitVelocityBackupOverdue
        expr: min by (job) (bv_backup_overdue) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitybackupoverdue"
          summary: A scheduled backup is more than an hour late
          description: Newer events are in no backup. See docs/operating/backup-s3.md.

      # The delay is longer than the range, so one burst raises no alert.
      - alert: BitVelocitySpansDropped
        expr: >-
          increase(bv_tracing_spans_dropped_total[10m])
          + sum without (format) (increase(bv_tracing_spans_failed_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityspansdropped"
          summary: "{{ $labels.instance }} lost {{ $value | humanize }} spans in 10 minutes"
          description: Traces are incomplete. Check the collector. See docs/operating/tracing.md.

      - alert: BitVelocityScrubFoundDamage
        expr: bv_shards_damaged > 0
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityscrubfounddamage"
          summary: "{{ $value }} shards on {{ $labels.instance }} have corrupt batches"
          description: Keep your backups, and run `bv admin check`. See docs/operating/integrity.md.

      - alert: BitVelocityLogDamaged
        expr: bv_shards_mending > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocitylogdamaged"
          summary: "{{ $value }} shards on {{ $labels.instance }} have unrepaired log corruption"
          description: Start any nodes that are down, then replace this node's disk. See docs/operating/running.md.

      - alert: BitVelocityRegionLagging
        expr: bv_region_lag_seconds > 30
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionlagging"
          summary: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind the primary region"
          description: A promotion would lose the commands of that time. See docs/operating/regions.md.

      - alert: BitVelocityRegionUnreachable
        expr: max by (job) (bv_region_remote_nodes_linked) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionunreachable"
          summary: No node of the other region is reachable
          description: Check the other region and the network between them. See docs/operating/regions.md.

      - alert: BitVelocityRegionNotPromotable
        expr: min by (job) (bv_region_follower_promotable) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionnotpromotable"
          summary: The follower region cannot be promoted
          description: Start or replace its missing nodes. See docs/operating/regions.md.

      - alert: BitVelocityRegionFenced
        expr: bv_region_role{role="fenced"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionfenced"
          summary: "{{ $labels.instance }} is fenced and rejects writes"
          description: The primary has no follower until this region rejoins. See docs/operating/regions.md.

      - alert: BitVelocityRegionDiverged
        expr: bv_region_follow_state{state="diverged"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregiondiverged"
          summary: "{{ $labels.instance }} has another history than the primary region"
          description: It has stopped following and must be reseeded. See docs/operating/regions.md.

      - alert: BitVelocityRegionLinkRejected
        expr: bv_region_links_rejected > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionlinkrejected"
          summary: "{{ $labels.instance }} has {{ $value }} rejected links to other nodes"
          description: Check certificates, versions and the region table. See docs/operating/regions.md.

      - alert: BitVelocityRegionPaymentsHeld
        expr: max by (job) (bv_region_payments_held) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: "{{ $externalLabels.bitvelocity_docs }}docs/operating/runbooks.md#bitvelocityregionpaymentsheld"
          summary: Payments have been held since a forced promotion
          description: The reconciliation with the provider has not finished. See docs/operating/regions.md.
