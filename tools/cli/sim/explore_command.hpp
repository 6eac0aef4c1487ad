#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sagas/engine/domain_list.hpp"
#include "tools/cli/sim/user_code.hpp"

namespace bv::tools {

inline constexpr std::string_view default_strategy = "bandit";

struct sim_explore_options {
  domain_list hosted;
  std::vector<domain_list> subsets;  ///< as for sim::search_space::create()
  user_code code;                    ///< already part of `hosted`
  std::vector<std::string> domains;
  std::string workload;  ///< a scenario, as for `bv sim run`; empty: the domains' own
  std::string strategy = std::string(default_strategy);
  double minutes = 0, cpu_seconds = 0;  ///< 0: no limit; without any of the three limits, one minute
  std::uint64_t runs = 0;
  unsigned run_cpu_seconds = 20;      ///< a run that needs more violates `ends`
  unsigned jobs = 0;                  ///< 0: one for each core
  std::optional<std::uint64_t> seed;  ///< empty: a random one
  std::string plant;                  ///< the name of a mutant
  double shrink_seconds = 60;         ///< for each finding
  std::string state_folder = ".bv-explore/state";
  std::string out_folder = ".bv-explore";
  bool keep_state = true, shrink = true, stop_at_first = false, json = false;
  bool fail_untested = false;
  std::vector<std::string> allowed_untested;  ///< names, or prefixes with a final *
};

/// `bv sim explore`: searches for violations without a scenario, shrinks them, and writes a report. SIGINT ends the
/// search or the shrinking, and SIGTERM or SIGHUP ends both. Exit code: 0 no finding, 1 a finding or, with `fail_untested`, an untested part, 2 the search could
/// not run, or a result could not be written.
int run_sim_explore_command(const sim_explore_options& options);

}  // namespace bv::tools
