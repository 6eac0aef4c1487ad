#include "actors/shared/experiments/sim/mutants.hpp"

namespace bv::experiments {

std::vector<sim::mutant> mutants() {
  return {
      {"experiment-exposure-repeated",
       "A user's second exposure to a run is recorded too.",
       "experiments_count_once",
       {"experiment_exposures"}},
      {"experiment-share-moves-users",
       "Users change arms when the share is raised.",
       "experiments_count_once",
       {"experiment_exposures"}},
      {"experiment-late-goal-counted",
       "A goal counts after the participant's time has ended.",
       "experiments_count_once",
       {"experiment_exposures"}},
  };
}

}  // namespace bv::experiments
