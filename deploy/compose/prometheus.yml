# Prometheus in the profile `cluster`. compose.yaml mounts the rule files beside this one.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml, slo-rules.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  - job_name: bitvelocity  # the rules look for this name
    static_configs: [{targets: ["node-a:8080", "node-b:8080", "node-c:8080"]}]
