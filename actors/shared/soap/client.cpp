// Any request may have been carried out although its response was lost, so the client never relies on having seen a
// response. It names each payment and refund by a reference that all attempts on all nodes share, and repeats requests:
//
//   Authorize ──▶ Capture ──▶ Refund
//       └────────────┴──▶ Reverse: releases or returns everything, and closes the reference
//
// A saga that gives up after an error sends Reverse itself.
#include "actors/shared/soap/client.hpp"

#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <utility>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shared/soap/addressing.hpp"
#include "actors/shared/soap/contract.hpp"
#include "actors/shared/soap/faults.hpp"

namespace bv::soap {
namespace {

// The limits of the contracts that store these.
constexpr std::size_t authorization_code_size_max = 100, entry_reference_size_max = 255;
constexpr std::size_t refund_reference_size = 32;
constexpr std::uint32_t failures_before_problem = 5;

std::string amount_fields(const std::string& reference, const common::money& amount) {
  return write_field("Reference", reference) + write_field("AmountMinor", std::to_string(amount.minor)) +
         write_field("Currency", amount.currency);
}

tl::unexpected<error> payment_declined(const std::string& cause) {
  return failure(error_kind::conflict, "payment_declined", "the processor declined: " + cause);
}

bytes empty_acknowledgement(const xml_element&) { return encode(processor::acknowledgement{}); }

result<processor::entry> statement_entry(const xml_element& payment, const std::string& reference_prefix) {
  const auto held = read_amount(payment, "HeldMinor"), captured = read_amount(payment, "CapturedMinor"),
             refunded = read_amount(payment, "RefundedMinor");
  if (!held || !captured || !refunded)
    return failure(unknown_outcome("the SOAP gateway's statement has a payment without valid amounts"));
  const auto reference = payment.value_of("Reference");
  const auto id = reference.starts_with(reference_prefix) ? reference.substr(reference_prefix.size()) : "";
  return processor::entry{std::string(id),
                          std::string(common::beginning_of(reference, entry_reference_size_max)),
                          std::string(payment.value_of("Currency")),
                          *held,
                          *captured,
                          *refunded,
                          false};
}

}  // namespace

client::client(settings config, dependencies uses, const runtime::clock& time, card_provider::key_status& keys)
    : config_(std::move(config)), uses_(std::move(uses)), time_(time), keys_(keys) {}

result<bytes> client::perform(const sagas::service_request& call) const {
  processor::instruction instruction;
  BV_TRY(decode(call.body, instruction));
  BV_TRY(validate(instruction));
  const auto account = config_.shop + "/" + call.tenant + "/" + std::string(to_string(instruction.purpose));
  const task work{instruction,
                  account,
                  account + "/" + instruction.payment_id,
                  call.deadline,
                  {call.trace, call.tracing, call.tenant}};
  if (!is_xml_text(work.reference) || !is_xml_text(instruction.token) || !is_xml_text(instruction.cursor))
    return failure(error_kind::conflict, "provider_refused", "XML cannot represent the payment's ID or token");
  switch (instruction.operation) {
    case processor::operation::authorize: return authorize(work);
    case processor::operation::capture: return capture(work);
    case processor::operation::reverse: return reverse(work);
    case processor::operation::refund: return refund(work);
    case processor::operation::statement: return read_statement(work);
    case processor::operation::open_page:
    case processor::operation::check_page: break;
  }
  return payment_declined("a SOAP gateway has no payment page: send a token");
}

bool client::ping() const {
  const auto response = invoke("Ping", {}, time_.now() + std::chrono::minutes{1}, {});
  return response || is_decline(response.error());
}

result<bytes> client::authorize(const task& payment) const {
  auto fields = amount_fields(payment.reference, payment.instruction.amount);
  if (!payment.instruction.token.empty()) fields += write_field("CardToken", payment.instruction.token);
  const auto response = invoke("Authorize", fields, payment.deadline, payment.trace);
  if (response) {
    const auto code = common::beginning_of(response->value_of("AuthorizationCode"), authorization_code_size_max);
    if (code.empty()) return failure(unknown_outcome("the SOAP gateway's response has no AuthorizationCode"));
    return encode(processor::acknowledgement{std::string(code)});
  }
  if (!is_decline(response.error())) return failure(response.error());
  // No saga reverses a declined payment, but an earlier copy of this request may hold money, or may still arrive.
  const auto closed = reverse(payment);
  if (closed) return payment_declined(response.error().context);
  return failure(is_decline(closed.error()) ? unknown_outcome(closed.error().message) : closed.error());
}

result<bytes> client::capture(const task& payment) const {
  const auto response =
      invoke("Capture", amount_fields(payment.reference, payment.instruction.amount), payment.deadline, payment.trace);
  if (!response && is_decline(response.error()))
    return failure(error_kind::conflict, "authorization_gone", response.error().message);
  return response.map(empty_acknowledgement);
}

result<bytes> client::reverse(const task& payment) const {
  return invoke("Reverse", write_field("Reference", payment.reference), payment.deadline, payment.trace)
      .map(empty_acknowledgement);
}

result<bytes> client::refund(const task& payment) const {
  const auto& instruction = payment.instruction;
  if (!instruction.refund_id.empty())
    return failure(error_kind::conflict, "provider_refused", "another provider made this refund");
  processor::acknowledgement acknowledgement;
  if (common::is_charge_back(instruction.reference)) return encode(acknowledgement);
  // It omits `attempt`: if staff retry a refund that was paid although it was reported as failed, it is not paid again.
  const auto key = to_hex(sha256(payment.reference + '\0' + instruction.reference)).substr(0, refund_reference_size);
  const auto fields = amount_fields(payment.reference, instruction.amount) + write_field("RefundReference", key);
  if (const auto response = invoke("Refund", fields, payment.deadline, payment.trace); !response) {
    if (!is_decline(response.error())) return failure(response.error());
    acknowledgement.refund = processor::refund_outcome{processor::refund_status::failed, {}, response.error().context};
  }
  return encode(acknowledgement);
}

result<bytes> client::read_statement(const task& query) const {
  auto fields = write_field("Account", query.account) + write_field("Since", to_rfc3339(query.instruction.since));
  if (!query.instruction.cursor.empty()) fields += write_field("Cursor", query.instruction.cursor);
  BV_ASSIGN(const auto response, invoke("Statement", fields, query.deadline, query.trace));
  processor::statement page;
  page.next = response.value_of("NextCursor");
  const auto reference_prefix = query.account + "/";
  for (const auto& payment : response.children) {
    if (payment.name != "Payment") continue;
    BV_ASSIGN(auto entry, statement_entry(payment, reference_prefix));
    if (entry.held != 0 || entry.taken != 0) page.entries.push_back(std::move(entry));
  }
  if (const auto valid = validate(page); !valid)
    return failure(unknown_outcome("the SOAP gateway's statement is invalid: " + describe(valid.error())));
  return encode(page);
}

result<std::string> client::read_password() const {
  auto password = uses_.read_password();
  if (password && !is_xml_text(*password))
    password = failure(error_kind::unavailable, "secret_unavailable",
                       "the secret at " + config_.password + " must be UTF-8 text without control characters");
  password ? keys_.resolve("secret") : keys_.report("secret", password.error());
  return password;
}

result<xml_element> client::invoke(const std::string& operation, std::string_view fields, timestamp deadline,
                                   const http_client::trace_parent& trace) const {
  BV_ASSIGN(auto password, read_password());
  const auto now = time_.now();
  if (now >= deadline)
    return failure(error_kind::unavailable, "provider_unreachable", "no time was left to send " + operation);
  const auto nonce = uses_.draw_nonce();
  const auto message_id = config_.sends_addressing ? message_id_from(nonce) : "";
  auto headers = config_.sends_addressing ? write_request_addressing(operation, message_id, config_.url) : "";
  headers += write_username_token({config_.username, std::move(password)}, config_.password_sent_as, nonce, now,
                                  config_.sends_timestamp);
  http_client::request request{.method = "POST",
                               .target = {},
                               .json = write_envelope(config_.soap, headers, write_group(operation, fields)),
                               .media_type = content_type_of(config_.soap),
                               .trace = trace};
  const auto action = '"' + action_of(operation) + '"';
  if (config_.soap == version::soap_1_1)
    request.headers.emplace_back("SOAPAction", action);
  else
    request.media_type += "; action=" + action;

  const auto received = uses_.send(std::move(request));
  auto response = classify_response(received, operation, config_, now, message_id);
  update_problems(operation, received ? received->status : 0, response);
  return response;
}

// A gateway can accept checkouts and fail every refund, so the success of one operation must not hide the failures of
// another. Only operations that sagas repeat until they succeed are counted separately: their warning ends by itself.
void client::update_problems(const std::string& operation, unsigned status, const result<xml_element>& response) const {
  const bool is_repeated = operation == "Capture" || operation == "Reverse" || operation == "Refund";
  const std::string gateway = "gateway", subject = is_repeated ? operation : gateway;
  const auto permission = "permission for " + operation;
  if (response || is_decline(response.error())) {
    failures_in_a_row_.with([&](auto& failures) { failures[gateway] = failures[subject] = 0; });
    for (const auto& resolved : {std::string("credentials"), permission, gateway, subject}) keys_.resolve(resolved);
  } else if (response.error().code == "provider_key_refused") {
    keys_.report(status == 403 ? permission : "credentials", response.error());
  } else {
    const auto count = failures_in_a_row_.with([&](auto& failures) { return failures[subject] += 1; });
    if (count >= failures_before_problem)
      keys_.report(subject, {error_kind::unavailable, "provider_failing", response.error().message});
  }
}

}  // namespace bv::soap
