# `promtool test rules deploy/slo-rules_test.yml`. The cases assume the targets that sli-targets.yaml has by default.
rule_files: [slo-rules.yml]
evaluation_interval: 1m
group_eval_order: [bitvelocity-slo, bitvelocity-slo-budgets]
tests:
  - name: each objective sums its nodes, and errors within the budget raise no alert
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="shop", instance="a"}', values: 1x20}
      - {series: 'bv_build_info{job="shop", instance="b"}', values: 1x20}
      - {series: 'bv_http_request_seconds_count{job="shop", instance="a"}', values: 0+900x20}
      - {series: 'bv_http_request_seconds_count{job="shop", instance="b"}', values: 0+100x20}
      - {series: 'bv_http_requests_failed_total{job="shop", instance="a"}', values: 0x20}
      - {series: 'bv_http_requests_failed_total{job="shop", instance="b"}', values: 0+5x20}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="a", le="0.25"}', values: 0+100x20}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="a", le="0.5"}', values: 0+890x20}
      - {series: 'bv_http_request_seconds_bucket{job="shop", instance="b", le="0.5"}', values: 0+100x20}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="accepted"}', values: 0+9000x20}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="rejected"}', values: 0+991x20}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="overloaded"}', values: 0+5x20}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="timed_out"}', values: 0+3x20}
      - {series: 'bv_commands_total{job="shop", instance="a", outcome="unavailable"}', values: 0+1x20}
      - {series: 'bv_sagas_total{job="shop", instance="a", outcome="compensated"}', values: 0x20}
      - {series: 'bv_sagas_total{job="shop", instance="a", outcome="parked"}', values: 0x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 16m, exp_samples: []}
      - expr: round(100 * bv_slo:budget_remaining:ratio)
        eval_time: 16m
        exp_samples:
          - {labels: '{job="shop", slo="api-availability"}', value: 50}
          - {labels: '{job="shop", slo="api-latency"}', value: 80}
          - {labels: '{job="shop", slo="command-availability"}', value: 10}
          - {labels: '{job="shop", slo="saga-completion"}', value: 100}  # no events

  - name: an outage raises the critical alert within minutes, and the alert ends after the outage
    interval: 1m
    input_series:  # the first minute stands for hours of good requests, so only the 1-hour burn rate can raise the alert
      - {series: 'bv_build_info{job="shop"}', values: 1x80}
      - {series: 'bv_http_request_seconds_count{job="shop"}', values: 0 341000+1000x79}
      - {series: 'bv_http_requests_failed_total{job="shop"}', values: 0x60 1000+1000x11 12000x7}  # all fail for 12 minutes
      - {series: 'bv_build_info{job="recovered"}', values: 1x80}  # its 6-hour burn rate stays above 6
      - {series: 'bv_http_request_seconds_count{job="recovered"}', values: 0+1000x80}
      - {series: 'bv_http_requests_failed_total{job="recovered"}', values: 0+1000x20 20000x59}
    promql_expr_test:
      - {expr: 'ALERTS{severity="critical"}', eval_time: 65m, exp_samples: []}
      - expr: count by (alertname, alertstate, job, slo) (ALERTS{severity="critical"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="BitVelocityErrorBudgetBurnFast", alertstate="firing", job="shop", slo="api-availability"}', value: 1}
      - {expr: 'round(bv_slo:burn_rate:rate1h)', eval_time: 80m, exp_samples: [{labels: '{job="shop", slo="api-availability"}', value: 20},
                                                                               {labels: '{job="recovered", slo="api-availability"}', value: 0}]}
      - {expr: 'ALERTS{severity="critical"}', eval_time: 80m, exp_samples: []}

  - name: the burn rate decides the severity  # `job` names the case
    interval: 1m
    input_series:
      - {series: 'bv_build_info{job="8 times"}', values: 1x10}
      - {series: 'bv_http_request_seconds_count{job="8 times"}', values: 0+1000x10}
      - {series: 'bv_http_requests_failed_total{job="8 times"}', values: 0+80x10}
      - {series: 'bv_build_info{job="5 times"}', values: 1x10}
      - {series: 'bv_http_request_seconds_count{job="5 times"}', values: 0+1000x10}
      - {series: 'bv_http_requests_failed_total{job="5 times"}', values: 0+50x10}
      - {series: 'bv_build_info{job="slow responses"}', values: 1x10}
      - {series: 'bv_http_request_seconds_count{job="slow responses"}', values: 0+1000x10}
      - {series: 'bv_http_request_seconds_bucket{job="slow responses", le="0.5"}', values: 0+100x10}
      - {series: 'bv_build_info{job="few events"}', values: 1x10}
      - {series: 'bv_sagas_total{job="few events", outcome="parked"}', values: 0x7 3 6 8}
      - {series: 'bv_build_info{job="restart"}', values: 1x10}
      - {series: 'bv_http_request_seconds_count{job="restart"}', values: 0+1000x7 0+1000x2}
      - {series: 'bv_http_request_seconds_bucket{job="restart", le="0.5"}', values: 0+990x7 0+990x2}
    promql_expr_test:
      - expr: count by (alertname, job, slo) (ALERTS{alertname=~"BitVelocityErrorBudget.*"})
        eval_time: 10m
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
      - {series: 'bv_build_info{job="shop"}', values: 1x5}
      - {series: 'bv_http_request_seconds_count{job="shop"}', values: 0+1000x5}
      - {series: 'bv_http_requests_failed_total{job="shop"}', values: 0+200x5}
    alert_rule_test:
      - alertname: BitVelocityErrorBudgetBurnFast
        eval_time: 5m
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
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="BitVelocityObjectiveWithoutData", slo="api-latency"}', value: 1}
