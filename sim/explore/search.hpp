// The explorer's loop. One process holds the model. For each trial it chooses a plan and forks a child, which inherits
// the model as it is then. When the child ends, the parent learns from its report.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/findings.hpp"
#include "sim/explore/planner.hpp"

namespace bv::sim::explorer {

struct coverage_sample {
  double cpu_seconds = 0;
  std::size_t states = 0;  ///< including those of earlier searches
  std::size_t probes = 0;  ///< that this search has reached
};

/// The state of a search, and in the end its result.
struct search_summary {
  strategy method = strategy::random;
  std::uint64_t seed = 0;
  std::vector<std::string> domains, warnings;
  std::uint64_t runs = 0, invalid_plans = 0;
  std::uint64_t large_runs = 0;
  double large_cpu_seconds = 0;    ///< of those runs
  std::uint64_t earlier_runs = 0;  ///< of the saved model
  double seconds = 0;
  double cpu_seconds = 0;  ///< of this process and its children
  std::size_t states = 0, new_states = 0, corpus_size = 0;
  bool interrupted = false;
  std::map<std::string, std::uint64_t> probe_runs;  ///< has every known probe, unless the runs give no feedback
  std::vector<coverage_sample> samples;
  std::vector<finding> findings;        ///< in the order of detection
  std::vector<untested_part> untested;  ///< set at the end
  std::optional<error> problem;         ///< what ended the search, such as `service_unknown`; also a warning

  [[nodiscard]] std::vector<std::string> probes(bool reached) const;
};

/// No run starts once one of these is reached. 0: no limit.
struct search_limits {
  double seconds = 0, cpu_seconds = 0;
  std::uint64_t runs = 0;
  bool stop_at_first = false;  ///< finding
};

struct search_options {
  domain_list hosted;
  std::vector<std::string> domains;  ///< as for search_space::create()
  std::optional<scenario> workload;  ///< likewise
  std::vector<domain_list> subsets;  ///< likewise
  strategy method = strategy::random;
  std::uint64_t seed = 1;
  search_limits limits;
  campaign_options campaign;
  std::string state_folder;  ///< empty: nothing is loaded or saved; ignored unless uses_feedback()
  std::string out_folder;    ///< for the findings' scenarios; must exist
  /// Once this returns true, running trials are killed. May be empty.
  std::function<bool()> interrupted = {};
  /// Called before each replay and the first run, and then at least ten times a second. May be empty.
  std::function<void(const search_summary&)> on_progress = {};
};

/// Replays the findings in `out_folder`, then searches until a limit is reached. Each new finding is written at once,
/// and not shrunk. The model is saved once a minute and at the end. The caller must have only one thread. Errors: those
/// of planner::create() and load_model(), `explorer_state_locked`, `file_unwritable` for the state folder, and that of
/// the first plan if no plan can be run.
result<search_summary> search(const search_options& options);

}  // namespace bv::sim::explorer
