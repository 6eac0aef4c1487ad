#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// The arguments of all `bv connectors` commands; each reads its own.
struct connector_options {
  std::string id;                    ///< "kafka.orders", or "webhook." and an endpoint's ID
  std::string after, since, before;  ///< a cursor and two RFC 3339 times; each may be empty
  bool from_beginning = false;
  std::vector<std::string> event_ids;  ///< of dead letters; empty: all
  bool all = false;                    ///< confirms a discard without event IDs
  std::string partition;               ///< "TOPIC/NUMBER"; empty: all stopped partitions
  std::string to;                      ///< "oldest", "end" or an offset
  std::size_t count_max = 100;
};

/// Lists connectors, then webhook endpoints. If the caller may read only one of the two kinds, it lists that one.
result<void> run_connectors_list(rpc::node_client& node, const connector_options& options, const client_manner& how);

// Errors of the following: `connector_unknown`, `webhook_unknown` and the contracts' rejections.

result<void> run_connectors_show(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_pause(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_resume(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_replay(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_cancel_replay(rpc::node_client& node, const connector_options& options,
                                          const client_manner& how);
result<void> run_connectors_seek(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_delete(rpc::node_client& node, const connector_options& options, const client_manner& how);

result<void> run_connectors_dead_letters(rpc::node_client& node, const connector_options& options,
                                         const client_manner& how);
result<void> run_connectors_retry(rpc::node_client& node, const connector_options& options, const client_manner& how);
result<void> run_connectors_discard(rpc::node_client& node, const connector_options& options, const client_manner& how);

}  // namespace bv::tools
