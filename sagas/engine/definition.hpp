#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "sagas/engine/call.hpp"
#include "sagas/engine/resilience/retry.hpp"
#include "sagas/engine/saga_settings.hpp"

namespace bv::sagas {

/// The name of a step that later ones ask about. A definition has a constant for it, and says it with that in both
/// places: so a slip does not compile, and is no answer that never comes.
struct step_name {
  explicit constexpr step_name(std::string_view name) : text(name) {}
  std::string_view text;
};

/// What a saga has learnt so far, for the functions of its definition.
class story {
 public:
  story(std::string_view saga_id, const run::state& now) : saga_id_(saga_id), now_(now) {}

  [[nodiscard]] std::string_view saga_id() const { return saga_id_; }
  /// The first non-empty result among the calls of an earlier step. Nothing if the step is not known to be done, which
  /// a compensation must expect. Commands have no result; services, queries, states, signals and sagas do.
  [[nodiscard]] std::optional<bytes> result_of(step_name step) const { return answer(step); }
  /// The same, decoded into a struct of a contract or into `bv::http_response`.
  template <class Result>
  [[nodiscard]] std::optional<Result> result_of(step_name step) const {
    const auto found = answer(step);
    Result typed{};
    if (!found || !decode(*found, typed)) return std::nullopt;
    return typed;
  }
  /// The earlier names of `result_of`.
  [[nodiscard]] std::optional<bytes> answer(step_name step) const;
  template <class Result>
  std::optional<Result> answer_as(step_name step) const {
    return result_of<Result>(step);
  }
  /// Why the saga is being undone: the code of the fault, or what was said with the cancel.
  [[nodiscard]] std::string reason() const;
  /// The message of that fault.
  [[nodiscard]] std::string fault_message() const;
  /// For the compensation of an earlier step: whether `step` may have begun, and whether a call of it was rejected.
  [[nodiscard]] bool may_have_begun(step_name step) const;
  [[nodiscard]] bool was_rejected(step_name step) const;

