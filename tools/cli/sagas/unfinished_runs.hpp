// Reads the runs that are running, compensating or parked, with their histories.
#pragma once

#include <functional>
#include <string>

#include "base/schema/sagas/saga.hpp"
#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"
#include "storage/store.hpp"

namespace bv::tools {

/// `state` is null if retention has deleted the run's first events. An error ends the reading.
using run_visitor = std::function<result<void>(const entity_key& key, const sagas::run::state* state)>;

/// Those of one tenant of a node or cluster, and of one definition unless it is empty. Error `scope_missing`: the node
/// withholds their histories.
result<void> read_unfinished_runs(rpc::node_client& node, const std::string& definition, const client_manner& how,
                                  const run_visitor& visit);

/// Those of all tenants in a data directory, which a node may be using. Reads the whole log twice, and changes no file.
result<void> read_unfinished_runs(const storage::store_options& directory, const run_visitor& visit);

}  // namespace bv::tools
