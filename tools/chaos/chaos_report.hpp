#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/checker.hpp"
#include "tools/chaos/fault.hpp"
#include "tools/chaos/silences.hpp"
#include "tools/chaos/traffic/asker.hpp"

namespace bv::chaos {

/// How a policy was used.
struct policy_summary {
  std::string stopped_by;
  std::uint64_t decisions = 0;
  std::uint64_t known_decisions = 0;  ///< in states that the policy had learned; the others were random
};

/// What a run was, and what came of it.
struct chaos_report {
  std::uint64_t seed = 0;
  std::string replay;     ///< the command line that does the same again
  std::string machinery;  ///< nodes, shards, network, what stands in for what
  std::string folder;     ///< that was kept; empty: none was
  double took_s = 0, under_faults_s = 0;
  bool interrupted = false;
  timestamp began;
  std::vector<struck_fault> faults;
  std::vector<felt> what_was_felt;  ///< by fault
  std::optional<policy_summary> policy = {};
  tally seen;
  /// Operations of customers, and those of them that took more than one attempt.
  std::uint64_t commands = 0, views = 0, repeated = 0;
  std::uint64_t records = 0;  ///< on each node's disk
  std::vector<std::string> invariants;
  std::vector<sim::violation> violations;

  [[nodiscard]] bool passed() const { return violations.empty(); }
};

std::string to_text(const chaos_report& of);
/// One object, with all faults.
std::string to_json(const chaos_report& of);

/// One line about a fault: when, what, to whom, how long, and what was felt of it if that is known.
std::string line_of(const struck_fault& fault, timestamp began, const felt* of_it);

}  // namespace bv::chaos
