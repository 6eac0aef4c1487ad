#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "sim/checkers/checker.hpp"
#include "sim/observe/run_feedback.hpp"
#include "sim/plan/plan.hpp"
#include "sim/trace/trace.hpp"

namespace bv::sim {

class client_source;
class fault_policy;

struct run_options {
  trace::options tracing;
  std::string folder;                ///< for tier rocks: an empty folder that it may fill
  bool feedback = false;             ///< whether to fill run_outcome::feedback; the hash is the same either way
  fault_policy* policy = nullptr;    ///< may add faults (feedback/fault_policy.hpp); must outlive the run
  client_source* clients = nullptr;  ///< may add clients (feedback/client_source.hpp); likewise
  /// Gets all observations after the checks, and the time at which the scenario started. May be empty.
  std::function<void(const observations&, timestamp began)> on_judged = {};
};

/// How a run ended.
struct run_outcome {
  std::vector<violation> violations;  ///< none: all invariants held
  std::string hash;                   ///< of everything that happened
  std::string digest;                 ///< of what is on the disks at the end: the same in both tiers
  trace what_happened{trace::options{}};
  timestamp began;  ///< when clients and faults were let loose
  duration virtual_time{};
  std::uint64_t turns = 0;                    ///< messages that actors took
  std::uint64_t events = 0;                   ///< of the world: timers, deliveries, writes, faults
  std::vector<std::uint64_t> journal_writes;  ///< of each node, while faults could strike
  std::uint64_t commands_accepted = 0, commands_refused = 0, commands_unknown = 0, sagas_ended = 0;
  run_feedback feedback = {};
  std::vector<fault> chosen_faults = {};              ///< by the policy; the plan with these appended replays the run
  std::string warning = {};                           ///< the first checker::warning()
  std::set<std::string> mistakes = {}, reports = {};  ///< an operator's fault types, and the nodes' error codes
  std::uint64_t records_lost = 0;                     ///< because a voter was rolled back
  std::vector<sent_frames> sent = {};                 ///< by each node, while faults could strike

  [[nodiscard]] bool ok() const { return violations.empty(); }
};

/// Runs a plan to its end, on this thread. Deterministic: all that it depends on is the
/// plan and the policy's choices. Error: the plan or a chosen fault is wrong (it names something that does not exist).
result<run_outcome> run(const plan& what, const run_options& options);

}  // namespace bv::sim
