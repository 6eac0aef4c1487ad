#include "protocols/http/core/problem.hpp"

#include <algorithm>

#include "base/schema/json/json.hpp"
#include "base/text/percent.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {

using schema::append_json_string;
int status_of(error_kind kind) {
  switch (kind) {
    case error_kind::invalid: return 400;
    case error_kind::unauthenticated: return 401;
    case error_kind::forbidden: return 403;
    case error_kind::not_found: return 404;
    case error_kind::conflict: return 409;
    case error_kind::precondition_failed: return 412;
    case error_kind::too_large: return 413;
    case error_kind::overloaded: return 429;
    case error_kind::unavailable: return 503;
    case error_kind::timeout: return 504;
    case error_kind::internal: return 500;
  }
  return 500;
}

int status_of(const error& what) {
  if (what.code == "region_read_only") return 421;  // a retry at this address would fail again
  // draft-ietf-httpapi-idempotency-key-header, section 2.7
  return what.code == "command_id_reused" ? 422 : status_of(what.kind);
}

response problem(const error& what, std::string_view correlation) {
  return problem(status_of(what), what, correlation);
}

response problem(int status, const error& what, std::string_view correlation) {
  response answer;
  answer.status = status;
  answer.code = what.code;
  answer.add("Content-Type", "application/problem+json");
  answer.add("Cache-Control", "no-store");
  auto& body = answer.body;
  body = R"({"type":"urn:bitvelocity:problem:)";
  // A handler can reject with any text. Clients compare `type`, so what a URI permits stays unchanged.
  constexpr std::string_view uri_punctuation = "!#$%&'()*+,/;=?";
  for (const char c : what.code) {
    if (uri_punctuation.find(c) != uri_punctuation.npos)
      body += c;
    else
      append_percent_encoded(body, {&c, 1});
  }
  body += R"(","title":)";
  append_json_string(body, reason_phrase(status));
  body += R"(,"status":)";
  append_number(body, static_cast<std::size_t>(status));
  body += R"(,"code":)";
  append_json_string(body, what.code);
  body += R"(,"detail":)";
  append_json_string(body, what.message);
  const bool names_primary =
      what.code == "region_read_only" || what.code == "region_fenced" || what.code == "primary_unreachable";
  if (!what.context.empty())
    append_json_string(body += names_primary ? R"(,"primaryUrl":)" : R"(,"path":)", what.context);
  if (!correlation.empty()) append_json_string(body += R"(,"correlationId":)", correlation);
  body += '}';
  add_advice(answer, what);
  return answer;
}

void add_advice(response& answer, const error& what) {
  const auto status = answer.status;
  // RFC 9110 wants to know the scheme; this one is OpenAPI's apiKey, which has no registered name.
  constexpr std::string_view by_name = R"(ApiKey realm="bitvelocity", in="header", name="X-User-Id")";
  constexpr std::string_view by_token = R"(Bearer realm="bitvelocity", error="invalid_token")";  // RFC 6750 section 3
  if (status == 401)
    answer.add("WWW-Authenticate", what.code == "bad_token" || what.code == "token_expired" ? by_token
                                   : what.code == "login_required" ? R"(Bearer realm="bitvelocity")"
                                                                   : by_name);
  // After a 504 too: it may have happened, but with the same Idempotency-Key it does not happen twice.
  const bool again = status == 429 || status == 503 || status == 504;
  if (again || what.retry_after_ms > 0) {
    // Whole seconds are all that the field can say.
    std::string seconds;
    append_number(seconds, static_cast<std::size_t>(std::max(1, (what.retry_after_ms + 999) / 1000)));
    answer.add("Retry-After", seconds);
  }
}

}  // namespace bv::http
