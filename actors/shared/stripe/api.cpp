#include "actors/shared/stripe/api.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <thread>

namespace bv::stripe {
namespace {

/// Whatever the account's default is: objects have the fields of this version. Before it, the part of a
/// payment that was not captured counted as refunded.
constexpr std::string_view api_version = "2025-03-31.basil";
constexpr std::size_t answer_size_bytes_max = 8u << 20;
/// Shorter than servers keep a quiet connection: one that they have closed would cost a saga an attempt.
constexpr std::chrono::seconds idle_max{4};
constexpr int busy_for_ms = 500;

std::string encoded(const fields& all) {
  std::string text;
  for (const auto& [name, value] : all) {
    if (!text.empty()) text += '&';
    append_percent_encoded(text, name);
    text += '=';
    append_percent_encoded(text, value);
  }
  return text;
}

/// The leading part of `text` that is safe to store and log.
std::string identifier_in(const std::string& text) {
  constexpr std::size_t size_max = 80;
  constexpr std::string_view allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
  return text.substr(0, std::min(size_max, text.find_first_not_of(allowed)));
}

std::string most_specific_code(const object& details) {
  // The payer can read the cause of a decline, and Stripe asks merchants not to reveal these.
  for (const auto* const hidden : {"fraudulent", "lost_card", "merchant_blacklist", "pickup_card", "stolen_card"})
    if (access::text_in(details, "decline_code") == hidden) return "generic_decline";
  for (const auto* const field : {"decline_code", "code", "type"})
    if (auto code = identifier_in(access::text_in(details, field)); !code.empty()) return code;
  return {};
}

/// Whether Stripe has repeated the response that it stored under the request's idempotency key.
bool is_replayed(const http_client::answer& response) {
  return std::ranges::any_of(response.headers, [](const auto& field) {
    return common::folded(field.first) == "idempotent-replayed" && field.second == "true";
  });
}

/// Stripe's message is left out: it may quote the key, or the customer's data, and ours is stored and logged. The
/// request ID leads to it in Stripe's dashboard.
error error_of(const http_client::answer& response, const std::optional<object>& body) {
  const auto status = response.status;
  const auto* const told = body ? access::object_in(*body, "error") : nullptr;
  const auto code = told ? most_specific_code(*told) : "";
  auto message = "Stripe responded with " + std::to_string(status) + (code.empty() ? "" : " " + code);
  if (const auto id = identifier_in(response.request_id); !id.empty()) message += " (request " + id + ")";
  if (status == 401 || status == 403)
    return {error_kind::unavailable, "provider_key_refused", message + ": check [stripe] key", code};
  if (status == 409 || status == 429) return {error_kind::overloaded, "provider_busy", message, code, busy_for_ms};
  if (told && (status == 400 || status == 402 || status == 404))
    return {error_kind::conflict, "provider_refused", message, code};
  return {error_kind::unavailable, is_replayed(response) ? "provider_failure_stored" : "provider_failed", message,
          code};
}

result<object> object_of(const http_client::answer& response) {
  auto body = access::parse_object(response.body);
  if (response.status != 200) return failure(error_of(response, body));
  if (!body || !body->contains("object"))
    return failure(error_kind::unavailable, "provider_unreadable", "the response is not a Stripe object");
  return *std::move(body);
}

/// What a restricted key is granted: reading or writing one kind of resource, as in "POST /v1/refunds".
std::string permission_for(const http_client::request& request) {
  return request.method + " " + request.target.substr(0, request.target.find_first_of("/?", sizeof("/v1/")));
}

/// Of kind overloaded, because only a slow or rate-limiting Stripe uses up the time without another error.
result<void> wait_for_slot(const pacer::slot& slot, const api::deadline_check& is_late) {
  constexpr std::chrono::milliseconds check_interval{100};
  while (!is_late || !is_late()) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= slot.at) return {};
    // tidy-allow: sleep: pacing waits for a time, on a worker thread
    std::this_thread::sleep_until(std::min(slot.at, now + check_interval));
  }
  return failure(error{error_kind::overloaded, "provider_slow",
                       "Stripe is slow or limits the request rate, and the operation ran out of time", "",
                       busy_for_ms});
}

}  // namespace

api::api(const config::values& chosen, key_status::listener on_key_problem)
    : chosen_(chosen.of<settings>()),
      keys_(std::move(on_key_problem)),
      secrets_(
          chosen.of<access::vault_settings>(), chosen.of<access::settings>().authority,
          [this](const error& problem) { keys_.report_renewal_failure(problem, std::chrono::steady_clock::now()); }),
      proxy_(chosen.of<http_client::outbound_settings>().proxy),
      pacer_(chosen_.requests_per_second) {}

result<object> api::get(const std::string& path, const fields& query, const deadline_check& is_late,
                        const http_client::trace_parent& trace) {
  return ask({.method = "GET", .target = query.empty() ? path : path + "?" + encoded(query), .trace = trace}, is_late);
}

