// @ts-check
import { NODES, RED_FROM_ONE, dashboard, graph, latency, quantile, rate, stat } from "./panels.mjs";

const requests = rate("bv_http_request_seconds_count", NODES);
const failures = rate("bv_http_requests_failed_total", NODES);

export default dashboard("Service", {
  "Overview": [
    stat("Request rate", "reqps", requests),
    stat("Failed requests", "percentunit", `${failures} / (${requests} > 0)`),
    stat("Request latency, p95", "s", quantile(0.95, "bv_http_request_seconds")),
    stat("Stopped read models", "none", `sum(bv_projection_failed{${NODES}})`, { colors: RED_FROM_ONE }),
  ],
  "HTTP": [
    graph("Requests", "reqps", { "{{instance}}": rate("bv_http_request_seconds_count", NODES, "instance"), "failed": failures }),
    latency("Request latency", "bv_http_request_seconds"),
    graph("Responses by status, including health checks", "reqps", { "{{class}}": rate("bv_http_answers_total", NODES, "class") }),
    graph("Open connections", "short", {
      "HTTP": `sum(bv_http_connections_open{${NODES}})`,
      "event streams": `sum(bv_http_streams_open{${NODES}})`,
      "WebSocket": `sum(bv_websocket_connections_open{${NODES}})`,
      "RPC": `sum(bv_rpc_connections_open{${NODES}})`,
    }),
  ],
  "Commands and read models": [
    graph("Commands by outcome", "ops", { "{{outcome}}": rate("bv_commands_total", NODES, "outcome") }),
    latency("Command latency", "bv_command_seconds"),
    graph("Commands in flight", "short", { "{{instance}}": `bv_commands_in_flight{${NODES}}` }),
    graph("Read model lag in events, largest five", "short", {
      "{{projection}}": `topk(5, max by (projection) (bv_projection_lag_events{${NODES}}))`,
    }),
    graph("Entities in memory", "short", { "{{instance}}": `bv_entities_live{${NODES}}` }),
    graph("Entity memory", "bytes", {
      "{{instance}}": `bv_entities_live_bytes{${NODES}}`,
      "budget": `min(bv_entities_budget_bytes{${NODES}})`,
      "largest entity": `max(bv_entity_peak_bytes{${NODES}})`,
    }),
    graph("Entity turnover", "ops", {
      "loaded": rate("bv_entities_loaded_total", NODES),
      "evicted": rate("bv_entities_passivated_total", NODES),
    }),
  ],
  "Process": [
    graph("CPU cores in use", "short", { "{{instance}}": rate("process_cpu_seconds_total", NODES, "instance") }),
    graph("Resident memory", "bytes", { "{{instance}}": `process_resident_memory_bytes{${NODES}}` }),
    graph("File descriptors in use", "percentunit", { "{{instance}}": `process_open_fds{${NODES}} / process_max_fds{${NODES}}` }),
    graph("Active warnings", "none", { "{{code}}": `sum by (code) (bv_warning{${NODES}})` }),
  ],
  "Trace export": [
    graph("Spans", "ops", {
      "{{format}}: exported": rate("bv_tracing_spans_exported_total", NODES, "format"),
      "{{format}}: failed": rate("bv_tracing_spans_failed_total", NODES, "format"),
      "dropped": rate("bv_tracing_spans_dropped_total", NODES),
    }).noValue("No collector"),
    graph("Spans in the export queue", "short", { "{{instance}}": `bv_tracing_queue_spans{${NODES}}` }).noValue("No collector"),
  ],
}, { selectsNodes: true });
