// The statistics of a run: a test of proportions with a fixed sample.
//
// The sample is the first `size` participants, and each has the same time to reach the goal. The verdict comes when the
// last one's time has ended, and does not change afterwards. Looking at the results often therefore adds no errors.
#pragma once

#include "actors/shared/experiments/contracts/bv_experiments.hpp"

namespace bv::experiments {

/// Whether the run has its planned number of participants.
bool is_full(const results::run& run);

/// Computes the rates, the check of the split, the verdict and the differences from the counts of the run's 2 to 4 arms.
void evaluate(results::run& run, timestamp now);

}  // namespace bv::experiments
