// What an HTTP status means for a step.
//
//   2xx                       success
//   3xx, 401, 403, 407        retried, because an operator can correct the URL or the credentials
//   408, 425, 429, 5xx        retried, not before Retry-After
//   409                       a rejection, unless it can mean that a request with the same key is still in progress
//   304 and other 4xx         a rejection
//
// A service that follows draft-ietf-httpapi-idempotency-key-header responds with 409 to a retry that overtakes the
// original request. The original can still succeed, so taking that 409 for a rejection would skip its compensation.
// No standard field tells the two meanings apart. So after an attempt whose end the node did not see, a 409 is final
// only if the service marks it as the stored response. Otherwise it is retried, and its outcome stays unknown.
#include <algorithm>
#include <charconv>
#include <cstdint>

#include "base/mutation.hpp"
#include "base/schema/validation.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/http/header_names.hpp"
#include "sagas/engine/http/http_call.hpp"

namespace bv::sagas {
namespace {

constexpr std::uint64_t retry_after_seconds_max = std::uint64_t{24} * 3600;
constexpr int conflict_retry_after_ms = 2000;
constexpr std::size_t excerpt_size_max = 200;

/// 0 if the response has no Retry-After in seconds.
int retry_after_ms_of(const http_response& response) {
  const auto text = find_header(response.headers, "retry-after").value_or("");
  std::uint64_t seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return static_cast<int>(std::min(seconds, retry_after_seconds_max) * 1000);
}

bool may_be_in_progress(const http_response& response, bool earlier_outcome_unknown) {
  if (find_header(response.headers, "idempotent-replayed") == "true") return false;
  return (earlier_outcome_unknown && !mutated("http-conflict-always-final")) ||
         find_header(response.headers, "retry-after").has_value();
}

/// The start of a body as one line of ASCII, for an error message.
std::string excerpt_of(bytes_view body) {
  // A secret that begins within the excerpt is recognized only if it is complete.
  auto text = without_callback_secrets(std::string(body.substr(0, excerpt_size_max + callback_secret_size)));
  text.resize(std::min(text.size(), excerpt_size_max));
  for (char& letter : text)
    if (letter < ' ' || letter > '~') letter = letter == '\n' || letter == '\r' || letter == '\t' ? ' ' : '?';
  return text.empty() ? text : ": " + text + (body.size() > excerpt_size_max ? "..." : "");
}

std::vector<http_header> stored_headers(std::vector<http_header> received) {
  std::vector<http_header> kept;
  std::size_t size_bytes = 0;
  for (auto& header : received) {
    header.name = lowercase_header_name(header.name);
    const auto added_bytes = header.name.size() + header.value.size();
    if (is_connection_header(header.name) || header.name == "set-cookie") continue;
    if (!schema::is_utf8(header.name) || !schema::is_utf8(header.value)) continue;
    if (size_bytes + added_bytes > http_headers_size_bytes_max || kept.size() == http_headers_max) continue;
    size_bytes += added_bytes;
    kept.push_back(std::move(header));
  }
  return kept;
}

std::string code_of(unsigned status) { return "http_" + std::to_string(status); }

}  // namespace

bool needs_operator(unsigned status) {
  return status == 401 || status == 403 || status == 407 || (status >= 300 && status < 400 && status != 304);
}

error response_too_large(std::string_view service, const http_request& request, std::size_t body_size_bytes_max) {
  return {error_kind::internal, "http_response_too_large",
          "'" + std::string(service) + "' accepted " + label_of(request) + ", but its response exceeds " +
              std::to_string(body_size_bytes_max) + " bytes",
          std::string(service)};
}

result<bytes> classify_response(std::string_view service, const http_request& request, http_response response,
                                bool earlier_outcome_unknown, std::size_t body_size_bytes_max) {
  const unsigned status = response.status;
  const auto retried = [&](error_kind kind, const std::string& detail, int pause_ms = 0) {
    return failure(error{
        kind, code_of(status),
        "'" + std::string(service) + "' responded to " + label_of(request) + " with " + std::to_string(status) + detail,
        std::string(service), std::max(pause_ms, retry_after_ms_of(response))});
  };
  // These bodies often quote the credentials.
  if (needs_operator(status))
    return retried(error_kind::unavailable, status < 400 ? "; redirects are not followed, so check the service's URL"
                                                         : "; check the service's credentials");
  if (status == 429) return retried(error_kind::overloaded, excerpt_of(response.body));
  // A gateway sends these while the service behind it may still be working on the request.
  if (status == 502 || status == 504) return retried(error_kind::timeout, excerpt_of(response.body));
  if (status < 200 || status == 408 || status == 425 || status >= 500)
    return retried(error_kind::unavailable, excerpt_of(response.body));
  if (status == 409 && may_be_in_progress(response, earlier_outcome_unknown))
    return retried(error_kind::timeout, ", and an earlier attempt may be in progress" + excerpt_of(response.body),
                   conflict_retry_after_ms);
  if (response.body.size() > body_size_bytes_max) {
    if (status < 300) return failure(response_too_large(service, request, body_size_bytes_max));
    response.body.resize(body_size_bytes_max);
  }
  response.headers = stored_headers(std::move(response.headers));
  return encode(response);
}

std::optional<error> rejection_of(std::string_view service, bytes_view encoded_response) {
  http_response response;
  if (!decode(encoded_response, response))
    return error{error_kind::internal, "http_response_invalid", "'" + std::string(service) + "' is not an HTTP service",
                 std::string(service)};
  if (response.status < 300) return std::nullopt;
  return error{error_kind::conflict, code_of(response.status),
               "'" + std::string(service) + "' rejected the request with " + std::to_string(response.status) +
                   excerpt_of(response.body),
               std::string(service)};
}

}  // namespace bv::sagas
