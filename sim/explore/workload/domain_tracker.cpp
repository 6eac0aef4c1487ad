#include "sim/explore/workload/domain_tracker.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <exception>

#include "base/schema/json/json.hpp"
#include "runtime/handler_fault.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;

constexpr std::size_t blocked_calls_max = 4;
/// An entity that has an event for the second or third time is in a new situation.
constexpr std::uint32_t distinct_repeats_max = 3;

class no_facts final : public runtime::facts {
 public:
  std::optional<bytes> find(std::string_view, std::string_view) const override { return std::nullopt; }
};

/// Null if the message cannot be read.
json::value json_of_message(const schema::struct_type& type, bytes_view message) {
  const auto text = schema::to_json(type, message);
  boost::system::error_code ignored;
  return text ? json::parse(*text, ignored) : json::value();
}

std::string shape_of(const json::value& value, const schema::struct_type* type, bool is_enum = false) {
  if (const auto* const elements = value.if_array()) {
    std::set<std::string> shapes;
    for (const auto& element : *elements) shapes.insert(shape_of(element, type, is_enum));
    auto shape = "[" + std::to_string(std::min<std::size_t>(elements->size(), 2));
    for (const auto& element : shapes) shape += element;
    return shape + "]";
  }
  if (const auto* const object = value.if_object(); object != nullptr && type != nullptr) {
    std::string shape;
    for (const auto& field : type->fields()) {
      const auto* const member = object->if_contains(field.name);
      shape += member == nullptr ? "_" : shape_of(*member, field.structure, field.enumeration != nullptr);
    }
    return "{" + shape + "}";
  }
  if (const auto* const text = value.if_string()) return is_enum ? std::string(*text) : text->empty() ? "_" : "t";
  if (!value.is_number()) return value == true ? "y" : "n";
  const auto number = value.to_number<double>();
  return number > 0 ? "+" : number < 0 ? "-" : "0";
}

/// A workflow's call has no principal.
result<std::vector<runtime::encoded_event>> try_command(const runtime::aggregate_type& type,
                                                        runtime::entity_state& state, std::uint64_t version,
                                                        const entity_key& entity, bytes_view body,
                                                        const client_script& sender, timestamp now) {
  const no_facts rows;
  const auto roles = sender.is_operator ? "admin " + sender.roles : sender.roles;
  try {
    return type.handle(state, body,
                       {.now = now,
                        .self = entity,
                        .version = version,
                        .principal = sender.user,
                        .command_id = sender.name,
                        .random = hash64(sender.name),
                        .known = rows,
                        .by_operator = sender.is_operator,
                        .roles = roles});
  } catch (const std::exception& thrown) {
    return failure(error_kind::internal, "handler_failed", thrown.what());
  }
}

feature_id feature_of(const std::string& description) { return state_feature(hash64(description)); }

std::string state_description(const schema::aggregate_contract& type, const std::string& events,
                              const json::value& state) {
  return "state " + type.name() + events + shape_of(state, &type.state());
}

}  // namespace

void domain_tracker::note(const std::string& description, timestamp at) {
  features_.try_emplace(feature_of(description), at);
}

void domain_tracker::add(const observed_record& record) {
  if (record.wake_before != record.wake_after) timers_[record.entity] = record.wake_after;
  for (const auto& event : record.events) system_.add(record.entity, event);
  if (record.entity.type() == "saga") return add_of_saga(record);
  const auto* const type = system_.find_type(record.entity.type());
  if (type != nullptr && !record.events.empty() && domains_.tests(type->contract())) add_of_entity(record, *type);
}

void domain_tracker::add_of_entity(const observed_record& record, const runtime::aggregate_type& type) {
  const auto& contract = type.contract();
  const std::string id(record.entity.id());
  ids_[contract.name()].add(id);
  std::string events;
  for (const auto& event : record.events) events.append(" ").append(event.name);
  ++times_seen_[contract.name() + events];
  const auto repeats = std::min(++times_seen_[record.entity.text() + events], distinct_repeats_max);
  note("repeats " + contract.name() + events + std::to_string(repeats), record.committed_at);
  if (const auto encoded = system_.entities(type).at(id).state()) {
    const auto state = json_of_message(contract.state(), *encoded);
    values_.add(state, contract.state());
    (state_values_[record.entity] = {}).add(state, contract.state());
    note(state_description(contract, events, state), record.committed_at);
  }
  for (const auto& event : record.events)
    values_.add(json_of_message(contract.event_root(), event.payload), contract.event_root());
  if (record.principal.empty()) return;
  const auto request = contract.name() + events + " during ";
  for (const auto& [run, step] : current_steps_) note(request + step, record.committed_at);
}

