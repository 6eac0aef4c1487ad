#pragma once

#include <atomic>
#include <cstdint>

namespace bv::rpc {

/// What the server tells about itself; all counts since start. Threads: any.
struct counters {
  std::atomic<std::int64_t> connections_open{0};
  std::atomic<std::int64_t> followers_open{0};
  std::atomic<std::uint64_t> connections_accepted{0};
  std::atomic<std::uint64_t> connections_refused{0};  ///< over a place's cap
  std::atomic<std::uint64_t> calls{0};
  std::atomic<std::uint64_t> calls_refused{0};  ///< malformed, over a limit, or while the node stops; not in `calls`
};

}  // namespace bv::rpc
