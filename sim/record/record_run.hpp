#pragma once

#include <string>

#include "base/schema/sagas/saga_timeline.hpp"
#include "sim/record/recorded_calls.hpp"

namespace bv::sim {

struct record_environment {
  domain_list hosted;
  const sagas::definitions& known;  ///< those of `hosted`, and of their dead letters
  query_check may_read_query = {};
};

/// Records any run from its journal alone. The scenario replays the run and those that it called, without reactions.
/// Errors: `saga_unknown`, `saga_not_recordable`, and those of the source.
result<recording> record_run(journal_source& source, const std::string& saga_id, const record_environment& env);

/// The file of a recording, with its notes as comments.
sagas::saga_timeline::bv_saga_scenario to_scenario_file(const recording& recorded);

/// What `bv sim record` writes: the recording of the saga's domain if that has one, and otherwise record_run().
result<sagas::saga_timeline::bv_saga_scenario> record_scenario(journal_source& source, const std::string& saga_id,
                                                               const record_environment& env);

}  // namespace bv::sim
