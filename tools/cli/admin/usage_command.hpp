#pragma once

#include "tools/cli/admin/admin_client.hpp"

namespace bv::tools {

/// `bv admin usage`. Exit codes: 0 success, 1 the request failed or a part of the log is unreadable, 2 usage.
int run_usage_command(const question_options& options);

}  // namespace bv::tools
