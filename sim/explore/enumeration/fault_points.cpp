#include "sim/explore/enumeration/fault_points.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "runtime/refusal.hpp"
#include "sim/checkers/system/replayed_system.hpp"
#include "sim/explore/workload/live_workload.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim::explorer {
namespace {

using namespace std::chrono_literals;

constexpr duration timeout_min = 1s, timeout_max = std::chrono::days{400};
/// Sagas go on for a moment after the last request.
constexpr duration point_margin = 5s;

/// The step that a run is at, by its source line if it has one.
std::string step_label(const replayed_run& run) {
  return run.facts.definition + " " + (run.source.empty() ? std::to_string(run.facts.current) : run.source);
}

class point_finder {
 public:
  point_finder(const plan& what, timestamp began) : began_(began), system_(what.hosted) {}

  void add(const observed_record& record) {
    for (const auto& event : record.events) system_.add(record.entity, event);
    if (record.events.empty() || record.committed_at < began_) return;
    const auto type = std::string(record.entity.type()) + ".";
    const std::string id(record.entity.id());
    fault_point point{.label = type + std::string(record.events.back().name), .at = record.committed_at - began_};
    point.event = point.label;
    point.entity_id = id;
    point.shard = record.shard.value;
    point.ends_timer = type != "saga." && record.wake_before != timestamp{} && record.wake_before <= record.decided_at;
    for (const auto& event : record.events) ids_by_event_[type + std::string(event.name)].insert({id, records_});
    ++records_;
    // As trigger::event_match counts.
    point.nth = static_cast<std::uint32_t>(std::ranges::count_if(
        ids_by_event_[point.event], [&](const auto& earlier) { return earlier.first.starts_with(id); }));
    if (const auto run = system_.runs().find(id); type == "saga." && run != system_.runs().end()) {
      point.label += " " + step_label(run->second);
      if (system_.may_compensate(id)) point.run = id;
    }
    keep(std::move(point));
  }

  void add(const std::string& service, const service_effect& effect) {
    const auto id = effect.call_id.substr(0, effect.call_id.rfind('#'));
    const auto run = system_.runs().find(id);
    if (run == system_.runs().end() || effect.at < began_) return;
    const auto& facts = run->second.facts;
    const bool compensates = facts.status != sagas::run::status::running;
    const bool may_compensate = system_.may_compensate(id) && !is_past_checkpoint(facts, effect.call_id);
    keep({.label = service + (compensates ? " compensates " : " ") + step_label(run->second),
          .at = effect.at - began_,
          .run = may_compensate ? id : "",
          .service = service,
          .call_id = effect.call_id,
          .method = effect.method,
          .path = effect.path,
          .may_fail = may_compensate || (!compensates && facts.step_returns_faults)});
  }

  void add(const operation& request) {
    // A command's ID ends with the number of its step.
    std::uint32_t number = 0;
    const auto suffix = std::string_view(request.command_id).substr(request.command_id.rfind('/') + 1);
    std::from_chars(suffix.data(), suffix.data() + suffix.size(), number);
    if (number == 0 || request.invoked < began_) return;
    const auto* const refused = std::get_if<operation::refused>(&request.outcome);
    if (refused != nullptr && !runtime::passes(refused->why)) return;
    const bool was_rejected = refused != nullptr;
    auto label = std::string(request.entity.type()) + " " + request.command + (was_rejected ? " rejected" : "");
    // A request differs from another by how far its saga got.
    for (const auto& [id, run] : system_.runs())
      if (const auto delay = run.facts.started_at - request.invoked; delay >= 0ms && delay < reaction_time_max)
        label.append(" ").append(run.facts.status == sagas::run::status::completed ? step_label(run) : "unfinished");
    keep({.label = std::move(label),
          .at = request.invoked - began_,
          .client = request.client,
          .step = number - 1,
          .was_rejected = was_rejected});
  }

  std::vector<fault_point> points() && {
    std::vector<fault_point> all;
    for (auto& [label, kept] : by_label_) std::ranges::move(kept, std::back_inserter(all));
    return all;
  }

 private:
  void keep(fault_point point) {
    auto& kept = by_label_[point.label];
    if (kept.size() == 2) kept.pop_back();
    kept.push_back(std::move(point));
  }

  /// A step list with checkpoints may be further than its log says, and may have passed its point of no return.
  static bool is_past_checkpoint(const saga_facts& facts, std::string_view call_id) {
    call_id.remove_prefix(call_id.find_last_of("#:") + 1);
    std::uint32_t step = 0;
    std::from_chars(call_id.data(), call_id.data() + call_id.size(), step);
    return !facts.is_workflow && (step != facts.current || call_id.ends_with('u'));
  }

  const timestamp began_;
  replayed_system system_;
  std::size_t records_ = 0;
  std::map<std::string, std::set<std::pair<std::string, std::size_t>>> ids_by_event_;  ///< with the record's number
  std::map<std::string, std::vector<fault_point>> by_label_;
};

std::vector<duration> timeouts_of(const plan& what, const observations& seen) {
  std::set<duration, std::greater<>> all{what.bounds.remember_for, what.bounds.default_deadline,
                                         what.clients_patience.answer_within};
  for (const auto* const book : playbooks_of(what.hosted)) all.insert(book->timeouts.begin(), book->timeouts.end());
  for (const auto& record : seen.records)
    if (record.wake_after != record.wake_before && record.wake_after > record.decided_at)
      all.insert(std::chrono::ceil<std::chrono::seconds>(record.wake_after - record.decided_at));
  std::vector<duration> distinct;
  for (const auto timeout : all)
    if (timeout >= timeout_min && timeout <= timeout_max && (distinct.empty() || timeout < distinct.back() / 4 * 3))
      distinct.push_back(timeout);
  return distinct;
}

}  // namespace

fault_points find_fault_points(const plan& what, const observations& seen, timestamp began, duration chaos) {
  std::multimap<timestamp, std::pair<const std::string*, const service_effect*>> calls;
  for (const auto& [service, effects] : seen.effects)
    for (const auto& effect : effects) calls.emplace(effect.at, std::pair(&service, &effect));
  point_finder finder(what, began);
  auto call = calls.begin();
  for (const auto& record : seen.records) {
    if (record.committed_at > began + chaos + point_margin) break;
    for (; call != calls.end() && call->first < record.committed_at; ++call)
      finder.add(*call->second.first, *call->second.second);
    finder.add(record);
  }
  for (const auto& request : seen.history)
    if (std::ranges::count(what.clients, request.client, &client_script::name) > 0) finder.add(request);
  return {std::move(finder).points(), timeouts_of(what, seen)};
}

}  // namespace bv::sim::explorer
