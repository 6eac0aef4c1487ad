#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/schema/json/json.hpp"
#include "base/schema/json/made_ids.hpp"
#include "protocols/edge/contract_book.hpp"
#include "runtime/gateway.hpp"

namespace bv::edge {

/// How whoever takes a command in names what comes of it.
struct naming {
  /// Makes the id of something that the command makes; `field` is the contract's name for it. Where a command
  /// has an id, the same each time: a retry meets what the first try made.
  std::function<std::string(std::string_view field)> make_id;
  /// The command's own id if its client has brought an id for what it makes: then it acts once under that.
  std::function<std::string(std::string_view own)> own_id;
  bool adds_placement_keys = false;  ///< to the IDs of `$Bv.placed` fields
};

/// The naming of a node, whatever the wire, for a command with the id `command_id` (may be empty) from `principal`.
/// The texts must outlive it.
naming naming_of(std::string_view command_id, std::string_view type, std::string_view principal,
                 placement_keys keys = placement_keys::accepted);
/// That of a client, whose node knows him: `make_id` is his affair.
naming naming_of_client(std::function<std::string(std::string_view field)> make_id);

/// The one way from what a client says to a command: checks `said` against the contract, makes the ids of what the
/// command makes, unless its client brings them, and puts message and command id into `request`. Gives the ids, for
/// the receipt. Errors: those of schema::message_draft.
result<schema::made_ids> take_in(schema::message_draft& said, const schema::aggregate_contract& contract,
                                 const schema::command_type& command, const naming& how,
                                 runtime::command_request& request);

/// The id of an entity that a command makes, where its route says that there is a new one; else empty.
std::string new_entity_id(schema::entity_source source, std::string_view prefix, const naming& how);

/// A command that a client has named in a message of JSON.
struct named_command {
  std::string_view entity, command;  ///< "cart/alice", "addItem"
  const schema::json_node* body = nullptr;
  std::string command_id = {};
  std::string_view tenant = entity_key::default_tenant;
};
struct taken_command {
  const schema::aggregate_contract* contract;
  entity_key entity;
  runtime::command_request request;
  schema::made_ids made;
};
/// Errors: as above, and as contract_book::entity(); `unknown_command`.
result<taken_command> take_in(named_command said, const contract_book& contracts, std::string_view principal);

}  // namespace bv::edge
