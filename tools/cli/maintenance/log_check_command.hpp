#pragma once

#include <vector>

#include "tools/cli/admin/admin_client.hpp"
#include "tools/server/node/operations/check_operation.hpp"

namespace bv::tools {

struct log_check_command_options : question_options {
  std::vector<int> shards;  ///< empty: all
  int rate_mb = check_rate_mb_default;
};

/// `bv admin check`. Exit codes: 0 all replicas are intact and equal, 1 a finding or a failed request, 2 usage.
int run_log_check_command(const log_check_command_options& options);

}  // namespace bv::tools
