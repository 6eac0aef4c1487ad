# Alertmanager's config for the alerts of alerts.yml and slo-rules.yml. See docs/operating/alertmanager.md.

# A receiver notifies nobody until you add an integration to it, such as pagerduty_configs or email_configs.
receivers:
  - name: page
  - name: ticket

route:
  # Warnings, and alerts with any other severity.
  receiver: ticket
  # A problem that affects several nodes causes one notification.
  group_by: [job, alertname]
  group_wait: 5m
  group_interval: 30m
  repeat_interval: 24h
  routes:
    - matchers: ['severity="critical"']
      receiver: page
      group_wait: 30s
      group_interval: 5m
      repeat_interval: 1h

# A critical alert mutes the warnings about the same problem. Nothing mutes a critical alert.
inhibit_rules:
  # These warnings name a member, and the critical alert names a scrape target, so only the job can be compared.
  - source_matchers: ['alertname="BitVelocityNodeDown"']
    target_matchers: ['alertname=~"BitVelocityMemberNotReached|BitVelocityFollowerBehind"']
    equal: [job]
  - source_matchers: ['alertname="BitVelocityDiskNearlyFull"']
    target_matchers: ['alertname="BitVelocityDiskFullSoon"']
    equal: [job, instance]
  - source_matchers: ['alertname="BitVelocityCertificateEnds"']
    target_matchers: ['alertname="BitVelocityCertificateEndsSoon"']
    equal: [job, instance, certificate]
  - source_matchers: ['alertname=~"BitVelocityConnectorFailing|BitVelocityConnectorPositionLost"']
    target_matchers: ['alertname=~"BitVelocityConnectorLagging|BitVelocityConnectorStalled"']
    equal: [job, connector]
  - source_matchers: ['alertname=~"BitVelocityBackupLagging|BitVelocityBackupOverdue"']
    target_matchers: ['alertname="BitVelocityBackupFailing"']
    equal: [job]
  - source_matchers: ['alertname="BitVelocityMqttPartitionFull"']
    target_matchers: ['alertname="BitVelocityMqttPartitionNearLimit"']
    equal: [job]
  - source_matchers: ['alertname="BitVelocityErrorBudgetBurnFast"']
    target_matchers: ['alertname="BitVelocityErrorBudgetBurnSlow"']
    equal: [job, slo]
