#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/shared/stripe/api.hpp"

namespace bv::stripe {

/// Which payment a PaymentIntent is for; its metadata say it.
struct payment_name {
  std::string shop, tenant, purpose, id;

  /// Stands for all four, in idempotency keys and searches: those ignore the case of letters.
  [[nodiscard]] std::string digest() const;
  [[nodiscard]] fields metadata() const;
  [[nodiscard]] bool is_top_up() const;
};
inline constexpr std::string_view digest_field = "bv_payment";

/// What we read of a PaymentIntent. Amounts are in Stripe's units.
struct intent {
  enum class stage { unconfirmed, held, taken, canceled };

  std::string id, currency;
  stage at = stage::unconfirmed;
  std::optional<payment_name> made_for;  ///< nothing if somebody else has made it
  std::int64_t held = 0, taken = 0;
  std::int64_t refunded = 0;      ///< known only if `latest_charge` was expanded
  bool ever_disputed = false;     ///< likewise
  std::string fee_currency = {};  ///< empty unless the charge's `balance_transaction` was expanded too
  std::int64_t fee = 0;
};
intent intent_of(const object& told);
result<intent> read_intent(session& stripe, const std::string& id);

}  // namespace bv::stripe
