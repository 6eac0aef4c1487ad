#pragma once

#include <string>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

struct saga_show_options {
  std::string id;
  std::size_t count_max = 50;  ///< of the newest entries
};

/// `bv sagas show`: prints the timeline, and what the saga is waiting for. Errors: `saga_unknown`, and the node's.
result<void> run_saga_show(rpc::node_client& node, const saga_show_options& what, const client_manner& how);

}  // namespace bv::tools
