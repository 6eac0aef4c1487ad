#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// The domains `own`, then the catalog's default ones, with every protocol and every way to bring more domains by the
/// config.
program platform_with(std::vector<domain> own, app_catalog catalog);

}  // namespace bv::tools
