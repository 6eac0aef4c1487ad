#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/explore/model.hpp"
#include "sim/run/feedback/fault_policy.hpp"

namespace bv::sim::explorer {

/// An action with all that chance adds to it. Unlike a fault, it is easy to send to another process.
struct concrete_action {
  std::size_t action = 0;  ///< in policy_actions; not `wait`
  std::uint16_t node = 0;  ///< or a role
  std::uint64_t seed = 0;  ///< of its duration and strength
};

/// Pure. Without a cluster, the network actions apply to the link between the node and the clients.
fault fault_of(const concrete_action& chosen, trigger when, const topology& where);

/// The decisions of one run, for each table of a search_model.
struct episode {
  std::vector<policy_step> steps, cluster_steps;
};

/// Lets a model's policy choose the faults of one run.
///
/// Nearly all actions are faults, so a decision at every opportunity would leave the nodes no time to work. Periodic
/// decisions are seconds apart, and a probe is the less likely to lead to a decision the more often it was reached.
class policy_driver final : public fault_policy {
 public:
  using fault_handler = std::function<void(const concrete_action&, const trigger&)>;
  static constexpr std::size_t decisions_max = 40;

  /// `model` must outlive it. `on_fault` is called before each fault can have an effect.
  policy_driver(const search_model& model, const plan& base, fault_handler on_fault);

  [[nodiscard]] duration interval() const override { return interval_; }
  std::vector<fault> choose(const decision_point& point) override;
  void on_added(const fault& added) override { on_fault_(last_, added.when); }

  [[nodiscard]] const episode& decisions() const { return decisions_; }

 private:
  std::uint16_t node_for(action_target target, const decision_point& point);

  const search_model& model_;
  const topology where_;
  const fault_handler on_fault_;
  runtime::random_source random_;
  const duration interval_;
  std::vector<std::size_t> allowed_;
  std::map<std::string, std::uint64_t> probe_hits_;
  concrete_action last_;
  episode decisions_;
};

}  // namespace bv::sim::explorer
