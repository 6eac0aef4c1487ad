#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/command_line/subcommand.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// Up to `count_max` rows of a list query that has `limit`, `cursor`, `items` and `nextCursor`. All rows of a query
/// that has only `items`.
result<boost::json::array> query_rows(rpc::node_client& node, std::string_view query_name,
                                      boost::json::object parameters, std::size_t count_max, const client_manner& how);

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

struct dead_letter_options {
  std::vector<std::string> ids;
  std::string reason;  ///< of a discard or a cancellation
};

/// `bv sagas cancel`, `bv deadletters redrive` and `discard`: each id in turn, also after
/// one was refused. Error: the first refusal; the others are remarked.
result<void> run_cancel(rpc::node_client& node, const dead_letter_options& what, const client_manner& how);
result<void> run_redrive(rpc::node_client& node, const dead_letter_options& what, const client_manner& how);
result<void> run_discard(rpc::node_client& node, const dead_letter_options& what, const client_manner& how);

}  // namespace bv::tools
