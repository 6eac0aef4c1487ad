# `promtool test rules deploy/slo-rules_test.yml`. The cases assume the targets that sli-targets.yaml has by default.
rule_files: [slo-rules.yml]
evaluation_interval: 1m
group_eval_order: [bitvelocity-slo, bitvelocity-slo-budgets]
tests:
  - name: each objective sums its nodes, and errors within the budget raise no alert
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="shop", instance="a"}', values: 1x60}
      - {series: 'bv_build_info{job="shop", instance="b"}', values: 1x60}
      - {series: 'bv_http_request_seconds_count{job="shop", instance="a"}', values: 0+900x60}
      - {series: 'bv_http_request_seconds_count{job="shop", instance="b"}', values: 0+100x60}
      - {series: 'bv_http_requests_failed_total{job="shop", instance="a"}', values: 0x60}
      - {series: 'bv_http_requests_failed_total{job="shop", instance="b"}', values: 0+5x60}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="a", le="0.25"}', values: 0+100x60}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="a", le="0.5"}', values: 0+890x60}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="b", le="0.5"}', values: 0+100x60}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="accepted"}', values: 0+9000x60}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="rejected"}', values: 0+991x60}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="overloaded"}', values: 0+5x60}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="timed_out"}', values: 0+4x60}
      - {series: 'bv_sagas_total{job="shop", instance="a", outcome="compensated"}', values: 0x60}
      - {series: 'bv_sagas_total{job="shop", instance="a", outcome="parked"}', values: 0x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1h, exp_samples: []}
      - expr: round(100 * bv_slo:budget_remaining:ratio)
        eval_time: 1h
        exp_samples:
          - {labels: '{job="shop", slo="api-availability"}', value: 50}
          - {labels: '{job="shop", slo="api-latency"}', value: 80}
          - {labels: '{job="shop", slo="command-availability"}', value: 10}
          - {labels: '{job="shop", slo="saga-completion"}', value: 100}  # no events

  - name: an outage raises the critical alert within minutes, and the alert ends after the outage
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="shop"}', values: 1x480}
      - {series: 'bv_http_request_seconds_count{job="shop"}', values: 0+1000x480}
      - {series: 'bv_http_requests_failed_total{job="shop"}', values: 0x400 1000+1000x11 12000x67}  # all fail for 12 minutes
    promql_expr_test:
      - {expr: 'ALERTS{severity="critical"}', eval_time: 405m, exp_samples: []}
      - expr: count by (alertname, alertstate, slo) (ALERTS{severity="critical"})
        eval_time: 410m
        exp_samples:
          - {labels: '{alertname="BitVelocityErrorBudgetBurnFast", alertstate="firing", slo="api-availability"}', value: 1}
      - {expr: 'round(bv_slo:burn_rate:rate1h)', eval_time: 420m, exp_samples: [{labels: '{job="shop", slo="api-availability"}', value: 20}]}
      - {expr: 'ALERTS{severity="critical"}', eval_time: 420m, exp_samples: []}

  - name: the burn rate decides the severity  # `job` names the case
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="8 times"}', values: 1x120}
      - {series: 'bv_http_request_seconds_count{job="8 times"}', values: 0+1000x120}
      - {series: 'bv_http_requests_failed_total{job="8 times"}', values: 0+80x120}
      - {series: 'bv_build_info{job="5 times"}', values: 1x120}
      - {series: 'bv_http_request_seconds_count{job="5 times"}', values: 0+1000x120}
      - {series: 'bv_http_requests_failed_total{job="5 times"}', values: 0+50x120}
      - {series: 'bv_build_info{job="slow responses"}', values: 1x120}
      - {series: 'bv_http_request_seconds_count{job="slow responses"}', values: 0+1000x120}
      - {series: 'bv_http_request_seconds_bucket{job="slow responses", le="0.5"}', values: 0+100x120}
      - {series: 'bv_build_info{job="few events"}', values: 1x120}
      - {series: 'bv_sagas_total{job="few events", outcome="parked"}', values: 0x117 3 6 8}
      - {series: 'bv_build_info{job="restart"}', values: 1x120}
      - {series: 'bv_http_request_seconds_count{job="restart"}', values: 0+1000x117 0+1000x2}
      - {series: 'bv_http_request_seconds_bucket{job="restart", le="0.5"}', values: 0+990x117 0+990x2}
    promql_expr_test:
      - expr: count by (alertname, job, slo) (ALERTS{alertname=~"BitVelocityErrorBudget.*"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="BitVelocityErrorBudgetBurnFast", job="8 times", slo="api-availability"}', value: 1}
          - {labels: '{alertname="BitVelocityErrorBudgetBurnSlow", job="8 times", slo="api-availability"}', value: 1}
          - {labels: '{alertname="BitVelocityErrorBudgetBurnSlow", job="5 times", slo="api-availability"}', value: 1}
          - {labels: '{alertname="BitVelocityErrorBudgetBurnFast", job="slow responses", slo="api-latency"}', value: 1}
          - {labels: '{alertname="BitVelocityErrorBudgetBurnSlow", job="slow responses", slo="api-latency"}', value: 1}

  - name: an alert names the objective, the burn rate and the runbook
    interval: 1m
    external_labels: {bitvelocity_docs: "https://git.example.com/shop/"}
    input_series:
      - {series: 'bv_build_info{job="shop"}', values: 1x20}
      - {series: 'bv_http_request_seconds_count{job="shop"}', values: 0+1000x20}
      - {series: 'bv_http_requests_failed_total{job="shop"}', values: 0+200x20}
    alert_rule_test:
      - alertname: BitVelocityErrorBudgetBurnFast
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: shop, slo: api-availability}
            exp_annotations:
              summary: api-availability uses its error budget 20.0 times as fast as its target allows
              description: Users are affected now. See docs/operating/slos.md.
              runbook_url: https://git.example.com/shop/docs/operating/runbooks.md#bitvelocityerrorbudgetburnfast

  - name: an objective whose selector matches nothing is reported, and an idle one is not
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="shop"}', values: 1x20}
      - {series: 'bv_http_request_seconds_count{job="shop"}', values: 0x20}
      - {series: 'bv_http_requests_failed_total{job="shop"}', values: 0x20}
      - {series: 'bv_http_request_seconds_bucket{job="shop", le="0.25"}', values: 0x20}
      - {series: 'bv_commands_total{job="shop", outcome="overloaded"}', values: 0x20}
      - {series: 'bv_sagas_total{job="shop", outcome="parked"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, slo) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="BitVelocityObjectiveWithoutData", slo="api-latency"}', value: 1}
