#include "sim/explore/untested.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sagas/engine/domain.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim::explorer {
namespace {

namespace run = sagas::run;
using part_kind = untested_part::kind;

/// Counts what one run of a saga does. A step is named by its source line, or else by its name.
class run_counter {
 public:
  explicit run_counter(usage_counts& counts) : counts_(&counts) {}

  void operator()(const run::started& event) {
    saga_ = event.definition;
    steps_ = event.steps;
    ++(*counts_)["started " + saga_];
    if (event.follower || event.parent) ++(*counts_)["child " + saga_];
    count("reached ", 0);
  }
  void operator()(const run::restarted& event) { (*this)(event.start); }
  void operator()(const run::step_done& event) { count("reached ", event.step + 1U); }
  void operator()(const run::step_planned& event) {
    steps_.resize(event.step + 1U);
    steps_.back() = event.plan.source.empty() ? event.name : event.plan.source;
    count("reached ", event.step);
    const auto is_call = [](const run::stored_call& call) {
      return call.kind != run::call_kind::none || call.needs_result;
    };
    if (std::ranges::any_of(event.plan.compensations, is_call)) count("compensable ", event.step);
  }
  void operator()(const run::compensation_began& event) {
    rejected_step_ = event.refused.empty() ? steps_.size() : event.from;
  }
  /// A rejected call needs no compensation.
  void operator()(const run::step_undone& event) {
    if (event.step != rejected_step_) count("compensated ", event.step);
  }
  void operator()(const run::completed&) { ++(*counts_)["completed " + saga_]; }
  void operator()(const run::continued&) { ++(*counts_)["completed " + saga_]; }
  void operator()(const auto&) {}

 private:
  void count(const char* what, std::size_t step) {
    if (step < steps_.size()) ++(*counts_)[what + saga_ + ":" + steps_[step]];
  }

  usage_counts* counts_;
  std::string saga_;
  std::vector<std::string> steps_;
  std::size_t rejected_step_ = 0;
};

/// The rest of each key with that prefix, and its count.
std::vector<std::pair<std::string, std::uint64_t>> counts_after(const usage_counts& counts, const std::string& prefix) {
  std::vector<std::pair<std::string, std::uint64_t>> found;
  for (auto entry = counts.lower_bound(prefix); entry != counts.end() && entry->first.starts_with(prefix); ++entry)
    found.emplace_back(entry->first.substr(prefix.size()), entry->second);
  return found;
}

/// A union needs two members, so the contract of a Lua aggregate with one event has a second.
bool is_placeholder(const schema::event_type& event) { return event.name.starts_with("unusedEvent"); }

void add_untested(std::vector<untested_part>& parts, const schema::aggregate_contract& type, const usage_counts& counts,
                  const char* reason_if_unsent) {
  for (const auto& command : type.commands()) {
    const auto name = type.name() + "." + command.name;
    if (command.internal || command.sender == schema::sender::sagas || command.signal_seconds > 0 ||
        counts.contains("accepted " + name))
      continue;
    const auto rejections = counts_after(counts, "rejected " + name + " ");
    const auto usual = std::ranges::max_element(rejections, {}, [](const auto& entry) { return entry.second; });
    parts.push_back(
        {part_kind::command, name, rejections.empty() ? reason_if_unsent : "usually rejected with " + usual->first});
  }
  for (const auto& event : type.events())
    if (const auto name = type.name() + "." + event.name;
        !event.replaced_by && !is_placeholder(event) && !counts.contains("event " + name))
      parts.push_back({part_kind::event, name, {}});
}

void add_untested(std::vector<untested_part>& parts, const sagas::definition& saga, const source_hints& hints,
                  const usage_counts& counts) {
  if (!counts.contains("started " + saga.name)) return parts.push_back({part_kind::saga, saga.name, "never started"});
  if (!counts.contains("completed " + saga.name)) parts.push_back({part_kind::saga, saga.name, {}});
  const auto prefix = saga.name + ":";
  std::vector<std::string> steps, compensable;
  if (const auto lines = hints.step_lines.find(saga.name); lines != hints.step_lines.end()) steps = lines->second;
  for (const auto& [step, count] : counts_after(counts, "compensable " + prefix)) compensable.push_back(step);
  for (const auto& step : saga.steps) {
    steps.push_back(step.name);
    if (std::ranges::any_of(step.acts, [](const sagas::act& act) { return act.backward != nullptr; }))
      compensable.push_back(step.name);
  }
  const auto reached = "reached " + prefix, compensated = "compensated " + prefix;
  for (const auto& step : steps)
    if (!counts.contains(reached + step)) parts.push_back({part_kind::step, prefix + step, {}});
  for (const auto& step : compensable)
    if (!counts.contains(compensated + step)) parts.push_back({part_kind::compensation, prefix + step, {}});
}

}  // namespace

std::string_view untested_kind_name(untested_part::kind of) {
  constexpr std::array<std::string_view, 5> names{"command", "event", "saga", "step", "compensation"};
  return names.at(static_cast<std::size_t>(of));
}

std::string_view untested_heading(untested_part::kind of) {
  constexpr std::array<std::string_view, 5> headings{"Commands never accepted", "Events never emitted",
                                                     "Sagas never completed", "Saga steps never reached",
                                                     "Compensations never run"};
  return headings.at(static_cast<std::size_t>(of));
}

std::string describe(const untested_part& part) {
  return part.reason.empty() ? part.name : part.name + " (" + part.reason + ")";
}

usage_counts count_usage(const observations& seen) {
  usage_counts counts;
  for (const auto& request : seen.history) {
    if (request.command.empty()) continue;
    const auto name = std::string(request.entity.type()) + "." + request.command;
    if (std::holds_alternative<operation::accepted>(request.outcome)) ++counts["accepted " + name];
    if (const auto* const refused = std::get_if<operation::refused>(&request.outcome))
      ++counts["rejected " + name + " " + refused->why.code];
  }
  for (const auto& [service, effects] : seen.effects)
    if (!effects.empty()) counts["effect " + service] = effects.size();
  std::map<node_entity, run_counter> runs;
  for (const auto& record : seen.records) {
    if (record.entity.type() == "saga") {
      auto& counter = runs.try_emplace(entity_of(record), counts).first->second;
      for_each_event<run::contract>(record, [&](const run::event& event) { std::visit(counter, event); });
      continue;
    }
    for (const auto& event : record.events)
      ++counts["event " + std::string(record.entity.type()) + "." + std::string(event.name)];
  }
  return counts;
}

std::vector<untested_part> find_untested(const space::inventory& domains, const usage_counts& counts) {
  std::vector<untested_part> parts;
  for (const auto* const owner : domains.reported) {
    for (const auto& type : owner->aggregates) {
      const bool is_generated = std::ranges::count(domains.crowd_types, &type->contract()) > 0;
      add_untested(parts, type->contract(), counts,
                   is_generated ? "never sent; a field with a pattern may need an example" : "no client sent it");
    }
    for (const auto& saga : owner->definitions)
      if (domains.find_saga(saga.name) == &saga) add_untested(parts, saga, domains.hints, counts);
  }
  std::ranges::stable_sort(parts, {}, &untested_part::of);
  return parts;
}

}  // namespace bv::sim::explorer
