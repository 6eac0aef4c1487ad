#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

struct events_options {
  std::vector<std::string> types;  ///< as find_events; none: all
  std::string entity;              ///< cart/alice; empty: all
  std::string after;    ///< a cursor, as /api/events gives them; empty: from the first, or with `follow` from now on
  bool follow = false;  ///< go on with what comes, until the program ends
  std::size_t count_max = 0;  ///< 0: as many as there are
};

/// `bv events`: prints what was committed, in the order of the shards' logs.
/// Errors: as find_entity and find_events, `bad_cursor`, and the node's.
result<void> run_events(rpc::node_client& node, const events_options& what, const client_manner& how);

}  // namespace bv::tools
