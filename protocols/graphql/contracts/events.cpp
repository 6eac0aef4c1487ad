#include <functional>

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json_field.hpp"
#include "base/schema/wire_layout.hpp"
#include "base/text/split.hpp"
#include "protocols/graphql/contracts/workshop.hpp"
#include "protocols/http/typed/reading.hpp"

namespace bv::graphql {
namespace {

using logged_events = std::vector<runtime::logged_event>;

template <class Text>
resolver text_of_event(Text text) {
  return {[text](std::string& out, const subject& on) { append_text(out, text(on.as<event_thing>())); }};
}

/// What the envelope of the other protocols has.
void add_envelope(workshop& in, named_type& to, bool with_cursor) {
  const auto add = [&](const char* name, type_ref type, const char* doc, auto text) {
    to.fields.push_back({name, type, doc, text_of_event(text)});
  };
  const type_ref always{in.types.text, "!"}, if_known{in.types.text};
  using event = const event_thing&;
  if (with_cursor)
    add("cursor", always, "Pass as `after` to resume after this event.", [](event it) { return to_text(*it.after); });
  add("eventId", always, "The unique ID of the event.",
      [](event it) { return schema::event_id(it.logged.shard.value, it.logged.offset.value, it.logged.epoch); });
  add("type", always, "", [](event it) { return std::string_view(it.of.find_event(it.logged.ordinal)->type); });
  add("entity", always, "The entity, such as note/alice.", [](event it) { return it.logged.entity.type_and_id(); });
  add("at", {in.types.instant, "!"}, "",
      [](event it) { return instant_text(it.logged.at, schema::instants::milliseconds); });
  add("traceId", if_known, "", [](event it) { return schema::trace_id_of(it.logged.trace); });
  add("correlationId", if_known, "", [](event it) { return std::string_view(it.logged.correlation); });
  add("actor", if_known, "The principal that caused the event, if the entity has an owner.",
      [](event it) { return schema::cause_of(it.of, it.logged.principal).actor; });
  add("onBehalfOf", if_known, "", [](event it) { return schema::cause_of(it.of, it.logged.principal).on_behalf_of; });
  to.fields.push_back(
      {"version",
       {in.types.wide_integer, "!"},
       "The entity's version after this event.",
       {[](std::string& out, const subject& on) { append_number(out, on.as<event_thing>().logged.version); }}});
}

const named_type& item_type(workshop& in, const schema::aggregate_contract& of, const char* suffix, bool with_cursor) {
  auto& type = in.types.add(sort::object, in.data.entity(of).name + suffix);
  add_envelope(in, type, with_cursor);
  type.fields.push_back({"event", {&in.data.output(of.event_root()), "!"}, {}, {.inner = itself}});
  return type;
}

void ask_history(const schema::aggregate_contract& of, const step& at, std::function<void(result<fetched>)> answer) {
  const auto entity = http::entity_meant(of, at.by->who, at.text("id").value_or(""));
  if (!entity) return answer(failure(entity.error()));
  const auto after = at.count("afterVersion");
  if (!after) return answer(failure(after.error()));
  const auto count = at.count("first").and_then([](auto said) { return http::history_count(said, "first"); });
  if (!count) return answer(failure(count.error()));
  at.by->door.history(at.by->who, *entity, after->value_or(0), *count, at.by->wanted,
                      [answer = std::move(answer)](result<logged_events> got) {
                        if (!got) return answer(failure(got.error()));
                        answer(fetched{std::make_shared<logged_events>(*std::move(got))});
                      });
}

void each_event(const schema::aggregate_contract& of, const step& at, const visit& each) {
  for (const auto& logged : at.on.as<logged_events>()) {
    if (!of.find_event(logged.ordinal)) throw schema::contract_breach{schema::unknown_member("Event")};
    const event_thing thing{logged, of};
    const auto read = schema::read_message(
        logged.payload,
        [&](capnp::MessageReader& message) {
          each({message.getRoot<capnp::AnyStruct>(), &thing});
        },
        passes_max);
    if (!read) throw schema::contract_breach{read.error()};
  }
}

std::vector<std::string> types_in(const step& at) {
  std::vector<std::string> all;
  if (const auto* const said = at.argument("types"))
    for (const auto& one : schema::children_of(*said)) all.emplace_back(one.text);
  return all;
}

std::vector<input_def> feed_arguments(const type_system& types, input_def of_whom) {
  return {std::move(of_whom),
          {"types", {types.text, "[!"}, "Only these events: full types, or names such as item_added."},
          {"after", {types.text}, "A cursor; empty to start at the beginning. If omitted, only new events are sent."}};
}

}  // namespace

void add_events(workshop& in, const schema::aggregate_contract& of) {
  const auto name = schema::camel_case(of.name());
  in.add_root(
      *in.types.query,
      {name + "History",
       {&item_type(in, of, "PastEvent", false), "[!"},
       "The events of one " + of.name() + ", oldest first.",
       {.inner = std::bind_front(each_event, std::cref(of)), .ask = std::bind_front(ask_history, std::cref(of))},
       {id_argument(in.types, of, of.state_routes()),
        {"afterVersion", {in.types.wide_integer}},
        {"first", {in.types.integer}, {}, std::to_string(http::history_count_usual)}},
       http::history_count_usual},
      of.name(), {.scope = of.events_scope(), .input = '{' + example_id(of.state_routes()) + '}'});
  const auto listens = [&of](const step& at) {
    return http::events_meant(of, at.by->who, at.text("id").value_or(""), types_in(at));
  };
  in.add_root(
      *in.types.subscription,
      {name + "Events",
       {&item_type(in, of, "EventItem", true), "!"},
       "The events of a " + of.name() + ", or of all, as they happen.",
       {.listens = listens},
       feed_arguments(in.types, {"id", {in.types.id}, "If omitted: all entities whose events the caller may read."})},
      of.name(), {.scope = of.events_scope(), .input = R"({"after":""})"});
}

void add_all_events(workshop& in) {
  auto& item = in.types.add(sort::object, "EventItem");
  add_envelope(in, item, true);
  const auto tell_payload = [](std::string& out, const subject& on) {
    append_field_json(out, member_of(on.as<event_thing>().of.event_root(), on.stored), on.stored,
                      schema::instants::milliseconds);
  };
  item.fields.push_back({"payload", {in.types.anything, "!"}, {}, {tell_payload}});
  const auto listens = [](const step& at) {
    return edge::event_filter::parse(join(types_in(at), ","), at.text("entity").value_or(""), at.by->door.contracts(),
                                     at.by->who.tenant());
  };
  in.add_root(
      *in.types.subscription,
      {"events",
       {&item, "!"},
       "All events that the caller may read, as they happen.",
       {.listens = listens},
       feed_arguments(in.types, {"entity", {in.types.text}, "Only events of this entity, such as note/alice."})},
      "events", {.input = R"({"after":""})"});
  const auto ask = [](const step& at, const std::function<void(result<fetched>)>& answer) {
    answer(at.by->door.clear(at.by->who, std::span<const runtime::event_interest>()).map([&](const edge::clearance&) {
      return fetched{std::make_shared<std::string>(to_text(ends_of(at.by->door.log().events)))};
    }));
  };
  in.add_root(
      *in.types.query,
      {"eventsCursor",
       {in.types.text},
       "The current end of the log. To miss no event, subscribe after this cursor and then read the state.",
       {.tell = [](std::string& out, const subject& on) { append_text(out, on.as<std::string>()); }, .ask = ask}},
      "events", {.input = "{}"});
}

}  // namespace bv::graphql
