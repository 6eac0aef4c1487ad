#include "sim/plan/scenario/services.hpp"

#include <algorithm>
#include <tuple>

#include "base/schema/json/json_tape.hpp"
#include "base/text/base64.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sim/plan/code_services.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/primary_service.hpp"

namespace bv::sim {
namespace {

bool has_http_keys(const service_response& response) {
  return response.status != 0 || !response.method.empty() || !response.path.empty();
}

tl::unexpected<error> bad_value(std::string message) {
  return failure(error_kind::invalid, "plan_value", std::move(message));
}

/// After a mismatch only the latest `*` needs to grow, because none matches a slash.
bool matches_pattern(std::string_view pattern, std::string_view text) {
  std::size_t next = 0, star = std::string_view::npos, star_end = 0;
  for (std::size_t position = 0; position < text.size();) {
    if (next < pattern.size() && pattern[next] == '*') {
      star = next++;
      star_end = position;
    } else if (next < pattern.size() && pattern[next] == text[position]) {
      ++next;
      ++position;
    } else if (star != std::string_view::npos && text[star_end] != '/') {
      next = star + 1;
      position = ++star_end;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', next) == std::string_view::npos;
}

result<void> check_selection(const std::string& method, const std::string& path) {
  const auto valid =
      sagas::check_request({.method = method.empty() ? "GET" : method, .path = path.empty() ? "/" : path});
  if (!valid) return bad_value(valid.error().message);
  return {};
}

}  // namespace

bool is_http_service(const plan& what, std::string_view name) {
  return !name.starts_with(code_service_prefix) && name != primary_service_name(what.hosted) &&
         std::ranges::count(service_names(what.hosted), name) == 0 &&
         std::ranges::any_of(what.responses, [&](const service_response& response) {
           return response.service == name && has_http_keys(response);
         });
}

std::vector<std::string> http_service_names(const plan& what) {
  std::vector<std::string> names;
  for (const auto& response : what.responses)
    if (std::ranges::count(names, response.service) == 0 && is_http_service(what, response.service))
      names.push_back(response.service);
  return names;
}

std::vector<std::string> code_service_names(const plan& what) {
  std::vector<std::string> names;
  if (!may_have_code_steps(what.hosted)) return names;
  for (const auto& response : what.responses)
    if (response.service.starts_with(code_service_prefix)) names.push_back(response.service);
  return names;
}

sagas::http_service_limits limits_of_service(const plan& what, std::string_view name) {
  sagas::http_service_limits limits;
  for (auto response = what.responses.rbegin(); response != what.responses.rend(); ++response) {
    if (response->service != name) continue;
    if (response->timeout > duration::zero())
      limits.timeout = std::chrono::ceil<std::chrono::milliseconds>(response->timeout);
    if (response->requests_per_second > 0) limits.requests_per_second = response->requests_per_second;
  }
  return limits;
}

bool same_sequence(const service_response& first, const service_response& second) {
  return std::tie(first.service, first.method, first.path, first.key) ==
         std::tie(second.service, second.method, second.path, second.key);
}

bool request_matches(std::string_view wanted_method, std::string_view pattern, std::string_view method,
                     std::string_view path) {
  if (pattern.find('?') == std::string_view::npos) path = path.substr(0, path.find('?'));
  return (wanted_method.empty() || wanted_method == method) && (pattern.empty() || matches_pattern(pattern, path));
}

result<void> check_response(const plan& what, const service_response& response) {
  if (bytes body; !from_base64(response.body_base64, body)) return bad_value("\"body_base64\" is not base64");
  if (!response.body.empty() && !response.body_base64.empty())
    return bad_value("give either \"body\" or \"body_base64\"");
  if (const auto size_max = what.saga_options.response_size_bytes_max(); response.callback_body.size() > size_max)
    return bad_value("\"callback_body\" must not exceed " + std::to_string(size_max) + " bytes");
  if (!response.callback && (!response.callback_body.empty() || response.callback_after != span{}))
    return bad_value("\"callback_body\" and \"callback_after\" need callback = true");
  if (response.service.starts_with(code_service_prefix)) {
    if (has_http_keys(response) || !response.headers.empty() || !response.body_base64.empty() || response.callback)
      return bad_value("a code step has no method, path, status, headers, body_base64 or callback");
    if (!response.body.empty() && !schema::json_tape::parse(response.body))
      return bad_value("\"body\" is the result of the code step, and must be JSON");
    return {};
  }
  if (!is_http_service(what, response.service)) {
    if (has_http_keys(response) || !response.headers.empty())
      return bad_value("\"" + response.service +
                       "\" is a domain's service, which has no method, path, status or headers");
    return {};
  }
  if (response.status != 0 && response.status < 200) return bad_value("\"status\" must be from 200 to 599");
  if (response.behaviour == sagas::mock_response::decline)
    return bad_value("an HTTP service rejects a request with a status, such as status = 402");
  for (const auto& line : response.headers)
    if (const auto header = sagas::parse_header(line, false); !header) return bad_value(header.error().message);
  return check_selection(response.method, response.path);
}

result<void> check_call_expectation(const call_expectation& expected) {
  if (expected.min > expected.max) return bad_value("\"min\" must not exceed \"max\"");
  return check_selection(expected.method, expected.path);
}

}  // namespace bv::sim
