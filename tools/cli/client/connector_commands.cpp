// Connectors and webhook endpoints have different contracts. An endpoint is converted to a connector's JSON form, so
// that one piece of code prints both.
#include "tools/cli/client/connector_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/saga_commands.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

constexpr std::string_view webhook_id_prefix = "webhook.";

bool names_webhook(const connector_options& options) { return options.id.starts_with(webhook_id_prefix); }

std::string connector_entity(const connector_options& options) {
  return names_webhook(options) ? "bv_webhook/" + options.id.substr(webhook_id_prefix.size())
                                : "bv_connector/" + options.id;
}

result<void> ask_connector(rpc::node_client& node, const connector_options& options, const char* command,
                           const json::object& fields, const client_manner& how) {
  return run_ask(node, {.entity = connector_entity(options), .command = command, .fields = json::serialize(fields)},
                 how);
}

tl::unexpected<error> no_such_connector(const connector_options& options) {
  return failure(error_kind::not_found, names_webhook(options) ? "webhook_unknown" : "connector_unknown",
                 "there is no connector '" + options.id + "'; `bv connectors list` shows the IDs");
}

result<json::object> read_connector(rpc::node_client& node, const connector_options& options,
                                    const client_manner& how) {
  auto state = read_state(node, connector_entity(options), how);
  if (!state && state.error().code == "not_found") return no_such_connector(options);
  return state;
}

/// Empty if the member is absent.
std::string_view text_field(const json::object& object, std::string_view name) {
  const auto* const member = object.if_contains(name);
  return member && member->is_string() ? std::string_view(member->get_string()) : std::string_view();
}

/// `endpoint` is a row of ListWebhooks.
json::object row_of_webhook(const json::object& endpoint) {
  json::object row{{"id", std::string(webhook_id_prefix).append(text_field(endpoint, "id"))},
                   {"direction", "outgoing"},
                   {"target", endpoint.at("url")}};
  for (const auto* const name : {"events", "status", "delivered", "failed", "retrying", "deadLetters", "replaying",
                                 "lagEvents", "oldestPendingAt"})
    if (const auto* const member = endpoint.if_contains(name)) row[name] = *member;
  const auto code = text_field(endpoint, "problem");
  if (code.empty()) return row;
  json::object problem{{"code", code}};
  if (const auto* const since = endpoint.if_contains("failingSince")) problem["since"] = *since;
  row["problem"] = std::move(problem);
  return row;
}

/// The connector's row, with its replay, retries, last loss and partitions.
result<json::object> connector_details(rpc::node_client& node, const connector_options& options,
                                       const client_manner& how) {
  BV_ASSIGN(const auto state, read_connector(node, options, how));
  json::object details;
  if (names_webhook(options)) {
    const json::object parameters{{"webhook", options.id.substr(webhook_id_prefix.size())}};
    BV_ASSIGN(const auto rows, query_rows(node, "ListWebhooks", parameters, 1, how));
    if (rows.empty()) return no_such_connector(options);
    details = row_of_webhook(rows.front().as_object());
    details["cursor"] = state.at("live").at("cursor");
  } else {
    BV_ASSIGN(const auto rows, query_rows(node, "ListBvConnectors", {}, options.count_max, how));
    const auto row = std::ranges::find(rows, std::string_view(options.id),
                                       [](const json::value& listed) { return text_field(listed.as_object(), "id"); });
    if (row == rows.end()) return no_such_connector(options);
    details = row->as_object();
  }
  if (const auto* const replay = state.if_contains("replay")) details["replay"] = *replay;
  auto retries = state.at("live").at("retries").as_array();
  for (const auto& retry : state.at("replayed").at("retries").as_array()) retries.push_back(retry);
  details["retries"] = std::move(retries);
  details["lastLoss"] = state.at("lastLoss");
  if (const auto* const partitions = state.if_contains("partitions")) details["partitions"] = *partitions;
  return details;
}

std::string connector_status_text(const json::object& row) {
  const auto* const replaying = row.if_contains("replaying");
  return std::string(text_field(row, "status")).append(replaying && replaying->as_bool() ? ", replaying" : "");
}

bool is_incoming_row(const json::object& row) { return text_field(row, "direction") == "incoming"; }

/// The broker has an incoming connector's lag and dead letters.
json::object connector_table_row(const json::object& row) {
  const auto outgoing_count = [&](std::string_view name) {
    const auto* const count = row.if_contains(name);
    return count && !is_incoming_row(row) ? *count : json::value("-");
  };
  const auto* const problem = row.if_contains("problem");
  return {{"id", row.at("id")},
          {"target", std::string(is_incoming_row(row) ? "from " : "to ").append(text_field(row, "target"))},
          {"status", connector_status_text(row)},
          {"lag", outgoing_count("lagEvents")},
          {"delivered", row.at("delivered")},
          {"failed", row.at("failed")},
          {"dead letters", outgoing_count("deadLetters")},
          {"problem", problem ? text_field(problem->as_object(), "code") : std::string_view()}};
}

std::string replay_text(const json::object& window) {
  const auto is_set = [&](std::string_view flag) { return window.contains(flag) && window.at(flag).as_bool(); };
  std::string text = is_set("onlyDeadLetters") || is_set("onlyMissed") ? "dead letters" : "all events";
  for (const auto* const bound : {"after", "since", "before"})
    if (const auto value = text_field(window, bound); !value.empty())
      text.append(" ").append(bound).append(" ").append(value);
  return text;
}

std::string partition_position_text(const json::object& partition) {
  if (const auto start = text_field(partition, "start"); start != "offset")
    return std::string("moving to ").append(start);
  const auto offset = "offset " + json::serialize(partition.at("offset"));
  const auto* const stop = partition.if_contains("stop");
  return stop ? ("stopped at " + offset + ": ").append(text_field(stop->as_object(), "reason")) : offset;
}

