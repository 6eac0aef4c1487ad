#pragma once

#include "runtime/clock.hpp"

namespace bv::test {

/// Stands still until it is told to move.
class hand_clock final : public runtime::clock {
 public:
  [[nodiscard]] timestamp now() const override { return now_; }
  void advance(duration by) { now_ = now_ + by; }

 private:
  timestamp now_{1'700'000'000'000'000'000};
};

}  // namespace bv::test
