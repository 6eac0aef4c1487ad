#pragma once

#include "tools/server/node/config/program.hpp"

namespace bv::tools::dev {

/// `bv dev`: runs the Lua or TypeScript project in the current directory until SIGINT or SIGTERM, and reloads it when a
/// file is saved. Call it on the main thread, before there are others. Returns the exit code.
int run_dev(const program& platform);

}  // namespace bv::tools::dev
