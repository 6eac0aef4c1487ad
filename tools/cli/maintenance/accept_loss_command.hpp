#pragma once

#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

struct accept_loss_options {
  node_place node;
  std::string encryption_key_file = {};  ///< empty: that of the config, unless the node is selected by its directory
  bool detaches = false;
  bool json = false;
};

/// `bv admin accept-loss`. Returns the exit code.
int run_accept_loss_command(const accept_loss_options& options);

}  // namespace bv::tools
