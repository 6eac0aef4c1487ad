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

/// The history of one iteration. A run that exceeds a limit is parked with `saga_history_too_long`.
inline constexpr std::size_t workflow_steps_max = 1000;
inline constexpr std::size_t workflow_history_size_bytes_max = std::size_t{2} << 20;
/// The calls of one step, and separately its outcomes. A larger step parks the run with `saga_step_too_large`.
inline constexpr std::size_t workflow_step_size_bytes_max = std::size_t{448} << 10;
inline constexpr std::size_t workflow_output_size_bytes_max = std::size_t{64} << 10;

/// One step. It makes calls, or waits, or creates a callback URL. A step that does none of these ends at once.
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
};

/// The function has returned.
struct workflow_result {
  std::string output = {};  ///< JSON, or empty
};

/// The run drops its history, including the compensations, and calls the function again with this input.
struct workflow_continuation {
  bytes input;
};

/// The function has rejected the run, which is then compensated, or parked if it is past its point of no return.
struct workflow_rejection {
  std::string code, message;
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
};

/// Immutable. Threads: any.
class workflow {
 public:
  virtual ~workflow() = default;
  /// `input` is what definition::decode_input made of this iteration's input.
  [[nodiscard]] virtual std::unique_ptr<workflow_session> open(const entity_key& run, saga_input input) const = 0;
  /// Whether a session sends the run's history out of the node. It is then resumed only with committed results.
  [[nodiscard]] virtual bool is_remote() const { return false; }
};

}  // namespace bv::sagas
