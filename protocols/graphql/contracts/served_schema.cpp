#include "protocols/graphql/contracts/served_schema.hpp"

#include "base/text/split.hpp"
#include "protocols/graphql/types/definitions.hpp"
#include "protocols/graphql/types/introspection.hpp"

namespace bv::graphql {
namespace {

/// Its scalars, and those of the objects in it; nothing for which the door is asked again.
std::string example_selection(const named_type& type, unsigned depth) {
  if (type.is_leaf()) return {};
  std::string names;
  for (const auto& one : type.fields) {
    const bool plain = !is_meta(one.name) && !one.by.entity && one.name != "edges";
    if (plain && (depth > 0 || one.type.named->is_leaf()))
      names += one.name + example_selection(*one.type.named, depth - 1) + ' ';
  }
  return " { " + (names.empty() ? "__typename " : names) + '}';
}

std::string example_document(const type_system& types, const http::manual::operation& entry) {
  const auto dot = entry.name.find('.');
  const auto& root = *types.find(entry.name.substr(0, dot));
  const auto& field = *root.find(entry.name.substr(dot + 1));
  const auto given = schema::json_tape::parse(entry.input);
  std::vector<std::string> variables, arguments;
  for (const auto& one : field.arguments) {
    if (!given || !find_member(given->root(), one.name)) continue;
    variables.push_back('$' + one.name + ": " + one.type.text());
    arguments.push_back(one.name + ": $" + one.name);
  }
  const auto in_brackets = [](const std::vector<std::string>& all) {
    return all.empty() ? "" : '(' + join(all, ", ") + ')';
  };
  const auto* const word = &root == types.query ? "query" : &root == types.mutation ? "mutation" : "subscription";
  return word + (' ' + schema::pascal_case(field.name)) + in_brackets(variables) + " {\n  " + field.name +
         in_brackets(arguments) + example_selection(*field.type.named, 2) + "\n}";
}

}  // namespace

std::unique_ptr<const served_schema> schema_of(const edge::contract_book& contracts,
                                               const std::vector<const schema::query_contract*>& queries) {
  auto made = std::make_unique<served_schema>();
  made->types.subscription = &made->types.add(sort::object, "Subscription", "Events, each once and with its cursor.");
  workshop in{*made, contracts};
  add_all_events(in);
  for (const auto maker : {add_entity, add_mutations, add_events})
    for (const auto* one : contracts.all()) {
      in.data.look_at(one);
      maker(in, *one);
    }
  in.data.look_at(nullptr);
  add_queries(in, queries);
  add_introspection(made->types);
  return made;
}

http::manual manual_of(const served_schema& served) {
  auto all = served.manual;
  all.title = "GraphQL";
  all.introduction =
      R"(Each operation has an example and its variables: POST them to /api/graphql as {"query": …, "variables": …}, or try them at /graphiql.)";
  for (auto& chapter : all.chapters)
    for (auto& one : chapter.operations) one.call = example_document(served.types, one);
  all.about("types").listings.push_back({"schema.graphql", definitions_of(served.types)});
  return all;
}

}  // namespace bv::graphql
