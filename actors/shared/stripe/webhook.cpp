#include "actors/shared/stripe/webhook.hpp"

#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/saga.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/processor/contracts/payment_processor.hpp"
#include "actors/shared/stripe/disputes.hpp"
#include "actors/shared/stripe/hosted_page.hpp"
#include "actors/shared/stripe/refunds.hpp"
#include "actors/shared/stripe/signature.hpp"

namespace bv::stripe {
namespace {

namespace dispute = processor::dispute;

/// The object that an event is about. `kind` is empty unless it is a dispute or a refund.
struct event_subject {
  std::string kind, id;
};

result<event_subject> subject_of_event(std::string_view body) {
  const auto event = access::parse_object(body);
  const auto* const data = event ? access::object_in(*event, "data") : nullptr;
  const auto* const about = data ? access::object_in(*data, "object") : nullptr;
  if (!about) return failure(error_kind::invalid, "event_unreadable", "the body is not a Stripe event");
  const auto type = access::text_in(*event, "type"), id = access::text_in(*about, "id");
  if (id.empty()) return event_subject{};
  if (type.starts_with("charge.dispute.")) return event_subject{"disputes", id};
  if (type.starts_with("refund.") || type.starts_with("charge.refund.")) return event_subject{"refunds", id};
  return event_subject{};
}

runtime::command_request refund_request(const object& refund, const payment_name& payment) {
  const auto report = report_of_refund(refund, payment.id);
  const auto business_id = report.outcome.id + "~" + std::string(to_string(report.outcome.status));
  const auto saga = payment.is_top_up() ? processor::top_up_refund_report_saga : processor::refund_report_saga;
  return sagas::to_request(sagas::to_saga(std::string(saga), business_id, report), payment.tenant, {},
                           {.source = runtime::origin::node});
}

}  // namespace

result<std::optional<runtime::command_request>> hear(api& stripe, std::string_view signature, std::string_view body,
                                                     timestamp now) {
  BV_ASSIGN(const auto secret, stripe.webhook_secret());
  BV_TRY(check_signature(signature, body, secret, now));
  if (auto signal = page_signal_for(body, stripe.chosen().shop)) return signal;
  BV_ASSIGN(const auto subject, subject_of_event(body));
  if (subject.kind.empty()) return std::nullopt;

  BV_ASSIGN(const auto told, stripe.get(path_of(subject.kind, subject.id), {{"expand[]", "payment_intent"}}));
  const auto* const paid = access::object_in(told, "payment_intent");
  const auto payment = paid ? intent_of(*paid).made_for : std::nullopt;
  if (!payment || payment->shop != stripe.chosen().shop) return std::nullopt;

  runtime::command_request request;
  BV_ASSIGN(request.entity, entity_key::make(payment->tenant, "dispute", subject.id));  // also checks the tenant
  if (subject.kind == "refunds") return refund_request(told, *payment);
  request.command = dispute::contract::encode(dispute_command(told, *payment));
  request.from.source = runtime::origin::node;
  return request;
}

}  // namespace bv::stripe
