#include "protocols/rest/inspection_endpoints.hpp"

#include <chrono>
#include <utility>

#include "protocols/edge/door/inspection.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/edge/json_text.hpp"
#include "protocols/rest/command_endpoint.hpp"
#include "protocols/rest/parameters.hpp"
#include "protocols/rest/state_endpoint.hpp"

namespace bv::rest {
namespace {

using edge::json_text;

/// One request with what all of them need.
struct inspecting {
  const edge::door& door;
  const edge::inspection& inside;
  reply answer;
  schema::instants times;

  /// A handler that answers with an object, whose members `write` makes of what was found.
  template <class T, class Write>
  [[nodiscard]] edge::door::handler<T> showing(Write write) const {
    return [self = *this, write](const result<T>& found) {
      json_text out;
      const auto written = found.and_then([&](const T& it) { return write(self, it, out.open('{')); });
      if (!written) return self.answer.fail(written.error());
      self.answer.send(uncached(http::json_response(200, out.close('}').take())));
    };
  }

  [[nodiscard]] result<const schema::aggregate_contract*> contract(std::string_view type) const {
    if (const auto* const found = door.contracts().find(type)) return found;
    return failure(unknown_type(type));
  }
  [[nodiscard]] result<entity_key> entity(const call& asked) const {
    BV_TRY(contract(asked.values[0]));
    return entity_key::make(answer.who().tenant(), asked.values[0], asked.values[1]);
  }

