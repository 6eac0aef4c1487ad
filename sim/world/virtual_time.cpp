#include "sim/world/virtual_time.hpp"

#include <algorithm>
#include <utility>

namespace bv::sim {

timestamp node_clock::now() const {
  const auto world = world_.now();
  // Whole seconds are multiplied separately: years of microseconds times parts per million would overflow.
  const auto us = (world - since_).count() / 1000;
  const auto drifted_us = us / 1'000'000 * setting_.drift_ppm + us % 1'000'000 * setting_.drift_ppm / 1'000'000;
  return world + setting_.ahead_by + error_ + duration{drifted_us * 1000};
}

void node_clock::set(const clock_setting& to) {
  earlier_offsets_ = offsets();
  setting_ = to;
  since_ = world_.now();
  ++times_set_;
}

void node_clock::set_error(duration ahead_by) {
  earlier_offsets_ = offsets();
  error_ = ahead_by;
  ++times_set_;
}

timestamp node_clock::world_time_of(timestamp moment) const {
  const auto distance = moment - now();
  // A clock gains at most a tenth.
  return world_.now() + (setting_.drift_ppm > 0 ? distance - distance / 10 : distance);
}

node_clock::offset_range node_clock::offsets() const {
  const auto [min, max] =
      std::minmax({earlier_offsets_.min, earlier_offsets_.max, setting_.ahead_by, now() - world_.now()});
  return {min, max};
}

void node_clock::on_timer_set(duration delay) const {
  constexpr duration remembered = std::chrono::minutes{1};
  timers_.erase(timers_.begin(), timers_.lower_bound(world_.now() - remembered));
  timers_.insert(world_.now() + delay);
}

std::optional<timestamp> node_clock::timer_after(timestamp moment) const {
  const auto next = timers_.upper_bound(moment);
  return next == timers_.end() ? std::nullopt : std::optional(*next);
}

void virtual_timer::after(duration delay, std::function<void()> action) {
  if (owner_) owner_->on_timer_set(delay);
  world_.after(delay, [alive = std::weak_ptr(alive_), action = std::move(action)] {
    if (!alive.expired()) action();
  });
}

}  // namespace bv::sim
