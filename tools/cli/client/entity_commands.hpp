#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

struct ask_options {
  std::string entity;      ///< cart/alice
  std::string command;     ///< addItem or add_item
  std::string fields;      ///< a JSON object; empty: none
  std::string command_id;  ///< empty: a fresh one
  std::optional<std::uint64_t> expected_version;
  bool only_try = false;  ///< print what would come of it, and store nothing
};

/// `bv ask`: sends a command and prints what came of it. Errors: as
/// find_entity, find_command, schema::message_draft, and the node's.
result<void> run_ask(rpc::node_client& node, const ask_options& what, const client_manner& how);

/// The state of `entity`, such as cart/alice. Error `not_found`.
result<boost::json::object> read_state(rpc::node_client& node, const std::string& entity, const client_manner& how);

struct get_options {
  std::string entity;
  bool watch = false;  ///< print it again whenever it has changed, until the connection or the program ends
};

/// `bv get`: prints a state. Error `not_found` if there is no such entity, unless it is watched.
result<void> run_get(rpc::node_client& node, const get_options& what, const client_manner& how);

}  // namespace bv::tools
