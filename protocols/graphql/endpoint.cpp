#include "protocols/graphql/endpoint.hpp"

#include <utility>

#include "protocols/edge/call_note.hpp"
#include "protocols/graphql/event_stream.hpp"
#include "protocols/graphql/run/errors.hpp"
#include "protocols/graphql/run/execution.hpp"
#include "protocols/graphql/socket.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/http/settings.hpp"

namespace bv::graphql {
namespace {

/// What a client reads. In plain JSON a request that is well formed has the status 200, whatever else is wrong with it.
enum class form : std::uint8_t { plain_json, graphql_json, events };

constexpr std::string_view graphql_json_type = "application/graphql-response+json";

/// Nothing if he accepts none. A wildcard is for plain JSON, which all clients know.
std::optional<form> form_for(std::string_view accept, bool subscribes) {
  const auto names = [&](std::string_view type) {
    return accept.find(type) != accept.npos && http::accepts(accept, type);
  };
  if (subscribes) return http::accepts(accept, "text/event-stream") ? std::optional(form::events) : std::nullopt;
  if (names(graphql_json_type)) return form::graphql_json;
  if (names("text/event-stream") && !names("application/json")) return form::events;
  return http::accepts(accept, "application/json") ? std::optional(form::plain_json) : std::nullopt;
}

http::response answer_in(form as, std::string json) {
  if (as == form::events) return single_result(json);
  http::response answer;
  answer.add("Content-Type", as == form::graphql_json ? "application/graphql-response+json; charset=utf-8"
                                                      : "application/json; charset=utf-8");
  answer.add("Cache-Control", "no-store");
  answer.body = std::move(json);
  return answer;
}

http::response refusal_in(form as, int status, const faults& all) {
  auto answer = answer_in(as == form::events && status != 200 ? form::plain_json : as, refusal_json(all));
  answer.status = status;
  answer.code = all.front().why.code;
  http::add_advice(answer, all.front().why);
  return answer;
}

http::response result_in(form as, written_answer written) {
  auto answer = answer_in(as, std::move(written.json));
  if (!written.first_error) return answer;
  answer.code = written.first_error->code;
  answer.failed = edge::is_failure(*written.first_error);
  return answer;
}

class graphql_endpoint final : public http::endpoint {
 public:
  graphql_endpoint(engine& node, const edge::environment& around)
      : node_(node),
        watch_(around.watch),
        sockets_(around.config.of<websocket::settings>()),
        stream_buffer_bytes_max_(around.config.of<http::settings>().bounds.stream_buffer_bytes_max) {}

  std::string_view media_type() const override { return {}; }
  std::string_view wire() const override { return wire_name; }
  bool changes(const http::request&) const override { return false; }
  http::response refusal(std::string_view, const error& why, std::string_view) const override {
    return refusal_in(form::plain_json, http::status_of(why), {{why}});
  }

  void serve(const http::call& call) const override {
    const auto& asked = call.asked;
    const bool posted = asked.verb == http::method::post;
    if (!posted && sockets_.enabled && http::same_token(asked.headers.get("Upgrade"), "websocket"))
      return open_socket(call);
    const auto as = form_for(asked.headers.joined("Accept"), false);
    if (!as)
      return refuse(call, form::plain_json, 406, "not_acceptable",
                    "Accept must allow " + std::string(graphql_json_type) + " or application/json");
    if (posted && !http::is_json(asked.headers.get("Content-Type")))
      return refuse(call, *as, 415, "unsupported_media_type", "the body must be application/json");
    const auto said = posted ? read_request(asked.body) : read_request(asked.where);
    if (!said) return call.answer.send(refusal_in(*as, 400, {{said.error()}}));
    const auto whole = node_.prepare(*said, call.answer.who());
    if (!whole) return call.answer.send(refusal_in(*as, *as == form::graphql_json ? 400 : 200, whole.error()));
    run(call, *as, *whole,
        {node_.door, call.answer.who(), call.answer.from(), said->wanted, http::idempotency_key_of(asked)});
  }

 private:
  static void refuse(const http::call& call, form as, int status, std::string code, std::string message) {
    auto answer = refusal_in(as, status, {invalid(std::move(code), std::move(message))});
    if (status == 405) answer.add("Allow", "POST");
    call.answer.send(std::move(answer));
  }

  void run(const http::call& call, form as, const std::shared_ptr<const plan>& whole, asker by) const {
    const auto& asked = call.asked;
    if (auto* const span = call.answer.span().get()) span->set_text("graphql.operation.type", operation_type(*whole));
    if (whole->is == purpose::mutation && asked.verb != http::method::post)
      return refuse(call, as, 405, "method_not_allowed", "a mutation must be sent with POST");
    if (whole->is != purpose::subscription)
      return execute(whole, std::move(by),
                     [as, to = whole->is == purpose::mutation ? call.answer.as_command()
                                                              : call.answer](std::function<written_answer()> write) {
                       to.send([as, write = std::move(write)] { return result_in(as, write()); });
                     });
    if (!form_for(asked.headers.joined("Accept"), true))
      return refuse(call, as, 406, "not_acceptable",
                    "a subscription requires Accept: text/event-stream, or a WebSocket");
    const auto last = asked.headers.get("Last-Event-ID");
    stream_events(whole, by, last.empty() ? std::nullopt : std::optional(last), stream_buffer_bytes_max_, call.answer);
  }

  void open_socket(const http::call& call) const {
    websocket::open(call, node_.door.callers(), sockets_, {socket_protocol, wire_name},
                    [this](std::shared_ptr<websocket::outlet> to, websocket::visitor he) {
                      return make_socket(node_, sockets_, watch_, std::move(to), std::move(he));
                    });
  }

  engine& node_;
  edge::server_watch* const watch_;
  const websocket::settings sockets_;
  const std::size_t stream_buffer_bytes_max_;
};

}  // namespace

std::unique_ptr<http::endpoint> make_endpoint(engine& node, const edge::environment& around) {
  return std::make_unique<graphql_endpoint>(node, around);
}

}  // namespace bv::graphql
