#pragma once

#include <string>
#include <vector>

#include "base/result.hpp"
#include "runtime/flight_recorder.hpp"

namespace bv::bench {

/// All that a warm node, with its data in `folder`, does from a checkout's command until its saga has ended.
result<std::vector<runtime::flight_entry>> trace_checkout(const std::string& folder);
/// The same until a transfer has arrived.
result<std::vector<runtime::flight_entry>> trace_transfer(const std::string& folder);

}  // namespace bv::bench
