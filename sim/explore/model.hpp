#pragma once

#include <cstdint>
#include <string>

#include "sim/explore/bandit.hpp"
#include "sim/explore/corpus.hpp"
#include "sim/explore/features/coverage.hpp"
#include "sim/explore/plan_rater.hpp"
#include "sim/explore/policy.hpp"

namespace bv::sim::explorer {

/// Everything that a search has learned.
struct search_model {
  std::uint64_t runs = 0;
  coverage covered;
  corpus plans;      ///< large ones
  corpus workloads;  ///< small worlds with generated requests
  bandit changes;
  plan_rater rater;
  policy faults;          ///< by whole abstract states
  policy cluster_faults;  ///< the same decisions by the cluster's part of the state, for real nodes
};

/// Reads a model from a state folder. `subject` names the domains and the workload: each subject has its own file, and
/// all share the cluster's policy. A missing file gives an empty model. Unknown arms and actions are ignored.
/// Error `explorer_state_invalid`: a file is damaged or has another version.
result<search_model> load_model(const std::string& folder, const std::string& subject);
/// Replaces each file atomically. The caller holds the folder's lock.
result<void> save_model(const std::string& folder, const std::string& subject, const search_model& model);

/// Writes a file so that a reader, also after a crash, sees the old content or the new. Error `file_unwritable`.
result<void> replace_file(const std::string& path, const std::string& content);

}  // namespace bv::sim::explorer
