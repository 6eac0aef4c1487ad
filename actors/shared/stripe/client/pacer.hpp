// Stripe limits the requests per second of an account, across all nodes and all other users of that account, and the
// limit differs by mode and endpoint. So the pacer finds it as TCP finds a link's capacity (RFC 5681): it lowers its
// rate by a factor after a 429 and raises it linearly while requests succeed.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>

namespace bv::stripe {

/// Spaces requests evenly, in the order of their reservation. Threads: any.
class pacer {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  struct slot {
    time_point at;            ///< do not send the request earlier
    std::uint64_t epoch = 0;  ///< the number of slowdowns before the reservation
  };

  /// Starts at this rate, which is at least 1. It slows down to a twentieth of it, but not below 1.
  explicit pacer(double per_second_max) : per_second_max_(per_second_max), per_second_(per_second_max) {}

  slot reserve(time_point now);
  void on_accepted();
  /// Requests that were reserved at the same rate slow it down only once.
  void on_throttled(const slot& used);

  [[nodiscard]] double per_second() const;

 private:
  const double per_second_max_;
  mutable std::mutex mutex_;
  double per_second_;
  time_point next_;
  std::uint64_t epoch_ = 0;
};

}  // namespace bv::stripe
