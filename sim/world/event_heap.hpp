#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace bv::sim {

/// The world's time, and all that is to happen in it. What is due at the same moment happens in the order in which it
/// was said. One thread.
class event_heap {
 public:
  explicit event_heap(timestamp beginning) : now_(beginning) {}

  [[nodiscard]] timestamp now() const { return now_; }
  void at(timestamp due, std::function<void()> action);
  /// A delay beyond the range of timestamps never ends.
  void after(duration delay, std::function<void()> action) {
    at(now_ + std::min(delay, duration::max() - duration{now_.ns}), std::move(action));
  }
  /// Reserves `count` consecutive places in the order of simultaneous events, and returns the first.
  std::uint64_t reserve(std::uint64_t count) { return std::exchange(said_, said_ + count); }
  /// As if at() had been called when `place` was reserved.
  void at_reserved(std::uint64_t place, timestamp due, std::function<void()> action);

  /// When the next thing is due.
  [[nodiscard]] std::optional<timestamp> next() const;
  /// Lets time pass; nothing may be due before `to`.
  void pass_to(timestamp to);
  /// Does the next thing that is due now. False if there is none.
  bool run_one();
  [[nodiscard]] std::uint64_t done() const { return done_; }

 private:
  struct entry {
    timestamp due;
    std::uint64_t number;
    std::function<void()> action;
  };
  static bool later(const entry& a, const entry& b);

  timestamp now_;
  std::vector<entry> heap_;
  std::uint64_t said_ = 0, done_ = 0;
};

}  // namespace bv::sim
