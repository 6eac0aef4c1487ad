#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/observe/cluster_state.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// A moment at which a policy may add faults. Valid only during the call.
struct decision_point {
  duration at{};           ///< counted as trigger::at is
  std::string_view probe;  ///< the probe that was just reached; empty at a periodic decision
  const cluster_state& cluster;
  std::string_view cluster_text;  ///< abstract_state(cluster)
  std::uint64_t state = 0;        ///< the key of the full state, with what only the simulator can see
};

/// Chooses faults while a plan runs. Appending them to the plan's faults, in order, gives an ordinary plan with the same
/// hash and verdict. Called on the run's thread between two steps, and only in the chaos phase.
class fault_policy {
 public:
  /// A policy is not asked again once it has added this many faults, and further ones are dropped.
  static constexpr std::size_t faults_max = 256;

  virtual ~fault_policy() = default;

  /// The least time between two periodic decisions. None takes place while nothing happens in the world.
  [[nodiscard]] virtual duration interval() const { return std::chrono::milliseconds{500}; }
  /// Called periodically and at each probe. Of a fault's trigger only `then_after` is read, as a delay. The run sets
  /// `on_probe` at a probe, and otherwise `at`, to the next whole millisecond plus the delay.
  virtual std::vector<fault> choose(const decision_point& point) = 0;
  /// Gets each fault with its final trigger, before it can have an effect.
  virtual void on_added(const fault& /*added*/) {}
};

}  // namespace bv::sim
