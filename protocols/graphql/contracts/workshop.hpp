#pragma once

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/foreign/example.hpp"
#include "base/schema/foreign/routes.hpp"
#include "protocols/graphql/contracts/data_types.hpp"
#include "protocols/http/typed/manual.hpp"
#include "protocols/http/typed/offered_command.hpp"

namespace bv::graphql {

/// The schema of a node, with what its resolvers refer to.
struct served_schema {
  type_system types;
  http::operation_counts counts;
  std::deque<http::offered_command> commands;
  /// Without the examples' documents: `input` has their variables.
  http::manual manual;
};

/// What the makers of root fields work with.
struct workshop {
  served_schema& made;
  const edge::contract_book& contracts;
  type_system& types = made.types;
  data_types data{types, contracts};

  /// Adds a field to Query, Mutation or Subscription, with its counter and its entry in the manual.
  void add_root(named_type& to, field_def one, const std::string& chapter, http::manual::operation entry) {
    auto& added = add_own(to, std::move(one));
    entry.name = to.name + "." + added.name;
    entry.doc = added.doc;
    added.counted = &made.counts.add(entry.name);
    made.manual.about(chapter).operations.push_back(std::move(entry));
  }
};

/// The variables of an example with that struct.
inline std::string example_of(const schema::struct_type& type, bool only_required) {
  return schema::example_json(type, {only_required, [](const schema::enum_type& of, std::size_t ordinal) {
                                       return schema::capital_case(of.values[ordinal]);
                                     }});
}

/// `id`, which may be left out if one of the routes says what is meant then.
inline input_def id_argument(const type_system& types, const schema::aggregate_contract& of,
                             const std::vector<schema::route>& routes) {
  return {"id", {types.id, schema::route_without_id(routes) ? "" : "!"}, doc_of_id(of, routes)};
}
inline std::string example_id(const std::vector<schema::route>& routes) {
  return schema::route_without_id(routes) ? "" : R"("id":"example")";
}

// The makers.

/// `cart(id)`, and the fields of its type.
void add_entity(workshop& in, const schema::aggregate_contract& of);
/// `cartAddItem(id, input)` for each command.
void add_mutations(workshop& in, const schema::aggregate_contract& of);
/// `cartHistory(id)` and `cartEvents(id)`.
void add_events(workshop& in, const schema::aggregate_contract& of);
/// `events(types)` and `eventsCursor`.
void add_all_events(workshop& in);
/// `searchProducts(…)` for each; a connection if it answers in pages.
void add_queries(workshop& in, const std::vector<const schema::query_contract*>& queries);

}  // namespace bv::graphql
