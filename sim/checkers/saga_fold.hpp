#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/schema/sagas/saga.hpp"

namespace bv::sim {

/// What the log says of one saga, and what in it can't be: the contract draws which way leads where.
struct saga_facts {
  std::string definition, input;
  std::uint32_t version = 0;  ///< of the definition, at the start
  sagas::run::status status = sagas::run::status::unstarted;
  std::vector<std::string> steps;
  std::uint32_t current = 0;  ///< step that is being done, or undone
  timestamp started_at, deadline_at, step_timeout_at;
  bool point_of_no_return_passed = false;
  bool was_parked = false;
  bool was_restarted = false;
  sagas::run::fault fault;                              ///< of the last parking
  std::vector<std::uint32_t> times_done, times_undone;  ///< by step

  // Of a workflow.
  bool is_workflow = false;
  bool step_returns_faults = false;
  bool step_races_calls = false;
  std::vector<std::string> awaited_signals;
  timestamp waits_until;
  std::set<std::uint16_t> awaited_calls;                     ///< whose sagas have not ended
  std::map<std::string, std::size_t> pending_signal_counts;  ///< by name

  /// When it is due to be woken; 0 for never.
  [[nodiscard]] timestamp due() const;
  /// No steps follow any more.
  [[nodiscard]] bool over() const;
  /// A workflow that sleeps, or waits for a signal or for other sagas. It may do so for any time.
  [[nodiscard]] bool waits() const;
};

/// Takes the event in. What is wrong with it, as a sentence without subject; empty: nothing.
std::string fold(saga_facts& now, const sagas::run::event& happened);

}  // namespace bv::sim
