// A dispute's status does not say what it cost: the bank can claim more than remains of the charge, and a partial win
// has the status `lost`. Its balance transactions do (docs.stripe.com/api/disputes/object).
#include "actors/shared/stripe/disputes.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <cmath>
#include <optional>

#include "actors/shared/stripe/amounts.hpp"

namespace bv::stripe {
namespace {

using dispute_outcome = processor::dispute::outcome;

/// Sums of a dispute's balance transactions. They are in the currency of the account's balance.
struct balance_effect {
  std::string currency;
  std::int64_t withdrawn = 0, reinstated = 0, fees = 0;
};

std::optional<balance_effect> balance_effect_of(const object& dispute) {
  const auto* const list = dispute.if_contains("balance_transactions");
  if (!list || !list->is_array()) return std::nullopt;
  balance_effect sum;
  for (const auto& element : list->get_array()) {
    const auto* const transaction = element.if_object();
    if (!transaction) continue;
    sum.currency = access::text_in(*transaction, "currency");
    const auto amount = integer_in(*transaction, "amount");
    sum.withdrawn -= std::min<std::int64_t>(amount, 0);
    sum.reinstated += std::max<std::int64_t>(amount, 0);
    sum.fees += integer_in(*transaction, "fee");
  }
  return sum;
}

bool is_inquiry(const object& dispute) { return access::text_in(dispute, "status").starts_with("warning_"); }

/// Nothing while the dispute is open.
std::optional<dispute_outcome> outcome_of_dispute(const object& dispute) {
  const auto status = access::text_in(dispute, "status");
  if (status == "lost") return dispute_outcome::lost;
  if (status == "prevented") return dispute_outcome::prevented;
  if (status == "won" || status == "warning_closed") return dispute_outcome::won;
  return std::nullopt;
}

/// In the currency of the dispute. A won dispute is returned in full, possibly after its status has changed.
std::int64_t lost_units(const object& dispute) {
  const auto outcome = outcome_of_dispute(dispute);
  if (!outcome || outcome == dispute_outcome::won) return 0;
  const auto claimed = integer_in(dispute, "amount");
  const auto effect = balance_effect_of(dispute);
  if (!effect) return outcome == dispute_outcome::lost ? claimed : 0;
  const auto net = effect->withdrawn - effect->reinstated;
  if (net <= 0) return 0;
  if (effect->currency == access::text_in(dispute, "currency")) return net;
  // The withdrawal is the claimed amount, converted. That gives the exchange rate.
  return std::llround(static_cast<double>(claimed) * static_cast<double>(net) / static_cast<double>(effect->withdrawn));
}

}  // namespace

processor::dispute::command dispute_command(const object& dispute, const payment_name& payment) {
  const auto currency = access::text_in(dispute, "currency");
  const auto amount = from_stripe(integer_in(dispute, "amount"), currency);
  const auto reason = access::text_in(dispute, "reason");
  std::optional<common::money> fee;
  if (const auto effect = balance_effect_of(dispute); effect && !effect->currency.empty())
    fee = from_stripe(effect->fees, effect->currency);
  const auto outcome = outcome_of_dispute(dispute);
  if (!outcome)
    return processor::dispute::open{payment.id, amount, reason, is_inquiry(dispute), fee, payment.is_top_up()};
  return processor::dispute::close{payment.id,
                                   amount,
                                   reason,
                                   *outcome,
                                   is_inquiry(dispute),
                                   fee,
                                   from_stripe(lost_units(dispute), currency),
                                   payment.is_top_up()};
}

result<dispute_totals> read_disputes(session& stripe, const intent& payment) {
  dispute_totals totals;
  if (!payment.ever_disputed) return totals;
  BV_TRY(stripe.walk("/v1/disputes", {{"payment_intent", payment.id}}, 1, [&](const object& dispute) {
    const bool open = !outcome_of_dispute(dispute);
    totals.open |= open;
    totals.chargeback_open |= open && !is_inquiry(dispute);
    totals.lost += lost_units(dispute);
    return true;
  }));
  return totals;
}

}  // namespace bv::stripe
