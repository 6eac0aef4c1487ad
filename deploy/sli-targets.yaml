# Service level objectives (SLOs) and the thresholds of load tests. docs/operating/slos.md describes the keys.
# Run `tools/monitoring` after a change.
window_days: 30

# An objective is the share of events that must be good. `total` and either `bad` or `good` select counters of /metrics.
objectives:
  - name: api-availability
    description: HTTP requests that do not fail with a server error or a timeout
    target: 0.99
    total: bv_http_request_seconds_count
    bad: bv_http_requests_failed_total

  - name: api-latency
    description: HTTP requests that get a response within 500 ms
    target: 0.95
    total: bv_http_request_seconds_count
    good: bv_http_request_seconds_bucket{le="0.5"}

  - name: command-availability
    description: Commands on any protocol that do not fail through overload, a timeout, or a missing leader or disk
    target: 0.999
    total: bv_commands_total
    bad: bv_commands_total{outcome=~"overloaded|timed_out|unavailable"}

  - name: saga-completion
    description: Sagas that end without an operator
    target: 0.999
    total: bv_sagas_total
    bad: bv_sagas_total{outcome="parked"}

# Upper limits for `tools/load NAME`. A test without its own entry uses `default`.
load:
  default:
    p95_ms: 500
    error_ratio: 0.01
  smoke:
    p95_ms: 200
    error_ratio: 0.01
  soak:
    memory_growth_ratio: 0.05
