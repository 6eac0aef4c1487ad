// One run, from its beginning to its verdict:
//
//   nodes start → props are put in place, undisturbed → warm-up, chaos (faults strike) → heal → settle: until nobody wants
//   anything and all has come to rest → linger → judging.cpp
#include "sim/run/run.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "sim/run/runner.hpp"

namespace bv::sim {
namespace {

result<run_outcome> run_plan_once(const plan& what, const run_options& options) {
  runner one(what, options);
  BV_ASSIGN(const bool begun, one.begin());
  if (begun) one.run_chaos_phase();
  auto outcome = one.end();
  BV_TRY(one.policy_status());
  return outcome;
}

}  // namespace

result<run_outcome> run(const plan& what, const run_options& options) {
  auto outcome = run_plan_once(what, options);
  if (!outcome || outcome->ok() || outcome->chosen_faults.empty()) return outcome;
  // Some checkers allow for the plan's pauses and clock faults, and did not know of those that the policy chose.
  auto completed = what;
  completed.faults.insert(completed.faults.end(), outcome->chosen_faults.begin(), outcome->chosen_faults.end());
  auto replay_options = options;
  replay_options.policy = nullptr;
  if (!options.folder.empty()) {
    replay_options.folder += "/replay";
    std::error_code problem;
    std::filesystem::create_directory(replay_options.folder, problem);
    if (problem) return failure(error_kind::unavailable, "disk_failed", problem.message(), replay_options.folder);
  }
  auto replayed = run_plan_once(completed, replay_options);
  if (replayed) replayed->chosen_faults = std::move(outcome->chosen_faults);
  return replayed;
}

}  // namespace bv::sim
