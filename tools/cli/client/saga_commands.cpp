#include "tools/cli/client/saga_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <optional>

#include "base/schema/json/json.hpp"
#include "base/schema/tombstone.hpp"
#include "protocols/rpc/client/attempts.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"
#include "sagas/engine/call.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

constexpr std::size_t page_rows_max = 100;  ///< the contract's

/// False also if the saga cannot be read.
bool is_not_started(rpc::node_client& node, const std::string& id, const client_manner& how) {
  const auto entity = rpc::find_entity(node, how.tenant, "saga/" + id);
  if (!entity) return false;
  const auto seen = rpc::answer_to<runtime::entity_view>(
      [&](runtime::view_handler answer) {
        node.entities().view({.entity = entity->key, .deadline = how.now() + how.timeout}, std::move(answer));
      },
      how.timeout);
  return seen && schema::is_gone(*entity->contract, seen->state);
}

}  // namespace

result<json::object> ask_page(rpc::node_client& node, const schema::query_contract& query,
                              const json::object& parameters, const client_manner& how) {
  BV_ASSIGN(const auto message, schema::to_message(query.parameters(), json::serialize(parameters)));
  const auto ask = [&](rpc::answer_handler<bytes> answer) {
    node.ask_query(how.query_tenant, query.name(), message, std::move(answer));
  };
  auto told = rpc::answer_to<bytes>(ask, how.timeout);
  // A long list reaches the caller's rate limit.
  if (!told && told.error().code == "rate_limited")
    told = rpc::attempts(how.timeout).run<bytes>([&](auto answer) { answer(rpc::answer_to<bytes>(ask, how.timeout)); });
  if (!told) return failure(told.error());
  BV_ASSIGN(const auto text, schema::to_json(query.answer(), *told));
  return json::parse(text).as_object();
}

result<json::array> query_rows(rpc::node_client& node, std::string_view query_name, json::object parameters,
                               std::size_t count_max, const client_manner& how) {
  BV_ASSIGN(const auto* query, rpc::find_query(node, query_name));
  json::array rows;
  while (rows.size() < count_max) {
    if (query->parameters().find_shown("limit")) parameters["limit"] = std::min(count_max - rows.size(), page_rows_max);
    BV_ASSIGN(auto page, ask_page(node, *query, parameters, how));
    for (auto& row : page["items"].as_array()) rows.push_back(std::move(row));
    const auto* next = page.if_contains("nextCursor");
    if (!next) break;
    parameters["cursor"] = *next;
  }
  return rows;
}

result<stored_run> read_run(rpc::node_client& node, const std::string& id, const client_manner& how) {
  BV_ASSIGN(const auto entity, rpc::find_entity(node, how.tenant, "saga/" + id));
  const auto request = [&](runtime::view_handler answer) {
    node.entities().view({.entity = entity.key, .deadline = how.now() + how.timeout}, std::move(answer));
  };
  BV_ASSIGN(const auto view, rpc::answer_to<runtime::entity_view>(request, how.timeout));
  stored_run run{entity.key, view.version, {}};
  BV_TRY(sagas::run::contract::decode(view.state, run.state));
  return run;
}

result<void> ask_each_run(rpc::node_client& node, const std::vector<std::string>& ids, ask_options command,
                          const client_manner& how) {
  std::optional<error> first;
  for (const auto& id : ids) {
    command.entity = "saga/" + id;
    auto told = run_ask(node, command, how);
    if (told) continue;
    if (told.error().context.empty()) told.error().context = id;
    if (first)
      how.remark(describe(told.error()));
    else
      first = std::move(told.error());
  }
  return first ? result<void>(failure(*first)) : result<void>();
}

result<void> run_sagas(rpc::node_client& node, const sagas_options& what, const client_manner& how) {
  json::object parameters;
  if (!what.status.empty()) parameters["status"] = what.status;
  if (!what.definition.empty()) parameters["definition"] = what.definition;
  if (!what.attributes.empty()) parameters["attribute"] = json::array(what.attributes.begin(), what.attributes.end());
  if (!what.parent.empty()) parameters["parent"] = what.parent;
  BV_ASSIGN(const auto rows,
            query_rows(node, what.parked_only ? "ListDeadLetters" : "ListSagas", parameters, what.count_max, how));
  print_rows(rows, how);
  return {};
}

result<void> run_saga_start(rpc::node_client& node, const saga_start_options& what, const client_manner& how) {
  json::object fields{{"definition", what.definition}, {"input", what.input}};
  if (!what.owner.empty()) fields["owner"] = what.owner;
  if (!what.signal.empty()) fields["signal"] = json::object{{"name", what.signal}, {"payload", what.payload}};
  return ask_each_run(node, {sagas::saga_id(what.definition, what.business_id)},
                      {{}, "startRun", json::serialize(fields), what.command_id, {}}, how);
}

result<void> run_saga_signal(rpc::node_client& node, const saga_signal_options& what, const client_manner& how) {
  const json::object fields{{"name", what.name}, {"payload", what.payload}};
  BV_TRY(ask_each_run(node, {what.id}, {{}, "receive", json::serialize(fields), what.command_id, {}}, how));
  if (is_not_started(node, what.id, how))
    how.remark("no run '" + what.id + "' exists yet; the signal is kept in case it starts");
  return {};
}

result<void> run_cancel(rpc::node_client& node, const saga_cancel_options& what, const client_manner& how) {
  return ask_each_run(node, what.ids, {{}, "cancel", json::serialize(json::object{{"reason", what.reason}}), {}, {}},
                      how);
}

}  // namespace bv::tools