json::object connector_summary(const json::object& details) {
  json::object summary;
  const auto copy = [&summary](const json::object& from, std::string_view name, std::string_view label) {
    const auto* const member = from.if_contains(name);
    const bool is_empty = !member || *member == json::string() || *member == json::array();
    if (!is_empty) summary[label] = *member;
  };
  for (const auto* const name : {"id", "direction", "target", "events"}) copy(details, name, name);
  summary["status"] = connector_status_text(details);
  if (const auto* const problem = details.if_contains("problem")) {
    copy(problem->as_object(), "code", "problem");
    copy(problem->as_object(), "message", "reason");
    copy(problem->as_object(), "node", "reported by");
    copy(problem->as_object(), "since", "since");
  }
  copy(details, "delivered", is_incoming_row(details) ? "committed" : "delivered");
  copy(details, "failed", is_incoming_row(details) ? "dead letters" : "failed");
  if (const auto* const partitions = details.if_contains("partitions"))
    for (const auto& partition : partitions->as_array())
      summary[text_field(partition.as_object(), "id")] = partition_position_text(partition.as_object());
  if (is_incoming_row(details)) return summary;
  copy(details, "deadLetters", "dead letters");
  copy(details, "lagEvents", "lag");
  copy(details, "oldestPendingAt", "oldest pending");
  copy(details, "cursor", "cursor");
  copy(details, "lastLoss", "last loss");
  if (const auto* const replay = details.if_contains("replay")) summary["replay"] = replay_text(replay->as_object());
  copy(details, "retries", "retries");
  return summary;
}

json::object selected_dead_letters(const connector_options& options) {
  if (options.event_ids.empty()) return {};
  return {{"ids", json::array(options.event_ids.begin(), options.event_ids.end())}};
}

}  // namespace

result<void> run_connectors_list(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  const auto connectors = query_rows(node, "ListBvConnectors", {}, options.count_max, how);
  if (!connectors && connectors.error().kind != error_kind::forbidden) return failure(connectors.error());
  const auto endpoints = query_rows(node, "ListWebhooks", {}, options.count_max, how);
  if (!endpoints && (!connectors || endpoints.error().kind != error_kind::forbidden))
    return failure(connectors ? endpoints.error() : connectors.error());
  if (!connectors) how.remark("only webhook endpoints are listed: " + describe(connectors.error()));
  if (!endpoints) how.remark("webhook endpoints are not listed: " + describe(endpoints.error()));

  auto rows = connectors.value_or(json::array());
  for (const auto& endpoint : endpoints.value_or(json::array())) rows.push_back(row_of_webhook(endpoint.as_object()));
  rows.resize(std::min(rows.size(), options.count_max));
  if (!how.on.json)
    for (auto& row : rows) row = connector_table_row(row.as_object());
  print_rows(rows, how);
  return {};
}

result<void> run_connectors_show(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  BV_ASSIGN(const auto details, connector_details(node, options, how));
  how.write(repl::to_text(how.on.json ? details : connector_summary(details), how.on) + "\n");
  return {};
}

result<void> run_connectors_pause(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  return ask_connector(node, options, "pause", {}, how);
}

result<void> run_connectors_resume(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  return ask_connector(node, options, "resume", {}, how);
}

result<void> run_connectors_replay(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  json::object fields;
  if (!options.after.empty()) fields["after"] = options.after;
  if (!options.since.empty()) fields["since"] = options.since;
  if (!options.before.empty()) fields["before"] = options.before;
  if (options.from_beginning) fields["fromBeginning"] = true;
  if (options.after.empty() && options.since.empty() && !options.from_beginning)
    return failure(error_kind::invalid, "replay_unbounded",
                   "specify where the replay starts: --after, --since or --from-beginning");
  return ask_connector(node, options, "replay", fields, how);
}

result<void> run_connectors_cancel_replay(rpc::node_client& node, const connector_options& options,
                                          const client_manner& how) {
  return ask_connector(node, options, "cancelReplay", {}, how);
}

result<void> run_connectors_seek(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  if (names_webhook(options))
    return failure(error_kind::not_found, "partition_unknown", "only an incoming Kafka connector has partitions");
  json::object fields{{"to", options.to}};
  if (!options.partition.empty()) fields["partition"] = options.partition;
  return ask_connector(node, options, "seek", fields, how);
}

result<void> run_connectors_delete(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  return ask_connector(node, options, "remove", {}, how);
}

result<void> run_connectors_dead_letters(rpc::node_client& node, const connector_options& options,
                                         const client_manner& how) {
  BV_ASSIGN(const auto state, read_connector(node, options, how));
  if (!names_webhook(options) && is_incoming_row(state.at("declaration").as_object()))
    return failure(error_kind::conflict, "connector_incoming",
                   "this connector is incoming; read its dead letters from the broker");
  print_rows(state.at(names_webhook(options) ? "missed" : "deadLetters").as_array(), how);
  return {};
}

result<void> run_connectors_retry(rpc::node_client& node, const connector_options& options, const client_manner& how) {
  return ask_connector(node, options, "replayDeadLetters", selected_dead_letters(options), how);
}

result<void> run_connectors_discard(rpc::node_client& node, const connector_options& options,
                                    const client_manner& how) {
  if (options.event_ids.empty() && !options.all)
    return failure(error_kind::invalid, "missing_field", "name the events to discard, or pass --all");
  return ask_connector(node, options, "discardDeadLetters", selected_dead_letters(options), how);
}

}  // namespace bv::tools
