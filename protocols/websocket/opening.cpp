#include "protocols/websocket/opening.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/trace_context.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/origin.hpp"

namespace bv::websocket {
namespace {

/// A page can set no header field, and an address ends up in logs: so its token is offered as if it were a subprotocol.
constexpr std::string_view before_token = "bv.bearer.";

result<edge::credential> shown_in(const http::call& call, const edge::credentials& callers, subprotocol spoken,
                                  const std::vector<std::string_view>& offered, std::string& cookies) {
  if (!is_from_own_origin(call.asked) && !call.answer.origin_allowed())
    return failure(error_kind::forbidden, "origin_not_allowed",
                   "this origin is not allowed; add it to [http] cors_origins", "Origin");
  if (!offered.empty() && std::ranges::count(offered, spoken.name) == 0)
    return failure(error_kind::invalid, "subprotocol_unknown",
                   "the supported subprotocol is " + std::string(spoken.name), "Sec-WebSocket-Protocol");
  BV_ASSIGN(auto shown, http::credential_of(call.asked, callers, cookies));
  shown.wire = spoken.wire;
  shown.address = call.answer.address();
  for (const auto one : offered)
    if (one.starts_with(before_token)) shown.token = one.substr(before_token.size());
  return shown;
}

/// Messages share the handshake's trace. But a connection can last for hours, so on a node that samples traces each
/// message starts its own, unless the client has chosen the handshake's.
runtime::caller caller_for_messages(const http::call& handshake) {
  auto from = handshake.answer.from();
  const bool is_clients_trace =
      schema::trace_id_of(handshake.asked.headers.get("traceparent")) == schema::trace_id_of(from.trace);
  // Without tracing, a new trace has the sampled flag but no span.
  const bool node_samples = handshake.answer.span().get() != nullptr || !is_sampled(from.trace);
  if (!is_clients_trace && node_samples) from.trace.clear();
  return from;
}

}  // namespace

void open(const http::call& call, const edge::credentials& callers, const settings& how, subprotocol spoken,
          std::function<std::unique_ptr<conversation>(std::shared_ptr<outlet> to, visitor he)> make) {
  auto shaken = shake_hands(call.asked, how.deflate);
  if (!shaken) return call.answer.send(refuse_handshake(call.asked, shaken.error(), call.answer.from().correlation));
  std::string cookies;
  const auto shown = shown_in(call, callers, spoken, shaken->subprotocols, cookies);
  if (!shown) return call.answer.fail(shown.error());
  if (!shaken->subprotocols.empty()) shaken->accepted.add("Sec-WebSocket-Protocol", spoken.name);
  const auto accept = [how, traced_by = caller_for_messages(call), make = std::move(make), to = call.answer,
                       accepted = shaken->accepted, agreed = shaken->agreed](const std::optional<edge::caller>& who) {
    auto answer = accepted;
    answer.goes_on_as =
        as_websocket(how, agreed, [make, client = visitor{who, traced_by, to.address()}](std::shared_ptr<outlet> out) {
          return make(std::move(out), client);
        });
    to.send(std::move(answer));
  };
  const auto by = call.answer.who().is().shown;
  if (shown->user.empty() && shown->token.empty() && by != edge::proof::cookie && by != edge::proof::certificate)
    return accept(std::nullopt);
  callers.identify(*shown, [accept, to = call.answer](const result<edge::caller>& who) {
    who ? accept(*who) : to.fail(who.error());
  });
}

}  // namespace bv::websocket
