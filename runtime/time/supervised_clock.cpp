#include "runtime/time/supervised_clock.hpp"

#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

supervised_clock::supervised_clock(const clock& machine, std::function<duration()> monotonic)
    : machine_(machine), monotonic_(std::move(monotonic)), origin_(read_machine().machine_origin) {}

/// A time that is just after a checked one has not jumped, so most readings need no lock and no second clock.
timestamp supervised_clock::now() const {
  constexpr duration unchecked_max = std::chrono::milliseconds{50};
  const auto checked_at = checked_at_.load(std::memory_order_relaxed);
  const auto time = machine_.now();
  if (checked_at != timestamp{} && time >= checked_at && time - checked_at < unchecked_max) return time;
  const auto current = sample();
  return current.node_origin + current.monotonic;
}

/// A pause of the process between the two readings would look like a jump, so they are then repeated.
clock_sample supervised_clock::read_machine() const {
  constexpr duration pause_min = std::chrono::milliseconds{1};
  constexpr int attempts_max = 16;
  for (int attempt = 1;; ++attempt) {
    const auto monotonic = monotonic_();
    const auto origin = machine_.now() - monotonic;
    if (monotonic_() - monotonic < pause_min || attempt == attempts_max) return {monotonic, origin, origin};
  }
}

clock_sample supervised_clock::sample() const {
  const std::lock_guard lock(mutex_);
  auto current = read_machine();
  // The lower limit for a return keeps an offset near the tolerance from stepping node time back and forth.
  const auto step_max = follows_machine_ ? tolerance_ : tolerance_ / 2;
  follows_machine_ = std::chrono::abs(current.machine_origin - origin_) <= step_max || mutated("clock-jump-followed");
  if (follows_machine_) origin_ = current.machine_origin;
  checked_at_ = follows_machine_ ? origin_ + current.monotonic : timestamp{};
  current.node_origin = origin_;
  return current;
}

void supervised_clock::set_tolerance(duration tolerance) {
  BV_ASSERT(tolerance > duration::zero(), "the clock's tolerance is not positive");
  sample();  // earlier steps are judged by the earlier tolerance
  const std::lock_guard lock(mutex_);
  tolerance_ = tolerance;
}

void supervised_clock::set_origin(timestamp origin) {
  const std::lock_guard lock(mutex_);
  origin_ = origin;
  follows_machine_ = false;
  checked_at_ = timestamp{};
}

}  // namespace bv::runtime
