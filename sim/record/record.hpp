#pragma once

#include <string>
#include <vector>

#include "sim/plan/plan.hpp"
#include "sim/plan/scenario/write_scenario.hpp"
#include "sim/record/source.hpp"

/// Makes a scenario of what happened: `bv sim record`. Reading is behind event_source; what belongs to a saga, and what a
/// replay of it needs, its domain knows.
namespace bv::sim {

struct recording {
  plan what;  ///< replays it
  file_head head;
  bool unfinished = false;         ///< the saga, or one that it belongs to, still goes on
  std::vector<std::string> notes;  ///< what was left out or inferred, a sentence each
};

/// Errors: those of the domain that can record the saga; `saga_not_recordable`: none of those that are hosted can.
result<recording> record_saga(event_source& from, const std::string& saga_id, const domain_list& hosted);

}  // namespace bv::sim
