# Alerts on BitVelocity's metrics, for `rule_files` of Prometheus. Its scrape job is called `bitvelocity`, as in
# docs/operating/monitoring.md, which also says what to do about each. `severity`: critical, somebody has to look now;
# warning, in the next days.
groups:
  - name: bitvelocity
    rules:
      - alert: BitVelocityNotWatched
        expr: absent(up{job="bitvelocity"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus knows of no BitVelocity node
          description: No alert on nodes can fire. The scrape job has to be called "bitvelocity". See docs/operating/monitoring.md.

      - alert: BitVelocityNodeDown
        expr: up{job="bitvelocity"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} gives no metrics"
          description: Its process has ended, hangs, waits for its cluster, or can't be reached. See docs/operating/running.md.

      - alert: BitVelocityNodeNotReady
        expr: bv_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs and does not serve"
          description: Its /readyz says why. See docs/operating/monitoring.md.

      - alert: BitVelocityNodeRestarts
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) bv_build_info
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value }} times in the last hour"
          description: The end of its log before each start says why. See docs/operating/running.md.

      - alert: BitVelocityShardWithoutLeader
        expr: bv_shards_without_leader > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader for {{ $value }} shards"
          description: Requests for what lies there are refused. Too many nodes are down, or this one is cut off. See docs/operating/cluster.md.

      - alert: BitVelocityMemberNotReached
        expr: min by (job, member) (bv_member_reached) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A node of the cluster does not reach {{ $labels.member }}
          description: It is down, or the network or a certificate keeps them apart; `bv admin nodes` at each node shows whom it reaches. See docs/operating/cluster.md.

      - alert: BitVelocityFollowerBehind
        expr: sum by (job, member) (bv_follower_lag_batches) > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} lacks {{ $value | humanize }} batches of the log"
          description: It is down, or its disk or network is too slow; until it has them, the cluster bears the loss of fewer nodes. See docs/operating/cluster.md.

      - alert: BitVelocityDiskFullSoon
        expr: predict_linear(bv_disk_free_bytes[6h], 24 * 3600) < 0 and bv_disk_free_bytes / bv_disk_size_bytes < 0.5
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} will be full within a day
          description: As it has filled in the last six hours. A node with a full disk refuses all writes. See docs/operating/running.md.

      - alert: BitVelocityDiskNearlyFull
        expr: bv_disk_free_bytes / bv_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          description: A node with a full disk refuses all writes. See docs/operating/running.md.

      - alert: BitVelocityCertificateEndsSoon
        expr: bv_certificate_end_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}
          description: Renew it; no restart is needed. See docs/operating/certificates.md.

      - alert: BitVelocityCertificateEnds
        expr: bv_certificate_end_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}
          description: Once it has ended, nobody makes a connection with this node any more. Renew it; no restart is needed. See docs/operating/certificates.md.

      - alert: BitVelocitySagaParked
        expr: increase(bv_sagas_total{outcome="parked"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Sagas wait for a person
          description: They can neither go on nor be undone; GET /api/deadletters lists them with what went wrong. See docs/operating/monitoring.md.

      - alert: BitVelocityReadModelFailed
        expr: bv_projection_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The read model {{ $labels.projection }} of {{ $labels.instance }} has stopped
          description: What is read from it is out of date, and stays so. The node's log says which event it stopped at. See docs/operating/monitoring.md.

      - alert: BitVelocityOverloaded
        expr: >-
          sum by (job, instance) (rate(bv_commands_total{outcome="overloaded"}[5m]))
          / sum by (job, instance) (rate(bv_commands_total[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of all commands"
          description: Clients are told 429 and come back later. See docs/operating/monitoring.md.

      - alert: BitVelocityCommitsSlow
        expr: histogram_quantile(0.99, rate(bv_commit_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One in a hundred writes to the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} or more
          description: Every command waits for such a write. See docs/operating/monitoring.md.

      - alert: BitVelocityOpenFilesNearLimit
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) bv_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the files and connections open that it may have"
          description: At the limit nobody can connect any more. See docs/operating/monitoring.md.

      - alert: BitVelocityLogDamaged
        expr: bv_shards_mending > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards of {{ $labels.instance }} have a damaged log, and no other node could repair it"
          description: Its disk has begun to fail. See docs/operating/running.md.
