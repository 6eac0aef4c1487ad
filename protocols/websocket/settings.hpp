#pragma once

#include <chrono>
#include <cstddef>

namespace bv::websocket {

/// The table `[websocket]`. Connections, subscriptions and slow clients are bounded by `[http]`'s limits.
struct settings {
  bool enabled = true;
  bool deflate = false;
  std::size_t message_size_bytes_max = 1024 * 1024;
  /// After so much silence a client is sent a ping; after two that he does not answer he is cut off.
  std::chrono::milliseconds heartbeat{15'000};
  std::chrono::milliseconds hello_timeout{5'000};
  /// A node that stops tells each client another moment within this time at which to come back.
  std::chrono::milliseconds return_within{5'000};
};

}  // namespace bv::websocket
