#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>

#include "runtime/clock.hpp"
#include "sagas/engine/resilience/timer.hpp"
#include "sim/plan/plan.hpp"
#include "sim/world/event_heap.hpp"

namespace bv::sim {

/// A node's wall clock: the world's time with an error that may change. One thread.
class node_clock final : public runtime::clock {
 public:
  explicit node_clock(const event_heap& world) : world_(world), since_(world.now()) {}

  timestamp now() const override;
  /// The clock is set: it may step.
  void set(const clock_setting& to);
  /// Adds an operator's error to the setting, in place of the previous error.
  void set_error(duration ahead_by);
  [[nodiscard]] std::uint64_t times_set() const { return times_set_; }
  /// The world's time when this clock shows `moment`. With drift, a time between now and then.
  [[nodiscard]] timestamp world_time_of(timestamp moment) const;
  struct offset_range {
    duration min{}, max{};
  };
  /// How far it has been ahead of the world so far. The range includes 0.
  [[nodiscard]] offset_range offsets() const;

  void on_timer_set(duration delay) const override;
  /// The first such timer after `moment`, by the world's time. Those that fired long ago are forgotten.
  [[nodiscard]] std::optional<timestamp> timer_after(timestamp moment) const;

 private:
  const event_heap& world_;
  clock_setting setting_;
  duration error_{};
  timestamp since_;  ///< when it was set; drift counts from there
  offset_range earlier_offsets_;
  std::uint64_t times_set_ = 0;
  mutable std::set<timestamp> timers_;
};

/// Timers of services, on the world's time. What was not due when it is destroyed never comes.
class virtual_timer final : public sagas::timer {
 public:
  /// `owner`: the clock of the node that must be running when they fire; may be null.
  explicit virtual_timer(event_heap& world, const runtime::clock* owner = nullptr)
      : world_(world), owner_(owner), alive_(std::make_shared<bool>(true)) {}

  void after(duration delay, std::function<void()> action) override;

 private:
  event_heap& world_;
  const runtime::clock* owner_;
  std::shared_ptr<bool> alive_;
};

}  // namespace bv::sim
