#pragma once

#include <cstddef>
#include <string>

#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas {

/// What a replay must repeat of a step: its kind and targets, as in "bike/b1 take" or "wait for returned, stolen".
/// Request bodies, durations and options are not part of it, so that they can be corrected while runs are in progress.
std::string signature_of(const step_request& step);

/// The name of a step that has none: its signature, but shortened without replacing valid characters.
std::string default_name_of(const step_request& step);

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

 private:
  std::size_t position_ = 0;
};

}  // namespace bv::sagas
