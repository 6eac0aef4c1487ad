#include "tools/server/remote/batch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/text/utf8.hpp"
#include "base/trace_context.hpp"
#include "runtime/refusal.hpp"
#include "tools/server/remote/json/wide_integers.hpp"

namespace bv::remote {
namespace {

using runtime::remote_outcome;
using schema::children_of;
using schema::json_node;
using json_type = json_node::type;

/// Wide ids are odd and this far apart, so that a rounded one still tells its call.
constexpr std::int64_t wide_id_step = 4;

/// What a handler has said may be of any length; a log's line and a client's error are not.
std::string cut(std::string_view text, std::size_t size_bytes_max = message_to_client_size_bytes_max) {
  if (text.size() <= size_bytes_max) return std::string(text);
  return std::string(utf8_prefix(text, size_bytes_max)) + "…";
}

tl::unexpected<error> lie(std::string_view where, std::string_view what) {
  return failure(error_kind::internal, "handler_answer_invalid", "the handler's response is invalid; nothing was done",
                 cut(fmt::format("{}: {}", where, what)));
}

/// The members of an object by `names`; null for those that are absent or null. There are no others.
template <std::size_t Count>
result<std::array<const json_node*, Count>> members_of(const json_node& object, std::string_view where,
                                                       const std::array<std::string_view, Count>& names) {
  if (object.of != json_type::object) return lie(where, "must be an object");
  std::array<const json_node*, Count> found{};
  for (const auto& member : children_of(object)) {
    const auto place = static_cast<std::size_t>(std::ranges::find(names, member.key) - names.begin());
    if (place == Count)
      return lie(where, fmt::format("has \"{}\"; it may have {}", member.key, fmt::join(names, ", ")));
    if (found[place]) return lie(where, fmt::format("has \"{}\" twice", member.key));
    if (member.of != json_type::null) found[place] = &member;
  }
  return found;
}

bool is_text(const json_node* node) { return node && node->of == json_type::text; }

result<bytes> message_of(const schema::struct_type& type, const json_node* node, const std::string& where) {
  if (!node) return lie(where, "is missing");
  schema::message_draft draft(type);
  draft.set_body(*node);
  auto made = draft.finish();
  if (made) return made;
  return lie(made.error().context.empty() ? where : where + "." + made.error().context, made.error().message);
}

/// A member of a union, with its ordinal.
result<runtime::encoded_event> member_of(const schema::struct_type& root, const json_node* node,
                                         const std::string& where) {
  BV_ASSIGN(auto message, message_of(root, node, where));
  if (node->children != 1) return lie(where, "must have exactly one member");
  return runtime::encoded_event{static_cast<std::uint16_t>(root.find(first_child(*node)->key)->ordinal),
                                std::move(message)};
}

result<void> read_events(const handlers_contract& of, const json_node& events, remote_outcome& into) {
  if (events.of != json_type::array) return lie("events", "must be an array");
  if (events.children > events_per_command_max)
    return lie("events", fmt::format("a command may produce at most {}", events_per_command_max));
  std::size_t size_bytes = 0;
  for (const auto& one : children_of(events)) {
    BV_ASSIGN(auto event, member_of(*of.event, &one, fmt::format("events[{}]", into.events.size())));
    size_bytes += event.payload.size();
    if (size_bytes > events_size_bytes_max)
      return lie("events", fmt::format("the events of a command must not exceed {} bytes", events_size_bytes_max));
    into.events.push_back(std::move(event));
  }
  return {};
}

/// A time outside the range of timestamps is the first or the last one. Zero would mean "no timer".
result<timestamp> parse_wake_time(std::string_view text) {
  if (const auto moment = parse_rfc3339(text)) return std::max(*moment, timestamp{1});
  const auto year = text.substr(0, 4);
  const bool early = year <= "1678", late = year >= "2261";
  if (year.find_first_not_of("0123456789") != year.npos || !(early || late) ||
      !parse_rfc3339("2000" + std::string(text.substr(year.size()))))
    return lie("wakeUp.at", "must be an RFC 3339 time such as 2026-11-21T08:00:00Z");
  return timestamp{early ? 1 : std::numeric_limits<std::int64_t>::max()};
}

result<void> check_integers(const batch::asked& what, const schema::struct_type& type, const json_node* value,
                            std::string_view where) {
  const auto width = value ? widest_integer(type, *value) : integer_width::narrow;
  if (width == integer_width::rounded)
    return lie(where, "an integer of 2^53 or more is written as a floating-point number, so it may be rounded");
  if (width == integer_width::wide && !what.wide)
    return failure(error_kind::internal, std::string(needs_wide_id), "the handler may have rounded an integer");
  return {};
}

result<void> read_wake_up(const handlers_contract& of, const json_node& wish, remote_outcome& into) {
  BV_ASSIGN(const auto members, members_of<2>(wish, "wakeUp", {"at", "command"}));
  const auto [at, command] = members;
  BV_ASSIGN(into.wake_at, parse_wake_time(is_text(at) ? at->text : ""));
  BV_ASSIGN(auto sent, member_of(*of.command, command, "wakeUp.command"));
  if (!of.sent_by_timer[sent.ordinal])
    return lie("wakeUp.command", of.command->fields()[sent.ordinal].name + " has no $Bv.timer in the contract");
  into.wake_command = std::move(sent.payload);
  return {};
}

/// An error either way.
result<remote_outcome> read_rejection(const schema::command_type& command, const json_node& rejected) {
  BV_ASSIGN(const auto members, members_of<4>(rejected, "rejected", {"code", "message", "kind", "forNow"}));
  const auto [code, message, kind, for_now] = members;
  if (!is_text(code)) return lie("rejected.code", "must be a string");
  const auto declared = std::ranges::find(command.rejections, code->text, &schema::rejection::code);
  if (declared == command.rejections.end())
    return lie("rejected.code", fmt::format("\"{}\" is not among the $Bv.rejects of {}", code->text, command.name));
  if (message && !is_text(message)) return lie("rejected.message", "must be a string");
  if (for_now && for_now->of != json_type::boolean) return lie("rejected.forNow", "must be true or false");
  const auto chosen = !kind ? error_kind::conflict : error_kind_from(is_text(kind) ? kind->text : "");
  if (chosen != error_kind::conflict && chosen != error_kind::not_found && chosen != error_kind::forbidden &&
      chosen != error_kind::invalid)
    return lie("rejected.kind", "must be conflict, not_found, forbidden or invalid");
  auto refusal = failure(chosen, declared->code, message ? cut(message->text) : declared->why);
  return for_now && for_now->truth ? runtime::for_now(std::move(refusal)) : refusal;
}

result<void> check_id(const batch::asked& what, const json_node& id) {
  if (!what.wide || id.integer % wide_id_step == 1) return {};
  return lie("id", "the handler rounds integers of 2^53 or more, and this call has one; parse them as BigInt or int64");
}

result<remote_outcome> read_json_answer(const batch::asked& what, const json_node& answer) {
  BV_TRY(check_id(what, *schema::find_member(answer, "id")));
  if (const auto* const mismatch = schema::find_member(answer, "mismatch"); is_text(mismatch))
    return failure(error{error_kind::unavailable, "handler_mismatch", "the handler does not match the node's manifest",
                         cut(mismatch->text), runtime::passing_retry_after_ms});
  if (const auto* const postponed = schema::find_member(answer, "postponed"); postponed && postponed->truth)
    return failure(error_kind::unavailable, std::string(postponed_result), "the handler's response was full");
  if (!what.wide && has_wide_integer(answer))
    return failure(error_kind::internal, std::string(needs_wide_id), "the handler may have rounded an integer");
  BV_TRY(what.read(answer));
  return remote_outcome{};
}

result<remote_outcome> read_answer(const batch::asked& what, const json_node& answer) {
  if (what.read) return read_json_answer(what, answer);
  BV_ASSIGN(const auto members,
            members_of<6>(answer, "the answer", {"id", "events", "state", "wakeUp", "rejected", "failed"}));
  const auto [id, events, state, wake_up, rejected, failed] = members;
  BV_TRY(check_id(what, *id));
  if (failed)
    return failure(error_kind::internal, "handler_failed", "the handler has failed; nothing was done",
                   cut(failed->text));
  if (!what.command && (events || rejected)) return lie("the answer", "has a decision, but none was requested");
  if (rejected && (events || state || wake_up)) return lie("the answer", "both rejects and accepts the command");
  if (rejected) return read_rejection(*what.command, *rejected);

  remote_outcome said;
  if (what.command) {
    if (!events) return lie("the answer", "has neither events nor rejected");
    BV_TRY(read_events(*what.of, *events, said));
    if (said.events.empty()) return said;  // only events change a state
  }
  BV_ASSIGN(said.state, message_of(*what.of->state, state, "state"));
  if (said.state.size() > state_size_bytes_max)
    return lie("state", fmt::format("must not exceed {} bytes", state_size_bytes_max));
  if (wake_up) BV_TRY(read_wake_up(*what.of, *wake_up, said));
  BV_TRY(check_integers(what, *what.of->event, events, "events"));
  BV_TRY(check_integers(what, *what.of->state, state, "state"));
  if (wake_up)
    BV_TRY(check_integers(what, *what.of->command, schema::find_member(*wake_up, "command"), "wakeUp.command"));
  return said;
}

/// By the places of their calls; null where there is none. Who answers what was not asked has mixed things up: none of
/// his answers is believed then.
result<std::vector<const json_node*>> answers_by_call(const json_node& root, std::uint64_t first_id,
                                                      std::size_t count) {
  BV_ASSIGN(const auto members, members_of<1>(root, "the body", {"answers"}));
  const auto* const answers = members[0];
  if (!answers || answers->of != json_type::array) return lie("answers", "must be an array");
  std::vector<const json_node*> found(count);
  for (const auto& one : children_of(*answers)) {
    const json_node* id = nullptr;
    for (const auto& member : children_of(one))
      if (member.key == "id" && member.of == json_type::integer) id = &member;
    if (!id) return lie("answers", "each must be an object with the id of its call");
    const auto number = id->integer < wide_integer_min ? id->integer : (id->integer - wide_integer_min) / wide_id_step;
    const auto place = static_cast<std::uint64_t>(number) - first_id;
    if (place >= count) return lie("answers", fmt::format("no call has the id {}", id->integer));
    if (found[place]) return lie("answers", fmt::format("two have the id {}", id->integer));
    found[place] = &one;
  }
  return found;
}

void add_text(std::string& call, std::string_view name, std::string_view text) {
  schema::append_json_string(call.append(",\"").append(name).append("\":"), text);
}

tl::unexpected<error> unreadable(const entity_key& self, const error& why) {
  return failure(error_kind::internal, "event_unreadable",
                 "the journal cannot be read with the current contract: " + describe(why), self.text());
}

/// Appends a stored message as JSON. Sets `wide` if it has a wide integer.
result<void> add_message(std::string& call, const schema::struct_type& type, bytes_view message, const entity_key& self,
                         bool& wide) {
  const auto start = call.size();
  if (const auto written = schema::append_json(call, type, message); !written) return unreadable(self, written.error());
  wide = wide || has_wide_integer(type, std::string_view(call).substr(start));
  return {};
}

}  // namespace

error handler_failure(std::string_view text) {
  return {error_kind::internal, "handler_failed", "the handler's function has failed", cut(text)};
}

result<std::string> batch::begin_call(const handlers_contract& of, std::string_view op, const entity_key& self,
                                      std::uint64_t version, bytes_view state, bool& wide) {
  auto call = fmt::format(R"(,"op":"{}","version":{})", op, version);
  add_text(call, "tenant", self.tenant());
  add_text(call, "type", self.type());
  add_text(call, "entity", self.id());
  BV_TRY(add_message(call += R"(,"state":)", *of.state, state, self, wide));
  return call;
}

void batch::end_call(const std::string& call, asked what) {
  const auto number = first_id_ + asked_.size();
  const auto id = what.wide ? wide_integer_min + number * wide_id_step + 1 : number;
  calls_.append(asked_.empty() ? "" : ",").append(R"({"id":)").append(std::to_string(id)).append(call) += '}';
  asked_.push_back(std::move(what));
}

result<void> batch::add(const handlers_contract& of, const runtime::remote_type::decision& question, bool wide) {
  // A command that came as a message has not been held against the limits yet.
  BV_ASSIGN(const auto command, schema::to_json(*of.command, question.command));
  BV_ASSIGN(const auto tape, schema::json_tape::parse(command));
  const auto& chosen = *first_child(tape.root());
  const auto& member = *of.command->find(chosen.key);
  schema::message_draft draft(*member.structure);
  draft.set_body(chosen);
  BV_TRY(draft.finish());
  wide = wide || widest_integer(*of.command, tape.root()) != integer_width::narrow;

  BV_ASSIGN(auto call, begin_call(of, "decide", question.self, question.version, question.state, wide));
  call.append(R"(,"command":)").append(command);
  // Every language holds 53 bits in a number.
  call += fmt::format(R"(,"context":{{"random":{},"byOperator":{})", question.random >> 11, question.by_operator);
  add_text(call, "now", to_rfc3339(question.now));
  add_text(call, "principal", question.principal);
  add_text(call, "commandId", question.command_id);
  if (!question.trace.empty()) add_text(call, "traceparent", traceparent_in(question.trace));
  if (const auto state = tracestate_in(question.trace); !state.empty()) add_text(call, "tracestate", state);
  end_call(call += '}', {&of, &of.whole->commands()[member.ordinal], wide});
  return {};
}

result<void> batch::add(const handlers_contract& of, const runtime::remote_type::evolution& question,
                        std::size_t event_count, bool wide) {
  BV_ASSIGN(auto call, begin_call(of, "evolve", question.self, question.version, question.state, wide));
  call += R"(,"events":[)";
  for (std::size_t i = 0; i < event_count; ++i)
    BV_TRY(add_message(call += i > 0 ? "," : "", *of.event, question.events[i], question.self, wide));
  end_call(call += ']', {&of, nullptr, wide});
  return {};
}

void batch::add(const json_call& question, bool wide) {
  const auto& object = question.object;
  end_call("," + object.substr(1, object.size() - 2),
           {nullptr, nullptr, wide || has_wide_integer(object), question.read});
}

std::string batch::request(std::string_view manifest) const {
  std::string request = R"({"protocol":1)";
  if (!manifest.empty()) add_text(request, "manifest", manifest);
  return request + R"(,"calls":[)" + calls_ + "]}";
}

std::vector<result<remote_outcome>> batch::read(std::string_view answer) const {
  const auto tape = schema::json_tape::parse(answer);
  const auto answers =
      tape ? answers_by_call(tape->root(), first_id_, asked_.size()) : lie("the body", describe(tape.error()));
  std::vector<result<remote_outcome>> all;
  for (const auto& what : asked_) {
    if (const auto* const found = answers ? (*answers)[all.size()] : nullptr) {
      all.push_back(read_answer(what, *found));
      continue;
    }
    auto fault = answers ? lie("answers", "has no entry for this call").value() : answers.error();
    // Another call of the batch or a proxy may be the cause, which must not park a run or stop a read model.
    if (what.read)
      fault = {error_kind::unavailable, "handler_unavailable", fault.message, fault.context,
               runtime::passing_retry_after_ms};
    all.emplace_back(failure(std::move(fault)));
  }
  return all;
}

}  // namespace bv::remote
