#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// These domains on the platform: with every protocol, and every way to bring more domains by the config.
program platform_with(domain_list domains);

}  // namespace bv::tools
