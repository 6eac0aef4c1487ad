// The input of a run is stored as JSON, so it does not depend on the numbers of its struct's fields.
#include "tools/server/remote/remote_saga.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "base/text/split.hpp"
#include "protocols/edge/json_text.hpp"
#include "tools/server/remote/remote_workflow.hpp"
#include "tools/server/remote/workflow_response.hpp"

namespace bv::remote {
namespace {

/// A constant, or a field of the event or of its metadata.
struct value_source {
  std::vector<std::string> path = {};    ///< starts with "event" or "meta"; empty for a constant
  std::string constant = {};             ///< JSON
  const schema::field* field = nullptr;  ///< of the event

  /// JSON; "null" if the field is absent.
  [[nodiscard]] std::string json(const schema::json_node& document) const {
    if (path.empty()) return constant;
    const auto* node = &document;
    for (const auto& name : path)
      if (node) node = schema::find_member(*node, name);
    json_fault unused;
    return node ? json_value(*node, unused).json() : "null";
  }

  /// A string as it is, nothing for an absent field, and any other value as JSON.
  [[nodiscard]] std::string text(const schema::json_node& document) const {
    auto value = json(document);
    if (!value.starts_with('"')) return value == "null" ? "" : value;
    const auto tape = schema::json_tape::parse(value);
    return tape ? std::string(tape->root().text) : "";
  }
};

struct start_rule {
  handler_context context;  ///< owns the types
  std::string saga;
  const schema::struct_type *event_root = nullptr, *input_type = nullptr;
  std::vector<std::pair<value_source, std::vector<std::string>>> when;  ///< a field and its allowed values
  std::vector<value_source> id;
  std::vector<std::pair<std::string, value_source>> input;
  std::optional<value_source> owner;
  std::string signal;
  value_source payload{.constant = "null"};

