// A refund's metadata name our refund and its attempt. They outlive the idempotency key, which Stripe forgets after a
// day. Statuses: docs.stripe.com/api/refunds/object.
#include "actors/shared/stripe/refunds.hpp"

#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <charconv>
#include <functional>
#include <optional>

#include "actors/shared/stripe/amounts.hpp"
#include "actors/shared/stripe/disputes.hpp"

namespace bv::stripe {
namespace {

using processor::acknowledgement;

constexpr std::string_view reference_field = "bv_reference", attempt_field = "bv_attempt",
                           reversal_field = "bv_reversal";
constexpr int refund_pages_max = 10;

std::string refund_metadata(const object& refund, std::string_view name) {
  const auto* const metadata = access::object_in(refund, "metadata");
  return metadata ? access::text_in(*metadata, name) : std::string();
}

std::string metadata_parameter(std::string_view name) { return "metadata[" + std::string(name) + "]"; }

std::uint32_t attempt_of_refund(const object& refund) {
  const auto text = refund_metadata(refund, attempt_field);
  std::uint32_t attempt = 0;
  std::from_chars(text.data(), text.data() + text.size(), attempt);
  return attempt;
}

processor::refund_outcome outcome_of_refund(const object& refund) {
  const auto id = access::text_in(refund, "id"), status = access::text_in(refund, "status");
  if (status == "succeeded") return {processor::refund_status::paid, id, {}};
  if (status != "failed" && status != "canceled") return {processor::refund_status::pending, id, {}};
  const auto reason = access::text_in(refund, "failure_reason");
  return {processor::refund_status::failed, id, reason.empty() ? status : reason};
}

acknowledgement acknowledge_refund(processor::refund_outcome outcome) {
  acknowledgement response;
  response.refund = std::move(outcome);
  return response;
}

/// The newest refund of the PaymentIntent that matches.
result<std::optional<object>> find_refund(const errand& task, const intent& payment,
                                          const std::function<bool(const object&)>& matches) {
  std::optional<object> found;
  BV_ASSIGN(const bool read_all, task.stripe.walk("/v1/refunds", {{"payment_intent", payment.id}}, refund_pages_max,
                                                  [&](const object& refund) {
                                                    if (matches(refund)) found = refund;
                                                    return !found;
                                                  }));
  if (found || read_all) return found;
  return failure(error_kind::conflict, "refund_failed", payment.id + " has too many refunds to check for a duplicate");
}

/// Nothing remains to refund, so the amount was part of a chargeback, a reversal or a refund in the dashboard.
result<acknowledgement> find_substitute(const errand& task, const intent& payment) {
  if (payment.refunded < payment.taken)
    return acknowledge_refund({processor::refund_status::failed, {}, "charged_back"});
  BV_ASSIGN(const auto substitute, find_refund(task, payment, [](const object& refund) {
              return refund_metadata(refund, reference_field).empty() &&
                     outcome_of_refund(refund).status != processor::refund_status::failed;
            }));
  return substitute ? acknowledge_refund(outcome_of_refund(*substitute)) : acknowledgement{};
}

result<acknowledgement> create_refund(const errand& task, const intent& payment, const fields& form,
                                      const std::string& idempotency_key) {
  BV_ASSIGN(const auto disputes, read_disputes(task.stripe, payment));
  if (payment.refunded + disputes.lost >= payment.taken) return find_substitute(task, payment);
  if (disputes.chargeback_open)
    return failure(error_kind::conflict, "payment_disputed",
                   "Stripe cannot refund " + payment.id + " while it is disputed");
  const auto created = task.stripe.create("/v1/refunds", form, idempotency_key);
  if (created) return acknowledge_refund(outcome_of_refund(*created));
  if (created.error().context != "charge_already_refunded") return failure(created.error());
  return failure(error_kind::unavailable, "payment_changed", payment.id + " was refunded in the meantime");
}

}  // namespace

result<acknowledgement> refund_amount(const errand& task, const intent& payment) {
  const auto& instruction = task.asked;
  BV_ASSIGN(const auto units, to_stripe(instruction.amount));
  if (payment.at != intent::stage::taken)
    return failure(error_kind::conflict, "payment_not_captured", "no money was captured by " + payment.id);
  BV_ASSIGN(const auto earlier, find_refund(task, payment, [&](const object& refund) {
              return refund_metadata(refund, reference_field) == instruction.reference &&
                     attempt_of_refund(refund) == instruction.attempt;
            }));
  if (earlier) return acknowledge_refund(outcome_of_refund(*earlier));

  fields form{{"payment_intent", payment.id},
              {"amount", std::to_string(units)},
              {metadata_parameter(reference_field), instruction.reference}};
  auto key = "refund-" + to_hex(sha256(payment.id + "/" + instruction.reference));
  // The first attempt must be the request that version 0.2.0 made under this key.
  if (instruction.attempt > 0) {
    form.emplace_back(metadata_parameter(attempt_field), std::to_string(instruction.attempt));
    key += "-" + std::to_string(instruction.attempt);
  }
  return create_refund(task, payment, form, key);
}

result<acknowledgement> refund_remainder(const errand& task, const intent& payment) {
  // Without an amount it is all that is left, so it cannot be paid twice and needs no key.
  const fields form{{"payment_intent", payment.id}, {metadata_parameter(reversal_field), "true"}};
  BV_ASSIGN(auto response, create_refund(task, payment, form, {}));
  // A compensation does not read the response, so it must not take a failed refund for a success.
  if (response.refund && response.refund->status == processor::refund_status::failed && !response.refund->id.empty())
    return failure(error_kind::conflict, "refund_failed",
                   "refund " + response.refund->id + " has not reached the customer");
  return response;
}

result<acknowledgement> look_up_refund(const errand& task) {
  BV_ASSIGN(const auto refund, task.stripe.get(path_of("refunds", task.asked.refund_id)));
  return acknowledge_refund(outcome_of_refund(refund));
}

processor::refund_report report_of_refund(const object& refund, const std::string& payment_id) {
  return {payment_id,
          refund_metadata(refund, reference_field),
          attempt_of_refund(refund),
          !refund_metadata(refund, reversal_field).empty(),
          from_stripe(integer_in(refund, "amount"), access::text_in(refund, "currency")),
          outcome_of_refund(refund)};
}

}  // namespace bv::stripe
