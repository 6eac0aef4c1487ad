#pragma once

#include <string_view>

namespace bv::runtime {

/// Followers usually learn of a commit with the next batch or heartbeat. If a command of the node itself has this
/// correlation, the leader tells them at once, because some component on every node waits for its events in the log.
inline constexpr std::string_view prompt_commit_correlation = "prompt";

}  // namespace bv::runtime
