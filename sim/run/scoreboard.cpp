#include "sim/run/scoreboard.hpp"

#include <algorithm>

#include "sim/checkers/read_events.hpp"

namespace bv::sim {

void scoreboard::add(const observed_record& record) {
  entities_.emplace(record.node, record.entity);
  committed_.try_emplace(place_of(record), record.committed_at);
  if (record.entity.type() != "saga") return;
  for (const auto& event : record.events) {
    const std::pair who{record.node, record.entity};
    if (event.name == "started" || event.name == "restarted" || event.name == "redriven") under_way_.insert(who);
    // A parked one moves no more until somebody re-drives it.
    if (event.name == "completed" || event.name == "compensated" || event.name == "parked" || event.name == "discarded")
      ended_ += under_way_.erase(who);
  }
  follow_workflow(record);
}

void scoreboard::follow_workflow(const observed_record& record) {
  const std::pair who{record.node, record.entity};
  auto workflow = workflows_.find(who);
  const auto begins = [](const auto& event) { return event.name == "started" || event.name == "restarted"; };
  if (workflow == workflows_.end() && std::ranges::none_of(record.events, begins)) return;
  for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& event) {
    const auto* restarted = std::get_if<sagas::run::restarted>(&event);
    const auto* started = restarted ? &restarted->start : std::get_if<sagas::run::started>(&event);
    if (started && started->steps.empty()) workflow = workflows_.try_emplace(who).first;
    if (workflow != workflows_.end()) fold(workflow->second, event);
  });
  if (workflow == workflows_.end()) return;
  const auto& saga = workflow->second;
  if (saga.over())
    workflows_.erase(workflow);
  else if (saga.waits())
    under_way_.erase(who);
  else if (saga.status != sagas::run::status::parked)
    under_way_.insert(who);
}

void scoreboard::order(std::vector<observed_record>& from_disk) const {
  for (auto& one : from_disk)
    if (const auto seen = committed_.find(place_of(one)); seen != committed_.end()) one.committed_at = seen->second;
  // One write can hold a cause and its effect.
  std::ranges::stable_sort(from_disk, {},
                           [](const observed_record& one) { return std::pair(one.committed_at, one.stamp); });
}

}  // namespace bv::sim
