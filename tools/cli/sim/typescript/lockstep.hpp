#pragma once

#include <memory>

#include "tools/cli/sim/typescript/handler_host.hpp"
#include "tools/server/remote/source.hpp"

namespace bv::tools {

/// Each call blocks the simulation's only thread, so no virtual time passes and no actor runs until the handler responds.
remote::synchronous_handler in_lockstep(const std::shared_ptr<handler_host>& host);

}  // namespace bv::tools
