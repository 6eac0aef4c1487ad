#include "actors/shared/soap/faults.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/adapter/http.hpp>
#include <optional>
#include <utility>

#include "actors/shared/soap/addressing.hpp"

namespace bv::soap {
namespace {

std::string_view content_type_in(const http_client::answer& response) {
  for (const auto& [name, value] : response.headers)
    if (http::same_token(name, "Content-Type")) return value;
  return {};
}

error credentials_rejected(const std::string& message) {
  return {error_kind::unavailable, "provider_key_refused",
          message + ": check [soap] username, password and password_type, and the clock"};
}

error transport_failure(const error& cause) {
  if (cause.code == "connect_failed" || cause.code == "tls_failed")
    return {error_kind::unavailable, "provider_unreachable", "the SOAP gateway is unreachable: " + cause.message};
  return unknown_outcome("the SOAP gateway sent no complete response (" + cause.code + ")");
}

/// The most specific code that the config lists decides.
std::optional<error> listed_fault(const std::vector<std::string>& codes, const std::string& message,
                                  const settings& config) {
  for (auto code = codes.rbegin(); code != codes.rend(); ++code) {
    if (std::ranges::count(config.credential_faults, *code) > 0) return credentials_rejected(message);
    if (std::ranges::count(config.retry_faults, *code) > 0)
      return error{error_kind::unavailable, "provider_failed", message};
    if (std::ranges::count(config.decline_faults, *code) > 0)
      return error{error_kind::conflict, "provider_refused", message, codes.back()};
  }
  return std::nullopt;
}

error status_failure(const http_client::answer& response, const std::string& message, timestamp now) {
  constexpr std::chrono::seconds pause_min{1}, pause_max{300};
  if (response.status == 401 || response.status == 403) return credentials_rejected(message);
  if (response.status != 429 && response.status != 503) return unknown_outcome(message);
  const std::chrono::milliseconds pause = std::min(response.pause_wanted(now).value_or(pause_min), pause_max);
  const auto pause_ms = static_cast<int>(pause.count());
  if (response.status == 429) return {error_kind::overloaded, "provider_busy", message, {}, pause_ms};
  return {error_kind::unavailable, "provider_failed", message, {}, pause_ms};
}

error fault_failure(const http_client::answer& response, const xml_element& fault, std::string message,
                    const settings& config, timestamp now) {
  constexpr std::size_t codes_shown_max = 8;
  const auto codes = codes_of_fault(fault);
  message += " and the fault";
  for (std::size_t index = 0; index < std::min(codes.size(), codes_shown_max); ++index)
    message.append(" ").append(codes[index]);
  // Proxies send these with a general code such as `Client`, which the config may list as a decline.
  constexpr std::array<unsigned, 6> proxy_statuses{401, 403, 429, 502, 503, 504};
  if (std::ranges::count(proxy_statuses, response.status) > 0) return status_failure(response, message, now);
  return listed_fault(codes, message, config).value_or(status_failure(response, message, now));
}

}  // namespace

error unknown_outcome(const std::string& cause) { return {error_kind::timeout, "provider_outcome_unknown", cause}; }

result<xml_element> classify_response(const result<http_client::answer>& response, const std::string& operation,
                                      const settings& config, timestamp now, std::string_view message_id) {
  if (!response) return failure(transport_failure(response.error()));
  const auto summary =
      "the SOAP gateway responded to " + operation + " with status " + std::to_string(response->status);
  if (response->body_error)
    return failure(status_failure(*response, summary + ", but " + response->body_error->message, now));
  auto message = read_envelope(response->body, content_type_in(*response), response_size_bytes_max);
  if (!message) return failure(status_failure(*response, summary + ", and " + message.error().message, now));
  if (message->not_understood())
    return failure(status_failure(*response, summary + " and an unknown mandatory header block", now));
  if (!message_id.empty() && answers_other_request(*message, message_id))
    return failure(status_failure(*response, summary + " and the RelatesTo of another request", now));
  // Whatever the status is: some toolkits send faults with 200.
  if (message->is_fault()) return failure(fault_failure(*response, message->payload, summary, config, now));
  if (response->status == 200 && message->payload.is(payment_namespace, operation + "Response"))
    return std::move(message->payload);
  return failure(status_failure(*response, summary + ", which is neither a result nor a fault", now));
}

}  // namespace bv::soap
