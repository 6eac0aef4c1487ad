// The workflow and the reactions of the end-of-day job.
#pragma once

#include <bitvelocity/parts.hpp>
#include <vector>

namespace bv::closing {

saga_definition close_days();
/// These start the first run, and set and remove the schedule.
std::vector<reaction> schedule_reactions();
reaction mail_summary();

}  // namespace bv::closing
