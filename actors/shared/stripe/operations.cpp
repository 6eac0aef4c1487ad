// A payment is one PaymentIntent with manual capture:
//
//   created ──confirm──▶ requires_capture ──capture──▶ succeeded ──▶ refunds
//      └───────cancel──────────┴──▶ canceled
//
// Stripe takes each of these steps once, whoever asks. So they go without an idempotency key, under which a 500 would be
// kept for a day as any other answer; who is refused reads what is, and goes on from there. A reversal that comes first
// makes the PaymentIntent itself and cancels it: the late authorization then finds nothing to confirm. Only what makes
// something new has a key: the PaymentIntent, and a refund.
#include "actors/shared/stripe/operations.hpp"

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shared/stripe/amounts.hpp"
#include "actors/shared/stripe/hosted_page.hpp"
#include "actors/shared/stripe/refunds.hpp"

namespace bv::stripe {
namespace {

using stage = intent::stage;

tl::unexpected<error> refusal(std::string code, std::string why) {
  return failure(error_kind::conflict, std::move(code), std::move(why));
}

/// Somebody else may have taken a step since we looked: the next attempt looks again.
result<void> take_step(const errand& to, const std::string& id, const std::string& step, const fields& form = {}) {
  const auto taken = to.stripe.post(path_of("payment_intents", id) + "/" + step, form);
  if (taken) return {};
  if (taken.error().context != "payment_intent_unexpected_state") return failure(taken.error());
  return failure(error_kind::unavailable, "payment_changed", id + " has changed meanwhile");
}

result<intent> read_payment(const errand& to) {
  BV_ASSIGN(const auto found, to.intents.find(to.stripe, to.name));
  if (found.id) return read_intent(to.stripe, *found.id);
  return failure(found.sure ? error_kind::conflict : error_kind::unavailable, "payment_not_found",
                 "Stripe shows no payment " + to.name.id + (found.sure ? "" : " yet"));
}

/// The PaymentIntent that a reversal has to end; nothing if there is none, and can be none.
result<std::optional<std::string>> find_or_make(const errand& to) {
  BV_ASSIGN(const auto found, to.intents.find(to.stripe, to.name));
  if (found.id) return found.id;
  const auto made = to.intents.make(to.stripe, to.name, to.asked.amount);
  if (made) return *made;
  const auto& why = made.error();
  // It was made over another amount, and is not to be seen yet.
  if (why.context == "idempotency_error") return failure(error_kind::unavailable, "payment_not_found", why.message);
  // What can't be made now could not for the authorization either; Stripe's own failure is kept under the key.
  if (is_refusal(why) || (found.sure && why.context == "api_error")) return std::nullopt;
  return failure(why);
}

}  // namespace

result<std::string> authorize(const errand& to) {
  const auto declined = [](const std::string& why) {
    return refusal("payment_declined", "the processor declined: " + why);
  };
  if (to.asked.token.empty()) return declined("no card was specified: send a token, or ask for the hosted page");
  const auto id = to.intents.make(to.stripe, to.name, to.asked.amount);
  if (!id) return is_refusal(id.error()) ? declined(id.error().message) : failure(id.error());

  // A token comes without a browser that could show a 3-D Secure challenge; hosted_page.hpp supports those cards.
  const auto confirmed = to.stripe.post(path_of("payment_intents", *id) + "/confirm",
                                        {{"payment_method", to.asked.token}, {"error_on_requires_action", "true"}});
  if (!confirmed && !is_refusal(confirmed.error())) return failure(confirmed.error());
  BV_ASSIGN(const auto now, confirmed ? result<intent>(intent_of(*confirmed)) : read_intent(to.stripe, *id));
  if (now.at == stage::held || now.at == stage::taken) return *id;
  // No saga reverses what was declined, and a copy of this request may still be on its way.
  if (now.at != stage::canceled) BV_TRY(take_step(to, *id, "cancel"));
  return declined(confirmed ? "the card was not confirmed" : confirmed.error().message);
}

result<void> capture(const errand& to) {
  BV_ASSIGN(const auto units, to_stripe(to.asked.amount));
  BV_ASSIGN(const auto found, to.intents.find(to.stripe, to.name, {.is_recent = true}));
  if (!found.id)
    return failure(found.sure ? error_kind::conflict : error_kind::unavailable, "payment_not_found",
                   "Stripe shows no payment " + to.name.id + " to capture");
  // It is nearly always held, so reading it first would only use up the rate limit.
  auto captured = take_step(to, *found.id, "capture", {{"amount_to_capture", std::to_string(units)}});
  if (captured || !(is_refusal(captured.error()) || captured.error().code == "payment_changed")) return captured;
  BV_ASSIGN(const auto now, read_intent(to.stripe, *found.id));
  if (now.at == stage::taken) return {};
  if (now.at != stage::held) return refusal("authorization_gone", now.id + " holds no money");
  return captured;
}

result<processor::acknowledgement> reverse(const errand& to) {
  BV_ASSIGN(const auto id, to.asked.hosted ? close_page(to) : find_or_make(to));
  if (!id) return {};
  BV_ASSIGN(const auto now, read_intent(to.stripe, *id));
  // Only its page could confirm it, and Stripe does not let us cancel it.
  if (to.asked.hosted && now.at == stage::unconfirmed) return {};
  if (now.at == stage::canceled) return {};
  if (now.at == stage::taken) return refund_remainder(to, now);
  BV_TRY(take_step(to, now.id, "cancel"));
  return {};
}

result<processor::acknowledgement> refund(const errand& to) {
  if (!to.asked.refund_id.empty()) return look_up_refund(to);
  if (common::is_charge_back(to.asked.reference)) return {};
  BV_ASSIGN(const auto now, read_payment(to));
  return refund_amount(to, now);
}

}  // namespace bv::stripe
