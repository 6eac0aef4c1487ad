#pragma once

#include <cstdint>
#include <string>

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

struct reencrypt_options {
  node_place node;
  std::string encryption_key_file;  ///< empty: that of the running node, or of the config
  std::uint32_t rate_mb = 0;        ///< 0: unlimited
  bool only_check = false;
  bool json = false;
};

/// `bv admin reencrypt`. A running node does the work; without one, this process does.
/// Exit codes: 0 all files have the current key, 1 some do not, 2 a usage error.
int run_reencrypt_command(const reencrypt_options& options);

}  // namespace bv::tools
