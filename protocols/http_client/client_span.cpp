// https://opentelemetry.io/docs/specs/semconv/http/http-spans/#http-client. The path and query of `url.full` are
// redacted, because they can contain a secret or a customer's data.
#include "protocols/http_client/client_span.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "runtime/tracing/tracer.hpp"

namespace bv::http_client {

std::string start_client_span(const request& outgoing, const address& server,
                              std::function<void(result<answer>)>& done) {
  const auto& parent = outgoing.trace;
  // RPC clients and operators choose the stored text. It must not make the request invalid.
  if (std::ranges::any_of(traceparent_in(parent.traceparent),
                          [](char symbol) { return symbol <= ' ' || symbol > '~'; }))
    return {};
  const auto span = parent.tracer
                        ? parent.tracer->start_child(parent.traceparent, outgoing.method, runtime::span_kind::client)
                        : nullptr;
  if (!span) return parent.traceparent;
  span->set_text("http.request.method", outgoing.method);
  span->set_text("server.address", server.socket.empty() ? server.host : server.socket);
  span->set_text("url.full", (server.tls ? "https://" : "http://") + host_field_of(server) + "/REDACTED");
  std::uint16_t port = 0;
  std::from_chars(server.port.data(), server.port.data() + server.port.size(), port);
  if (port != 0) span->set_number("server.port", port);
  span->set_text(runtime::span_key::tenant, parent.tenant);
  span->set_text("messaging.message.id", parent.event_id);
  done = [tracer = parent.tracer, span, next = std::move(done)](result<answer> response) {
    if (response) span->set_number("http.response.status_code", response->status);
    if (!response || response->status >= 400)
      span->fail(response ? std::to_string(response->status) : response.error().code);
    tracer->finish(span);
    next(std::move(response));
  };
  return span->trace();
}

}  // namespace bv::http_client
