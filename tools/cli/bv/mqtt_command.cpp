// `bv mqtt`: lists and removes the sessions of a tenant's MQTT broker, and raises its number of partitions.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json.hpp>
#include <limits>
#include <memory>

#include "protocols/rpc/named.hpp"
#include "tools/cli/bv/client_commands.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/client/saga_commands.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

/// The limits of the contracts.
constexpr std::size_t mqtt_page_rows_max = 1000, mqtt_partitions_max = 64;

constexpr const char* repartition_effects =
    "With several partitions, each publisher's messages stay in order, but messages of different publishers have no "
    "common order. Existing persistent sessions stay in their partition until they end. The number cannot be lowered.";

/// The arguments of all `bv mqtt` commands; each reads its own.
struct mqtt_options {
  std::string prefix, principal, client_id;
  bool connected = false, queued = false;
  std::size_t count_max = std::numeric_limits<std::size_t>::max();
  std::size_t partitions = 0;  ///< 0: only print the number
};

result<json::object> ask_mqtt_page(rpc::node_client& node, const json::object& parameters, const client_manner& how) {
  BV_ASSIGN(const auto* const query, rpc::find_query(node, "ListMqttClients"));
  return ask_page(node, *query, parameters, how);
}

/// Prints no receipt, because the partition's version and events mean nothing to an operator.
result<void> ask_mqtt_partition(rpc::node_client& node, std::string_view partition, const char* command,
                                const json::object& fields, client_manner how) {
  how.write = [](std::string_view) {};
  return run_ask(
      node, {.entity = "bv_broker/" + std::string(partition), .command = command, .fields = json::serialize(fields)},
      how);
}

json::object mqtt_table_row(const json::object& client) {
  const auto* const node = client.if_contains("node");
  return {{"client", client.at("clientId")},
          {"principal", client.at("principal")},
          {"status", client.at("connected").as_bool() ? "connected" : "disconnected"},
          {"since", client.at("since")},
          {"backlog", client.at("queued")},
          {"subscriptions", client.at("subscriptions")},
          {"address", client.at("address")},
          {"node", node ? *node : json::value("")},
          {"partition", client.at("partition")}};
}

json::object mqtt_totals(const json::object& page) {
  json::object totals;
  for (const auto* const name : {"partitions", "sessions", "connectedClients", "retained"})
    totals[name] = page.at(name);
  return totals;
}

/// JSON is printed page by page, so a long list needs no memory. A table needs all its rows for the column widths.
result<void> run_mqtt_clients(rpc::node_client& node, const mqtt_options& options, const client_manner& how) {
  json::object parameters{{"prefix", options.prefix}, {"connected", options.connected}, {"queued", options.queued}};
  if (!options.principal.empty()) parameters["principal"] = json::array({json::value(options.principal)});
  json::array table;
  json::object totals;
  for (auto remaining = options.count_max; remaining > 0;) {
    parameters["limit"] = std::min(remaining, mqtt_page_rows_max);
    BV_ASSIGN(const auto page, ask_mqtt_page(node, parameters, how));
    const auto& clients = page.at("items").as_array();
    if (how.on.json)
      print_rows(clients, how);
    else
      for (const auto& client : clients) table.push_back(mqtt_table_row(client.as_object()));
    totals = mqtt_totals(page);
    remaining -= std::min(remaining, clients.size());
    if (!page.contains("nextCursor")) break;
    parameters["cursor"] = page.at("nextCursor");
  }
  if (how.on.json) return {};
  print_rows(table, how);
  how.remark(std::to_string(table.size()) + " of " + repl::in_one_line(totals["sessions"]) + " sessions listed; " +
             repl::in_one_line(totals["connectedClients"]) + " connected in total");
  return {};
}

result<void> run_mqtt_groups(rpc::node_client& node, const mqtt_options&, const client_manner& how) {
  BV_ASSIGN(const auto page, ask_mqtt_page(node, {{"limit", 1}}, how));
  print_rows(page.at("groups").as_array(), how);
  return {};
}

result<void> run_mqtt_remove(rpc::node_client& node, const mqtt_options& options, const client_manner& how) {
  // An ID sorts before all others that start with it.
  BV_ASSIGN(const auto page, ask_mqtt_page(node, {{"prefix", options.client_id}, {"limit", 1}}, how));
  const auto& found = page.at("items").as_array();
  if (found.empty() || found.front().at("clientId") != json::value(options.client_id))
    return failure(error_kind::not_found, "session_unknown",
                   "no session has the client ID '" + options.client_id + "'; `bv mqtt clients` shows the IDs");
  const auto& client = found.front();
  BV_TRY(ask_mqtt_partition(node, client.at("partition").as_string(), "removeSession",
                            {{"clientId", options.client_id}}, how));
  how.write((how.on.json ? repl::to_text(client, how.on)
                         : "removed the session of " + repl::in_one_line(client.at("clientId")) +
                               " with a backlog of " + repl::in_one_line(client.at("queued"))) +
            "\n");
  return {};
}

result<void> run_mqtt_partitions(rpc::node_client& node, const mqtt_options& options, const client_manner& how) {
  json::object report{{"partitions", options.partitions}};
  if (options.partitions == 0) {
    BV_ASSIGN(const auto page, ask_mqtt_page(node, {{"limit", 1}}, how));
    report = mqtt_totals(page);
  } else {
    BV_TRY(ask_mqtt_partition(node, "main", "setPartitions", {{"count", options.partitions}}, how));
  }
  how.write(repl::to_text(report, how.on) + "\n");
  if (options.partitions > 1 && !how.on.json) how.remark(repartition_effects);
  return {};
}

}  // namespace

void add_mqtt_commands(CLI::App& app, invocation& call) {
  using action = result<void> (*)(rpc::node_client&, const mqtt_options&, const client_manner&);
  auto* mqtt = app.add_subcommand("mqtt", "Operate the MQTT broker: its sessions, backlogs and partitions");
  mqtt->require_subcommand(1);
  const auto options = std::make_shared<mqtt_options>();
  const auto add = [&](const char* name, const char* about, action run) {
    return add_client(*mqtt, name, about, call, [options, run](rpc::node_client& node, const client_manner& how) {
      return run(node, *options, how);
    });
  };

  auto* clients = add("clients", "List sessions by client ID, with their backlogs", run_mqtt_clients);
  clients->add_option("--prefix", options->prefix, "Only client IDs that begin with this text");
  clients->add_option("--principal", options->principal, "Only the sessions of this principal, such as bv_device:ID");
  clients->add_flag("--connected", options->connected, "Only connected clients");
  clients->add_flag("--queued", options->queued, "Only sessions with a backlog");
  clients->add_option("--count", options->count_max, "Maximum number of results; default: all")
      ->check(CLI::Range(1, std::numeric_limits<int>::max()));
  add("groups", "List shared subscriptions with their members and backlogs", run_mqtt_groups);
  add("remove", "End a session with its subscriptions and backlog, and disconnect its client", run_mqtt_remove)
      ->add_option("client-id", options->client_id, "The client ID")
      ->required();
  auto* partitions = add("partitions", "Print the number of partitions, or raise it", run_mqtt_partitions);
  partitions->add_option("count", options->partitions, "The new number")
      ->check(CLI::Range(std::size_t{1}, mqtt_partitions_max));
  partitions->footer(repartition_effects);
}

}  // namespace bv::tools
