#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <ratio>

#include "runtime/metrics.hpp"

namespace bv::http {

/// About a microsecond. Histogram buckets double, so this unit makes 0.25 s, 0.5 s and 1 s exact bounds for objectives.
using latency_ticks = std::chrono::duration<std::int64_t, std::ratio<1, 1 << 20>>;

/// What the server tells about itself; all counts since start. Threads: any.
struct counters {
  std::atomic<std::int64_t> connections_open{0};
  std::atomic<std::int64_t> streams_open{0};
  std::atomic<std::int64_t> bodies_buffered_bytes{0};
  std::atomic<std::uint64_t> connections_accepted{0};
  std::atomic<std::uint64_t> connections_refused{0};  ///< over the cap
  std::atomic<std::uint64_t> accept_failures{0};      ///< turned away, or kept waiting, for want of file descriptors
  std::atomic<std::uint64_t> requests{0};
  std::atomic<std::uint64_t> requests_refused{0};                ///< malformed or over a limit; not in `requests`
  std::atomic<std::uint64_t> requests_timed_out{0};              ///< 408 and 504
  std::atomic<std::uint64_t> clients_cut_off{0};                 ///< took their bytes too slowly
  std::array<std::atomic<std::uint64_t>, 6> answers_by_class{};  ///< [2]: 2xx
  // These omit probes, and requests that did not arrive completely.
  runtime::histogram request_latency;  ///< in latency_ticks, until the response or the start of its stream
  runtime::counter requests_failed;    ///< by the server's fault
};

}  // namespace bv::http
