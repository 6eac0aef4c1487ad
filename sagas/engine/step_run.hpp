#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// Settles a call: nothing happened. Of the other kinds it is not known, or another time may be better.
using runtime::is_refusal;

/// What came of one call. A failure can have an outcome too, such as the body of an HTTP rejection.
struct call_result {
  run::outcome outcome = {};
  std::optional<error> fault = {};
};

/// The result of a call whose saga has ended. A child must have completed, unless its parent proceeds without it;
/// for other calls, any end is a success.
call_result result_of(const call& asked, const run::member& ended);

/// Whether a call of a race has won it.
inline bool wins_race(const run::outcome& outcome) { return !outcome.fault && !outcome.rejected; }
/// Of a call that was still open when its race ended.
run::outcome lost_race(const std::string& step_name);

/// The outcome with its fault, as a workflow stores it.
run::outcome to_outcome(call_result answer, const std::string& step_name);

/// One go at the calls of a step: which are to be asked, and what came of them. Keeps at most a given number
/// under way.
class step_run {
 public:
  /// With step::returns_faults, a rejected call counts as done, and a failure does not hold back the other calls.
  step_run(std::vector<branch> branches, const step& options);
  step_run(const step_run&) = delete;
  step_run& operator=(const step_run&) = delete;

  /// The next call to make, or null if none can start now. Must then be answered or left waiting.
  /// The caller may move the texts and the value out of the call.
  branch* next();
  /// A call that next() has returned, and that is neither answered nor waiting.
  branch& asked(std::uint16_t branch_number) { return find(branch_number).of; }
  /// The call is accepted and its outcome comes with the saga's state.
  void waits(std::uint16_t branch_number);
  void answered(std::uint16_t branch_number, call_result answer);

  /// Nothing is under way, and the outcome is known: all done, or one failed. Or a call has won the race.
  [[nodiscard]] bool settled() const;
  [[nodiscard]] bool failed() const { return !won_ && (first_refusal_ || first_failure_); }

  /// Answers by branch number; empty if all are. After success.
  [[nodiscard]] std::vector<std::string> results() const;
  /// Answers of the calls that are done, by branch number.
  [[nodiscard]] std::map<std::uint16_t, call_result> done() const;
  /// One for each call, in order. After a failure, the calls that are still waiting have its fault.
  [[nodiscard]] std::vector<run::outcome> outcomes(const std::string& step_name) const;
  /// The stored_size_bytes() of outcomes(), after success.
  [[nodiscard]] std::size_t outcomes_size_bytes(const std::string& step_name) const;
  /// The branch numbers of the calls that wait for a saga, in order.
  [[nodiscard]] std::vector<std::uint16_t> waiting() const;
  /// What went wrong, with the fault of the lowest branch. After failure.
  [[nodiscard]] run::broken broken(std::uint16_t step, const std::string& step_name) const;

 private:
  enum class stage : std::uint8_t { unasked, asked, waiting, done, refused, failed };
  struct entry {
    explicit entry(branch& planned) : of(planned) {}
    branch& of;  ///< in branches_
    stage at = stage::unasked;
    call_result answer;
  };
  entry& find(std::uint16_t branch_number);

  std::vector<branch> branches_;
  std::vector<entry> entries_;
  std::size_t at_once_max_;
  bool returns_faults_, is_race_;
  bool won_ = false;
  std::size_t next_ = 0;
  std::size_t under_way_ = 0;
  std::size_t done_ = 0;
  bool first_refusal_ = false, first_failure_ = false;
};

}  // namespace bv::sagas
