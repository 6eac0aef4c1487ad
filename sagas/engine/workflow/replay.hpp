#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas {

/// What a replay must repeat of a step: its kind and targets, as in "bike/b1 take" or "wait for returned, stolen".
/// Request bodies, durations and options are not part of it, so that they can be corrected while runs are in progress.
std::string signature_of(const step_request& step);

/// The name of a step that has none: its signature, but shortened without replacing valid characters.
std::string default_name_of(const step_request& step);

/// The run as its function saw it before it requested the current step. Its `replans` is set.
run::state before_current_step(run::state state);

/// Matches the steps that a function requests with the stored ones. Every method takes the run's current state.
class replay {
 public:
  /// The stored step at this position, or null if the request is new: it is then the function's decision.
  /// Error `saga_diverged`, which names both steps and their lines.
  result<const run::step_record*> next(const run::state& state, const step_request& step);

  /// For a function that ends at `source`. Error `saga_diverged` if it has not requested every stored step.
  [[nodiscard]] result<void> finish(const run::state& state, const std::string& source) const;

  /// The function's clock: when the last replayed step ended, or when the iteration started.
  [[nodiscard]] timestamp now(const run::state& state) const;

  [[nodiscard]] std::size_t position() const { return position_; }

  /// What the function has set so far. It belongs in the function's decision.
  [[nodiscard]] const run::update& update() const { return update_; }
  void publish(std::string status) { update_.status = std::move(status); }
  /// An empty value removes the attribute.
  void set_attribute(std::string name, std::string value);
  void admit(run::participant participant);
  /// No effect if its `request` is empty, since no sender waits for it.
  void respond(run::response response);
  /// The `request` of the signal that the function has received last; empty if its sender does not wait.
  [[nodiscard]] const std::string& last_request() const { return last_request_; }

  /// False if the run passed this place before the function had the patch. Constant within an iteration.
  bool patched(const run::state& state, const std::string& name);

  /// A version 4 UUID, and a number from 0 up to 1. A replay gets the same values. They are not secret.
  std::string uuid(const entity_key& run, const run::state& state);
  double random(const entity_key& run, const run::state& state);

 private:
  std::string next_random_bytes(const entity_key& run, const run::state& state);

  std::size_t position_ = 0;
  std::uint64_t random_draws_ = 0;  ///< since the previous step
  run::update update_;
  std::string last_request_;
  std::map<std::string, bool> patches_;
};

}  // namespace bv::sagas
