#include "tools/cli/client/schedule_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <memory>
#include <semaphore>

#include "base/schema/sagas/schedule.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"
#include "runtime/common/calendar.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/saga_commands.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;
namespace schedule = sagas::schedule;

/// How long `trigger` waits for the outcome.
constexpr std::chrono::seconds trigger_wait_max{3};

std::string schedule_entity(const schedule_options& options) { return "bv_schedule/" + options.id; }

result<void> ask_schedule(rpc::node_client& node, const schedule_options& options, const char* command,
                          const json::object& fields, const client_manner& how) {
  return run_ask(node,
                 {.entity = schedule_entity(options),
                  .command = command,
                  .fields = json::serialize(fields),
                  .command_id = options.command_id},
                 how);
}

result<schedule::state> read_schedule(rpc::node_client& node, const schedule_options& options,
                                      const client_manner& how) {
  BV_ASSIGN(const auto entity, rpc::find_entity(node, how.tenant, schedule_entity(options)));
  const auto request = [&](runtime::view_handler handler) {
    node.entities().view({.entity = entity.key, .deadline = how.now() + how.timeout}, std::move(handler));
  };
  BV_ASSIGN(const auto view, rpc::answer_to<runtime::entity_view>(request, how.timeout));
  schedule::state state;
  BV_TRY(decode(view.state, state));
  if (view.version == 0 || state.removed)
    return failure(error_kind::not_found, "schedule_unknown", "there is no schedule '" + options.id + "'");
  return state;
}

/// "Mon 2027-02-01T09:00:00+01:00". A zone that this program lacks is shown as UTC.
std::string local_time_text(timestamp time, const std::string& zone_name) {
  constexpr const char* weekdays[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  const auto zone = common::time_zone::find(zone_name);
  return weekdays[std::chrono::weekday{common::day_of(time, zone_name)}.c_encoding()] +
         (" " + (zone ? zone->local_text(time) : to_rfc3339(time)));
}

json::object schedule_summary(const schedule::state& state) {
  const auto& settings = state.settings;
  json::object summary{{"rule", settings.rule},
                       {"zone", settings.zone.empty() ? "UTC" : settings.zone},
                       {"saga", settings.saga},
                       {"input", settings.input.empty() ? "{}" : settings.input}};
  if (!settings.time_field.empty()) summary["time field"] = settings.time_field;
  summary["overlap"] = to_string(settings.overlap);
  summary["missed"] =
      std::string(to_string(settings.missed)) +
      (settings.missed == schedule::missed_policy::all ? ", at most " + std::to_string(settings.catch_up_max) : "");
  summary["declared in code"] = state.declared;
  summary["status"] = !state.paused                ? "active"
                      : state.pause_reason.empty() ? "paused"
                                                   : "paused: " + state.pause_reason;
  summary["queued"] = state.queue.size();
  if (state.starting) summary["starting"] = state.starting->run_id;
  summary["totals"] = std::to_string(state.counts.started) + " started, " + std::to_string(state.counts.skipped) +
                      " skipped, " + std::to_string(state.counts.missed) + " missed, " +
                      std::to_string(state.counts.failed) + " failed";
  json::array upcoming, recent;
  for (const auto& time : state.upcoming)
    upcoming.push_back(json::object{{"time", local_time_text(time.at, settings.zone)}});
  for (const auto& entry : state.recent)
    recent.push_back(json::object{{"scheduled", local_time_text(entry.scheduled_at, settings.zone)},
                                  {"outcome", to_string(entry.outcome)},
                                  {"run or reason", entry.run_id + entry.reason}});
  if (!upcoming.empty()) summary["next"] = std::move(upcoming);
  if (!recent.empty()) summary["recent"] = std::move(recent);
  return summary;
}

json::object schedule_table_row(const json::object& row) {
  const std::string zone(row.at("zone").as_string());
  json::object shown{
      {"id", row.at("id")}, {"rule", row.at("rule")}, {"zone", zone.empty() ? "UTC" : zone}, {"saga", row.at("saga")}};
  shown["next"] = row.at("paused").as_bool() ? "paused" : "none";
  if (const auto* next = row.if_contains("nextAt"))
    shown["next"] = local_time_text(parse_rfc3339(next->as_string()).value_or(timestamp{}), zone);
  const auto* last = row.if_contains("last");
  shown["last"] = last ? last->at("outcome") : json::value("none");
  return shown;
}

}  // namespace

