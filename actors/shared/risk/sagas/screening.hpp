// How the saga of a payment follows the verdict of its assessment. An allowed payment has no `screening`.
#pragma once

#include <bitvelocity/saga.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "actors/shared/risk/contracts/bv_risk.hpp"

namespace bv::risk {

/// The child saga that waits for staff. Its business ID is the assessment's.
inline constexpr std::string_view review_saga = "fraud.review";

inline bool is_held(const std::optional<screening>& screened) { return screened && screened->action == action::review; }
inline bool is_declined(const std::optional<screening>& screened) {
  return screened && screened->action == action::decline;
}

/// Fails as a declined card does, so that the payer learns nothing about the score.
inline sagas::call decline_payment() {
  return sagas::failed_call({error_kind::conflict, "payment_declined", "the payment was declined"});
}

/// Succeeds once the payment may proceed. Nothing unless it is held.
inline std::optional<sagas::call> await_review(const std::optional<screening>& screened) {
  if (!screened || !is_held(screened)) return std::nullopt;
  return sagas::to_saga(std::string(review_saga), screened->id, *screened);
}

/// What a held payment adds to its saga's deadline. The review expires first, so that the policy decides the outcome.
inline duration review_allowance(const screening& held) {
  constexpr std::chrono::minutes grace{5};
  return std::chrono::minutes{held.review_minutes} + grace;
}

}  // namespace bv::risk
