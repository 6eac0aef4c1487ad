#pragma once

#include "base/config/table.hpp"

namespace bv::tools {

/// The keys of `[cluster]`, and their checks.
config::table cluster_table();

}  // namespace bv::tools
