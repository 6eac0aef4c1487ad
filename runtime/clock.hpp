#pragma once

#include "base/time.hpp"

namespace bv::runtime {

/// The only source of "now" for code that the simulator runs. Threads: any.
class clock {
 public:
  virtual ~clock() = default;
  /// UTC. May step backwards when the machine's clock is set.
  virtual timestamp now() const = 0;
  /// A timer that exists only in memory fires after `delay`. The simulator does not skip that moment.
  virtual void on_timer_set(duration /*delay*/) const {}
};

/// The machine's clock. In a process that runs a node, its jumps are omitted: see time/supervised_clock.hpp.
class system_clock final : public clock {
 public:
  timestamp now() const override;
};

}  // namespace bv::runtime
