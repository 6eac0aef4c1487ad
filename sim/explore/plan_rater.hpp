// Predicts how much novelty a plan brings per CPU second before it runs. Drawing a plan costs far less than running it,
// so the search draws several and runs one, with a probability in proportion to its predicted rate.
//
// The logarithm of the rate is the sum of the weights of the plan's traits. They are learned by normalized least mean
// squares, which follows a rate that falls as the search goes on.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/random.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::explorer {

/// Coarse properties, such as the number of nodes, the workload and each kind of fault. Saved models contain them.
std::vector<std::string> traits_of(const plan& what);

struct plan_rater {
  std::map<std::string, double> weights;

  [[nodiscard]] double log_rate(const std::vector<std::string>& traits) const;
  /// `candidates` is not empty.
  [[nodiscard]] plan choose(std::vector<plan> candidates, runtime::random_source& random) const;
  void learn(const std::vector<std::string>& traits, double novelty, double cpu_seconds);
};

}  // namespace bv::sim::explorer
