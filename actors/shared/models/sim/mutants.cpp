#include "actors/shared/models/sim/mutants.hpp"

namespace bv::models {

std::vector<sim::mutant> mutants() {
  return {
      {"model-rollback-keeps-history",
       "A second rollback of a model returns to the same version as the first.",
       "model_rollouts_are_consistent",
       {"model_rollout"}},
  };
}

}  // namespace bv::models
