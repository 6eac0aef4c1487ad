#pragma once

#include <atomic>
#include <functional>
#include <mutex>

#include "runtime/clock.hpp"

namespace bv::runtime {

/// Two clocks at one moment. The origin of a clock is its time minus the monotonic time: it changes only when that
/// clock is set or drifts, so origins from different moments can be compared.
struct clock_sample {
  duration monotonic{};
  timestamp machine_origin, node_origin;

  [[nodiscard]] bool follows_machine() const { return machine_origin == node_origin; }
};

/// Node time: the machine's clock without its jumps. After a jump it continues on the monotonic clock, until the
/// machine's clock returns or set_origin() is called. Every reading is checked, so no caller sees a jump. Threads: any.
class supervised_clock final : public clock {
 public:
  /// `monotonic` should also advance while the machine is suspended. No step is a jump until set_tolerance().
  supervised_clock(const clock& machine, std::function<duration()> monotonic);

  [[nodiscard]] timestamp now() const override;
  void on_timer_set(duration delay) const override { machine_.on_timer_set(delay); }

  clock_sample sample() const;
  /// A larger step is a jump.
  void set_tolerance(duration tolerance);
  /// Steps node time. It follows the machine's clock again if that is within half of the tolerance.
  void set_origin(timestamp origin);

 private:
  [[nodiscard]] clock_sample read_machine() const;

  const clock& machine_;
  const std::function<duration()> monotonic_;
  mutable std::mutex mutex_;
  duration tolerance_ = duration::max();
  mutable timestamp origin_;
  mutable bool follows_machine_ = true;
  mutable std::atomic<timestamp> checked_at_{};  ///< the last machine time that was followed; 0 during a jump
};

/// What system_clock reads. There is one per process, because deadlines and expiry times pass between the protocols
/// and the runtime, and because a node that restarts within its process must not forget a jump.
supervised_clock& process_clock();

}  // namespace bv::runtime
