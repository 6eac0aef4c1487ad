#pragma once

#include <optional>
#include <vector>

#include "sim/observe/observation.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// Adds clients during a run, in view of what the run has committed. The plan with these clients appended, and with a
/// chaos phase that lasts until the source's last decision, repeats the run without the source.
class client_source {
 public:
  struct decision {
    std::vector<client_script> clients;  ///< they start now
    std::optional<duration> next;        ///< the time of the next decision; nothing: this was the last
  };

  virtual ~client_source() = default;
  /// Times count as trigger::at does.
  [[nodiscard]] virtual duration first_decision() const = 0;
  virtual void on_record(const observed_record& record) = 0;
  /// `began` is the time at which the scenario started.
  virtual decision decide(timestamp began, duration now) = 0;
};

}  // namespace bv::sim
