#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace bv::chaos {

/// Every run stops at this many responses, because the checkers hold the whole history in memory.
inline constexpr std::uint64_t responses_max = 3'000'000;

/// When a policy has to stop injecting faults.
struct stop_limits {
  std::chrono::milliseconds time{60'000};
  std::chrono::milliseconds outage{30'000};  ///< the longest time in which no client gets a response
  std::size_t faults = 100'000;
};

/// Why a policy stopped. `name_of` gives the name in reports.
enum class stop_reason { none, time, faults, outage, responses, failure, interrupted };

constexpr const char* name_of(stop_reason reason) {
  switch (reason) {
    case stop_reason::none: break;
    case stop_reason::time: return "seconds";
    case stop_reason::faults: return "max-faults";
    case stop_reason::outage: return "max-outage-ms";
    case stop_reason::responses: return "history-full";
    case stop_reason::failure: return "failure";
    case stop_reason::interrupted: return "interrupted";
  }
  return "none";
}

/// Compares the progress of a run with its limits. It reads no clock.
class stop_condition {
 public:
  explicit stop_condition(const stop_limits& limits) : limits_(limits) {}

  /// `elapsed` is the time since the load began, `healed_faults` counts the faults that have ended, and `responses`
  /// the final responses to all clients. An outage counts from the call that saw the last response, so infrequent
  /// calls can only underestimate it.
  stop_reason check(std::chrono::milliseconds elapsed, std::size_t healed_faults, std::uint64_t responses) {
    if (responses != responses_) last_response_at_ = elapsed;
    responses_ = responses;
    if (elapsed - last_response_at_ >= limits_.outage) return stop_reason::outage;
    if (healed_faults >= limits_.faults) return stop_reason::faults;
    if (elapsed >= limits_.time) return stop_reason::time;
    return responses >= responses_max ? stop_reason::responses : stop_reason::none;
  }

 private:
  const stop_limits limits_;
  std::uint64_t responses_ = 0;
  std::chrono::milliseconds last_response_at_{0};
};

}  // namespace bv::chaos
