// What a node's contracts have, and what somebody is told who wants it by RPC. A JSON object a line:
//   contract_elements ADDRESS               each command, state, kind of events and query, with a body that its contract takes
//   contract_elements ADDRESS USER TOKEN    reads such lines with an `id`, and prints the code of each refusal, or nothing
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <future>
#include <iostream>
#include <mutex>

#include "base/schema/foreign/example.hpp"
#include "base/schema/foreign/names.hpp"
#include "base/schema/json/json.hpp"
#include "base/sha256.hpp"
#include "protocols/grpc/proto/services.hpp"
#include "protocols/rpc/client/remote_client.hpp"

using namespace bv;
namespace json = boost::json;

namespace {

json::array routes_of(const std::vector<schema::route>& all) {
  json::array routes;
  for (const auto& one : all) routes.push_back({{"method", one.method}, {"path", one.path}});
  return routes;
}

/// The first method of gRPC that is that.
template <class Is>
std::string method_that(const grpc::described_services& all, Is is) {
  const auto found = std::ranges::find_if(all.offers, is);
  return found == all.offers.end() ? "" : found->name;
}

std::string protobuf_in_hex(const schema::struct_type& parameters) {
  std::string message;
  const auto example = schema::to_message(parameters, schema::example_json(parameters));
  return example && grpc::put_struct(message, parameters, *example) ? to_hex(message) : "";
}

json::value graphql_input(const schema::struct_type& parameters) {
  return json::parse(schema::example_json(parameters, {false, [](const schema::enum_type& of, std::size_t ordinal) {
                                                         return schema::capital_case(of.values[ordinal]);
                                                       }}));
}

void list_elements(const rpc::node_client& node) {
  using offer = grpc::offer;
  const auto services = grpc::services_of(node.aggregates(), node.queries());
  for (const auto* contract : node.aggregates()) {
    const auto print = [&](json::object line) {
      line["type"] = contract->name();
      line["owned"] = contract->owned();
      std::cout << json::serialize(line) << '\n';
    };
    const auto method = [&](offer::kind is) {
      return method_that(services, [&](const offer& one) { return one.is == is && one.of == contract; });
    };
    print({{"kind", "state"},
           {"grpc", method(offer::kind::state)},
           {"scope", contract->state_scope()},
           {"routes", routes_of(contract->state_routes())}});
    print({{"kind", "history"}, {"grpc", method(offer::kind::history)}, {"scope", contract->events_scope()}});
    for (const auto& event : contract->events())
      print({{"kind", "events"},
             {"grpc", method(offer::kind::events)},
             {"scope", contract->events_scope()},
             {"event", event.type}});
    for (const auto& command : contract->commands())
      print({{"kind", "command"},
             {"scope", command.scope},
             {"command", command.name},
             {"grpc", method_that(services, [&](const offer& one) { return one.command == &command; })},
             {"protobuf", protobuf_in_hex(*command.parameters)},
             {"graphql", graphql_input(*command.parameters)},
             {"internal", command.internal},
             {"operators", command.sender == schema::sender::operators},
             {"guarded", command.sender == schema::sender::operators || command.sender == schema::sender::sagas},
             {"routes", routes_of(command.routes)},
             {"body", json::parse(schema::example_json(*command.parameters))}});
  }
  for (const auto* query : node.queries()) {
    const auto body = json::parse(schema::example_json(query->parameters(), {.only_required = true}));
    json::object numbers;
    for (const auto& one : query->parameters().fields()) numbers[one.name] = grpc::number_of(one);
    const json::object line{
        {"kind", "query"},       {"grpc", method_that(services, [&](const offer& one) { return one.query == query; })},
        {"numbers", numbers},    {"scope", query->scope()},
        {"name", query->name()}, {"routes", routes_of({query->route()})},
        {"body", body}};
    std::cout << json::serialize(line) << '\n';
  }
}

/// The first answer that `ask` gives to its handler.
template <class Ask>
result<void> outcome_of(Ask ask) {
  std::promise<result<void>> told;
  const auto first = std::make_shared<std::once_flag>();
  const std::shared_ptr<void> kept = ask([&told, first](const auto& answer) {
    std::call_once(*first, [&] { told.set_value(answer ? result<void>() : failure(answer.error())); });
  });
  return told.get_future().get();
}

result<void> send(rpc::node_client& node, const schema::aggregate_contract& contract, const entity_key& entity,
                  const json::object& wish) {
  const auto& command = *contract.find_command(wish.at("command").as_string().c_str());
  const auto body = json::serialize(wish.at("body"));
  schema::message_draft draft(contract, command);
  draft.set_body(body);
  for (const auto& one : command.parameters->fields())
    if (one.generated) draft.set_generated(one.name, "0123456789abcdef0123456789abcdef");
  BV_ASSIGN(const auto message, draft.finish());
  runtime::command_request request{.entity = entity, .command = message};
  if (const auto* const traceparent = wish.if_contains("traceparent"))
    request.from.trace = traceparent->as_string().c_str();
  if (const auto* const tracestate = wish.if_contains("tracestate"))
    request.from.trace.append(" ").append(tracestate->as_string().c_str());
  return outcome_of([&](auto answer) { return node.entities().ask(request, answer), nullptr; });
}

result<void> want(rpc::node_client& node, const json::object& wish) {
  const auto text = [&](const char* name) { return std::string(wish.at(name).as_string()); };
  const auto kind = text("kind");
  if (kind == "query") {
    const auto& query = **std::ranges::find(node.queries(), text("name"), &schema::query_contract::name);
    BV_ASSIGN(const auto question, schema::to_message(query.parameters(), json::serialize(wish.at("body"))));
    return outcome_of([&](auto answer) { return node.ask_query({}, query.name(), question, answer), nullptr; });
  }
  const auto& contract = **std::ranges::find(node.aggregates(), text("type"), &schema::aggregate_contract::name);
  const auto entity = entity_key::trusted("default", contract.name(), text("id"));
  if (kind == "command") return send(node, contract, entity, wish);
  if (kind == "state")
    return outcome_of([&](auto answer) { return node.entities().view({.entity = entity}, answer), nullptr; });
  if (kind == "history") return outcome_of([&](auto answer) { return node.history(entity, 0, 1, answer), nullptr; });
  const auto event = std::ranges::find(contract.events(), text("event"), &schema::event_type::type);
  return outcome_of([&](auto answer) { return node.follow({{{contract.name(), {event->ordinal}}}, {}}, answer); });
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 2 && count != 4) return 2;
  const auto node = rpc::remote_client::connect(
      arguments[1], count == 2 ? rpc::remote_options{} : rpc::remote_options{arguments[2], arguments[3]});
  if (!node) {
    std::cerr << describe(node.error()) << '\n';
    return 1;
  }
  if (count == 2) return list_elements(**node), 0;
  for (std::string line; std::getline(std::cin, line);) {
    const auto told = want(**node, json::parse(line).as_object());
    std::cout << (told ? "" : told.error().code) << '\n';
  }
}
