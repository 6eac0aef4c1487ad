#include "actors/shared/soap/gateway.hpp"

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <utility>

#include "actors/shared/soap/addressing.hpp"
#include "actors/shared/soap/contract.hpp"

namespace bv::soap {
namespace {

/// The sum of all that the mock remembers fits 64 bits.
constexpr std::int64_t amount_minor_max = 10'000'000'000'000;
constexpr std::size_t account_size_max = 200;

tl::unexpected<error> payment_fault(error_kind kind, std::string code, std::string reason) {
  return tl::unexpected<error>(error{kind, std::move(code), std::move(reason)});
}
tl::unexpected<error> invalid_request(std::string reason) {
  return payment_fault(error_kind::invalid, "InvalidRequest", std::move(reason));
}
tl::unexpected<error> temporarily_unavailable() {
  return payment_fault(error_kind::unavailable, "Unavailable", "the gateway is temporarily unavailable");
}

fault to_payment_fault(const error& problem) {
  return {.code = runtime::is_refusal(problem.kind) ? fault::kind::sender : fault::kind::receiver,
          .subcode = "pay:" + problem.code,
          .reason = problem.message,
          .detail = write_group("PaymentFault", write_field("Code", problem.code))};
}

/// The mock's error as the contract's.
tl::unexpected<error> contract_failure(const error& problem) {
  if (problem.code == "payment_declined") return payment_fault(problem.kind, "Declined", problem.message);
  if (problem.code == "authorization_gone") return payment_fault(problem.kind, "AuthorizationExpired", problem.message);
  if (!runtime::is_refusal(problem.kind)) return temporarily_unavailable();
  return invalid_request(describe(problem));
}

fault unreadable_message_fault(const error& problem) {
  return problem.code == "soap_version_mismatch" ? version_mismatch_fault()
                                                 : fault{fault::kind::sender, {}, problem.message};
}

/// The same requests fail in each run with the same seed.
bool is_injected(std::uint32_t percent, const char* failure_name, std::uint64_t seed, std::uint64_t request) {
  return hash64(std::to_string(seed) + failure_name + std::to_string(request)) % 100 < percent;
}

result<processor::instruction> instruction_of(const xml_element& request, std::string_view payment_id) {
  using enum processor::operation;
  processor::instruction instruction{.operation = reverse, .payment_id = std::string(payment_id), .amount = {0, "USD"}};
  if (request.name == "Reverse") return instruction;
  const auto amount = read_amount(request, "AmountMinor");
  if (!amount || *amount == 0 || *amount > amount_minor_max)
    return invalid_request("AmountMinor must be an integer from 1 to " + std::to_string(amount_minor_max));
  instruction.amount = {*amount, std::string(request.value_of("Currency"))};
  instruction.operation = request.name == "Authorize" ? authorize : request.name == "Capture" ? capture : refund;
  // The mock decides by the order's ID.
  const auto token = request.value_of("CardToken");
  instruction.order_id = token == "tok_approve"   ? "~approve"
                         : token == "tok_decline" ? "~decline"
                                                  : to_hex(sha256(request.value_of("Reference")));
  if (instruction.operation != refund) return instruction;
  if (request.value_of("RefundReference").empty()) return invalid_request("RefundReference is missing");
  instruction.reference = to_hex(sha256(request.value_of("RefundReference")));
  return instruction;
}

}  // namespace

simulated_gateway::simulated_gateway(const gateway_settings& config, const runtime::clock& time)
    : time_(time), processor_({.seed = config.seed, .approve_percent = config.approve_percent}, timer_, &time) {
  adjust(config);
}

void simulated_gateway::adjust(const gateway_settings& config) {
  state_.with([&](mutable_state& state) { state.config = config; });
}

simulated_gateway::outcome simulated_gateway::handle(std::string_view content_type, bytes_view body,
                                                     const std::string& password) {
  const auto implied_version = version_of_content_type(content_type);
  if (!implied_version) return {{415, "text/plain", "Content-Type must be text/xml or application/soap+xml\n"}};
  const auto message = read_envelope(body, content_type, request_size_bytes_max);
  if (!message) return {write_fault(*implied_version, unreadable_message_fault(message.error()))};
  const auto soap = message->soap;
  if (const auto* const header = message->not_understood())
    return {write_fault(soap, must_understand_fault(soap, *header))};
  const auto addressed_fault = [&](fault problem) {
    problem.headers += write_response_addressing(*message, true);
    return write_fault(soap, problem);
  };
  if (const auto problem = check_request_addressing(*message)) return {addressed_fault(*problem)};

  gateway_settings config;
  std::uint64_t number = 0;
  const auto rejection = state_.with([&](mutable_state& state) {
    config = state.config;
    auto verdict = state.tokens.check(*message, {config.username, password}, time_.now());
    if (!verdict) state.requests += 1;
    number = state.requests;
    return verdict;
  });
  if (rejection) return {addressed_fault(*rejection)};

  const auto fields = is_injected(config.fail_percent, "/fail/", config.seed, number)
                          ? result<std::string>(temporarily_unavailable())
                          : execute(message->payload);
  if (is_injected(config.lose_percent, "/lose/", config.seed, number))
    return {{504, {}, {}}, config.lost_response_wait};
  if (!fields) return {addressed_fault(to_payment_fault(fields.error())), config.latency};
  const auto payload = write_group(message->payload.name + "Response", *fields);
  const auto headers = write_response_addressing(*message, false);
  return {{200, content_type_of(soap), write_envelope(soap, headers, payload)}, config.latency};
}

result<std::string> simulated_gateway::execute(const xml_element& request) {
  const auto is = [&](std::string_view operation) { return request.is(payment_namespace, operation); };
  if (is("Ping")) return std::string();
  if (is("Statement")) return list_payments(request);
  if (!is("Authorize") && !is("Capture") && !is("Reverse") && !is("Refund"))
    return payment_fault(error_kind::invalid, "NotSupported", "the WSDL has no such operation");

  const auto reference = request.value_of("Reference");
  const auto account = reference.substr(0, reference.rfind('/') + 1);
  const auto id = reference.substr(account.size());
  if (id.empty() || schema::characters(account) > account_size_max)
    return invalid_request("Reference needs an ID, which may follow an account of fewer than " +
                           std::to_string(account_size_max) + " characters and a slash");
  BV_ASSIGN(const auto instruction, instruction_of(request, id));
  BV_TRY(call_processor(account, instruction));
  if (!is("Authorize")) return std::string();
  return write_field("AuthorizationCode", "A-" + to_hex(hash128(reference)).substr(0, 12));
}

result<std::string> simulated_gateway::list_payments(const xml_element& request) {
  std::string account(request.value_of("Account"));
  if (!account.empty()) account += '/';
  BV_ASSIGN(const auto encoded, call_processor(account, {.operation = processor::operation::statement,
                                                         .payment_id = "statement",
                                                         .amount = {0, "USD"},
                                                         .cursor = std::string(request.value_of("Cursor"))}));
  processor::statement page;
  if (!decode(encoded, page)) return temporarily_unavailable();
  std::string fields;
  for (const auto& entry : page.entries) {
    auto payment = write_field("Reference", account + entry.payment_id);
    payment += write_field("Currency", entry.currency);
    payment += write_field("HeldMinor", std::to_string(entry.held));
    payment += write_field("CapturedMinor", std::to_string(entry.taken));
    payment += write_field("RefundedMinor", std::to_string(entry.given_back));
    fields += write_group("Payment", payment);
  }
  return page.next.empty() ? fields : fields + write_field("NextCursor", page.next);
}

result<bytes> simulated_gateway::call_processor(std::string_view account, const processor::instruction& instruction) {
  // The account is the mock's tenant. The hash has no slash, so that no account is a prefix of another.
  sagas::service_request request;
  request.body = encode(instruction);
  request.tenant = to_hex(sha256(account));
  result<bytes> response = temporarily_unavailable();
  processor_.call(request, [&](result<bytes> outcome) { response = std::move(outcome); });
  if (!response) return contract_failure(response.error());
  return response;
}

}  // namespace bv::soap
