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
  if (const auto encoded = system_.entities(type).at(id).state()) {
    const auto state = json_of_message(contract.state(), *encoded);
    values_.add(state, contract.state());
    (state_values_[record.entity] = {}).add(state, contract.state());
    note(state_description(contract, events, state), record.committed_at);
  }
  for (const auto& event : record.events)
    values_.add(json_of_message(contract.event_root(), event.payload), contract.event_root());
  for (const auto& [run, step] : current_steps_)
    if (!record.principal.empty()) note("during " + step + " " + contract.name() + events, record.committed_at);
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
      if (!planned->plan.callback.empty()) callback_signals_.insert(planned->plan.callback);
    }
    if (const auto* const ended = std::get_if<sagas::run::step_ended>(&event); ended && !ended->outcomes.empty())
      outcome += ended->outcomes.back().fault ? ended->outcomes.back().fault->code : ended->outcomes.back().name;
    if (const auto* const began = std::get_if<sagas::run::compensation_began>(&event)) outcome += began->fault.code;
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

prediction domain_tracker::predict(const entity_key& entity, const schema::command_type& command, bytes_view body,
                                   const client_script& sender, timestamp now) try {
  const auto& type = *system_.find_type(entity.type());
  auto state = type.create();
  std::uint64_t version = 0;
  if (const auto found = system_.entities(type).find(entity.id()); found != system_.entities(type).end()) {
    version = found->second.events().size();
    if (auto copy = found->second.state().and_then([&](const bytes& encoded) { return type.decode(encoded); }))
      state = *std::move(copy);
  }
  const no_facts rows;
  const auto roles = sender.is_operator ? "admin " + sender.roles : sender.roles;
  const auto events = type.handle(*state, body,
                                  {.now = now,
                                   .self = entity,
                                   .version = version,
                                   .principal = sender.user,
                                   .command_id = sender.name,
                                   .random = hash64(sender.name),
                                   .known = rows,
                                   .by_operator = sender.is_operator,
                                   .roles = roles});
  const auto subject = type.contract().name() + " " + command.name;
  if (!events) {
    const bool fails = runtime::is_handler_fault(events.error());
    const auto summary = subject + " " + events.error().code;
    // As state_tracker describes it.
    return {fails ? prediction::outcome::fails : prediction::outcome::rejected, summary,
            feature_of("rejection " + summary)};
  }
  if (events->empty()) return {prediction::outcome::nothing, subject, 0};
  std::string names;
  for (const auto& event : *events) names += " " + type.contract().find_event(event.ordinal)->name;
  const auto after = json_of_message(type.contract().state(), type.encode(*state));
  return {prediction::outcome::events, subject + names, feature_of(state_description(type.contract(), names, after))};
} catch (const std::exception&) {
  return {prediction::outcome::fails, command.name, 0};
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
