#pragma once

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

/// `bv admin clock [accept]`. Exit code 1 if the clock is skewed afterwards, or the node cannot be asked.
int run_clock_command(const question_options& options, bool accepts);

}  // namespace bv::tools
