// @ts-check
import { JOB, RED_FROM_ONE, dashboard, graph, rate, stat, total } from "./panels.mjs";

/** @param {string} outcome */
const sagas = (outcome) => total("bv_sagas_total", `${JOB}, outcome="${outcome}"`);

export default dashboard("Sagas", {
  "In the selected time range": [
    stat("Completed", "short", sagas("completed")),
    stat("Compensated", "short", sagas("compensated")),
    stat("Cancelled", "short", sagas("cancelled")),
    stat("Parked", "short", sagas("parked"), { colors: RED_FROM_ONE }),
  ],
  "Runs": [
    graph("Sagas by outcome", "ops", { "{{outcome}}": rate("bv_sagas_total", JOB, "outcome") }),
    graph("Steps", "ops", {
      "completed": rate("bv_saga_steps_done_total", JOB),
      "compensated": rate("bv_saga_steps_undone_total", JOB),
    }),
    graph("Calls", "ops", { "all": rate("bv_saga_calls_total", JOB), "failed": rate("bv_saga_failed_attempts_total", JOB) }),
    graph("Subscription lag in events, largest five", "short", {
      "{{subscription}}": `topk(5, sum by (subscription) (bv_subscription_lag_events{${JOB}}))`,
    }),
    graph("Workflows", "ops", {
      "replays": rate("bv_workflow_replays_total", JOB),
      "continuations": rate("bv_workflow_continuations_total", JOB),
      "function retries": rate("bv_workflow_function_retries_total", JOB),
    }),
    graph("Scheduled times by outcome", "ops", { "{{outcome}}": rate("bv_schedule_times_total", JOB, "outcome") }),
  ],
  "External services": [
    graph("Service calls", "ops", { "{{service}}": rate("bv_service_calls_total", JOB, "service") }),
    graph("Failed and rejected calls", "ops", {
      "{{service}}: failed": rate("bv_service_failures_total", JOB, "service"),
      "{{service}}: timed out": rate("bv_service_timeouts_total", JOB, "service"),
      "{{service}}: circuit breaker": rate("bv_service_refused_by_breaker_total", JOB, "service"),
      "{{service}}: concurrency limit": rate("bv_service_refused_by_bulkhead_total", JOB, "service"),
    }),
    graph("Nodes whose circuit breaker is not closed", "none", {
      "{{service}}": `sum by (service) (bv_service_breaker_state{${JOB}} > bool 0)`,
    }),
    graph("Pending calls", "short", {
      "{{service}}: in flight": `sum by (service) (bv_service_calls_under_way{${JOB}})`,
      "{{service}}: queued": `sum by (service) (bv_service_queue_depth{${JOB}})`,
    }),
  ],
});
