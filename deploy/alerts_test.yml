# `promtool test rules deploy/alerts_test.yml`. Times are seconds since the first sample; 2 h are 7200, a day is 86400.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: nothing fires just below its threshold
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="a"}', values: 1x120}
      - {series: 'bv_build_info{job="bitvelocity", instance="a", version="1.0.0"}', values: 1x120}
      - {series: 'bv_ready{job="bitvelocity", instance="a"}', values: 1x120}
      - {series: 'process_start_time_seconds{job="bitvelocity", instance="a"}', values: 1x80 2 3 4x38}
      - {series: 'bv_shards_without_leader{job="bitvelocity", instance="a"}', values: 0x120}
      - {series: 'bv_member_reached{job="bitvelocity", instance="a", member="b"}', values: 1x120}
      - {series: 'bv_follower_lag_batches{job="bitvelocity", instance="a", member="b"}', values: 9000x120}
      - {series: 'bv_disk_size_bytes{job="bitvelocity", instance="a"}', values: 1000x120}
      - {series: 'bv_disk_free_bytes{job="bitvelocity", instance="a"}', values: 300-0.1x120}  # 144 a day
      - {series: 'bv_certificate_end_timestamp_seconds{job="bitvelocity", instance="a", certificate="cluster"}', values: 1303200x120}  # 15 days
      - {series: 'bv_sagas_total{job="bitvelocity", instance="a", outcome="parked"}', values: 3x120}
      - {series: 'bv_saga_unread_signals_total{job="bitvelocity", instance="a"}', values: 3x120}
      - {series: 'bv_sagas_total{job="bitvelocity", instance="a", outcome="completed"}', values: 0+60x120}
      - {series: 'bv_warning{job="bitvelocity", instance="a", code="mock_payments"}', values: 1x120}
      - {series: 'bv_warning{job="bitvelocity", instance="a", code="provider_key_refused"}', values: 0x120}
      - {series: 'bv_service_breaker_state{job="bitvelocity", instance="a", service="idle"}', values: 1x120}
      - {series: 'bv_service_failures_total{job="bitvelocity", instance="a", service="idle"}', values: 25x120}
      - {series: 'bv_warning{instance="rolling restart", code="apps_differ"}', values: 0x115 1x4}
      - {series: 'bv_projection_failed{job="bitvelocity", instance="a", projection="order_view"}', values: 0x120}
      - {series: 'bv_commands_total{job="bitvelocity", instance="a", outcome="accepted"}', values: 0+995x120}
      - {series: 'bv_commands_total{job="bitvelocity", instance="a", outcome="overloaded"}', values: 0+5x120}
      - {series: 'bv_commit_seconds_bucket{job="bitvelocity", instance="a", le="0.065536"}', values: 0+995x120}
      - {series: 'bv_commit_seconds_bucket{job="bitvelocity", instance="a", le="+Inf"}', values: 0+1000x120}
      - {series: 'process_open_fds{job="bitvelocity", instance="a"}', values: 790x120}
      - {series: 'process_max_fds{job="bitvelocity", instance="a"}', values: 1000x120}
      - {series: 'bv_shards_mending{job="bitvelocity", instance="a"}', values: 0x120}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2h, exp_samples: []}

  - name: each trouble fires its alert, and no other  # `instance` says what is the matter
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="down"}', values: 0x120}
      - {series: 'bv_ready{instance="not ready"}', values: 0x120}
      - {series: 'bv_build_info{instance="restarts"}', values: 1x120}
      - {series: 'process_start_time_seconds{instance="restarts"}', values: 1x80 2 3 4 5x37}
      - {series: 'bv_shards_without_leader{instance="no leader"}', values: 2x120}
      - {series: 'bv_member_reached{instance="a", member="not reached"}', values: 0x120}
      - {series: 'bv_member_reached{instance="b", member="not reached"}', values: 1x120}
      - {series: 'bv_follower_lag_batches{instance="a", member="behind"}', values: 6000x120}
      - {series: 'bv_follower_lag_batches{instance="b", member="behind"}', values: 6000x120}
      - {series: 'bv_disk_size_bytes{instance="fills"}', values: 1000x120}
      - {series: 'bv_disk_free_bytes{instance="fills"}', values: 400-0.5x120}  # 720 a day
      - {series: 'bv_disk_size_bytes{instance="full"}', values: 1000x120}
      - {series: 'bv_disk_free_bytes{instance="full"}', values: 90x120}
      - {series: 'bv_certificate_end_timestamp_seconds{instance="certificate, 13 days", certificate="rpc"}', values: 1130400x120}
      - {series: 'bv_certificate_end_timestamp_seconds{instance="certificate, 1 day", certificate="rpc"}', values: 93600x120}
      - {series: 'bv_sagas_total{instance="parked", outcome="parked"}', values: 3x100 4x20}
      - {series: 'bv_saga_unread_signals_total{instance="unread"}', values: 3x100 4x20}
      - {series: 'bv_schedule_times_total{instance="schedule", outcome="failed"}', values: 3x100 4x20}
      - {series: 'bv_schedule_times_total{instance="restarted", outcome="missed"}', values: 2x120}
      - {series: 'process_start_time_seconds{instance="restarted"}', values: 0x100 6000x20}
      - {series: 'bv_schedule_times_total{instance="schedule", outcome="skipped"}', values: 5x120}
      - {series: 'bv_schedule_times_total{instance="schedule", outcome="started"}', values: 0+1x120}
      - {series: 'bv_warning{instance="wrong key", code="provider_key_refused"}', values: 1x120}
      - {series: 'bv_warning{instance="gateway", code="provider_failing"}', values: 1x120}
      - {series: 'bv_warning{instance="gateway, briefly", code="provider_failing"}', values: 0x116 1x3}
      - {series: 'bv_service_breaker_state{instance="outage", service="payment-processor"}', values: 1x120}
      - {series: 'bv_service_failures_total{instance="outage", service="payment-processor"}', values: 0+5x120}
      - {series: 'bv_warning{instance="apps", code="apps_differ"}', values: 1x120}
      - {series: 'bv_warning{instance="handler", code="handler_unavailable"}', values: 1x120}
      - {series: 'bv_projection_failed{instance="read model", projection="order_view"}', values: 1x120}
      - {series: 'bv_commands_total{instance="overloaded", outcome="accepted"}', values: 0+900x120}
      - {series: 'bv_commands_total{instance="overloaded", outcome="overloaded"}', values: 0+100x120}
      - {series: 'bv_commit_seconds_bucket{instance="slow disk", le="0.131072"}', values: 0+900x120}
      - {series: 'bv_commit_seconds_bucket{instance="slow disk", le="0.262144"}', values: 0+1000x120}
      - {series: 'bv_commit_seconds_bucket{instance="slow disk", le="+Inf"}', values: 0+1000x120}
      - {series: 'bv_build_info{instance="files"}', values: 1x120}
      - {series: 'process_open_fds{instance="files"}', values: 900x120}
      - {series: 'process_max_fds{instance="files"}', values: 1000x120}
      - {series: 'process_open_fds{instance="another program"}', values: 900x120}
      - {series: 'process_max_fds{instance="another program"}', values: 1000x120}
      - {series: 'bv_shards_mending{instance="damaged"}', values: 1x120}
    promql_expr_test:
      - expr: count by (alertname, instance, member) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="BitVelocityNodeDown", instance="down"}', value: 1}
          - {labels: '{alertname="BitVelocityNodeNotReady", instance="not ready"}', value: 1}
          - {labels: '{alertname="BitVelocityNodeRestarts", instance="restarts"}', value: 1}
          - {labels: '{alertname="BitVelocityShardWithoutLeader", instance="no leader"}', value: 1}
          - {labels: '{alertname="BitVelocityMemberNotReached", member="not reached"}', value: 1}
          - {labels: '{alertname="BitVelocityFollowerBehind", member="behind"}', value: 1}
          - {labels: '{alertname="BitVelocityDiskFullSoon", instance="fills"}', value: 1}
          - {labels: '{alertname="BitVelocityDiskNearlyFull", instance="full"}', value: 1}
          - {labels: '{alertname="BitVelocityCertificateEndsSoon", instance="certificate, 13 days"}', value: 1}
          - {labels: '{alertname="BitVelocityCertificateEndsSoon", instance="certificate, 1 day"}', value: 1}
          - {labels: '{alertname="BitVelocityCertificateEnds", instance="certificate, 1 day"}', value: 1}
          - {labels: '{alertname="BitVelocitySagaParked", instance="parked"}', value: 1}
          - {labels: '{alertname="BitVelocitySignalUnread", instance="unread"}', value: 1}
          - {labels: '{alertname="BitVelocityScheduleNotRun", instance="schedule"}', value: 1}
          - {labels: '{alertname="BitVelocityScheduleNotRun", instance="restarted"}', value: 1}
          - {labels: '{alertname="BitVelocityPaymentKeyFailed", instance="wrong key"}', value: 1}
          - {labels: '{alertname="BitVelocityPaymentProviderFailing", instance="gateway"}', value: 1}
          - {labels: '{alertname="BitVelocityServiceFailing", instance="outage"}', value: 1}
          - {labels: '{alertname="BitVelocityHandlerUnavailable", instance="handler"}', value: 1}
          - {labels: '{alertname="BitVelocityAppsDiffer", instance="apps"}', value: 1}
          - {labels: '{alertname="BitVelocityReadModelFailed", instance="read model"}', value: 1}
          - {labels: '{alertname="BitVelocityOverloaded", instance="overloaded"}', value: 1}
          - {labels: '{alertname="BitVelocityCommitsSlow", instance="slow disk"}', value: 1}
          - {labels: '{alertname="BitVelocityOpenFilesNearLimit", instance="files"}', value: 1}
          - {labels: '{alertname="BitVelocityLogDamaged", instance="damaged"}', value: 1}

  - name: a node that restarts, or a leader that is elected, is no trouble
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="a"}', values: 1x2 0 1x6}
      - {series: 'bv_ready{instance="a"}', values: 1x2 _ 0 0 1x5}
      - {series: 'bv_shards_without_leader{instance="a"}', values: 0x3 4 0x6}
      - {series: 'bv_member_reached{instance="b", member="a"}', values: 1x2 0 0 1x5}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[9m])', eval_time: 9m, exp_samples: []}

  - name: each connector has one alert per cause, however many nodes report it
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="a"}', values: 1x30}
      - {series: 'bv_connector_failing{instance="a", connector="down"}', values: 1x30}
      - {series: 'bv_connector_failing{instance="b", connector="down"}', values: 0x30}
      - {series: 'bv_connector_failing{instance="a", connector="moves between nodes"}', values: 1x28 0x1}
      - {series: 'bv_connector_failing{instance="b", connector="moves between nodes"}', values: 0x28 1x1}
      - {series: 'bv_connector_failing{instance="a", connector="reconnects"}', values: 0x28 1x1}
      - {series: 'bv_connector_lag_seconds{instance="a", connector="behind"}', values: 0+60x30}
      - {series: 'bv_connector_lag_seconds{instance="b", connector="behind"}', values: 0+60x30}
      - {series: 'bv_connector_lag_seconds{instance="a", connector="slightly behind"}', values: 290x30}
      - {series: 'bv_connector_dead_letters{instance="a", connector="outgoing"}', values: 0x20 2x9}
      - {series: 'bv_connector_dead_letters{instance="b", connector="outgoing"}', values: 0x20 2x9}
      - {series: 'bv_connector_failed_total{instance="a", connector="outgoing"}', values: 0x20 2x9}
      - {series: 'bv_connector_dead_letters{instance="a", connector="incoming"}', values: 0x30}
      - {series: 'bv_connector_failed_total{instance="a", connector="incoming"}', values: 0x20 1x9}
      - {series: 'bv_connector_failed_total{instance="a", connector="rejected long ago"}', values: 7x30}
      - {series: 'bv_connector_stopped_partitions{instance="a", connector="lost"}', values: 0x20 2x9}
      - {series: 'bv_connector_stopped_partitions{instance="b", connector="lost"}', values: 0x20 2x9}
      - {series: 'bv_connector_failing{instance="a", connector="lost"}', values: 0x20 1x9}
      - {series: 'bv_connector_lag_records{instance="a", connector="down"}', values: 100x30}
      - {series: 'bv_connector_lag_records{instance="a", connector="paused"}', values: 100x30}
      - {series: 'bv_connector_delivered_total{instance="a", connector="paused"}', values: 5x30}
      - {series: 'bv_connector_failed_total{instance="a", connector="paused"}', values: 0x30}
      - {series: 'bv_connector_lag_records{instance="a", connector="busy"}', values: 100x30}
      - {series: 'bv_connector_delivered_total{instance="a", connector="busy"}', values: 0+50x30}
      - {series: 'bv_connector_failed_total{instance="a", connector="busy"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="BitVelocityConnectorFailing", connector="down"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorFailing", connector="moves between nodes"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorPositionLost", connector="lost"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorStalled", connector="paused"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorLagging", connector="behind"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorDeadLetters", connector="outgoing"}', value: 1}
          - {labels: '{alertname="BitVelocityConnectorRejections", connector="incoming"}', value: 1}

  - name: each MQTT limit has one alert, however many nodes report it  # `job` names the situation
    interval: 1m
    input_series:
      - {series: 'bv_mqtt_state_bytes{job="at 80 %", instance="a"}', values: 16777216x90}
      - {series: 'bv_mqtt_state_bytes{job="at 80 %", instance="b"}', values: 16777216x90}
      - {series: 'bv_mqtt_state_bytes{job="a short peak", instance="a"}', values: 0x84 20000000x5}
      - {series: 'bv_mqtt_state_bytes{job="crowded", instance="a"}', values: 16777217x90}
      - {series: 'bv_mqtt_state_bytes{job="crowded", instance="b"}', values: 16777217x90}
      - {series: 'bv_mqtt_partition_full_total{job="full", instance="a"}', values: 0x84 3x5}
      - {series: 'bv_mqtt_partition_full_total{job="full", instance="b"}', values: 0x84 1x5}
      - {series: 'bv_mqtt_partition_full_total{job="over", instance="a"}', values: 0x69 3x20}
      - {series: 'bv_mqtt_queue_drops_total{job="dropping", instance="a"}', values: 0x39 1x50}
      - {series: 'bv_mqtt_queue_drops_total{job="dropping", instance="b"}', values: 0x39 1x50}
      - {series: 'bv_mqtt_queue_drops_total{job="over", instance="a"}', values: 0x19 1x70}
      - {series: 'bv_mqtt_messages_not_retained_total{job="over quota", instance="a"}', values: 0x39 1x50}
      - {series: 'bv_mqtt_messages_not_retained_total{job="over", instance="a"}', values: 0x19 1x70}
      - {series: 'bv_mqtt_sessions_discarded_total{job="slow client", instance="a"}', values: 0x39 1x50}
      - {series: 'bv_mqtt_sessions_discarded_total{job="over", instance="a"}', values: 0x19 1x70}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", alertname=~"BitVelocityMqtt.*"})
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="BitVelocityMqttPartitionNearLimit", job="crowded"}', value: 1}
          - {labels: '{alertname="BitVelocityMqttPartitionFull", job="full"}', value: 1}
          - {labels: '{alertname="BitVelocityMqttQueueDrops", job="dropping"}', value: 1}
          - {labels: '{alertname="BitVelocityMqttMessagesNotRetained", job="over quota"}', value: 1}
          - {labels: '{alertname="BitVelocityMqttSessionsDiscarded", job="slow client"}', value: 1}

  - name: backups alert if they keep failing or lagging on any node, or are overdue on all nodes
    interval: 1m
    input_series:
      - {series: 'bv_backup_failing{job="failover", instance="a"}', values: 1x20 0x9}
      - {series: 'bv_backup_failing{job="failover", instance="b"}', values: 0x20 1x9}
      - {series: 'bv_backup_failing{job="brief", instance="a"}', values: 0x20 1x9}
      - {series: 'bv_warning{job="behind", instance="a", code="backup_lagging"}', values: 1x30}
      - {series: 'bv_warning{job="brief", instance="a", code="backup_lagging"}', values: _x28 1x2}
      - {series: 'bv_backup_overdue{job="late", instance="a"}', values: 1x30}
      - {series: 'bv_backup_overdue{job="late", instance="b"}', values: 1x30}
      - {series: 'bv_backup_overdue{job="running", instance="a"}', values: 0x30}
      - {series: 'bv_backup_overdue{job="running", instance="b"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", alertname=~"BitVelocityBackup.*"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="BitVelocityBackupFailing", job="failover"}', value: 1}
          - {labels: '{alertname="BitVelocityBackupLagging", job="behind"}', value: 1}
          - {labels: '{alertname="BitVelocityBackupOverdue", job="late"}', value: 1}

  - name: a node that keeps losing spans has one alert, and a single burst has none
    interval: 1m
    input_series:
      - {series: 'bv_tracing_spans_dropped_total{instance="full queue"}', values: 0+100x20}
      - {series: 'bv_tracing_spans_failed_total{instance="full queue", format="otlp"}', values: 0x20}
      - {series: 'bv_tracing_spans_dropped_total{instance="rejected"}', values: 0x20}
      - {series: 'bv_tracing_spans_failed_total{instance="rejected", format="otlp"}', values: 0+100x20}
      - {series: 'bv_tracing_spans_failed_total{instance="rejected", format="zipkin"}', values: 0+100x20}
      - {series: 'bv_tracing_spans_dropped_total{instance="burst"}', values: 0x11 5000x8}
      - {series: 'bv_tracing_spans_failed_total{instance="burst", format="otlp"}', values: 7x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing", alertname="BitVelocitySpansDropped"})
        eval_time: 20m
        exp_samples:
          - {labels: '{instance="full queue"}', value: 1}
          - {labels: '{instance="rejected"}', value: 1}

  - name: lasting problems of a region raise alerts, and a planned switch raises none
    interval: 1m
    input_series:
      - {series: 'bv_region_lag_seconds{job="cut off", instance="a"}', values: 0+60x10}
      - {series: 'bv_region_remote_nodes_linked{job="cut off", instance="a"}', values: 0x10}
      - {series: 'bv_region_role{job="old primary", instance="a", role="fenced"}', values: 1x10}
      - {series: 'bv_region_follow_state{job="restored", instance="a", state="diverged"}', values: 1x10}
      - {series: 'bv_region_links_rejected{job="old version", instance="a"}', values: 3x10}
      - {series: 'bv_region_payments_held{job="promoted", instance="a"}', values: 1x10}
      - {series: 'bv_region_lag_seconds{job="switch", instance="a"}', values: 0.2x9 40}
      - {series: 'bv_region_remote_nodes_linked{job="switch", instance="a"}', values: 3x9 0}
      - {series: 'bv_region_role{job="switch", instance="a", role="fenced"}', values: 0x8 1 1}
      - {series: 'bv_region_role{job="switch", instance="b", role="primary"}', values: 1x10}
      - {series: 'bv_region_follow_state{job="switch", instance="a", state="following"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", alertname=~"BitVelocityRegion.*"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="BitVelocityRegionLagging", job="cut off"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionUnreachable", job="cut off"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionFenced", job="old primary"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionDiverged", job="restored"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionLinkRejected", job="old version"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionPaymentsHeld", job="promoted"}', value: 1}

  - name: clocks, elections, replicas and promotion  # `job` names the situation
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="a"}', values: 1x40}
      - {series: 'bv_clock_skewed{job="jumped", instance="a"}', values: 1x40}
      - {series: 'bv_clock_offset_seconds{job="jumped", instance="a"}', values: 300x40}
      - {series: 'bv_clock_skewed{job="drifting", instance="a"}', values: 0x40}
      - {series: 'bv_clock_offset_seconds{job="drifting", instance="a"}', values: -2x40}
      - {series: 'bv_clock_skewed{job="healthy", instance="a"}', values: 0x40}
      - {series: 'bv_clock_offset_seconds{job="healthy", instance="a"}', values: 0.9x40}
      - {series: 'bv_leader_changes_total{job="pausing", instance="a"}', values: 0+2x40}
      - {series: 'bv_leader_changes_total{job="rolling restart", instance="a"}', values: 0x19 5+5x20}
      - {series: 'bv_shards_diverged{job="quarantined", instance="a"}', values: 0x39 1}
      - {series: 'bv_shards_disputed{job="undecided", instance="a"}', values: 1x40}
      - {series: 'bv_shards_disputed{job="deciding", instance="a"}', values: 0x39 1}
      - {series: 'bv_shards_damaged{job="bit rot", instance="a"}', values: 0x39 1}
      - {series: 'bv_shards_diverged{job="healthy", instance="a"}', values: 0x40}
      - {series: 'bv_shards_damaged{job="healthy", instance="a"}', values: 0x40}
      - {series: 'bv_region_follower_promotable{job="two down", instance="a"}', values: 0x40}
      - {series: 'bv_region_follower_promotable{job="switch", instance="a"}', values: 1x37 0x2}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="BitVelocityClockSkewed", job="jumped"}', value: 1}
          - {labels: '{alertname="BitVelocityClockOffset", job="drifting"}', value: 1}
          - {labels: '{alertname="BitVelocityFrequentLeaderChanges", job="pausing"}', value: 1}
          - {labels: '{alertname="BitVelocityReplicaDiverged", job="quarantined"}', value: 1}
          - {labels: '{alertname="BitVelocityReplicasDisagree", job="undecided"}', value: 1}
          - {labels: '{alertname="BitVelocityScrubFoundDamage", job="bit rot"}', value: 1}
          - {labels: '{alertname="BitVelocityRegionNotPromotable", job="two down"}', value: 1}

  - name: without a node to watch there is an alert as well
    interval: 1m
    input_series:
      - {series: 'up{job="something else", instance="a"}', values: 1x10}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{labels: '{alertname="BitVelocityNotWatched"}', value: 1}]}

  - name: an alert says what, where, how much, and what to read
    interval: 1m
    input_series:
      - {series: 'up{job="bitvelocity", instance="a"}', values: 1x120}
      - {series: 'bv_certificate_end_timestamp_seconds{instance="a", certificate="rpc"}', values: 957600x120}
    alert_rule_test:
      - alertname: BitVelocityCertificateEndsSoon
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, certificate: rpc}
            exp_annotations:
              summary: The rpc certificate of a expires in 11d 0h 0m 0s
              description: Renew it; no restart is needed. See docs/operating/certificates.md.
              runbook_url: docs/operating/runbooks.md#bitvelocitycertificateendssoon