result<object> api::post(const std::string& path, const fields& form, const std::string& idempotency_key,
                         const deadline_check& is_late, const http_client::trace_parent& trace) {
  http_client::request what{"POST", path, {}, encoded(form), "application/x-www-form-urlencoded"};
  if (!idempotency_key.empty()) what.headers.emplace_back("Idempotency-Key", idempotency_key);
  what.trace = trace;
  return ask(std::move(what), is_late);
}

result<std::unique_ptr<http_client::connection>> api::take_line() {
  {
    const auto now = std::chrono::steady_clock::now();
    const std::lock_guard lock(guard_);
    std::erase_if(idle_, [&](const idle& one) { return now - one.since > idle_max; });
    if (!idle_.empty()) {
      auto line = std::move(idle_.back().line);
      idle_.pop_back();
      return line;
    }
  }
  BV_ASSIGN(const auto where, http_client::parse_trusted_url(chosen_.url));
  return std::make_unique<http_client::connection>(where.server,
                                                   http_client::options{.within = chosen_.answer_within,
                                                                        .body_size_bytes_max = answer_size_bytes_max,
                                                                        .proxy = proxy_,
                                                                        .keeps_headers = true});
}

result<std::string> api::read_secret(const std::string& place) {
  auto secret = secrets_.read(place);
  if (secret)
    keys_.resolve(place);
  else
    keys_.report(place, secret.error());
  return secret;
}

result<http_client::answer> api::send(const http_client::request& request) {
  BV_ASSIGN(auto line, take_line());
  auto response = line->ask(request);
  if (!response)
    return failure(error_kind::unavailable, "provider_unreachable",
                   "no response from Stripe: " + response.error().code);
  const std::lock_guard lock(guard_);
  idle_.push_back({std::move(line), std::chrono::steady_clock::now()});
  return response;
}

/// Stripe has not acted on a request that it rejects with 429, so repeating it is safe.
result<http_client::answer> api::send_paced(const http_client::request& request, const deadline_check& is_late) {
  for (;;) {
    const auto slot = pacer_.reserve(std::chrono::steady_clock::now());
    BV_TRY(wait_for_slot(slot, is_late));
    BV_ASSIGN(auto response, send(request));
    if (response.status != 429) {
      pacer_.on_accepted();
      return response;
    }
    pacer_.on_throttled(slot);
    if (!is_late) return response;
  }
}

void api::update_key_status(const http_client::request& request, unsigned status, const result<object>& outcome) {
  const std::string whole_key = "key";
  if (status == 401) return keys_.report(whole_key, outcome.error());
  if (status == 403) return keys_.report(permission_for(request), outcome.error());
  if (!outcome && !is_refusal(outcome.error())) return;
  keys_.resolve(whole_key);
  keys_.resolve(permission_for(request));
}

result<object> api::ask(http_client::request what, const deadline_check& is_late) {
  BV_ASSIGN(const auto key, read_secret(chosen_.key));
  what.headers.emplace_back("Authorization", "Bearer " + key);
  what.headers.emplace_back("Stripe-Version", api_version);
  BV_ASSIGN(const auto response, send_paced(what, is_late));
  auto outcome = object_of(response);
  update_key_status(what, response.status, outcome);
  return outcome;
}

result<object> session::get(const std::string& path, const fields& query) {
  return api_.get(path, query, is_late_, trace_);
}

result<object> session::post(const std::string& path, const fields& form, const std::string& idempotency_key) {
  return api_.post(path, form, idempotency_key, is_late_, trace_);
}

result<object> session::create(const std::string& path, const fields& form, const std::string& idempotency_key) {
  constexpr int keys_max = 20;
  auto created = post(path, form, idempotency_key);
  for (int key = 1; key < keys_max && !created && created.error().code == "provider_failure_stored"; ++key)
    created = post(path, form, idempotency_key + "-after-" + std::to_string(key));
  return created;
}

result<bool> session::walk(const std::string& path, fields query, int pages_max,
                           const std::function<bool(const object&)>& visit) {
  query.emplace_back("limit", "100");
  for (int page = 0; page < pages_max; ++page) {
    BV_ASSIGN(const auto list, get(path, query));
    const auto all = elements_of(list);
    for (const auto* const one : all)
      if (!visit(*one)) return false;
    if (all.empty() || !access::truth_in(list, "has_more")) return true;
    if (page == 0) query.emplace_back("starting_after", "");
    query.back().second = access::text_in(*all.back(), "id");
  }
  return false;
}

std::string path_of(std::string_view kind, std::string_view id) {
  auto path = "/v1/" + std::string(kind) + "/";
  append_percent_encoded(path, id);
  return path;
}

std::vector<const object*> elements_of(const object& list) {
  std::vector<const object*> all;
  if (const auto* const data = list.if_contains("data"); data && data->is_array())
    for (const auto& one : data->get_array())
      if (one.is_object()) all.push_back(&one.get_object());
  return all;
}

std::int64_t integer_in(const object& in, std::string_view name) {
  const auto* const found = in.if_contains(name);
  return found && found->is_int64() ? found->get_int64() : 0;
}

}  // namespace bv::stripe
