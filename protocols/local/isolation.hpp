// An isolated process accepts connections but opens none. The kernel fails every connect(), so this also holds for
// third-party libraries and for a user's own code. It prevents mistakes, and is not a sandbox for hostile code.
//
// The filter cannot read addresses. Exceptions therefore run on one thread that was started before it. The state is
// global because the filter is.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace bv::local {

/// Isolates the calling thread and all threads that it starts, permanently. Call it once, before there are others.
/// `allowed` is what may_connect() accepts. Error: `isolation_failed`.
result<void> isolate_process(std::vector<std::string> allowed);

/// Threads: any, as for the functions below.
bool is_isolated();

/// Whether the process is not isolated, or has an exception for this `HOST:PORT` or socket path.
bool may_connect(const std::string& address);

/// Calls `action` on a thread where connect() works, and waits for it. It must not block or call this function.
void run_unisolated(const std::function<void()>& action);

}  // namespace bv::local
