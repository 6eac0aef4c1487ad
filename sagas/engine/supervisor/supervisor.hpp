#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/entities/companion.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/step_run.hpp"
#include "sagas/engine/supervisor/saga_trace.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas {

/// Drives one saga: asks what its current step calls for, and tells the saga what came of it.
///
/// Three pictures of the saga are kept apart:
///
///   latest_   what is committed, as the shard last said
///   working_  latest_, and on top of it the steps in pending_, which are done and not journaled yet
///   open_     the calls of working_'s current step, of which some are under way
///
/// Only the first survives a crash. That is enough: the next supervisor makes the calls of pending_ and open_
/// again, under the same ids, and gets the answers that this one got. For the same reason a saga that changes
/// under the supervisor (a cancel, a deadline, a signal) is simply picked up anew from its committed state,
/// once nothing of the old one is under way.
///
/// On a single node, "committed" here means appended: states and responses arrive before their fsync. Commands are sent
/// at once, because they are appended after their causes. These wait for a barrier instead:
/// calls to services, queries, and a function that runs in another process (runtime/order/commit_order.hpp).
///
/// A workflow differs only in where its steps come from. When a step has ended, the supervisor runs the function on
/// working_, and journals the outcomes together with what the function proposes. It adopts the committed plan before it
/// makes any call. A signal that the current step does not wait for interrupts nothing.
class supervisor final : public runtime::companion {
 public:
  supervisor(const entity_key& self, runtime::companion_services& services, std::shared_ptr<engine_parts> engine);

  void committed(const runtime::entity_state& state, std::uint64_t version) override;
  [[nodiscard]] std::size_t size_bytes(std::size_t state_size_bytes) const override;

 private:
  /// Progress that is older is journaled even if the definition lets it run ahead.
  static constexpr duration unjournaled_max = std::chrono::seconds{1};
  /// Between two tries to reach a saga, this one or one that waits for it.
  static constexpr duration own_retry = std::chrono::milliseconds{200};
  /// Children that are cancelled at once at the end of an iteration.
  static constexpr std::size_t cancellations_at_once_max = 16;

  /// A step, and whether it is executed or compensated.
  struct position {
    std::uint64_t iteration = 0;
    std::uint32_t step = 0;
    run::status direction{};
    friend bool operator==(const position&, const position&) = default;
  };

  /// Identifies a call to its response. With `this`, it is small enough for a std::function to hold without allocating.
  struct call_ticket {
    std::uint64_t epoch : 48;
    std::uint16_t branch_number : 16;
  };

  /// What this supervisor knows of the calls of the last step that it has planned itself. No other has sent any of them.
  struct planned_step {
    std::uint64_t iteration = 0;
    std::uint32_t step = 0;
    std::size_t calls_sent = 0;                         ///< they are sent in order
    std::map<std::uint16_t, call_result> results = {};  ///< by branch number
  };
  struct code_attempt;

  [[nodiscard]] const saga_settings& settings() const { return engine_->known.settings(); }

  // The saga's way.
  void settle();
  void adopt();
  void drive();
  result<void> find_definition();
  bool load_definition();
  bool open_step();
  position current_position() const;
  const step& options() const;
  bool may_begin() const;
  bool finish_step();
  result<void> check_outcomes_size(std::size_t size_bytes) const;
  result<std::vector<run::outcome>> storable_outcomes() const;
  result<void> add_results(run::finished& done) const;
  void fail_step();
  bool at_work() const;
  void let_go();
  void give_up(const error& cause);

  // A workflow's function.
  void leave_workflow_state();
  bool open_workflow_step();
  void resume();
  void run_function();
  void on_decided(result<workflow_decision> decision);
  result<run::proposal> proposal_for(workflow_decision decision);
  void keep_stored_compensations(const error& cause);
  void record_results();
  planned_step* planned_current_step();
  void abandon_calls();
  void retry_function(const error& cause);
  result<void> create_callback(run::finished& done) const;
  void await_sagas();
  std::vector<run::outcome> outcomes_so_far(const run::fault& of_others) const;
  bool report_timeout(timestamp due);