void domain_tracker::add_of_saga(const observed_record& record) {
  const std::string id(record.entity.id());
  const auto run = system_.runs().find(id);
  if (run == system_.runs().end()) return;
  const auto& facts = run->second.facts;
  auto& step = current_steps_[id];
  for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& event) {
    auto outcome = std::to_string(event.index());
    if (const auto* const planned = std::get_if<sagas::run::step_planned>(&event)) {
      outcome += planned->plan.source;
      add_calls(planned->plan);
      signals_[facts.definition].insert(planned->plan.signals.begin(), planned->plan.signals.end());
      current_calls_[id] = planned->plan.calls;
      if (!planned->plan.callback.empty()) callback_signals_.insert(planned->plan.callback);
    }
    if (const auto* const ended = std::get_if<sagas::run::step_ended>(&event); ended && !ended->outcomes.empty())
      outcome += ended->outcomes.back().fault ? ended->outcomes.back().fault->code : ended->outcomes.back().name;
    if (const auto* const ended = std::get_if<sagas::run::step_ended>(&event))
      for (std::size_t call = 0; call < ended->outcomes.size(); ++call)
        if (const auto& fault = ended->outcomes[call].fault) add_rejection(id, *fault, call);
    if (const auto* const began = std::get_if<sagas::run::compensation_began>(&event)) {
      outcome += began->fault.code;
      if (!began->refused.empty()) add_rejection(id, began->fault, began->refused.front());
    }
    note("step " + facts.definition + step + " " + outcome, record.committed_at);
    if (const auto* const planned = std::get_if<sagas::run::step_planned>(&event)) step = planned->plan.source;
    if (const auto* const done = std::get_if<sagas::run::step_done>(&event))
      step = facts.definition + std::to_string(done->step);
  });
  if (facts.over()) current_steps_.erase(id);
}

/// A rejected call leaves no event, but shows which entity and which values the workflow needs.
void domain_tracker::add_calls(const sagas::run::plan& step) {
  for (const auto& call : step.calls) {
    const bool is_command = call.kind == sagas::run::call_kind::entity;
    const auto* const type = system_.find_type(call.name);
    if (type == nullptr || call.fault || (!is_command && call.kind != sagas::run::call_kind::state)) continue;
    ids_[call.name].add(call.id);
    const auto& commands = type->contract().command_root();
    if (is_command && !call.body_is_json) values_.add(json_of_message(commands, call.body), commands);
  }
}

void domain_tracker::add_rejection(const std::string& run, const sagas::run::fault& fault, std::size_t index) {
  const auto& calls = current_calls_[run];
  if (index >= calls.size()) return;
  const auto& call = calls[index];
  const auto* const type = system_.find_type(call.name);
  const auto entity = entity_key::make(entity_key::default_tenant, call.name, call.id);
  if (call.kind != sagas::run::call_kind::entity || call.fault || call.body_is_json || type == nullptr || !entity)
    return;
  if (blocked_.size() == blocked_calls_max) blocked_.erase(blocked_.begin());
  blocked_.push_back({*entity, call.body, fault.code, system_.runs().at(run).facts.started_at});
}

std::pair<std::unique_ptr<runtime::entity_state>, std::uint64_t> domain_tracker::copy_of(const entity_key& entity) {
  const auto& type = *system_.find_type(entity.type());
  const auto found = system_.entities(type).find(entity.id());
  if (found == system_.entities(type).end()) return {type.create(), 0};
  auto copy = found->second.state().and_then([&](const bytes& encoded) { return type.decode(encoded); });
  return {copy ? *std::move(copy) : type.create(), found->second.events().size()};
}

bool domain_tracker::is_still_blocked(blocked_call& call, timestamp now) {
  const auto [state, version] = copy_of(call.entity);
  const auto retried =
      try_command(*system_.find_type(call.entity.type()), *state, version, call.entity, call.command, {}, now);
  if (!retried) call.code = retried.error().code;
  return !retried;
}

prediction domain_tracker::predict(const entity_key& entity, const schema::command_type& command, bytes_view body,
                                   const client_script& sender, timestamp now) {
  const auto& type = *system_.find_type(entity.type());
  const auto& contract = type.contract();
  const auto [state, version] = copy_of(entity);
  const auto events = try_command(type, *state, version, entity, body, sender, now);
  const auto subject = contract.name() + " " + command.name;
  if (!events) {
    const bool fails = runtime::is_handler_fault(events.error());
    const auto summary = subject + " " + events.error().code;
    // As state_tracker describes it.
    return {fails ? prediction::outcome::fails : prediction::outcome::rejected, summary,
            feature_of("rejection " + summary)};
  }
  if (events->empty()) return {prediction::outcome::nothing, subject, 0};
  std::string names;
  for (const auto& event : *events) names += " " + contract.find_event(event.ordinal)->name;
  const auto after = json_of_message(contract.state(), type.encode(*state));
  prediction predicted{prediction::outcome::events, subject + names,
                       feature_of(state_description(contract, names, after)), times_seen_[contract.name() + names]};
  const auto blocked = std::ranges::find(blocked_.rbegin(), blocked_.rend(), entity, &blocked_call::entity);
  if (blocked == blocked_.rend()) return predicted;
  const auto retried = try_command(type, *state, version + events->size(), entity, blocked->command, {}, now);
  predicted.removes_obstacle = retried || retried.error().code != blocked->code;
  return predicted;
}

std::vector<const value_pool*> domain_tracker::values_of_id(std::string_view id) const {
  std::vector<const value_pool*> found;
  for (const auto& [entity, values] : state_values_)
    if (!entity.text().empty() && entity.id() == id) found.push_back(&values);
  return found;
}

timestamp domain_tracker::next_timer(timestamp now) const {
  timestamp first;
  for (const auto& [entity, due] : timers_)
    if (due > now && (first == timestamp{} || due < first)) first = due;
  return first;
}

std::vector<timestamp> domain_tracker::deadlines(timestamp now) const {
  std::set<timestamp> all(values_.any().instants.all().begin(), values_.any().instants.all().end());
  for (const auto& [entity, due] : timers_) all.insert(due);
  return {all.upper_bound(now), all.end()};
}

}  // namespace bv::sim::explorer
