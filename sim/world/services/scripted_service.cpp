#include <algorithm>
#include <utility>

#include "base/text/base64.hpp"
#include "sim/plan/command_body.hpp"
#include "sim/plan/scenario/services.hpp"
#include "sim/world/service_endpoint.hpp"

namespace bv::sim {

struct scripted_service::incoming {
  std::string node;
  sagas::service_request call;
  sagas::http_request http;  ///< empty unless this is an HTTP service
  std::string key;           ///< by which the service recognizes a repetition
};

scripted_service::scripted_service(const std::string& name, event_heap& time, trace& log, network& net,
                                   const plan& what, callback_handler call_back)
    : service_endpoint(name, time, log, net, what.seed),
      double_(find_service_double(what.hosted, name)),
      is_http_(is_http_service(what, name)),
      response_size_bytes_max_(what.saga_options.response_size_bytes_max()),
      call_back_(std::move(call_back)) {
  for (const auto& response : what.responses)
    if (response.service == name) script_.push_back(response);
  if (script_.empty()) script_.emplace_back();
  receives_duplicates_ = !is_http_;
}

void scripted_service::serve(const std::string& node, const sagas::service_request& request,
                             sagas::service_handler reply) {
  incoming call{node, request, {}, request.idempotency_key};
  if (is_http_ && !decode(request.body, call.http))
    return reply(failure(error_kind::invalid, "http_request_invalid", "'" + name() + "' is an HTTP service"));
  if (const auto own_key = sagas::find_header(call.http.headers, "Idempotency-Key")) call.key = *own_key;
  const auto* const sequence = first_match(call);
  if (sequence && !sequence->deduplicate) call.key += " (request " + std::to_string(++requests_) + ")";
  if (is_http_) note(call.key + ": " + sagas::label_of(call.http));
  if (is_http_ && sequence && sequence->conflict_in_progress && is_in_progress(call.key))
    return reply(classified(call, {.status = 409, .body = "a request with this key is in progress"}));
  deduplicate(call.key, std::move(reply), [&](const sagas::service_handler& answer) { decide(call, answer); });
}

const service_response* scripted_service::first_match(const incoming& call) const {
  const auto found = std::ranges::find_if(script_, [&](const service_response& scripted) {
    return (scripted.key.empty() || scripted.key == call.call.idempotency_key) &&
           request_matches(scripted.method, scripted.path, call.http.method, call.http.path);
  });
  return found == script_.end() ? nullptr : &*found;
}

const service_response* scripted_service::next_response(const incoming& call) {
  const auto* const first = first_match(call);
  if (!first) return nullptr;
  service_response* last = nullptr;
  for (auto& scripted : script_) {
    if (!same_sequence(scripted, *first)) continue;
    last = &scripted;
    if (scripted.times == 0) continue;
    --scripted.times;
    break;
  }
  return last;
}

void scripted_service::decide(const incoming& call, const sagas::service_handler& answer) {
  const auto* const scripted = next_response(call);
  if (!scripted) {
    const std::string message = "no [[service]] table matches the request";
    return answer(is_http_ ? classified(call, {.status = 404, .body = message})
                           : failure(error_kind::conflict, "declined", message));
  }
  result<bytes> response;
  switch (happens(scripted->fail_percent) ? sagas::mock_response::fail : scripted->behaviour) {
    case sagas::mock_response::hang: return ignore(call.key);
    case sagas::mock_response::fail: response = failure(unreachable()); break;
    case sagas::mock_response::decline:
      response = failure(error_kind::conflict, scripted->code, "the service rejected the request (simulated)");
      break;
    case sagas::mock_response::approve:
      response = approve(call, *scripted);
      if (happens(scripted->lost_percent)) lose_response(call.key);
      break;
  }
  later_.after(draw(scripted->answer_after, lots_), [answer, response = std::move(response)] { answer(response); });
}

result<bytes> scripted_service::approve(const incoming& call, const service_response& scripted) {
  bytes body = scripted.body;
  if (is_http_) fill_in(body, "n", std::to_string(effects_.size() + 1));
  const bool verbatim = !scripted.body_base64.empty();
  if (verbatim) std::ignore = from_base64(scripted.body_base64, body = {});
  if (!is_http_) {
    auto response = double_ && !verbatim ? double_(call.call.body, scripted.body) : body;
    if (response) take_effect(call, scripted, *response);
    return response;
  }
  sagas::http_response response{.status = scripted.status == 0 ? std::uint16_t{200} : scripted.status,
                                .body = std::move(body)};
  for (const auto& line : scripted.headers)
    if (auto header = sagas::parse_header(line, false)) response.headers.push_back(*std::move(header));
  if (response.status < 300) take_effect(call, scripted, response.body);
  return classified(call, std::move(response));
}

result<bytes> scripted_service::classified(const incoming& call, sagas::http_response response) const {
  return sagas::classify_response(name(), call.http, std::move(response), call.call.earlier_outcome_unknown,
                                  response_size_bytes_max_);
}

void scripted_service::take_effect(const incoming& call, const service_response& scripted, const bytes& response) {
  const auto& body = is_http_ ? call.http.body : call.call.body;
  effects_.push_back({now(), call.key, call.http.method, call.http.path, body, call.call.idempotency_key, response});
  if (!scripted.callback) return;
  auto text = call.http.path + " " + body;
  for (const auto& header : call.http.headers) text += " " + header.value;
  const auto target = sagas::find_callback(text);
  if (!target) return note(call.key + ": the request has no callback URL");
  later_.after(draw(scripted.callback_after, lots_),
               [this, node = call.node, target = *target, payload = scripted.callback_body] {
                 call_back_(node, target, payload);
               });
}

}  // namespace bv::sim
