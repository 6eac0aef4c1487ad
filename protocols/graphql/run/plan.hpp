#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "protocols/graphql/run/inputs.hpp"
#include "protocols/graphql/run/limits.hpp"

namespace bv::graphql {

/// A field of the answer.
struct planned {
  std::string_view key;
  const field_def* def = nullptr;
  place at;
  schema::tape_builder arguments = {};
  /// The fields of its object; of a union, those of each member.
  std::vector<std::vector<planned>> below = {};
  bool asks_below = false;  ///< somewhere in there the door is asked

  [[nodiscard]] bool asks() const { return def->by.entity || def->by.ask; }
  [[nodiscard]] step on(const subject& what, const asker* by) const {
    return {what, key, arguments.size() > 0 ? &arguments.root() : nullptr, by};
  }
};

/// An operation with its variables, ready to run: fragments are spread, what is skipped is gone, and it is within the limits.
struct plan {
  purpose is = purpose::query;
  std::vector<planned> roots = {};
  limits bounds = {};
  std::uint64_t cost = 0;
  std::size_t depth = 0, aliases = 0;

  // What it refers to.
  std::shared_ptr<const document> written = {};
  std::shared_ptr<const schema::json_tape> said = {};
  inputs values = {};
};

/// "query", "mutation" or "subscription".
inline std::string_view operation_type(const plan& whole) {
  return whole.is == purpose::query ? "query" : whole.is == purpose::mutation ? "mutation" : "subscription";
}

/// Which operation of a document, with what.
struct operation_wish {
  std::string_view name = {};
  const schema::json_node* variables = nullptr;
  std::shared_ptr<const schema::json_tape> said = {};  ///< what both lie in
};

/// `written` is valid. Faults: those of inputs; `unknown_operation`, `too_deep`, `too_many_aliases`, `too_many_fields`,
/// `too_costly`, `entity_in_subscription`.
checked<std::shared_ptr<const plan>> make_plan(std::shared_ptr<const document> written, const operation_wish& wish,
                                               const limits& bounds);

}  // namespace bv::graphql
