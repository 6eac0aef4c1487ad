//   $bv/commands/TYPE/ID/COMMAND[/KEY]   the command's fields as JSON
//   $bv/state/TYPE/ID[/…]
//   $bv/queries/NAME[/…]                 the query's parameters as JSON
//
// The response goes to the requesting connection alone: to the request's response topic, or else to the same topic
// below `$bv/responses/`.
#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/trace_context.hpp"
#include "protocols/edge/call_note.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/mqtt/contract_topics.hpp"
#include "protocols/mqtt/domain/server/connection.hpp"

namespace bv::mqtt {
namespace {

constexpr std::string_view request_prefix = "$bv/";

/// Is called once with the result as JSON, on any thread.
using responder = std::function<void(const result<std::string>&)>;

result<schema::json_tape> parse_body(bytes_view payload) {
  return schema::json_tape::parse(payload.empty() ? "{}" : payload);
}

std::string_view request_pattern(std::string_view kind) {
  if (kind == "commands") return "$bv/commands/#";
  if (kind == "state") return "$bv/state/#";
  return kind == "queries" ? "$bv/queries/#" : "$bv/#";
}

class request_topics final : public topic_service {
 public:
  request_topics(edge::door& door, edge::server_watch* watch) : door_(door), watch_(watch) {}

  route route_of(std::string_view topic) const override {
    return topic.starts_with(request_prefix) ? route::service : route::broker;
  }

  route source_of(std::string_view filter) const override {
    return filter.starts_with("$bv/responses/") ? route::service : route::broker;
  }

  void handle(const topic_request& request, completion done) override {
    topic_levels levels(request.message.topic.substr(request_prefix.size()));
    const auto kind = levels.next();
    runtime::caller trace;
    const auto span = start_span(door_.entities().tracing(), request, request_pattern(kind), trace);
    const auto respond = responder_for(request, trace, span, std::move(done));
    result<void> started = failure(error_kind::not_found, "unknown_topic",
                                   "publish to $bv/commands/TYPE/ID/COMMAND, $bv/state/TYPE/ID or $bv/queries/NAME");
    if (kind == "commands")
      started = command(request, levels, std::move(trace), respond);
    else if (kind == "state")
      started = state(request, levels, respond);
    else if (kind == "queries")
      started = query(request, levels, respond);
    if (!started) respond(failure(started.error()));
  }

 private:
  responder responder_for(const topic_request& request, const runtime::caller& trace, const edge::request_span& span,
                          completion done) const {
    const auto& message = request.message;
    broker::message response{.topic = std::string(find_property(message.properties, property::response_topic)),
                             .qos = message.qos};
    if (response.topic.empty())
      response.topic.append("$bv/responses/").append(message.topic.substr(request_prefix.size()));
    append_property(response.properties, property::content_type, "application/json");
    if (const auto data = find_property(message.properties, property::correlation_data); !data.empty())
      append_property(response.properties, property::correlation_data, data);
    if (!traceparent_of(request).empty())
      append_user_property(response.properties, "traceparent", traceparent_in(trace.trace));
    return [response = std::move(response), span, client = request.client, done = std::move(done), watch = watch_,
            note = edge::call_note{"publish", std::string(message.topic), trace.correlation, trace.trace}](
               const result<std::string>& outcome) {
      span.end(outcome);
      if (watch) note.tell(*watch, outcome);
      auto sent = response;
      sent.payload = (outcome ? R"({"result":)" + *outcome
                              : R"({"problem":)" + http::problem(outcome.error(), note.correlation).body) +
                     '}';
      client([sent = std::move(sent)](connection& to) { to.send_private(sent); });
      done(verdict_of(outcome));
    };
  }

  static std::string entity_in(topic_levels& levels) {
    std::string entity(levels.next());
    return entity.append("/").append(unescape_level(levels.next()));
  }

  result<void> command(const topic_request& request, topic_levels levels, runtime::caller trace,
                       const responder& respond) {
    const auto& who = request.who;
    const auto entity = entity_in(levels);
    BV_ASSIGN(const auto body, parse_body(request.message.payload));
    edge::named_command named{entity, levels.next(), &body.root(), command_id_of(request), who.tenant()};
    auto key = levels.rest();
    if (key.empty()) key = find_user_property(request.message.properties, "key");
    if (!key.empty()) {
      BV_ASSIGN(named.command_id, http::command_id_for(key, who.principal(), "key"));
    }
    BV_ASSIGN(auto taken, edge::take_in(std::move(named), door_.contracts(), who.principal()));
    taken.request.from = std::move(trace);
    door_.entities().ask(who, std::move(taken.request),
                         [respond, contract = taken.contract, target = std::move(taken.entity),
                          made = std::move(taken.made)](const result<runtime::receipt>& receipt) {
                           respond(receipt.map([&](const runtime::receipt& told) {
                             return schema::receipt_json(*contract, target, told.version, told.events, made,
                                                         told.location);
                           }));
                         });
    return {};
  }

  result<void> state(const topic_request& request, topic_levels levels, const responder& respond) {
    BV_ASSIGN(const auto entity, door_.contracts().entity(entity_in(levels), request.who.tenant()));
    const auto render = [entity, contract = door_.contracts().find(entity.type())](
                            const runtime::entity_view& seen) -> result<std::string> {
      if (!edge::exists(*contract, seen)) return failure(edge::no_such_entity(entity));
      auto text = R"({"version":)" + std::to_string(seen.version) + R"(,"state":)";
      BV_TRY(schema::append_json(text, contract->state(), seen.state, schema::instants::milliseconds));
      return text + '}';
    };
    door_.entities().view(request.who, {.entity = entity}, [respond, render](const result<runtime::entity_view>& seen) {
      respond(seen.and_then(render));
    });
    return {};
  }

  result<void> query(const topic_request& request, topic_levels levels, const responder& respond) {
    BV_ASSIGN(const auto* const contract, door_.find_query(levels.next()));
    BV_ASSIGN(const auto body, parse_body(request.message.payload));
    schema::message_draft draft(contract->parameters());
    draft.set_body(body.root());
    BV_ASSIGN(auto parameters, draft.finish());
    const auto render = [contract](const bytes& answer) -> result<std::string> {
      std::string text;
      BV_TRY(schema::append_json(text, contract->answer(), answer, schema::instants::milliseconds));
      return text;
    };
    door_.query(request.who, *contract, std::move(parameters), runtime::consistency::linearizable,
                [respond, render](const result<bytes>& answer) { respond(answer.and_then(render)); });
    return {};
  }

  edge::door& door_;
  edge::server_watch* const watch_;
};

}  // namespace

std::unique_ptr<topic_service> make_request_topics(edge::door& door, edge::server_watch* watch) {
  return std::make_unique<request_topics>(door, watch);
}

std::string escape_level(std::string_view id) {
  std::string level;
  for (const char c : id) level += c == '+' ? "%2B" : c == '#' ? "%23" : std::string_view(&c, 1);
  return level;
}

std::string unescape_level(std::string_view level) {
  std::string id;
  while (!level.empty()) {
    const bool is_plus = level.starts_with("%2B") || level.starts_with("%2b"), is_hash = level.starts_with("%23");
    id += is_plus ? '+' : is_hash ? '#' : level.front();
    level.remove_prefix(is_plus || is_hash ? 3 : 1);
  }
  return id;
}

}  // namespace bv::mqtt