result<void> run_schedules_list(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  BV_ASSIGN(auto rows, query_rows(node, "ListBvSchedules", {{"prefix", options.prefix}}, options.count_max, how));
  if (!how.on.json)
    for (auto& row : rows) row = schedule_table_row(row.as_object());
  print_rows(rows, how);
  return {};
}

result<void> run_schedules_show(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  BV_ASSIGN(const auto state, read_schedule(node, options, how));
  if (how.on.json) return run_get(node, {.entity = schedule_entity(options)}, how);
  how.write(repl::to_text(schedule_summary(state), how.on) + "\n");
  return {};
}

result<void> run_schedules_set(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  return ask_schedule(node, options, "set",
                      {{"rule", options.rule},
                       {"zone", options.zone},
                       {"saga", options.saga},
                       {"input", options.input},
                       {"timeField", options.time_field},
                       {"overlap", options.overlap},
                       {"missed", options.missed},
                       {"catchUpMax", options.catch_up_max}},
                      how);
}

result<void> run_schedules_pause(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  return ask_schedule(node, options, "pause", {{"reason", options.reason}}, how);
}

result<void> run_schedules_resume(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  return ask_schedule(node, options, "resume", {}, how);
}

/// Both commands reset a schedule, so this sends the one that changes nothing else.
result<void> run_schedules_reset(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  BV_ASSIGN(const auto state, read_schedule(node, options, how));
  return state.paused ? run_schedules_pause(node, options, how) : run_schedules_resume(node, options, how);
}

result<void> run_schedules_delete(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  return ask_schedule(node, options, "remove", {}, how);
}

result<void> run_schedules_trigger(rpc::node_client& node, const schedule_options& options, const client_manner& how) {
  json::object fields;
  if (!options.time.empty()) fields["scheduledAt"] = options.time;
  auto silent = how;
  silent.write = [](std::string_view) {};
  BV_TRY(ask_schedule(node, options, "trigger", fields, silent));
  BV_ASSIGN(auto state, read_schedule(node, options, how));
  const auto number = state.triggers;
  const auto outcome = [&] { return std::ranges::find(state.recent, number, &schedule::entry::trigger); };

  // The first notification comes when the subscription begins, so no change is missed.
  const auto changes = std::make_shared<std::counting_semaphore<>>(0);
  const auto subscription = node.follow({.wanted = {{"bv_schedule"}}, .after = {}},
                                        [changes](const result<rpc::followed_events>&) { changes->release(); });
  const auto deadline = std::chrono::steady_clock::now() + trigger_wait_max;
  while (outcome() == state.recent.end() && std::chrono::steady_clock::now() < deadline &&
         changes->try_acquire_until(deadline)) {
    BV_ASSIGN(state, read_schedule(node, options, how));
  }

  const auto entry = outcome();
  const bool is_queued = entry == state.recent.end();
  if (!is_queued && entry->outcome != schedule::outcome::started)
    return failure(error_kind::conflict, "schedule_run_not_started",
                   std::string(to_string(entry->outcome)) + ": " + entry->reason);
  json::object report{{"outcome", is_queued ? "queued" : "started"}, {"trigger", number}};
  if (!is_queued) report["runId"] = entry->run_id;
  how.write((how.on.json ? repl::to_text(report, how.on) : is_queued ? "queued" : "started " + entry->run_id) + "\n");
  return {};
}

result<void> run_schedules_preview(const schedule_options& options, const client_manner& how) {
  BV_ASSIGN(const auto rule, schedule::time_rule::parse(options.rule, options.zone));
  BV_ASSIGN(const auto after, options.time.empty() ? result<timestamp>(how.now()) : parse_rfc3339(options.time));
  for (const auto time : rule.next_times(after, options.preview_count)) {
    const json::object row{{"at", to_rfc3339(time)}, {"local", rule.zone().local_text(time)}};
    how.write((how.on.json ? repl::to_text(row, how.on) : local_time_text(time, options.zone)) + "\n");
  }
  return {};
}

}  // namespace bv::tools