 private:
  std::string_view saga_id_;
  const run::state& now_;
};

using step_results = story;

/// The input of a run, decoded once.
using saga_input = std::shared_ptr<const void>;

/// Calls of a step that belong together. An element may be absent: that branch has nothing to do.
using calls = std::vector<std::optional<call>>;

/// Adds its calls to `made`, which is empty.
using step_function = std::function<void(const void* input, const story&, calls& made)>;

struct act {
  step_function forward;
  /// The undo of each call of `forward`, at the same place; empty if there is none.
  step_function backward;
  std::set<std::string, std::less<>> tolerated;  ///< rejections that are as good as done
};

inline constexpr duration default_attempt_timeout = std::chrono::seconds{5};

struct step {
  std::string name;
  std::vector<act> acts;
  std::string signal;  ///< instead of acts: goes on when this comes
  retry_policy retry = default_retry;
  retry_policy undo_retry = default_undo_retry;
  duration timeout{};        ///< of the step with all its attempts; 0: only the saga's deadline
  duration answer_within{};  ///< for one attempt; 0: the HTTP service's timeout, or default_attempt_timeout
  bool point_of_no_return = false;
  std::size_t at_once_max = 16;          ///< calls of one run of this step that are under way
  bool compensates_if_rejected = false;  ///< even from the point of no return on
  bool waits_out_overload = false;       ///< an `overloaded` error does not count as an attempt
  std::string pending_code = {};         ///< a rejection with this code is retried
  std::string wake_signal = {};          ///< ends the pause before the next attempt
  bool returns_faults = false;           ///< of a workflow: a failed call becomes an outcome
  bool is_race = false;                  ///< of a workflow: the first successful call ends the step
};

/// When a saga's progress reaches the journal.
enum class progress {
  every_step,   ///< each step is journaled before the next one begins
  checkpoints,  ///< steps run ahead; journaled are failures, the end, the point of no return, waits, and at
                ///< the latest what is older than a second
};

inline constexpr duration base_deadline = std::chrono::seconds{30};

class workflow;

/// One version of a saga. Immutable once it is in use.
struct definition {
  std::string name;
  std::uint32_t version = 1;
  bool dormant = false;  ///< goes on with runs of this version, and is not chosen for new ones
  duration deadline = base_deadline;
  progress journaled = progress::every_step;
  std::vector<step> steps;
  std::function<result<saga_input>(bytes_view)> decode_input;  ///< checks the limits too
  /// Set for dead letters only (dead_letter.hpp): why a run is parked from its start. The fault names its one step.
  std::function<run::parked(const void* input)> starts_parked = {};
  /// Replaces `deadline` for a run if it returns a time.
  std::function<std::optional<timestamp>(const void* input)> deadline_of = {};
  /// Dormant until the cluster has this feature level, unless there is no earlier version.
  std::uint32_t feature_level = 0;
  /// Instead of `steps`: the function that requests them one at a time (workflow/workflow.hpp).
  std::shared_ptr<const workflow> function = {};
  /// The signals that a run's owner may send. Operators and other sagas may send any.
  std::vector<std::string> owner_signals = {};
  /// Convert an input, so that other languages, schedules and operators can start and inspect a run. Null: not possible.
  /// A workflow that continues moves to a newer version only if its input converts to that version through JSON.
  std::function<result<bytes>(std::string_view json)> input_from_json = {};
  std::function<result<std::string>(bytes_view input)> input_to_json = {};
  /// The commands that a step list sends if it is still running `slow_after` after its start. Null: none.
  step_function when_slow = {};
  duration slow_after{};
  /// The fields of the JSON input, from which the explorer generates inputs. Null: they are not declared.
  std::function<const schema::struct_type&()> input_type = {};
  /// A run's owner may read its published status and its outcome.
  bool owner_can_read = false;
  /// Any user with the scope `saga:signal` may start a run, and becomes its owner.
  bool users_can_start = false;
  /// Of a workflow: an ended run starts again for a start with a signal, and for the signals that it has not read.
  bool repeatable = false;
};

/// The deadline of a saga that declares none: base_deadline, plus the step timeouts if those do not fit into it.
duration default_deadline(const std::vector<step>& steps);

/// One message for each wait that will not end when its author probably expects.
std::vector<std::string> timeout_warnings(const definition& saga);

/// Whether `saga`, which may be null, can continue a stored run: it has the same steps in the same order, or both
/// are workflows.
/// Errors: `saga_definition_unknown`, `saga_steps_changed`.
result<void> check_resumable(const definition* saga, const run::state& stored);

/// Calls that one step of one run may make.
inline constexpr std::size_t calls_per_step_max = 1000;
/// The default of saga_settings::request_size_bytes_max().
inline constexpr std::size_t input_size_bytes_max = std::size_t{256} << 10;

/// The definitions of a node, by name and version.
class definitions {
 public:
  definitions() = default;
  explicit definitions(std::vector<definition> all, saga_settings settings = {});

  [[nodiscard]] const saga_settings& settings() const { return settings_; }

  /// Version 0 gives the newest that is not dormant; null if there is none.
  [[nodiscard]] const definition* find(std::string_view name, std::uint32_t version = 0) const;
  /// The newest definition with the longest name that begins this run ID; null if there is none.
  [[nodiscard]] const definition* find_by_run_id(std::string_view id) const;

 private:
  std::map<std::string, std::map<std::uint32_t, definition>, std::less<>> by_name_;
  saga_settings settings_;
};

/// A call of a step with its place in it.
struct branch {
  std::uint16_t number = 0;
  call asked;
  const std::set<std::string, std::less<>>* tolerated = nullptr;  ///< the definition's; may be null
  bool undoes_there = false;                                      ///< takes back what was asked of the same entity
};

/// Whether both calls go to the same entity or the same saga.
bool same_entity(const call& one, const call& other);

/// What the current step calls, or what undoes it. Pure. An error is a bug of the definition (an exception, too many calls).
result<std::vector<branch>> branches_of(const definition& about, const void* input, std::string_view saga_id,
                                        const run::state& now);
/// The calls of `when_slow`, which must be set. An error is a bug of the definition.
result<calls> slow_calls_of(const definition& saga, const void* input, std::string_view saga_id, const run::state& now);

}  // namespace bv::sagas
