// A small world has few clients, at most one fault, and only the domains under test. Its run takes a twentieth of the
// time of a large plan, and shows most bugs of an application (Yuan et al., "Simple Testing Can Prevent Most Critical
// Failures", 2014). Runs without faults look for new behaviour, and the enumerator then adds the faults.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/explore/enumeration/enumerator.hpp"
#include "sim/explore/space/search_space.hpp"
#include "sim/explore/trial.hpp"

namespace bv::sim::explorer {

class small_worlds {
 public:
  /// If it `learns`, it extends the workloads that have reached something new, and prefers requests that do.
  small_worlds(search_space plans, bool learns) : plans_(std::move(plans)), learns_(learns) {}

  trial next(search_model& model, runtime::random_source& random);
  /// Takes in the result of a trial from next(). `firsts` are the features that no earlier run has reached.
  void learn(const trial& chosen, const trial_result& outcome, const std::vector<sighting>& firsts, search_model& model,
             runtime::random_source& random);

  /// The requests of a recent run without faults, for a large plan. Null if there are none.
  [[nodiscard]] const plan* recent_workload() const { return recent_ ? &*recent_ : nullptr; }

 private:
  [[nodiscard]] trial draw(std::uint64_t seed) const;
  [[nodiscard]] trial extend(const branch_point& branch, std::uint64_t seed) const;

  search_space plans_;
  bool learns_;
  enumerator faults_;
  double workloads_cost_ = 0, faults_cost_ = 0;
  std::uint64_t runs_ = 0;
  std::set<std::string> children_;  ///< those of inventory::possible_children that another saga has started
  std::optional<plan> recent_;
};

}  // namespace bv::sim::explorer
