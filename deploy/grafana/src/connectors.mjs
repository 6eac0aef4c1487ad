// @ts-check
import { JOB, RED_FROM_ONE, dashboard, graph, rate, stat } from "./panels.mjs";

/**
 * Every node reports these gauges for all connectors, so they must not be summed.
 * @param {string} gauge
 */
const byConnector = (gauge) => `max by (connector) (${gauge}{${JOB}})`;

export default dashboard("Connectors and devices", {
  "Overview": [
    stat("Failing connectors", "none", `sum(${byConnector("bv_connector_failing")})`, { colors: RED_FROM_ONE }),
    stat("Dead letters", "short", `sum(${byConnector("bv_connector_dead_letters")})`, { colors: RED_FROM_ONE }),
    stat("Disabled webhook endpoints", "none", `sum(bv_webhook_endpoints{${JOB}, status="disabled"})`, { colors: RED_FROM_ONE }),
    stat("MQTT connections", "short", `sum(bv_mqtt_connections_open{${JOB}})`),
  ],
  "Connectors": [
    graph("Delivered messages", "ops", { "{{connector}}": rate("bv_connector_delivered_total", JOB, "connector") }),
    graph("Rejected messages", "ops", { "{{connector}}": rate("bv_connector_failed_total", JOB, "connector") }),
    graph("Age of the oldest undelivered event", "s", { "{{connector}}": byConnector("bv_connector_lag_seconds") }),
    graph("Backlog", "short", {
      "{{connector}}: log events": byConnector("bv_connector_lag_events"),
      "{{connector}}: incoming records": `sum by (connector) (bv_connector_lag_records{${JOB}})`,
      "{{connector}}: entities in retry": byConnector("bv_connector_retrying"),
    }),
  ],
  "Webhooks": [
    graph("Webhook requests", "reqps", {
      "{{outcome}}": rate("bv_webhook_attempts_total", JOB, "outcome"),
      "abandoned events": rate("bv_webhook_given_up_total", JOB),
    }),
    graph("Webhook backlog", "short", {
      "log events, slowest endpoint": `max(bv_webhook_events_behind{${JOB}})`,
      "entities in retry": `sum(bv_webhook_retrying{${JOB}})`,
    }),
  ],
  "Devices": [
    graph("MQTT messages", "ops", {
      "received": rate("bv_mqtt_messages_received_total", JOB),
      "sent": rate("bv_mqtt_messages_sent_total", JOB),
      "rejected": rate("bv_mqtt_messages_rejected_total", JOB),
      "dropped": rate("bv_mqtt_messages_dropped_total", JOB),
    }),
    graph("MQTT connection attempts", "ops", {
      "accepted": rate("bv_mqtt_connections_total", JOB),
      "rejected": rate("bv_mqtt_connections_rejected_total", JOB),
      "closed by the node": rate("bv_mqtt_connections_failed_total", JOB),
    }),
    // Every node that serves a tenant reports the same sessions, queues and losses.
    graph("MQTT sessions and retained messages", "short", {
      "sessions": `max(bv_mqtt_sessions{${JOB}})`,
      "retained messages": `max(bv_mqtt_retained_messages{${JOB}})`,
    }),
    graph("MQTT memory and disk", "bytes", {
      "sessions of the fullest partition (limit: 20 MiB)": `max(bv_mqtt_state_bytes{${JOB}})`,
      "queues in memory": `max(bv_mqtt_queue_bytes{${JOB}})`,
      "queues on disk": `max(bv_mqtt_stored_queue_bytes{${JOB}})`,
    }),
    graph("MQTT messages lost at a limit", "ops", {
      "dropped by a queue": `max(${rate("bv_mqtt_queue_drops_total", JOB, "instance")})`,
      "not retained": `max(${rate("bv_mqtt_messages_not_retained_total", JOB, "instance")})`,
    }),
    graph("MQTT clients at a limit", "ops", {
      "rejected by a full partition": rate("bv_mqtt_partition_full_total", JOB),
      "sessions discarded": `max(${rate("bv_mqtt_sessions_discarded_total", JOB, "instance")})`,
    }),
    graph("Telemetry points", "ops", {
      "HTTP": rate("bv_telemetry_http_points_accepted_total", JOB),
      "MQTT": rate("bv_telemetry_mqtt_points_accepted_total", JOB),
      "HTTP, rejected": rate("bv_telemetry_http_points_rejected_total", JOB),
      "MQTT, rejected": rate("bv_telemetry_mqtt_points_rejected_total", JOB),
    }),
    graph("Device alerts per minute", "short", {
      "raised": `60 * ${rate("bv_domain_events_total", `${JOB}, type="bv_alert.raised"`)}`,
      "cleared": `60 * ${rate("bv_domain_events_total", `${JOB}, type="bv_alert.cleared"`)}`,
    }),
  ],
});
