// The spans of one run (docs/concepts/spans.md):
//
//   saga NAME ─┬─ step NAME ─┬─ the calls of the first attempt
//              │             └─ retry NAME ── the calls of that attempt
//              └─ compensate NAME ── likewise
//
// The run stores only the trace of its start. Every span ID is derived from that and from the run's state, so a
// supervisor on another node, or after a long wait, continues the spans that an earlier one left open.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/entity_key.hpp"
#include "base/schema/sagas/saga.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::sagas {

/// Exists only for a run whose trace is recorded. Runs on the shard's actor.
class saga_trace {
 public:
  /// `origin`: the run's stored traceparent. `recovered`: an earlier supervisor has seen `first`, the first committed
  /// state that this one gets. `tracing` must outlive it.
  saga_trace(runtime::tracer& tracing, entity_key self, const trace_context& origin, const run::state& first,
             bool recovered);

  /// Reports the run's span once it has ended, is parked or has begun a new iteration.
  void on_committed(const run::state& state);
  /// Follows the state that the supervisor works on, which can be ahead of the committed one.
  void on_working(const run::state& state);

  /// The parent of the supervisor's own commands.
  [[nodiscard]] std::string run_trace() const { return run_.trace(); }
  /// The parent of a child saga. It is stored in the start command, so it is the same for every attempt.
  [[nodiscard]] std::string step_trace() const { return step_ ? step_->trace() : run_.trace(); }
  /// The parent of the current calls.
  [[nodiscard]] std::string attempt_trace() { return make_trace(to_traceparent(attempt_context()), tracestate_); }
  /// Starts the span of a call to an outside service. It includes the wait in the service's queue.
  [[nodiscard]] runtime::open_span start_call(std::string_view service, std::uint16_t branch_number);

 private:
  struct position {
    std::uint64_t iteration = 0;
    std::uint32_t step = 0;
    bool compensates = false;
    friend bool operator==(const position&, const position&) = default;
  };
  /// Nothing unless the run works on a step.
  static std::optional<position> position_of(const run::state& state);

  [[nodiscard]] trace_context run_context(std::uint64_t iteration) const;
  [[nodiscard]] const trace_context& attempt_context();
  void describe(runtime::span& target) const;
  void begin_iteration(const run::state& state);
  void report_run(std::string_view status, const std::optional<run::fault>& fault, bool parked);
  void report_end(const run::state& state);
  [[nodiscard]] runtime::open_span start_step(const run::state& state, const position& at) const;
  void finish_step(const run::state& state);
  void report_unseen_steps(const run::state& state);
  void start_retry(const run::step& step);
  void finish_retry(const std::optional<run::fault>& fault);

  runtime::tracer& tracing_;
  const entity_key self_;
  trace_context origin_;
  const std::uint64_t parent_id_;
  const std::string definition_;
  const std::string tracestate_;

  runtime::span run_;  ///< of iteration_; copied when it is reported
  std::uint64_t iteration_ = 0;
  std::uint32_t restarts_ = 0;
  run::status reported_ = run::status::unstarted;  ///< the status with which run_ was last reported

  std::optional<position> position_;  ///< of step_
  runtime::open_span step_, retry_;
  bool retry_has_calls_ = false;
  timestamp resumed_since_;  ///< when the step began in which the run was recovered; 0 after that step has a span
  position unseen_;          ///< the first step that has had no span
};

}  // namespace bv::sagas