  // Calls.
  void launch();
  bool is_overdue() const;
  static error unknown_service(const call& asked, error_kind kind);
  std::optional<call_result> known_answer(const branch& one) const;
  std::optional<call_result> known_repetition(const branch& one) const;
  bool is_compensation(const branch& one) const;
  static error payload_too_large(const std::string& what, std::size_t size_bytes_max);
  void ask(branch& one);
  bool needs_barrier(const call& asked) const;
  void ask_after_barrier(const branch& one);
  void send_call(branch& one);
  void ask_entity(branch& one);
  void ask_redriven(const branch& one, bool under_first_id);
  call_result service_result(const std::string& service, bool is_http, bool needs_response,
                             result<bytes> response) const;
  void ask_service(branch& one);
  void ask_query(const branch& one);
  void ask_state(const branch& one);
  void ask_saga(const branch& one);
  void ask_code(const branch& one);
  void execute_code(const std::shared_ptr<code_attempt>& attempt);
  void on_code_progress(const std::shared_ptr<code_attempt>& attempt, result<code_progress> progress);
  void fail_later(const branch& one, const error& why);
  timestamp attempt_deadline() const;
  const run::member* member_of(const branch& one) const;
  std::uint16_t place_of(const branch& one) const;
  void answered(std::uint64_t epoch, std::uint16_t branch_number, call_result answer);
  std::string command_id(const branch& one, run::status direction) const;
  runtime::command_request request_for(const branch& one, entity_key who, bytes command);
  runtime::command_request request_to(entity_key who, bytes command, std::string id);

  // The journal.
  void flush(std::optional<run::broken> broken = {});
  void send_advance(decoded_value value, bool reread, bool is_first);
  void advanced(const runtime::receipt& done, bool reread);
  void count_status();
  void report_unread_signals(const run::state& ended);
  void trace_committed(const run::state& state, bool recovered);

  // Time and others.
  bool is_to_come(timestamp moment) const { return moment != timestamp{} && moment > services_.now(); }
  void arm();
  void tick();
  void wake();
  timestamp slow_calls_due() const;
  void send_slow_calls();
  void cancel_children();
  void tell_followers();
  void follower_told(std::size_t index, bool reached);

  const entity_key self_;
  runtime::companion_services& services_;
  const std::shared_ptr<engine_parts> engine_;
  const definition* definition_ = nullptr;
  saga_input input_;
  std::shared_ptr<const runtime::caller> cause_;  ///< the trace and correlation of latest_, for its commands
  std::unique_ptr<saga_trace> trace_;             ///< null unless the run is traced

  run::state latest_;
  std::uint64_t latest_version_ = 0;
  run::state working_;
  std::uint64_t known_version_ = 0;   ///< that working_ without pending_ stands for
  std::uint64_t known_progress_ = 0;  ///< the same for a workflow, as run::state::progress
  std::vector<run::finished> pending_;
  timestamp pending_since_;
  std::optional<step_run> open_;
  /// What an earlier go at a step got done. The next one does not ask again: where many calls
  /// go to a shard that can hardly cope, each go would be turned away at another of them.
  struct {
    position at;
    std::map<std::uint16_t, call_result> answers;  ///< by branch number
  } got_done_;
  std::optional<position> uncertain_;  ///< a service may still be working on an earlier attempt of this step
  bool recovered_ = false;

  std::unique_ptr<workflow_session> session_;
  step planned_options_;                   ///< of a workflow's open step
  std::optional<run::proposal> proposal_;  ///< not journaled yet
  std::optional<run::update> update_;      ///< belongs to proposal_
  std::unique_ptr<planned_step> planned_;  ///< null unless a compensation of that step needs its result
  bool resuming_ = false;                  ///< the session's decision is outstanding
  std::uint32_t resume_failures_ = 0;      ///< in a row
  timestamp resume_at_;

  std::uint64_t epoch_ = 0;             ///< answers to questions of an earlier one no longer count
  std::uint32_t under_way_ = 0;         ///< questions of all epochs that are not answered
  std::uint64_t abandoned_before_ = 0;  ///< calls of earlier epochs are not waited for, and are not in under_way_
  bool withheld_ = false;               ///< a call of open_ was not sent, because a timeout or the deadline has passed
  bool flushing_ = false;
  bytes advance_;            ///< the command that is under way, for a retry
  std::size_t flushed_ = 0;  ///< of pending_, in the advance that is under way
  bool reread_ = false;      ///< the advance decides more than this supervisor foresaw
  timestamp armed_;
  timestamp woken_for_;
  bool slow_calls_sent_ = false;  ///< those of definition::when_slow
  bool cancelling_children_ = false;
  std::uint32_t telling_ = 0;
  /// The index of the follower at which the next attempt starts. A shard that admits only some of the commands would
  /// otherwise get the same first ones in every attempt.
  std::optional<std::size_t> first_unreached_;
  std::uint64_t told_version_ = 0;  ///< whose followers are being told
};

}  // namespace bv::sagas
