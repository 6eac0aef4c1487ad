#pragma once

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

/// `bv admin reload`. Exit codes: 0 the config was read, 1 the node could not be asked, 2 the config has problems.
int run_reload_command(const question_options& options);

}  // namespace bv::tools
