#pragma once

#include <string>
#include <string_view>

#include "protocols/edge/door/caller.hpp"
#include "protocols/schema/contract.hpp"

namespace bv::edge {

/// What somebody may want of a node. It refers to its contract.
struct element {
  static element state_of(const schema::aggregate_contract& of) { return {of.state_scope(), &of}; }
  static element events_of(const schema::aggregate_contract& of) { return {of.events_scope(), &of}; }
  static element command_of(const schema::aggregate_contract& of, const schema::command_type& command) {
    return {command.scope, &of, &command};
  }
  static element query(const schema::query_contract& of) {
    return {.scope = of.scope(), .everybodys = of.everybodys()};
  }
  static element cluster() { return {"cluster:read"}; }

  std::string_view scope;
  const schema::aggregate_contract* of = nullptr;
  const schema::command_type* command = nullptr;
  bool everybodys = false;  ///< it shows what belongs to others
};

enum class verdict : std::uint8_t {
  granted,
  if_his_own,  ///< which only the entity's state can tell
};

/// The one place that says who may do what. `entity` is null where it is about none, or about all of the type.
/// Errors: `scope_missing`, `not_yours`; `forbidden` for what `$Bv.sender` keeps for others; `unknown_command` for what no
/// protocol offers.
result<verdict> authorize(const caller& who, const element& what, const entity_key* entity);

/// What he is told who has the scope for his own only.
error not_yours(const caller& who, std::string_view scope, std::string_view entity);

}  // namespace bv::edge
