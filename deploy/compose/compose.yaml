# BitVelocity on one machine, for evaluation: docs/operating/compose.md. Run tools/package first.
#   docker compose up --build --wait                     one node
#   docker compose --profile cluster up --build --wait   three nodes, Prometheus, Alertmanager and Jaeger
# Nothing here authenticates its callers, so every published port must stay on 127.0.0.1.
name: bitvelocity

x-node: &node
  build:
    context: ../../build-package/latest
    dockerfile: ../../deploy/container/Containerfile  # relative to the context
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 60s
  healthcheck:
    # The image has no HTTP client.
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 5s
    timeout: 3s
    start_period: 5m

services:
  node:
    <<: *node
    profiles: [single]
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["node:/var/lib/bitvelocity", "./single.toml:/etc/bitvelocity/node.toml:ro"]

  node-a:
    <<: *node
    profiles: [cluster]
    environment: {BV_NODE_ID: a, BV_CLUSTER_LISTEN: "node-a:9100"}
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node-a:/var/lib/bitvelocity", "./cluster.toml:/etc/bitvelocity/node.toml:ro"]

  node-b:
    <<: *node
    profiles: [cluster]
    environment: {BV_NODE_ID: b, BV_CLUSTER_LISTEN: "node-b:9100"}
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node-b:/var/lib/bitvelocity", "./cluster.toml:/etc/bitvelocity/node.toml:ro"]

  node-c:
    <<: *node
    profiles: [cluster]
    environment: {BV_NODE_ID: c, BV_CLUSTER_LISTEN: "node-c:9100"}
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["node-c:/var/lib/bitvelocity", "./cluster.toml:/etc/bitvelocity/node.toml:ro"]

  # These three have the versions that the tests run (tools/install.sh).
  prometheus:
    image: prom/prometheus:v2.42.0
    profiles: [cluster]
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --enable-feature=exemplar-storage
      - --web.external-url=http://127.0.0.1:9090  # for the links in alerts
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - prometheus:/prometheus
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../alerts.yml:/etc/prometheus/alerts.yml:ro
      - ../slo-rules.yml:/etc/prometheus/slo-rules.yml:ro

  alertmanager:
    image: prom/alertmanager:v0.25.0
    profiles: [cluster]
    ports: ["127.0.0.1:9093:9093"]
    volumes: ["alertmanager:/alertmanager", "../alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro"]

  jaeger:
    image: jaegertracing/all-in-one:1.31.0
    profiles: [cluster]
    environment: {COLLECTOR_ZIPKIN_HOST_PORT: ":9411", MEMORY_MAX_TRACES: "20000"}
    ports: ["127.0.0.1:16686:16686"]

volumes:
  node:
  node-a:
  node-b:
  node-c:
  prometheus:
  alertmanager:
