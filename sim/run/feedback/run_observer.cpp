#include "sim/run/feedback/run_observer.hpp"

#include <algorithm>
#include <chrono>

#include "runtime/cluster/members.hpp"
#include "sim/plan/scenario/check_scenario.hpp"

namespace bv::sim {
namespace {

/// In virtual time. The nodes are also read at each probe and each decision.
constexpr duration state_sample_interval = std::chrono::milliseconds{50};

/// Empty if the event is no probe.
std::string_view probe_of_saga_event(std::string_view event) {
  if (event == "attemptFailed") return "saga_retrying";
  if (event == "compensationBegan" || event == "stepUndone") return "saga_compensating";
  return event == "parked" ? "saga_parked" : "";
}

/// Whether a scenario file could have this fault. The plan's clients are left out, because checking them is slow.
result<void> check_chosen_fault(const plan& base, const fault& chosen) {
  plan reduced;
  reduced.hosted = base.hosted;
  reduced.where = base.where;
  reduced.responses = base.responses;
  reduced.faults.push_back(chosen);
  const auto problems = check_scenario(reduced);
  if (problems.empty()) return {};
  return failure(problems.front());
}

}  // namespace

run_observer::run_observer(environment around) : around_(std::move(around)), states_(around_.what.where, around_.in) {}

void run_observer::begin() {
  active_ = faults_may_occur_ = true;
  began_ = now();
  next_decision_ = began_ + around_.what.time.warm_up;
  if (tracks_states()) states_.begin();
  around_.in.before_time_passes([this](timestamp until) { announce_timers(until); });
}

run_feedback run_observer::finish(const std::vector<operation>& history) {
  active_ = false;
  around_.in.before_time_passes({});
  if (!around_.feedback) return {};
  run_feedback feedback{.states = states_.finish(history), .probes = {}};
  for (const auto& [name, tally] : probes_) feedback.probes.push_back({name, tally.first_at});
  return feedback;
}

bool run_observer::step(timestamp limit) {
  if (!active_) return around_.in.step(limit);
  const probe_scope listening(this);
  const bool in_time = around_.in.step(limit);
  handle_probes();
  if (now() >= next_decision_ && asks_policy()) {
    next_decision_ = now() + around_.policy->interval();
    sample();
    ask_policy({});
  }
  if (now() >= next_sample_) sample();
  return in_time;
}

void run_observer::sample() {
  next_sample_ = now() + state_sample_interval;
  if (tracks_states()) states_.sample();
}

void run_observer::on_record(const observed_record& record) {
  const probe_place place{record.shard.value, around_.in.running_node().value_or(record.node)};
  if (record.wake_before != record.wake_after) {
    timers_.erase(std::pair(record.wake_before, record.entity));
    if (record.wake_after != timestamp{}) timers_.emplace(std::pair(record.wake_after, record.entity), place);
  }
  if (tracks_states()) states_.on_record(record);
  if (record.events.empty()) return;
  if (record.entity == runtime::members::key()) queue("membership_change", place, {});
  if (record.entity.type() == "saga")
    for (const auto& event : record.events) queue(probe_of_saga_event(event.name), place, {});
}

/// Nothing happens before `until`, so a timer that is due by then will not be cancelled.
void run_observer::announce_timers(timestamp until) {
  while (!timers_.empty()) {
    const auto place = timers_.begin()->second;
    const auto due_in = timers_.begin()->first.first - around_.in.nodes()[place.node.value_or(0)]->clock().now();
    if (due_in - before_timer_lead > until - now()) break;
    timers_.erase(timers_.begin());
    if (due_in > duration::zero()) queue("before_timer", place, std::max(due_in - before_timer_lead, duration::zero()));
  }
  handle_probes();
}

void run_observer::queue(std::string_view name, probe_place place, duration delay) {
  if (!active_ || name.empty()) return;
  auto probe = probes_.find(name);
  if (probe == probes_.end()) {
    if (probes_.size() >= probes_max) return;
    const probe_tally tally{.first_at = now() + delay - began_,
                            .is_known = std::ranges::find(known_probes_, name) != known_probes_.end()};
    probe = probes_.emplace(name, tally).first;
  }
  const probe_hit hit{.name = probe->first,
                      .shard = place.shard,
                      .node = place.node.value_or(around_.in.running_node().value_or(0)),
                      .delay = delay};
  // A candidate asks all voters in one step, for example, and that is one election.
  const auto is_same = [&hit](const probe_hit& other) {
    return other.name == hit.name && other.shard == hit.shard && other.node == hit.node;
  };
  if (std::ranges::none_of(queued_, is_same)) queued_.push_back(hit);
}

void run_observer::handle_probes() {
  if (queued_.empty()) return;
  sample();
  for (auto& hit : std::exchange(queued_, {})) {
    if (tracks_states()) states_.on_probe(hit.name);
    if (!faults_may_occur_) continue;
    auto& tally = probes_.find(hit.name)->second;
    hit.nth = ++tally.count;
    around_.reached(hit);
    if (tally.is_known && asks_policy()) ask_policy(hit);
  }
}

bool run_observer::asks_policy() const {
  const auto& time = around_.what.time;
  const auto elapsed = now() - began_;
  return around_.policy != nullptr && faults_may_occur_ && policy_status_.has_value() &&
         chosen_.size() < fault_policy::faults_max && elapsed >= time.warm_up && elapsed < time.warm_up + time.chaos;
}

void run_observer::ask_policy(const probe_hit& hit) {
  using std::chrono::milliseconds;
  const probe_scope muted(nullptr);  // a replay runs none of the policy's code
  const decision_point point{now() - began_, hit.name, states_.cluster(), states_.cluster_text(), states_.key()};
  for (auto& chosen : around_.policy->choose(point)) {
    if (!asks_policy()) return;
    const auto delay = std::max(chosen.when.then_after, duration::zero());
    chosen.when = {};
    if (hit.name.empty()) {
      // Later than now: in a replay, a fault for this moment would have come before the steps that are already done.
      chosen.when.at = std::chrono::floor<milliseconds>(point.at) + milliseconds{1} + delay;
    } else {
      chosen.when.on_probe = trigger::probe_match{std::string(hit.name), hit.nth};
      chosen.when.then_after = delay;
    }
    policy_status_ = check_chosen_fault(around_.what, chosen);
    if (!policy_status_) return;
    around_.policy->on_added(chosen);
    around_.chosen(chosen, hit);
    chosen_.push_back(std::move(chosen));
  }
}

}  // namespace bv::sim
