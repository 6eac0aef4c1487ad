#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "protocols/command_line/subcommand.hpp"
#include "protocols/rpc/node_client.hpp"
#include "tools/cli/client/entity_commands.hpp"

namespace bv::tools {

/// One response of a query. At the caller's rate limit, it waits for up to `how.timeout`.
result<boost::json::object> ask_page(rpc::node_client& node, const schema::query_contract& query,
                                     const boost::json::object& parameters, const client_manner& how);

/// Up to `count_max` rows of a list query that has `limit`, `cursor`, `items` and `nextCursor`. All rows of a query
/// that has only `items`.
result<boost::json::array> query_rows(rpc::node_client& node, std::string_view query_name,
                                      boost::json::object parameters, std::size_t count_max, const client_manner& how);

struct stored_run {
  entity_key key;
  std::uint64_t version = 0;
  sagas::run::state state;  ///< without the fields that the caller may not read
};

result<stored_run> read_run(rpc::node_client& node, const std::string& id, const client_manner& how);

/// Sends `command` to each run in turn, also after one has rejected it. The error is the first rejection, and the
/// others are remarked.
result<void> ask_each_run(rpc::node_client& node, const std::vector<std::string>& ids, ask_options command,
                          const client_manner& how);

struct sagas_options {
  std::string status;      ///< empty: all
  std::string definition;  ///< checkout; empty: all
  std::size_t count_max = 20;
  bool parked_only = false;                  ///< dead letters
  std::vector<std::string> attributes = {};  ///< NAME=VALUE
  std::string parent = {};                   ///< empty: any
};

/// `bv sagas` and `bv deadletters list`: newest first. Errors:
/// `unknown_value` for a status that there is not, and the node's.
result<void> run_sagas(rpc::node_client& node, const sagas_options& what, const client_manner& how);

struct saga_start_options {
  std::string definition, business_id;
  std::string input = "{}";     ///< JSON
  std::string owner;            ///< empty: none
  std::string signal, payload;  ///< delivered with the start, if the signal has a name
  std::string command_id;       ///< empty: a new one
};

/// `bv sagas start`: prints the run's ID. Starting the same run with the same input again has no effect.
result<void> run_saga_start(rpc::node_client& node, const saga_start_options& what, const client_manner& how);

struct saga_signal_options {
  std::string id, name, payload;
  std::string command_id;  ///< empty: a new one
};

/// `bv sagas signal`.
result<void> run_saga_signal(rpc::node_client& node, const saga_signal_options& what, const client_manner& how);

struct saga_cancel_options {
  std::vector<std::string> ids;
  std::string reason;
};

/// `bv sagas cancel`.
result<void> run_cancel(rpc::node_client& node, const saga_cancel_options& what, const client_manner& how);

}  // namespace bv::tools
