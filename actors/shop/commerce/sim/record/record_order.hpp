#pragma once

#include <bitvelocity/simulation/scenario.hpp>

namespace bv::sim {

/// Records the story of the order that a saga belongs to (story.hpp). Errors: those of read_story,
/// and `record_no_scenario` if what was read makes no sound plan, which is a bug.
result<recording> record_order(event_source& from, const std::string& saga_id, const domain_list& hosted);

}  // namespace bv::sim