  result<std::vector<sagas::call>> respond(const runtime::logged_event& event) const {
    auto text = R"({"meta":)" + metadata_of(event) + R"(,"event":)";
    BV_TRY(schema::append_member_json(text, *event_root, event.ordinal, event.payload));
    BV_ASSIGN(const auto tape, schema::json_tape::parse(text += '}'));
    const auto& document = tape.root();
    for (const auto& [field, allowed] : when)
      if (std::ranges::count(allowed, field.json(document)) == 0) return std::vector<sagas::call>{};

    sagas::call start{sagas::call::target::saga, saga, {}, {}};
    for (const auto& part : id) {
      const auto value = part.text(document);
      if (value.empty()) return failure(error_kind::invalid, "saga_input_invalid", "a part of the run's ID is empty");
      start.id.append(start.id.empty() ? "" : ".").append(value);
    }
    edge::json_text fields;
    fields.open('{');
    for (const auto& [name, source] : input)
      if (const auto value = source.json(document); value != "null") fields.raw(name, value);
    BV_ASSIGN(start.body, checked_input(*input_type, fields.close('}').take()));
    if (owner) start.owner = owner->text(document);
    if (!signal.empty()) start.signal = sagas::call::named_signal{signal, payload.text(document)};
    return std::vector{std::move(start)};
  }
};

value_source read_path(const std::string& text, const json_value& place, const schema::struct_type& event) {
  constexpr std::array<std::string_view, 6> metadata{"tenant", "type", "id", "version", "at", "principal"};
  value_source source;
  for (const auto& name : split(text, '.')) source.path.emplace_back(name);
  const auto& path = source.path;
  if (path.size() == 2 && path[0] == "meta" && std::ranges::count(metadata, path[1]) > 0) return source;
  if (path.empty() || path[0] != "event") {
    place.reject(R"(must be "event.FIELD", {"value": …}, or "meta." with tenant, type, id, version, at or principal)");
    return source;
  }
  const auto* type = &event;
  for (auto name = path.begin() + 1; name != path.end(); ++name) {
    const auto* const field = type ? type->find_shown(*name) : nullptr;
    source.field = field;
    if (!field) place.reject("the event has no field " + text);
    type = field && field->of == schema::kind::structure ? field->structure : nullptr;
  }
  return source;
}

value_source read_source(const json_value& declared, const schema::struct_type& event) {
  if (!declared.is(schema::json_node::type::object)) return read_path(declared.text(), declared, event);
  declared.allow_only({"value"});
  return {.constant = declared["value"].json()};
}

/// A personal field can be stored encrypted, so its value identifies nothing.
value_source not_personal(value_source source, const json_value& place) {
  if (source.field && source.field->personal) place.reject("a personal field can only be an input or a payload");
  return source;
}

/// A value that the field can never have would silently start no run.
void check_condition(const value_source& source, const json_value& value) {
  using node_type = schema::json_node::type;
  if (!value || source.path.empty()) return;
  const auto* const field = source.field;
  const auto metadata_kind = source.path.back() == "version" ? schema::kind::uint64 : schema::kind::text;
  const auto kind = field ? field->of : metadata_kind;
  if (field && kind == schema::kind::enumeration) {
    const auto& names = field->enumeration->values;
    if (std::ranges::count(names, value.text()) == 0)
      value.reject(fmt::format("must be one of {}", fmt::join(names, ", ")));
  } else if (kind == schema::kind::text || (field && field->instant)) {
    if (!value.is(node_type::text)) value.reject("must be a string");
  } else if (kind == schema::kind::boolean) {
    if (!value.is(node_type::boolean)) value.reject("must be true or false");
  } else if (schema::is_integer(kind)) {
    if (!value.is(node_type::integer) && !value.is(node_type::natural)) value.reject("must be an integer");
  }
}

/// The elements of an array, or the value alone.
std::vector<json_value> one_or_more(const json_value& value) {
  return value.is(schema::json_node::type::array) ? value.elements() : std::vector{value};
}

void read_start(start_rule& rule, const json_value& declared, const schema::struct_type& event) {
  declared.allow_only({"id", "input", "when", "owner", "signal"});
  for (const auto& part : one_or_more(declared["id"])) rule.id.push_back(not_personal(read_source(part, event), part));
  if (rule.id.empty()) declared["id"].reject("must not be empty");
  for (const auto& [name, source] : declared["input"].members()) {
    if (!rule.input_type->find(name)) source.reject("the saga's input has no such field");
    rule.input.emplace_back(name, read_source(source, event));
  }
  for (const auto& field : rule.input_type->fields())
    if (field.required && !declared["input"][field.name]) declared["input"][field.name].reject("is required");
  for (const auto& [path, values] : declared["when"].members()) {
    auto& [source, allowed] =
        rule.when.emplace_back(not_personal(read_path(path, values, event), values), std::vector<std::string>{});
    const auto choices = one_or_more(values);
    if (choices.empty()) values.reject("must not be empty");
    for (const auto& value : choices) check_condition(source, value);
    std::ranges::transform(choices, std::back_inserter(allowed), &json_value::json);
  }
  if (const auto owner = declared["owner"]) rule.owner = not_personal(read_source(owner, event), owner);
  if (const auto signal = declared["signal"]) {
    signal.allow_only({"name", "payload"});
    rule.signal = signal_name(signal["name"]);
    if (const auto payload = signal["payload"]) rule.payload = read_source(payload, event);
  }
}

std::vector<sagas::reaction> read_starts(const json_value& starts, const remote_function& function) {
  std::vector<sagas::reaction> reactions;
  for (const auto& [name, declared] : starts.members()) {
    const auto event = declared.take(function.context.known->find_event(name));
    if (!event.aggregate) continue;
    const auto rule = std::make_shared<start_rule>();
    rule->context = function.context;
    rule->saga = function.saga;
    rule->event_root = &event.aggregate->event();
    rule->input_type = function.input;
    read_start(*rule, declared, *rule->event_root->fields()[event.ordinal].structure);
    reactions.push_back({"start-" + function.saga, event.aggregate->contract().name(), event.ordinal, false,
                         [rule](const runtime::logged_event& logged, bytes_view) { return rule->respond(logged); }});
  }
  return reactions;
}

}  // namespace

remote_saga make_remote_saga(const json_value& declaration, const handler_context& context) {
  constexpr std::int64_t version_max = 1'000'000;
  declaration.allow_only({"name", "version", "dormant", "deadlineMs", "input", "ownerSignals", "starts",
                          "replayHistory", "ownerCanRead", "usersCanStart", "repeatable"});
  remote_function function{context, definition_name(declaration["name"], "_-"), 1, &context.types->no_fields};
  if (const auto version = declaration["version"])
    function.version = static_cast<std::uint32_t>(version.integer(1, version_max));
  if (const auto input = declaration["input"]) function.input = input.take(context.types->find_struct(input.text()));

  remote_saga made;
  auto& saga = made.definition;
  saga.name = function.saga;
  saga.version = function.version;
  saga.dormant = declaration["dormant"].flag();
  saga.deadline = duration_of(declaration["deadlineMs"]);
  for (const auto& signal : declaration["ownerSignals"].elements()) saga.owner_signals.push_back(signal_name(signal));
  saga.owner_can_read = declaration["ownerCanRead"].flag();
  saga.users_can_start = declaration["usersCanStart"].flag();
  saga.repeatable = declaration["repeatable"].flag();
  saga.input_to_json = [types = context.types, input = function.input](bytes_view stored) {
    return checked_input(*input, stored);
  };
  saga.input_type = [types = context.types, input = function.input]() -> const schema::struct_type& { return *input; };
  saga.input_from_json = saga.input_to_json;
  saga.decode_input = [to_json = saga.input_to_json](bytes_view stored) -> result<sagas::saga_input> {
    BV_ASSIGN(auto json, to_json(stored));
    return std::make_shared<const std::string>(std::move(json));
  };
  saga.function = make_remote_workflow(function);
  made.replays_history = declaration["replayHistory"].flag();
  made.starts = [starts = declaration["starts"], function] { return read_starts(starts, function); };
  return made;
}

}  // namespace bv::remote
