#include "tools/server/node/telemetry/metrics.hpp"

#include <algorithm>
#include <map>

#include "base/version.hpp"
#include "runtime/cluster/features.hpp"
#include "storage/data_format.hpp"
#include "tools/server/node/telemetry/metrics_page.hpp"

namespace bv::tools {
namespace {

constexpr double microsecond = 1e-6;

template <class Number>
double number(const Number& value) {
  return static_cast<double>(value);
}

double in_seconds(timestamp moment) { return static_cast<double>(moment.ns) * 1e-9; }

void add_runtime(metrics_page& page, const runtime::node_metrics& seen) {
  page.counters("commands_total", "Commands by outcome.", "outcome",
                {{"accepted", number(seen.commands_accepted)},
                 {"rejected", number(seen.commands_rejected)},
                 {"repeated", number(seen.commands_repeated)},
                 {"overloaded", number(seen.commands_overloaded)},
                 {"timed_out", number(seen.commands_timed_out)},
                 {"unavailable", number(seen.commands_unavailable)}});
  page.histogram("command_seconds", "Command latency from admission to response.", seen.command_us, microsecond);
  page.gauge("commands_in_flight", "Commands admitted and not yet completed.", number(seen.in_flight));
  page.gauge("shards_mending", "Shards whose local log is corrupt and is being repaired from other nodes.",
             number(seen.shards_mending));
  page.counter("views_total", "Reads of an entity's state.", number(seen.views));
  page.counter("events_total", "Events committed.", number(seen.events));
  page.gauge("entities_live", "Entities in memory.", number(seen.entities_live));
  page.gauge("entities_live_bytes", "Estimated memory of the entities in memory.", number(seen.entities_live_bytes));
  page.gauge("entities_budget_bytes", "The memory budget for entities.", number(seen.entities_live_bytes_max));
  page.gauge("entity_peak_bytes", "Estimated memory of the largest entity since the start.",
             number(seen.entity_bytes_peak));
  page.counter("entities_loaded_total", "Entities read back from disk.", number(seen.entities_loaded));
  page.counter("entities_passivated_total", "Entities evicted from memory.", number(seen.entities_passivated));
  page.counter("snapshots_total", "Snapshots taken.", number(seen.snapshots_taken));
  page.counter("wake_ups_total", "Durable timers that fired.", number(seen.wake_ups));
  page.histogram("batch_records", "Records in a shard's batch.", seen.batch_records, 1);
  page.histogram("batch_bytes", "Size of a shard's batch.", seen.batch_bytes, 1);
  page.counters("ephemeral_messages_total", "Ephemeral messages by outcome.", "outcome",
                {{"published", number(seen.ephemeral.published)},
                 {"sent", number(seen.ephemeral.sent)},
                 {"delivered", number(seen.ephemeral.delivered)},
                 {"dropped", number(seen.ephemeral.dropped)}});
  page.gauge("ephemeral_subscriptions", "Subscriptions to ephemeral topics.", number(seen.ephemeral.subscriptions));

  metrics_page::labelled behind, failed, rebuilding, rebuilt, followed, retries;
  for (const auto& one : seen.projections) {
    behind.emplace_back(one.name, number(one.events_behind));
    failed.emplace_back(one.name, one.failed.empty() ? 0 : 1);
    rebuilding.emplace_back(one.name, one.rebuilding ? 1 : 0);
    rebuilt.emplace_back(one.name, number(one.events_rebuilt));
  }
  for (const auto& one : seen.subscriptions) {
    followed.emplace_back(one.name, number(one.events_behind));
    retries.emplace_back(one.name, number(one.retries));
  }
  page.gauges("projection_lag_events", "Events that a read model is behind.", "projection", behind);
  page.gauges("projection_failed", "1 if the read model has stopped at an event.", "projection", failed);
  page.gauges("projection_rebuilding", "1 while the read model is being rebuilt.", "projection", rebuilding);
  page.gauges("projection_rebuilt_events", "Events of the log that a running rebuild has passed.", "projection",
              rebuilt);
  page.gauges("subscription_lag_events", "Events that a subscription is behind.", "subscription", followed);
  page.counters("subscription_retries_total", "Events that had to be handled again.", "subscription", retries);
}

void add_journal(metrics_page& page, const commit_meter& seen) {
  page.histogram("commit_batches", "Shards' batches in one commit.", seen.batches.read(), 1);
  page.histogram("commit_records", "Records in one commit.", seen.records.read(), 1);
  page.histogram("commit_seconds", "Duration of a journal write, including its fsync.", seen.write_us.read(),
                 microsecond);
  page.counter("journal_bytes_total", "Bytes written to the journal.", number(seen.size_bytes.value()));
}

void add_schedules(metrics_page& page, const sagas::schedule::environment& seen) {
  page.counters("schedule_times_total", "Scheduled times and triggers by outcome.", "outcome",
                {{"started", number(seen.started.value())},
                 {"skipped", number(seen.skipped.value())},
                 {"missed", number(seen.missed.value())},
                 {"failed", number(seen.failed.value())}});
}

void add_sagas(metrics_page& page, const sagas::engine_parts& engine) {
  const auto& seen = engine.measured;
  page.counters("sagas_total", "Sagas by how they ended.", "outcome",
                {{"completed", number(seen.completed.value())},
                 {"compensated", number(seen.compensated.value())},
                 {"cancelled", number(seen.cancelled.value())},
                 {"parked", number(seen.parked.value())}});
  page.counter("saga_steps_done_total", "Steps done.", number(seen.steps_done.value()));
  page.counter("saga_steps_undone_total", "Steps compensated.", number(seen.steps_undone.value()));
  page.counter("saga_calls_total", "Calls of aggregates, services and sagas.", number(seen.calls.value()));
  page.counter("saga_failed_attempts_total", "Calls that failed and may be tried again.",
               number(seen.failed_attempts.value()));
  page.counter("workflow_replays_total", "Workflow functions that were replayed from their history.",
               number(seen.replays.value()));
  page.counter("workflow_continuations_total", "Iterations that workflows began with a new input.",
               number(seen.continuations.value()));
  page.counter("workflow_function_retries_total", "Temporary failures to run a workflow's function.",
               number(seen.function_retries.value()));
  page.counter("saga_unread_signals_total", "Signals that were still pending when their run ended.",
               number(seen.unread_signals.value()));

  metrics_page::labelled calls, failures, timeouts, broken, full, open, waiting, under_way;
  for (const auto& [name, service] : engine.services) {
    const auto& one = service->measured();
    calls.emplace_back(name, number(one.calls.value()));
    failures.emplace_back(name, number(one.failures.value()));
    timeouts.emplace_back(name, number(one.timeouts.value()));
    broken.emplace_back(name, number(one.refused_by_breaker.value()));
    full.emplace_back(name, number(one.refused_by_bulkhead.value()));
    open.emplace_back(name, number(static_cast<int>(service->breaker().now())));
    waiting.emplace_back(name, number(service->bulkhead().waiting()));
    under_way.emplace_back(name, number(service->bulkhead().under_way()));
  }
  page.counters("service_calls_total", "Calls of an external service.", "service", calls);
  page.counters("service_failures_total", "Calls that failed.", "service", failures);
  page.counters("service_timeouts_total", "Calls that timed out.", "service", timeouts);
  page.counters("service_refused_by_breaker_total", "Calls rejected by the circuit breaker.", "service", broken);
  page.counters("service_refused_by_bulkhead_total", "Calls rejected because the bulkhead was full.", "service", full);
  page.gauges("service_breaker_state", "0 closed, 1 open, 2 half-open.", "service", open);
  page.gauges("service_calls_under_way", "Calls in flight.", "service", under_way);
  page.gauges("service_queue_depth", "Calls waiting for bulkhead capacity.", "service", waiting);
}

void add_cluster(metrics_page& page, const runtime::event_log& events, const runtime::cluster_status& cluster,
                 bool is_passive) {
  std::size_t led = 0;
  for (std::uint16_t i = 0; i < events.shard_count(); ++i) led += events.led_here(storage::shard_id{i}) ? 1 : 0;
  const auto nobody_leads = [](const runtime::shard_status& one) { return one.leader.value == 0; };
  const auto leaderless = cluster.members
                              ? static_cast<std::size_t>(std::ranges::count_if(cluster.shards, nobody_leads))
                              : (is_passive ? 0 : events.shard_count() - led);
  page.gauge("shards_led", "Shards that this node leads.", number(led));
  page.gauge("shards_without_leader", "Shards with no leader known to this node.", number(leaderless));
  std::uint64_t leader_changes = 0;
  for (const auto& shard : cluster.shards) leader_changes += shard.leader_changes;
  page.counter("leader_changes_total", "Elections and leadership transfers that this node has seen, in all shards.",
               number(leader_changes));

  std::map<runtime::node_id, std::uint64_t> behind;
  for (const auto& shard : cluster.shards)
    for (const auto& one : shard.followers) behind[one.node] += one.entries_behind;
  metrics_page::labelled reached, lag;
  for (const auto& one : cluster.nodes) {
    reached.emplace_back(one.name, one.reached ? 1 : 0);
    if (!one.self) lag.emplace_back(one.name, number(behind[one.node]));
  }
  page.gauges("member_reached", "1 if this node can send to that member of the cluster.", "member", reached);
  page.gauges("follower_lag_batches", "Batches of the shards led here that a member is not known to have on its disk.",
              "member", lag);
}

void add_disk(metrics_page& page, const background_readings& seen) {
  page.gauge("disk_size_bytes", "Size of the file system that holds the data directory.", number(seen.disk_bytes));
  page.gauge("disk_free_bytes", "Free space available to this process on the data directory's file system.",
             number(seen.disk_free_bytes));
  page.gauges("data_folder_bytes", "Disk usage of the data directory, by part.", "part",
              {seen.folder_bytes.begin(), seen.folder_bytes.end()});
  metrics_page::labelled oldest, certificates;
  if (seen.oldest_event) oldest.emplace_back("", in_seconds(*seen.oldest_event));
  for (const auto& [name, end] : seen.certificates_end) certificates.emplace_back(name, in_seconds(end));
  page.gauges("oldest_event_timestamp_seconds", "Time of the oldest event in the log.", "", oldest);
  page.gauges("certificate_end_timestamp_seconds", "Expiry time of a certificate.", "certificate", certificates);
}

/// Names and help as in Prometheus' own client libraries.
void add_process(metrics_page& page, const measured_parts& parts) {
  const auto& seen = parts.process;
  page.counter("process_cpu_seconds_total", "Total user and system CPU time spent in seconds.", seen.cpu_seconds);
  page.gauge("process_resident_memory_bytes", "Resident memory size in bytes.", number(seen.resident_bytes));
  page.gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", number(seen.virtual_bytes));
  page.gauge("process_max_fds", "Maximum number of open file descriptors.", number(seen.files_max));
  if (!parts.background) return;
  page.gauge("process_open_fds", "Number of open file descriptors.", number(parts.background->open_files));
  page.gauge("process_start_time_seconds", "Start time of the process since unix epoch in seconds.",
             in_seconds(parts.background->process_start));
}

}  // namespace

std::string render_metrics(const measured_parts& parts) {
  metrics_page page;
  page.info("build_info", "Always 1; the labels describe the build.",
            {{"version", BV_VERSION},
             {"data_format", std::to_string(storage::data_format)},
             {"feature_level", std::to_string(runtime::own_feature_level())}});
  page.gauge("ready", "1 if the node is ready to serve requests.", parts.not_ready_because.empty() ? 1 : 0);
  if (!parts.not_ready_because.empty())
    page.gauges("not_ready", "1 for the reason that the node is not ready.", "reason", {{parts.not_ready_because, 1}});
  metrics_page::labelled warnings;
  std::vector codes{"apps_differ", "connector_failing", "copies_differ",   "handler_unavailable",
                    "log_damaged", "replicas_disagree", "replicas_differ", "secret_unavailable"};
  for (const auto& code : parts.outbound_warning_codes) codes.push_back(code.c_str());
  for (const char* const code : codes)
    warnings.emplace_back(code, std::ranges::count(parts.warnings, code) > 0 ? 1 : 0);
  page.gauges("warning", "1 while /readyz reports this warning.", "code", warnings);
  add_cluster(page, parts.events, parts.cluster, parts.is_passive);
  add_runtime(page, parts.runtime);
  // Types without events are listed too, because increase() overlooks the first sample of a new series.
  page.counters("domain_events_total", "Events by aggregate and event name.", "type",
                {parts.event_counts.begin(), parts.event_counts.end()});
  add_journal(page, parts.commits);
  page.counter("read_model_writes_total", "Rows of read models that were written or removed.",
               number(parts.read_model_writes));
  add_sagas(page, parts.sagas);
  if (parts.schedules) add_schedules(page, *parts.schedules);
  if (parts.protocols) parts.protocols(page);
  page.counter("log_lines_dropped_total", "Log lines dropped because the queue was full.",
               number(parts.dropped_log_lines));
  if (parts.background) add_disk(page, *parts.background);
  add_process(page, parts);
  return parts.format == edge::metrics_format::openmetrics ? page.openmetrics_text() : page.text();
}

}  // namespace bv::tools
