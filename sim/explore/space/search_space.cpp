#include "sim/explore/space/search_space.hpp"

#include <algorithm>
#include <utility>

#include "sim/explore/space/clients.hpp"
#include "sim/explore/space/conditions.hpp"
#include "sim/explore/space/faults.hpp"
#include "sim/explore/space/inventory.hpp"
#include "sim/explore/space/operations.hpp"
#include "sim/explore/space/phases.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

/// Beyond this, changes remove faults instead of adding them.
constexpr std::size_t plan_faults_max = 48;
/// A longer workload would take too much CPU time with regions or joining nodes.
constexpr duration complex_topology_time_max = 1min;

/// When the workload ends. Clients that are code work for as long as the chaos phase lasts.
duration draw_active_time(const plan& source, chooser& random) {
  const auto requests = request_times(source);
  return requests.empty() ? random.time(2s, 6s) : std::max<duration>(requests.back(), 1s);
}

/// Shards move to their preferred leaders in a cluster's first seconds. Late clients show what faults have left behind.
void delay_clients(plan& target, chooser& random) {
  const duration after_start = target.where.nodes > 1 && random.percent(60) ? 2500ms : 0ms;
  const auto late_percent = random.one_of<std::uint32_t>({0, 0, 30});
  for (auto& client : target.clients) {
    client.start += after_start;
    if (random.percent(late_percent)) client.start += random.time(3s, 6s);
  }
}

void draw_phases(plan& target, const inventory& domains, duration active, chooser& random) {
  auto& time = target.time;
  time.warm_up = {};
  time.chaos = active + chaos_margin;
  // Faults delay the clients, which then continue their scripts in the settle phase.
  time.settle_max += active + domains.saga_deadline_max;
  if (time.settle_max > 2h) time.settle_max = std::max<duration>(time.settle_max, 25h);  // skips idle time
  if (has_coded_clients(target) || target.ends != short_log{} || target.where.has_regions()) return;
  time.skip_idle_eagerly = true;
  if (!random.percent(15)) return;
  const bool for_days = domains.built_in && random.percent(30);
  time.linger = std::max(time.linger, for_days ? random.time(25h, 50h) : random.log_time(10s, 20min));
}

void add_operations(plan& target, const inventory& domains, duration active, chooser& random) {
  if (!needs_operations(target.where) && !random.percent(30)) return;
  std::vector<duration> times(target.where.founders > 0 ? random.number(2, 5) : random.number(1, 2));
  for (auto& time : times) time = random.time(0s, active);
  std::ranges::sort(times);
  for (const auto time : times) add_operation(target, domains, time, random);
}

/// Episodes, and faults that follow the plan's operations.
void add_coupled_faults(plan& target, fault_source& faults, duration active, chooser& random) {
  for (const auto& operation : std::vector(target.faults)) faults.add_during_operation(operation);
  const auto requests = request_times(target);
  const auto draw_time = [&] { return requests.empty() ? random.time(0s, active) : random.element(requests); };
  if (random.percent(25)) faults.add_for_service(random.percent(50) ? duration{} : draw_time());
  for (auto left = random.one_of<std::uint32_t>({0, 1, 1, 2, 3}); left > 0; --left) faults.add_episode(draw_time());
}

/// Requests to a system that has been idle for long enough to rest.
void add_late_clients(plan& target, const inventory& domains, fault_source& faults, duration active, chooser& random) {
  if (!random.percent(10) || has_coded_clients(target)) return;
  const auto idle_until = active + random.time(20s, 70s);
  faults.add_at(idle_until);
  add_client_group(target, domains, idle_until + random.log_time(1ms, 10s), random);
}

plan named(plan drawn, std::uint64_t seed) {
  drawn.scenario = "explored";
  drawn.seed = seed;
  drawn.link_streams = true;
  return drawn;
}

plan draw_small_plan(const inventory& domains, std::uint64_t seed) {
  chooser random(seed, "space/small");
  auto drawn = named(draw_scripted_workload(domains, true, random), seed);
  draw_small_topology(drawn, domains, random);
  // Until then, the leaders of several shards move to their preferred nodes.
  if (drawn.where.nodes > 1 && drawn.where.shards > 1)
    for (auto& client : drawn.clients) client.start += 2500ms;
  draw_phases(drawn, domains, domains.workloads.empty() ? duration{} : draw_active_time(drawn, random), random);
  if (drawn.ends == short_log{}) drawn.time.linger = {};
  if (domains.workloads.empty()) drawn.time.chaos = 1s;
  // While a service takes its time, other requests meet the saga that waits for it.
  const auto latency = random.one_of<duration>({0ms, 0ms, 50ms, 700ms});
  for (auto& response : drawn.responses)
    if (response.answer_after == span{}) response.answer_after = {latency, latency};
  if (!random.percent(10)) return drawn;
  draw_conditions(drawn, random);
  return completed(std::move(drawn));
}

plan draw_plan(const inventory& domains, const plan* borrowed, std::uint64_t seed, bool independent_faults) {
  chooser random(seed, "space/plan");
  auto drawn = named(draw_workload(domains, borrowed, random), seed);
  // A few plans have production settings and no faults, so that `undisturbed` is checked.
  const bool undisturbed = random.percent(2);
  draw_topology(drawn, undisturbed || draw_active_time(drawn, random) > complex_topology_time_max, random);
  delay_clients(drawn, random);
  const auto active = draw_active_time(drawn, random);
  draw_phases(drawn, domains, active, random);
  if (undisturbed) return drawn;

  draw_conditions(drawn, random);
  draw_service_behaviour(drawn, random);
  if (!needs_operations(drawn.where) && random.percent(4)) drawn.trace_percent = 100;
  add_operations(drawn, domains, active, random);
  fault_source faults(drawn, domains, random);
  add_coupled_faults(drawn, faults, active, random);
  add_late_clients(drawn, domains, faults, active, random);
  if (independent_faults) faults.add_several({}, active);
  return completed(std::move(drawn));
}

bool is_changeable(const fault& candidate, duration moment) {
  return !is_operation(candidate) && candidate.when.at.value_or(moment) >= moment;
}

void shift(trigger& when, duration moment, chooser& random) {
  const bool earlier = random.percent(50);
  const auto step = [earlier](auto& count) { count = earlier && count > 1 ? count - 1 : count + 1; };
  if (when.at) {
    const auto distance = random.log_time(1ms, 2s);
    when.at = std::max(moment, earlier ? *when.at - distance : *when.at + distance);
  } else if (when.on_write) {
    step(when.on_write->number);
  } else if (random.percent(50)) {
    when.then_after = draw_delay(random);
  } else if (when.on_probe) {
    step(when.on_probe->nth);
  } else if (when.on_event) {
    step(when.on_event->nth);
  }
}

/// False if no fault may follow the moment.
bool change_one_fault(plan& target, fault_source& faults, plan_change change, duration moment, chooser& random) {
  std::vector<std::ptrdiff_t> positions;
  for (auto candidate = target.faults.begin(); candidate != target.faults.end(); ++candidate)
    if (is_changeable(*candidate, moment)) positions.push_back(candidate - target.faults.begin());
  if (positions.empty()) return false;
  const auto chosen = target.faults.begin() + random.element(positions);
  if (change == plan_change::remove_fault)
    target.faults.erase(chosen);
  else if (change == plan_change::shift_fault)
    shift(chosen->when, moment, random);
  else
    *chosen = faults.draw_for(chosen->when);
  return true;
}

/// False if the change does not apply.
bool apply_change(plan& target, const inventory& domains, plan_change change, duration moment, chooser& random) {
  fault_source faults(target, domains, random);
  const auto soon = moment + draw_delay(random);
  switch (change) {
    case plan_change::add_fault: faults.add_at(soon); break;
    case plan_change::add_burst: faults.add_burst(soon); break;
    case plan_change::add_episode: faults.add_episode(soon); break;
    case plan_change::add_state_fault: faults.add_on_probe(); break;
    case plan_change::add_event_fault: faults.add_on_event(); break;
    case plan_change::add_operation: return add_operation(target, domains, soon, random);
    case plan_change::remove_fault:
    case plan_change::shift_fault:
    case plan_change::replace_fault: return change_one_fault(target, faults, change, moment, random);
    case plan_change::redraw_faults:
      // A fault without a time stays, because it may have led to the moment.
      std::erase_if(target.faults, [&](const fault& old) { return old.when.at && is_changeable(old, moment); });
      faults.add_several(moment, std::min<duration>(moment + 10s, std::max(moment, target.time.chaos - chaos_margin)));
      break;
    case plan_change::add_clients: return add_client_group(target, domains, soon, random);
    case plan_change::change_limits: draw_conditions(target, random); break;
    case plan_change::reseed: target.seed = random.seed(); break;
  }
  return true;
}

}  // namespace
}  // namespace bv::sim::space

namespace bv::sim {

result<search_space> search_space::create(const domain_list& hosted, const std::vector<std::string>& domains,
                                          const std::optional<scenario>& base,
                                          const std::vector<domain_list>& subsets) {
  BV_ASSIGN(auto found, space::take_inventory(hosted, domains, base, subsets));
  return search_space(std::make_shared<const space::inventory>(std::move(found)));
}

plan search_space::draw(std::uint64_t seed, const plan* workload) const {
  return space::draw_plan(*inventory_, workload, seed, true);
}

plan search_space::draw_for_policy(std::uint64_t seed, const plan* workload) const {
  return space::draw_plan(*inventory_, workload, seed, false);
}

plan search_space::draw_small(std::uint64_t seed) const { return space::draw_small_plan(*inventory_, seed); }

plan search_space::mutate(const plan& parent, plan_change change, duration moment, std::uint64_t seed) const {
  space::chooser random(seed, "space/change");
  auto child = parent;
  moment = std::max(duration{}, std::min(moment, parent.time.chaos - space::chaos_margin));
  if (child.faults.size() >= space::plan_faults_max) {
    if (!space::apply_change(child, *inventory_, plan_change::remove_fault, {}, random)) child.seed = random.seed();
  } else if (!space::apply_change(child, *inventory_, change, moment, random)) {
    space::apply_change(child, *inventory_, plan_change::add_fault, moment, random);
  }
  return space::completed(std::move(child));
}

std::vector<std::string> search_space::domain_names() const { return inventory_->domain_names; }

const std::vector<std::string>& search_space::warnings() const { return inventory_->warnings; }

}  // namespace bv::sim
