#include "actors/devices/cli/node_api.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <utility>

namespace bv::tools::devices {
namespace {

using namespace std::chrono_literals;

constexpr auto request_timeout = 15s;
constexpr std::chrono::milliseconds retry_pause_min = 100ms, retry_pause_max = 2s;

bool is_temporary(unsigned status) { return status == 429 || status == 502 || status == 503 || status == 504; }

error error_of(const http_client::answer& response, const http_client::request& request) {
  const auto problem = access::parse_object(response.body).value_or(boost::json::object());
  const auto where = request.method + " " + request.target.substr(0, request.target.find('?'));
  if (access::text_in(problem, "code").empty())
    return {error_kind::unavailable, "bad_answer",
            "HTTP " + std::to_string(response.status) + ", but the response is not from a node; check --url", where};
  auto message = access::text_in(problem, "detail");
  if (response.status == 401 || response.status == 403)
    message += "; pass an admin's API key with --token: bv access key simulator --role admin";
  if (const auto code = access::text_in(problem, "code"); code == "no_such_route" || code == "unknown_event_type")
    message += "; this command needs the application devices in the node's [node] apps";
  return {response.status == 404 ? error_kind::not_found : error_kind::conflict, access::text_in(problem, "code"),
          message, where};
}

}  // namespace

node_api::node_api(api_options options, const http_client::address& server, chaos::interruption& signals,
                   log_function log)
    : options_(std::move(options)),
      connection_(server, {.within = request_timeout, .authority = options_.authority}),
      signals_(signals),
      log_(std::move(log)) {}

result<node_api> node_api::open(const api_options& options, chaos::interruption& signals, log_function log) {
  BV_ASSIGN(const auto server, http_client::parse_address(options.url));
  if (!options.token.empty()) BV_TRY(http_client::parse_trusted_url(options.url));
  return node_api(options, server, signals, std::move(log));
}

result<boost::json::object> node_api::send(const std::string& method, const std::string& target, std::string body,
                                           std::string media_type) {
  http_client::request request{method, target, {}, std::move(body), std::move(media_type)};
  options_.token.empty() ? request.headers.emplace_back("X-User-Id", options_.user)
                         : request.headers.emplace_back("Authorization", "Bearer " + options_.token);
  const auto deadline = std::chrono::steady_clock::now() + options_.retry_for;
  // Signals are only received during a wait, so the first attempt has a short one too.
  std::chrono::milliseconds pause = 1ms;
  for (bool outage = false;;) {
    signals_.wait(pause);
    if (signals_.came()) return failure(error_kind::unavailable, "cancelled", "interrupted");
    const auto response = connection_.ask(request);
    if (response && !is_temporary(response->status)) {
      if (outage) log_("resumed");
      has_responded_ = true;
      auto object = access::parse_object(response->body);
      if (response->status / 100 == 2 && object) return *std::move(object);
      return failure(error_of(*response, request));
    }
    auto cause = response ? error_of(*response, request) : response.error();
    if (!response && !has_responded_) cause.message += "; start a node with bv node, or check --url";
    if ((!response && !has_responded_) || std::chrono::steady_clock::now() >= deadline)
      return failure(std::move(cause));
    // At a rate limit nearly every request waits, so that is logged only once.
    auto& logged = response && response->status == 429 ? has_been_throttled_ : outage;
    if (!std::exchange(logged, true)) log_(describe(cause) + "; retrying");
    pause = std::clamp(pause * 2, retry_pause_min, retry_pause_max);
  }
}

result<std::optional<boost::json::object>> node_api::find(const std::string& target) {
  auto found = send("GET", target);
  if (found) return *std::move(found);
  if (found.error().kind == error_kind::not_found) return std::nullopt;
  return failure(found.error());
}

}  // namespace bv::tools::devices
