#pragma once

#include <optional>
#include <string>

#include "tools/bench/social/chat_load.hpp"

namespace bv::bench {

/// Runs the chat load at saturation against a new `nats-server` with its data in `folder`. Returns nothing if that
/// program is not installed.
result<std::optional<chat_outcome>> run_jetstream_chat(const std::string& folder, std::size_t rooms, double seconds);

}  // namespace bv::bench
