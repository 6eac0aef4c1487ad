#include <algorithm>
#include <functional>

#include "protocols/graphql/contracts/workshop.hpp"

namespace bv::graphql {
namespace {

/// A payload's thing. Its error is one that is data.
using command_thing = result<http::offered_command::outcome>;

/// Whether the rules have refused it, and not the door or the node.
bool is_rejection(const schema::command_type& command, const error& why) {
  return why.kind == error_kind::conflict ||
         std::ranges::count(command.rejections, why.code, &schema::rejection::code) > 0;
}

result<http::offered_command::wish> wish_in(const step& at) {
  http::offered_command::wish said{
      .id = at.text("id").value_or(""), .key = at.text("idempotencyKey"), .body = at.argument("input")};
  BV_ASSIGN(said.expected_version, at.count("expectedVersion"));
  BV_ASSIGN(const auto wait_s, at.count("waitSeconds"));
  said.wait_s = wait_s.value_or(0);
  return said;
}

void send(const http::offered_command& offered, const step& at, std::function<void(result<fetched>)> answer) {
  auto said = wish_in(at);
  if (!said) return answer(failure(said.error()));
  std::string shared_key;
  if (!said->key && at.by->key) said->key = shared_key = *at.by->key + "/" + std::string(at.key);
  offered.send(at.by->door, at.by->who, at.by->traced_by, *said,
               [&offered, answer = std::move(answer)](command_thing got) {
                 if (!got && !is_rejection(offered.command, got.error())) return answer(failure(got.error()));
                 answer(fetched{std::make_shared<command_thing>(std::move(got))});
               });
}

/// Of a field that is null if the command was rejected.
template <class Tell>
resolver if_accepted(Tell tell) {
  return {[tell](std::string& out, const subject& on) {
    on.as<command_thing>() ? tell(out, *on.as<command_thing>()) : append_text(out, {});
  }};
}

template <class Key>
resolver entity_if_accepted(Key key) {
  return {.entity = [key](const step& at) -> result<std::optional<entity_key>> {
    return at.on.as<command_thing>() ? std::optional<entity_key>((*at.on.as<command_thing>()).*key) : std::nullopt;
  }};
}

const named_type& error_type(workshop& in, const std::string& stem, const schema::command_type& command) {
  auto& codes = in.types.add(sort::enumeration, stem + "ErrorCode");
  schema::name_pool names;
  codes.values.push_back({names.claim("OTHER"), {}, "A code that the contract does not declare; see `reason`."});
  for (const auto& [code, why] : command.rejections)
    codes.values.push_back({names.claim(schema::capital_case(code)), code, why});
  const auto tell_code = [&codes](std::string& out, const subject& on) {
    const auto found = std::ranges::find(codes.values, on.as<error>().code, &enum_value::meant);
    append_text(out, (found == codes.values.end() ? codes.values.front() : *found).name);
  };
  const auto text = [](std::string error::*member) {
    return resolver{
        [member](std::string& out, const subject& on) { schema::append_json_string(out, on.as<error>().*member); }};
  };
  auto& type = in.types.add(sort::object, stem + "Error");
  type.fields.push_back({"code", {&codes, "!"}, {}, {tell_code}});
  type.fields.push_back(
      {"reason", {in.types.text, "!"}, "The error code, as in all other protocols.", text(&error::code)});
  type.fields.push_back({"message", {in.types.text, "!"}, "A human-readable description.", text(&error::message)});
  type.fields.push_back(
      {"path", {in.types.text}, "The input field that caused the error.", {[](std::string& out, const subject& on) {
         append_text(out, on.as<error>().context);
       }}});
  return type;
}

void add_receipt(workshop& in, named_type& to, const schema::aggregate_contract& of) {
  const auto tell_events = [&of](std::string& out, const auto& done) {
    out += '[';
    for (const auto ordinal : done.told.events)
      if (const auto* const event = of.find_event(ordinal))
        append_text(out += out.back() == '[' ? "" : ",", event->type);
    out += ']';
  };
  add_own(to,
          {"id", {in.types.id}, "The ID of the " + of.name() + ".", if_accepted([](std::string& out, const auto& done) {
             append_text(out, done.entity.id());
           })});
  add_own(to, {"version",
               {in.types.wide_integer},
               "The entity's version after the command.",
               if_accepted([](std::string& out, const auto& done) { append_number(out, done.told.version); })});
  add_own(to, {"events",
               {in.types.text, "[!"},
               "The types of the events that the command produced.",
               if_accepted(tell_events)});
  add_own(to, {"replayed",
               {in.types.truth},
               "True if this repeats the first response for the idempotency key.",
               if_accepted([](std::string& out, const auto& done) { append_truth(out, done.told.repeated); })});
  add_own(to, {schema::camel_case(of.name()),
               {&in.data.entity(of)},
               "The entity's state after the command, or a later state.",
               entity_if_accepted(&http::offered_command::outcome::entity)});
}

const named_type& payload_type(workshop& in, const std::string& stem, const http::offered_command& offered) {
  auto& type = in.types.add(sort::object, stem + "Payload", "If there are errors, all other fields are null.");
  const auto each_error = [](const step& at, const visit& each) {
    if (const auto& got = at.on.as<command_thing>(); !got) each({.thing = &got.error()});
  };
  add_own(type, {"errors",
                 {&error_type(in, stem, offered.command), "![!"},
                 "Why the command was rejected.",
                 {.inner = each_error}});
  add_receipt(in, type, offered.of);
  std::size_t count = 0;
  for (const auto& one : offered.command.parameters->fields())
    if (one.generated)
      add_own(type,
              {one.name, {in.types.text}, one.doc, if_accepted([index = count++](std::string& out, const auto& done) {
                 append_text(out, done.made[index].second);
               })});
  const auto* const located = schema::located_route(offered.command);
  if (const auto* const shown = located ? shown_at(*located, offered.of, in.contracts.all()) : nullptr)
    add_own(type, {schema::camel_case(shown->name()),
                   {&in.data.entity(*shown)},
                   "The entity that the command created.",
                   entity_if_accepted(&http::offered_command::outcome::promised)});
  if (starts_saga(offered.command))
    add_own(type, {"finished",
                   {in.types.truth},
                   "True if the command's saga ended within waitSeconds.",
                   if_accepted([](std::string& out, const auto& done) { append_truth(out, done.finished); })});
  return type;
}

void add_mutation(workshop& in, const http::offered_command& offered) {
  const auto& command = offered.command;
  const auto stem = schema::pascal_case(offered.of.name()) + schema::pascal_case(command.name);
  field_def made{schema::camel_case(stem),
                 {&payload_type(in, stem, offered)},
                 command.doc,
                 {.ask = std::bind_front(send, std::cref(offered))},
                 {id_argument(in.types, offered.of, command.routes)}};
  auto example = example_id(command.routes);
  if (auto fields = in.data.inputs(*command.parameters); !fields.empty()) {
    auto& input = in.types.add(sort::input, stem + "Input");
    input.inputs = std::move(fields);
    input.exactly_one = command.parameters->is_union();
    const bool needed = input.exactly_one || std::ranges::any_of(input.inputs, &input_def::must_be_given);
    made.arguments.push_back({"input", {&input, needed ? "!" : ""}});
    example.append(example.empty() ? "" : ",").append(R"("input":)" + example_of(*command.parameters, false));
  }
  made.arguments.push_back({"idempotencyKey", {in.types.text}, "Commands with the same key take effect only once."});
  made.arguments.push_back({"expectedVersion",
                            {in.types.wide_integer},
                            "The command applies only at this entity version; 0 requires a new entity."});
  if (starts_saga(command))
    made.arguments.push_back(
        {"waitSeconds", {in.types.integer}, "Seconds to wait for the command's saga to end; at most 20."});
  if (!in.types.mutation)
    in.types.mutation = &in.types.add(sort::object, "Mutation", "Commands; they run one after the other.");
  in.add_root(*in.types.mutation, std::move(made), offered.of.name(),
              {.scope = command.scope, .rejections = command.rejections, .input = '{' + example + '}'});
}

}  // namespace

void add_mutations(workshop& in, const schema::aggregate_contract& of) {
  for (const auto& command : of.commands())
    if (!command.internal) add_mutation(in, in.made.commands.emplace_back(of, command, in.contracts.all()));
}

}  // namespace bv::graphql
