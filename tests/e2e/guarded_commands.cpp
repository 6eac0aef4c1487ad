// Tells of every command of a node that is not for everybody, with a body that its contract takes, and what
// somebody is told who sends it by RPC:
//   guarded_commands ADDRESS USER    prints a JSON object a line
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <future>
#include <iostream>

#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/schema/json/json.hpp"

using namespace bv;
namespace json = boost::json;

namespace {

json::object example_of(const schema::struct_type& type);

std::string text_within(const schema::limits& bounds) {
  for (const std::string text : {"eve", "USD", "0123456789abcdef0123456789abcdef", "1"})
    if (text.size() >= bounds.min_length.value_or(0) && text.size() <= bounds.max_length.value_or(1000) &&
        (!bounds.matches || bounds.matches->matches(text)))
      return text;
  return {};
}

json::value example_of(const schema::field& of, schema::kind as) {
  if (!of.example.empty() && as == of.of) return json::parse(of.example);
  switch (as) {
    case schema::kind::boolean: return true;
    case schema::kind::text: return json::string(text_within(of.bounds));
    case schema::kind::data: return json::string("AAAA");
    case schema::kind::enumeration: return json::string(of.enumeration->values.back());
    case schema::kind::structure: return example_of(*of.structure);
    case schema::kind::list: return json::array{example_of(of, of.element)};
    default: break;
  }
  if (of.instant) return json::string("2030-01-01T00:00:00Z");
  return std::max<std::int64_t>(1, of.bounds.min.value_or(1));
}

json::object example_of(const schema::struct_type& type) {
  json::object made;
  for (const auto& one : type.fields()) {
    if (one.optional || one.generated || one.internal) continue;
    made[one.name] = example_of(one, one.of);
    if (type.is_union()) break;
  }
  return made;
}

result<runtime::receipt> send(rpc::node_client& node, const schema::aggregate_contract& contract,
                              const schema::command_type& command, const std::string& id, const std::string& body) {
  schema::message_draft draft(contract, command);
  draft.set_body(body);
  for (const auto& one : command.parameters->fields())
    if (one.generated) draft.set_generated(one.name, "0123456789abcdef0123456789abcdef");
  BV_ASSIGN(auto message, draft.finish());
  std::promise<result<runtime::receipt>> told;
  node.entities().ask({.entity = entity_key::trusted("default", contract.name(), id),
                       .command = std::move(message),
                       .command_id = {},
                       .from = {},
                       .deadline = {},
                       .expected_version = {}},
                      [&](auto answer) { told.set_value(std::move(answer)); });
  return told.get_future().get();
}

}  // namespace

int main(int count, char** arguments) {
  if (count != 3) return 2;
  const std::string user = arguments[2];
  auto node = rpc::remote_client::connect(arguments[1], {.principal = user});
  if (!node) {
    std::cerr << describe(node.error()) << '\n';
    return 1;
  }
  for (const auto* contract : (*node)->aggregates())
    for (const auto& command : contract->commands()) {
      if (command.sender != schema::sender::operators && command.sender != schema::sender::sagas)
        continue;  // whose it is, decides
      const auto body = example_of(*command.parameters);
      json::array routes;
      for (const auto& one : command.routes) routes.push_back({{"method", one.method}, {"path", one.path}});
      const auto told = send(**node, *contract, command, user, json::serialize(body));
      const json::object line{{"type", contract->name()},
                              {"command", command.name},
                              {"internal", command.internal},
                              {"operators", command.sender == schema::sender::operators},
                              {"routes", routes},
                              {"body", body},
                              {"told", told ? "" : told.error().code}};
      std::cout << json::serialize(line) << '\n';
    }
}