  /// Envelopes name a sender only where entities have owners. Who may hear everybody's is told in any case.
  result<void> write_events(const std::vector<runtime::logged_event>& events, json_text& out) const {
    out.open('[', "items");
    for (const auto& event : events) {
      const auto& of = *door.contracts().find(event.entity.type());
      out.open('{').number("version", event.version);
      if (of.owned() || answer.who().reach_of(of.events_scope()) == edge::reach::any) out.text("by", event.principal);
      BV_ASSIGN(const auto envelope, envelope_of(door.log(), event, times));
      out.raw("event", envelope).close('}');
    }
    out.close(']');
    return {};
  }
};

result<std::string> id_parameter(const request& asked, std::string_view name) {
  BV_ASSIGN(const auto given, asked.where.one(name));
  const auto text = given.value_or("");
  // A prefix may end within the marker of a placement key.
  auto complete = text;
  if (const auto at = text.rfind('!'); at != 0 && at != text.npos && placement_marker.starts_with(text.substr(at)))
    complete = text.substr(0, at);
  if (text.empty() || entity_key::is_id(complete)) return std::string(text);
  return failure(error_kind::invalid, "bad_parameter",
                 std::string(name) + " must be up to 128 letters, digits and . _ : ~ - @ + | ' & = #",
                 std::string(name));
}

result<void> serve_list(const inspecting& now, const call& asked) {
  BV_ASSIGN(const auto* const contract, now.contract(asked.values[0]));
  edge::list_question question{*contract, {}, {}};
  BV_ASSIGN(question.prefix, id_parameter(asked.asked, "prefix"));
  BV_ASSIGN(question.after, id_parameter(asked.asked, "after"));
  BV_ASSIGN(question.count_max, limit_in(asked.asked));
  BV_ASSIGN(const auto with, asked.asked.where.one("with"));
  if (with && *with != "state")
    return failure(error_kind::invalid, "bad_parameter", "the parameter 'with' must be state", "with");
  question.with_states = with.has_value();
  const auto write = [contract](const inspecting& it, const auto& found, json_text& out) -> result<void> {
    out.open('[', "items");
    for (const auto& row : found.rows) {
      out.open('{').text("id", row.entity.key.id()).number("version", row.entity.version);
      if (row.gone) out.flag("gone", true);
      if (row.state) BV_TRY(out.message("state", contract->state(), *row.state, it.times));
      out.close('}');
    }
    out.close(']');
    if (!found.next_after.empty()) out.text("nextAfter", found.next_after);
    return {};
  };
  now.inside.list(now.answer.who(), std::move(question), now.showing<edge::entities_listed>(write));
  return {};
}

result<void> serve_newest(const inspecting& now, const call& asked) {
  BV_ASSIGN(const auto entity, now.entity(asked));
  BV_ASSIGN(const auto before, number_parameter(asked.asked, "before", UINT64_MAX, 1, UINT64_MAX));
  BV_ASSIGN(const auto limit, limit_in(asked.asked));
  const auto write = [](const inspecting& it, const edge::newest_events& found, json_text& out) -> result<void> {
    BV_TRY(it.write_events(found.events, out));
    out.number("version", found.version).flag("olderDropped", found.older_dropped);
    if (!found.older_dropped && !found.events.empty() && found.events.back().version > 1)
      out.number("nextBefore", found.events.back().version);
    return {};
  };
  now.inside.newest(now.answer.who(), entity, before, limit, now.showing<edge::newest_events>(write));
  return {};
}

result<void> serve_version(const inspecting& now, const call& asked) {
  BV_ASSIGN(const auto entity, now.entity(asked));
  BV_ASSIGN(const auto version, number_named("version", asked.values[2], 0, UINT64_MAX));
  const auto* const state = &now.door.contracts().find(entity.type())->state();
  const auto write = [=](const inspecting& it, const runtime::state_change& found, json_text& out) -> result<void> {
    out.number("version", version);
    if (found.before) BV_TRY(out.message("before", *state, *found.before, it.times));
    return out.message("state", *state, found.after, it.times);
  };
  now.inside.state_at(now.answer.who(), entity, version, now.showing<runtime::state_change>(write));
  return {};
}

result<void> serve_trial(const inspecting& now, const call& asked) {
  if (const auto fit = check_body(asked.asked); !fit) {
    now.answer.fail(415, fit.error());
    return {};
  }
  BV_ASSIGN(const auto entity, now.entity(asked));
  const auto* const contract = now.door.contracts().find(entity.type());
  const auto* const command = contract->find_command(asked.values[2]);
  if (!command || command->internal)
    return failure(error_kind::not_found, "unknown_command",
                   contract->name() + " has no public command '" + std::string(asked.values[2]) + "'");
  const auto& who = now.answer.who();
  schema::message_draft draft(*contract, *command);
  draft.set_body(asked.asked.body);
  runtime::command_request request{.entity = entity, .from = now.answer.from()};
  BV_TRY(edge::take_in(draft, *contract, *command, edge::naming_of({}, contract->name(), who.principal()), request));
  now.inside.try_out(who, std::move(request), now.times, [answer = now.answer](result<std::string> told) {
    told ? answer.send(uncached(http::json_response(200, *std::move(told)))) : answer.fail(told.error());
  });
  return {};
}

result<std::string> trace_id_in(const call& asked) {
  constexpr std::size_t trace_id_size = 32;
  const auto id = asked.values[0];
  if (id.size() != trace_id_size || id.find_first_not_of("0123456789abcdef") != id.npos)
    return failure(error_kind::invalid, "bad_parameter", "a trace id must be 32 lowercase hexadecimal digits", "id");
  return std::string(id);
}

result<void> serve_trace(const inspecting& now, const call& asked) {
  BV_ASSIGN(auto id, trace_id_in(asked));
  BV_ASSIGN(const auto given, asked.asked.where.one("near"));
  const auto near = given ? parse_rfc3339(*given) : edge::machine_time();
  if (!near || near->ns < 0)
    return failure(error_kind::invalid, "bad_parameter", "near must be a time after 1970, such as 2031-05-04T12:00:00Z",
                   "near");
  BV_ASSIGN(auto cleared, now.door.clear(now.answer.who(), {}));
  const auto write = [](const inspecting& it, const runtime::trace_found& found, json_text& out) {
    out.flag("complete", !found.from && !found.until);
    if (found.from) out.text("searchedFrom", schema::instant_text(*found.from, schema::instants::exact));
    if (found.until) out.text("searchedUntil", schema::instant_text(*found.until, schema::instants::exact));
    return it.write_events(found.events, out);
  };
  now.inside.trace(now.answer.who(), std::move(cleared), std::move(id), *near,
                   now.showing<runtime::trace_found>(write));
  return {};
}

result<void> serve_spans(const inspecting& now, const call& asked) {
  BV_ASSIGN(auto id, trace_id_in(asked));
  BV_ASSIGN(auto cleared, now.door.clear(now.answer.who(), {}));
  const auto write = [](const inspecting&, const edge::gathered_spans& found, json_text& out) -> result<void> {
    out.flag("recording", found.recording).flag("truncated", found.truncated).open('[', "missingNodes");
    for (const auto& node : found.missing_nodes) out.text({}, node);
    out.close(']').open('[', "items");
    for (const auto& span : found.spans) {
      out.open('{').text("spanId", span.id).text("node", span.node);
      out.text("startedAt", schema::instant_text(span.start, schema::instants::exact));
      out.number("durationUs", static_cast<std::uint64_t>((span.end - span.start) / std::chrono::microseconds(1)));
      if (!span.entity_id.empty()) out.text("entity", span.entity_type + "/" + span.entity_id);
      if (!span.user.empty()) out.text("user", span.user);
      out.raw({}, span.json).close('}');
    }
    out.close(']');
    return {};
  };
  now.inside.spans(now.answer.who(), std::move(cleared), std::move(id), now.showing<edge::gathered_spans>(write));
  return {};
}

class inspection_endpoint final : public endpoint {
 public:
  /// It answers, or gives the error to answer with.
  using server = result<void> (*)(const inspecting&, const call&);
  inspection_endpoint(const environment& around, server serves) : door_(around.door), serves_(serves) {}

  void serve(const call& asked) const override {
    if (const auto served = try_serve(asked); !served) asked.answer.fail(served.error());
  }

 private:
  result<void> try_serve(const call& asked) const {
    BV_ASSIGN(const auto* const inside, door_.inspect());
    BV_ASSIGN(const auto times, times_in(asked.asked.where));
    return serves_({door_, *inside, asked.answer, times}, asked);
  }

  const edge::door& door_;
  const server serves_;
};

}  // namespace

result<void> add_inspection_routes(http::route_table& routes, const environment& around) {
  const auto add = [&](method verb, std::string_view path, inspection_endpoint::server serves) {
    return routes.add(verb, path, std::make_unique<inspection_endpoint>(around, serves));
  };
  BV_TRY(add(method::get, "/api/actors/{type}", serve_list));
  BV_TRY(add(method::get, "/api/actors/{type}/{id}/events/newest", serve_newest));
  BV_TRY(add(method::get, "/api/actors/{type}/{id}/versions/{version}", serve_version));
  BV_TRY(add(method::post, "/api/actors/{type}/{id}/{command}/try", serve_trial));
  BV_TRY(add(method::get, "/api/bv/traces/{id}/spans", serve_spans));
  return add(method::get, "/api/traces/{id}", serve_trace);
}

}  // namespace bv::rest
