#pragma once

#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// This process's variables that begin with `BV_` or `OTEL_`.
environment own_environment();

}  // namespace bv::tools
