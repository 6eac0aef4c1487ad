#include "actors/devices/contracts/monitor.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <iterator>

#include "actors/devices/rules/anomaly_detector.hpp"
#include "actors/devices/rules/evaluation.hpp"
#include "actors/devices_aggregates.hpp"

namespace bv::devices::monitor {
namespace {

using events = std::vector<event>;

template <class List>
typename List::value_type kept_or(const List& before, std::string_view key, typename List::value_type fresh) {
  const auto* const found = before.find(key);
  return found ? *found : std::move(fresh);
}

bool keeps_sku(const planned_shelf& shelf, const plan& next) {
  const auto* const successor = next.shelves.find(shelf.id);
  return successor && successor->mapping.sku == shelf.mapping.sku;
}

/// Afterwards each rule, shelf and watched series of the plan has a status, and nothing else has one.
void apply(state& current, const planned& evt) {
  const auto before = std::exchange(current, {evt.plan, {}, {}, {}, current.evaluated_at, {}});
  for (const auto& [name, scored] : watched_series(evt.plan)) {
    auto& series = current.series.put(kept_or(before.series, name, {name, {}, 0, 0, {}, evt.at}));
    if (scored)
      current.detectors.put(kept_or(before.detectors, name, {name, ""}));
    else
      series.score = 0;
  }
  for (const auto& rule : evt.plan.rules) {
    auto& status = current.rules.put(kept_or(before.rules, rule.id, {rule.id, ""}));
    const auto* const old = before.plan.rules.find(rule.id);
    if (old && *old != rule) status.pending.reset();
    // A restart would clear an open alert although the device is still silent.
    if (status.alert.empty() && (!old || old->definition.conditions != rule.definition.conditions))
      status.since = evt.at;
  }
  for (const auto& shelf : evt.plan.shelves) {
    const shelf_status fresh{shelf.id};
    current.shelves.put(keeps_sku(shelf, before.plan) ? kept_or(before.shelves, shelf.id, fresh) : fresh);
  }
}

void apply(state& current, const evaluated& evt) {
  for (const auto& series : evt.series) current.series.put(series);
  for (const auto& rule : evt.rules) current.rules.put(rule);
  for (const auto& shelf : evt.shelves) current.shelves.put(shelf);
  for (const auto& [series, values] : evt.training) {
    auto detector = anomaly_detector::load(kept_or(current.detectors, series, {}).model);
    for (const auto value : values) detector.observe(value);
    current.detectors.put({series, detector.save()});
  }
  current.evaluated_at = evt.at;
}

// These only cause reactions.
void apply(state&, const triggered&) {}
void apply(state&, const recovered&) {}
void apply(state&, const counted&) {}

/// A command without points announces a change. Its generation is recorded even if the plan is the same, because a
/// plan from between two changes may still be on its way.
bool adopts(const state& current, const observe& cmd) {
  if (cmd.plan.generation <= current.plan.generation) return false;
  return cmd.series.empty() || cmd.plan.rules != current.plan.rules || cmd.plan.shelves != current.plan.shelves;
}

/// Ends the alerts and shelf counts that the next plan no longer covers.
events replan(const state& current, const plan& next, const occasion& when) {
  events changes;
  for (const auto& rule : current.rules)
    if (!rule.alert.empty() && !next.rules.find(rule.id) && !mutated("alert-outlives-rule"))
      changes.emplace_back(recovered{rule.alert, when.now});
  for (const auto& shelf : current.plan.shelves)
    if (!keeps_sku(shelf, next) && current.shelves.find(shelf.id)->units >= 0)
      changes.emplace_back(
          counted{shelf.mapping.sku, sensor_name(shelf.id, when.device), when.version + changes.size() + 1, 0, true});
  changes.emplace_back(planned{next, when.now});
  return changes;
}

events on(const state& current, const observe& cmd, occasion when) {
  if (!adopts(current, cmd)) return evaluate(current, cmd.series, when);
  auto changes = replan(current, cmd.plan, when);
  auto replanned = current;
  apply(replanned, std::get<planned>(changes.back()));
  when.version += changes.size();
  std::ranges::move(evaluate(replanned, cmd.series, when), std::back_inserter(changes));
  return changes;
}

/// 0 if nothing is pending.
timestamp next_deadline(const state& current) {
  timestamp earliest;
  const auto consider = [&](timestamp at) { earliest = earliest == timestamp{} ? at : std::min(earliest, at); };
  for (const auto& rule : current.rules)
    if (rule.pending && !mutated("duration-waits-for-point")) consider(rule.pending->due_at);
  for (const auto& shelf : current.shelves)
    if (shelf.pending) consider(shelf.pending->due_at);
  const auto consider_new = [&](timestamp at) {
    if (at > current.evaluated_at) consider(at);
  };
  for (const auto& rule : current.rules) consider_new(rule.grace_until);
  for (const auto& rule : current.plan.rules)
    for (const auto& test : rule.definition.conditions) {
      if (test.kind != alert_rule::condition_kind::silent) continue;
      const auto& series = *current.series.find(test.series);
      const auto& status = *current.rules.find(rule.id);
      consider_new(outage_probe(test, series, status));
      consider_new(silence_deadline(test, series, status));
    }
  return earliest;
}

events on(const state& current, const wake&, const occasion& when) {
  if (const auto deadline = next_deadline(current); deadline == timestamp{} || when.now < deadline) return {};
  auto changes = evaluate(current, {}, when);
  if (changes.empty()) changes.emplace_back(evaluated{{}, {}, {}, {}, when.now});  // a silence that completes no rule
  return changes;
}

/// The command follows the user's request with a delay, in which the conditions may have ended and resumed.
events on(const state& current, const dismiss& cmd, occasion when) {
  const auto* const found = current.rules.find(cmd.rule);
  if (!found || found->alert != cmd.alert || found->dismissed) return {};
  auto status = *found;
  status.dismissed = !status.pending && status.resumed_at <= cmd.at;
  status.pending.reset();
  if (!status.dismissed) status.alert.clear();
  const evaluated noted{{}, {std::move(status)}, {}, {}, current.evaluated_at};
  auto next = current;
  apply(next, noted);
  ++when.version;
  auto changes = evaluate(next, {}, when);
  changes.insert(changes.begin(), noted);
  return changes;
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  // A clock that steps back must not end a silence.
  const occasion when{std::max(ctx.now, current.evaluated_at), ctx.self.id(), ctx.version};
  return std::visit([&](const auto& alternative) { return on(current, alternative, when); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& current) {
  const auto deadline = next_deadline(current);
  if (deadline == timestamp{}) return std::nullopt;
  return runtime::wake_up_at<command>{deadline, wake{}};
}

}  // namespace bv::devices::monitor

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_monitor() {
  return std::make_unique<runtime::typed_aggregate<monitor::contract>>();
}
