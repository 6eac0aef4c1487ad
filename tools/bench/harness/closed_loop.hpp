#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "runtime/gateway.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {

/// What a closed loop measured.
struct loop_outcome {
  std::uint64_t accepted = 0, rejected = 0, failed = 0;
  double seconds = 0;
  double cpu_us_per_op = 0;
  double p50_ms = 0, p99_ms = 0;
  std::vector<float> latencies_ms;  ///< of each answer, in any order; of loads over HTTP only
  std::uint64_t retries = 0;        ///< of loads over HTTP only
  std::string first_failure;        ///< the response; of loads over HTTP only
  [[nodiscard]] double per_second() const { return static_cast<double>(accepted + rejected) / seconds; }
};

/// Keeps `in_flight` requests going for `seconds`: each answer sends the next request of its slot, from the thread
/// that answers. Each slot sends one at least; waits until the last is answered. `next(slot, count)` makes the slot's count-th request.
/// A rejection by the domain is an answer like another; `failed` counts timeouts, overload and faults.
loop_outcome run_closed_loop(
    runtime::gateway& entities, std::uint32_t in_flight, double seconds,
    const std::function<runtime::command_request(std::uint32_t slot, std::uint64_t count)>& next);

/// CPU seconds of this process so far, user and system.
double cpu_seconds();
double wall_seconds();

/// The q-th part of the sorted values; 0 if there are none. Reorders.
double quantile(std::vector<float>& values, double q);

void fill_in(bench_result& into, const loop_outcome& from, std::uint32_t in_flight);

}  // namespace bv::bench
