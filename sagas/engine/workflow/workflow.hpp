// A workflow is a saga that is written as an ordinary function. The function does not act: it requests a step, and the
// engine stores the request, runs it and stores the outcome. The function is then run again, and receives the stored
// outcome of each step that it has requested before (replay.hpp). C++, Lua and remote handlers implement this interface.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/entity_key.hpp"
#include "sagas/engine/definition.hpp"

namespace bv::sagas {

/// Steps of one iteration. A run that exceeds it, or saga_settings::history_size_bytes_max(), is parked with
/// `saga_history_too_long`.
inline constexpr std::size_t workflow_steps_max = 1000;

/// Limits of run::update. A function that exceeds one parks its run with `saga_update_invalid`.
inline constexpr std::size_t published_size_bytes_max = std::size_t{16} << 10;  ///< a status, or a signal's result
inline constexpr std::size_t attributes_max = 16, attribute_value_size_bytes_max = 200;
inline constexpr std::size_t participants_max = 16, patches_max = 100;
/// Responses between two steps.
inline constexpr std::size_t responses_max = 100, responses_size_bytes_max = std::size_t{64} << 10;

/// For one attempt of a code step that has neither an attempt timeout nor a heartbeat timeout.
inline constexpr duration default_code_timeout = std::chrono::minutes{1};

/// One step. It makes calls, or waits, or creates a callback URL. A race makes calls and waits. A step that does none
/// of these ends at once. Like the other decisions, it carries what the function has set besides (replay::update()).
struct step_request {
  std::string name = {};    ///< shown to operators; empty: the signature
  std::string source = {};  ///< "rental.lua:17"

  std::vector<call> calls = {};                         ///< made concurrently
  std::vector<std::optional<call>> compensations = {};  ///< empty, or one for each call
  bool returns_faults = false;                          ///< a failed call becomes an outcome, and the run goes on
  std::optional<retry_policy> retry = {};  ///< absent: default_retry, or default_undo_retry past the point of no return
  duration timeout{};                      ///< of all attempts; 0: none
  duration attempt_timeout{};              ///< 0: the service's timeout, or 5 s
  std::uint16_t max_concurrency = 16;

  std::vector<std::string> signals = {};  ///< waits for the first of these
  timestamp until{};                      ///< or until then; 0: no limit

  std::string callback = {};  ///< the outcome's body is a one-time URL that sends this signal

  bool point_of_no_return = false;

  bool race = false;                             ///< see run::step_record for its outcomes; implies returns_faults
  std::vector<std::string> accepted_codes = {};  ///< a compensation that fails with one of them counts as done
  duration heartbeat_timeout{};                  ///< of code calls; 0: none
  run::update update = {};

  bool retry_sets_only_delays = false;  ///< `[sagas] default_retry` then decides the number of attempts
};

/// The function has returned.
struct workflow_result {
  std::string output = {};  ///< JSON, or empty
  run::update update = {};
};

/// The run drops its history, including the compensations, and calls the function again with this input.
struct workflow_continuation {
  bytes input;
  run::update update = {};
};

/// The function has rejected the run, which is then compensated, or parked if it is past its point of no return.
struct workflow_rejection {
  std::string code, message;
  run::update update = {};
};

using workflow_decision = std::variant<step_request, workflow_result, workflow_continuation, workflow_rejection>;

/// An error of kind `unavailable`, `overloaded` or `timeout` is retried without limit. Any other parks the run.
using decision_handler = std::function<void(result<workflow_decision>)>;

/// The function of one run while the run is in memory. It may keep what it has computed, but only as a cache: a new
/// session must come to the same decision. Threads: the run's shard.
class workflow_session {
 public:
  virtual ~workflow_session() = default;
  /// Finds what follows the steps in `state.history`, which have all ended. Does not block, and does not keep `state`.
  /// Calls `done` once, before it returns or later on any thread. Between two calls the history only grows; otherwise
  /// the engine opens a new session. The session may be destroyed before it has called `done`, which stays safe to call.
  virtual void resume(const run::state& state, decision_handler done) = 0;
  /// Like resume(), on a new session, for a step that is being compensated. `before` is the run without that step, so
  /// the function requests it as a new one. In place of each compensation_from_result(), the request must have the
  /// compensation that the function builds from the call's element of `outcomes`, or none if that element has a fault.
  virtual void plan_compensation(const run::state& before, const std::vector<run::outcome>& /*outcomes*/,
                                 decision_handler done) {
    resume(before, std::move(done));
  }
};

/// One attempt of a code call, which `key` and `attempt` identify. The engine repeats the request with `is_poll` for as
/// long as it wants the result. It also repeats it without `is_poll` after a restart or a failover.
struct code_request {
  std::string name;
  std::uint16_t call = 0;     ///< its index in the step
  bool compensation = false;  ///< it is that call's compensation
  std::string key;            ///< the same for all attempts; has the form of a UUID
  std::uint32_t attempt = 1;
  std::string heartbeat = {};  ///< the details that an earlier attempt has last recorded, as JSON; empty: none
  bool is_poll = false;
  bool cancels = false;  ///< of a poll: the run is being compensated, so the code should stop
};

struct code_progress {
  bool has_ended = false;
  std::string result = {};       ///< once it has ended: JSON, or empty
  std::uint64_t heartbeats = 0;  ///< how many this attempt has reported
  std::string heartbeat = {};    ///< the details of the last one
};

/// An error is the failure of the attempt, and its kind decides about a retry, as for any call. The kind `internal`
/// with the code `saga_diverged` parks the run.
using code_handler = std::function<void(result<code_progress>)>;

/// Immutable. Threads: any.
class workflow {
 public:
  virtual ~workflow() = default;
  /// `input` is what definition::decode_input made of this iteration's input.
  [[nodiscard]] virtual std::unique_ptr<workflow_session> open(const entity_key& run, saga_input input) const = 0;
  /// Whether a session sends the run's history out of the node. It is then resumed only with committed results.
  [[nodiscard]] virtual bool is_remote() const { return false; }
  /// Starts or polls a code call of the step that follows `before`; `outcomes` are that step's, for a compensation.
  /// Both are empty in a poll. Does not block or keep its arguments. Calls `done` once, on any thread, when the code has
  /// ended or after about a second.
  virtual void execute(const entity_key& /*run*/, const saga_input& /*input*/, const run::state& /*before*/,
                       const std::vector<run::outcome>& /*outcomes*/, const code_request& request,
                       const code_handler& done) const {
    done(failure(error_kind::invalid, "saga_step_invalid", "this workflow cannot run the code step " + request.name));
  }
};

}  // namespace bv::sagas
