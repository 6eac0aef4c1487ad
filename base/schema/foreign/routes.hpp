#pragma once

#include <algorithm>
#include <vector>

#include "base/schema/contract.hpp"

namespace bv::schema {

// What protocols without paths learn from a contract's routes.

/// The first route that says which entity is meant where none is named; null if none does.
inline const route* route_without_id(const std::vector<route>& routes) {
  const auto found = std::ranges::find_if(routes, [](const route& one) { return one.entity != entity_source::path; });
  return found == routes.end() ? nullptr : &*found;
}

/// For the description of an operation's `id`.
inline std::string doc_of_id(const aggregate_contract& of, const std::vector<route>& routes) {
  const auto* const found = route_without_id(routes);
  const std::string without = !found                                      ? ""
                              : found->entity == entity_source::principal ? "; defaults to the caller's own"
                                                                          : "; generated if omitted";
  return "The ID of the " + of.name() + without + ".";
}

inline bool starts_saga(const command_type& command) {
  const auto* const located = located_route(command);
  return located && !located->saga.empty();
}

}  // namespace bv::schema
