#include "sim/explore/space/faults.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/explore/space/clients.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/probes.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

/// A contract usually lists the events of the main path first.
constexpr std::size_t main_events_max = 6;

std::uint32_t draw_occurrence(chooser& random) {
  const auto last = random.one_of<std::uint32_t>({1, 3, 8, 30});
  return random.number(1, last);
}

std::vector<std::string> reachable_probes(const plan& source, const inventory& domains) {
  auto probes = domains.probes;
  for (const auto& probe : built_in_probes)
    if (probe.needs == probe_needs::nothing || (probe.needs == probe_needs::sagas && domains.has_sagas) ||
        (probe.needs == probe_needs::cluster && source.where.clustered()) ||
        (probe.needs == probe_needs::regions && source.where.has_regions()))
      probes.emplace_back(probe.name);
  return probes;
}

/// One entry for each command of the plan, so that busy types are chosen more often.
std::vector<const schema::aggregate_contract*> addressed_types(const plan& source, const inventory& domains) {
  std::vector<const schema::aggregate_contract*> types;
  for (const auto& client : source.clients)
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step))
        if (const auto entity = find_entity(ask->entity, domains.contracts)) types.push_back(entity->type);
  return types;
}

std::string draw_event_name(const plan& source, const inventory& domains, chooser& random) {
  auto types = addressed_types(source, domains);
  if (types.empty() || (domains.has_sagas && random.percent(25)))
    return random.one_of<const char*>({"saga.started", "saga.stepDone", "saga.compensationBegan", "saga.completed"});
  if (random.percent(50)) {  // sagas and reactions reach the domain's other types
    const auto domain_name = random.element(types)->domain();
    types = domains.contracts;
    std::erase_if(types, [&](const auto* type) { return type->domain() != domain_name; });
  }
  const auto* const type = random.element(types);
  const auto& events = type->events();
  if (events.empty()) return "saga.started";
  const auto count = random.percent(50) ? std::min(events.size(), main_events_max) : events.size();
  return type->name() + "." + events[random.source().below(count)].name;
}

/// The time after which the node starts again; zero if the fault does not restart it.
duration down_time(const fault_action& action) {
  if (const auto* crash = std::get_if<crash_fault>(&action)) return crash->down;
  if (const auto* stop = std::get_if<stop_fault>(&action)) return stop->down;
  if (const auto* full = std::get_if<disk_full_fault>(&action)) return full->lasts;
  if (const auto* broken_disk = std::get_if<disk_error_fault>(&action)) return broken_disk->restart_after;
  return {};
}

}  // namespace

trigger at_time(duration time) {
  trigger when;
  when.at = time;
  return when;
}

duration draw_delay(chooser& random) {
  if (random.percent(30)) return {};
  return random.percent(30) ? duration{std::chrono::microseconds{random.number(1, 1000)}} : random.log_time(1ms, 1s);
}

trigger draw_event_trigger(const plan& source, const inventory& domains, chooser& random) {
  trigger when;
  trigger::event_match match;
  match.type = draw_event_name(source, domains, random);
  match.nth = random.percent(60) ? 1 : random.number(2, 5);
  when.on_event = std::move(match);
  when.then_after = draw_delay(random);
  return when;
}

fault_source::fault_source(plan& target, const inventory& domains, chooser& random)
    : target_(target), domains_(domains), random_(random) {
  const auto include = [this](fault_type type, std::size_t weight) {
    if (random_.percent(60)) types_.insert(types_.end(), weight, type);
  };
  include(fault_type::crash, 4);
  include(fault_type::stop, 2);
  include(fault_type::pause, 3);
  include(fault_type::link, target.where.clustered() ? 6 : 2);
  include(fault_type::slow_disk, 2);
  include(fault_type::disk_full, 2);
  include(fault_type::disk_error, 2);
  include(fault_type::clock, 2);
  if (domains.built_in) include(fault_type::service, 1);
  if (types_.empty()) types_.push_back(fault_type::crash);
}

/// Most faults outlast an election timeout, and some a request's deadline.
duration fault_source::draw_length() {
  if (random_.percent(30)) return random_.log_time(1ms, 300ms);
  return random_.percent(90) ? random_.log_time(300ms, 5s) : random_.log_time(5s, 40s);
}

std::uint16_t fault_source::draw_node(const trigger& when) {
  if (when.on_probe && random_.percent(60)) return the_reporter;
  if (target_.where.clustered() && !when.on_write && random_.percent(60))
    return random_.percent(70) ? the_leader : the_follower;
  return random_.node(target_.where.nodes);
}

link_fault fault_source::draw_link(std::uint16_t node) {
  const auto& where = target_.where;
  link_fault link;
  link.a = target_name(node);
  if (where.nodes > 1 && random_.percent(25)) {  // long enough for the others to elect a leader
    link.b = others_name;
    link.conditions.cut = true;
    link.lasts = random_.log_time(600ms, 3s);
    return link;
  }
  link.b = domains_.built_in && random_.percent(30) ? "processor" : "clients";
  if (where.has_regions() && random_.percent(40)) {
    link.a = region_layout::east;
    link.b = region_layout::west;
  } else if (where.nodes > 1 && random_.percent(85)) {
    const auto peer = random_.node(where.nodes);
    link.b = peer == node || random_.percent(40) ? std::string(others_name) : target_name(peer);
  }
  if (random_.percent(50)) std::swap(link.a, link.b);
  link.one_way = random_.percent(50);
  link.lasts = draw_length();
  auto& conditions = link.conditions;
  conditions.cut = random_.percent(55);
  if (conditions.cut) return link;
  conditions.loss_percent = random_.one_of<std::uint32_t>({0, 0, 20, 60});
  conditions.duplicate_percent = random_.one_of<std::uint32_t>({0, 0, 50});
  const auto delay_max = random_.log_time(10ms, 3s);
  conditions.delay = {random_.percent(50) ? duration{1ms} : delay_max / 2, delay_max};
  return link;
}

fault fault_source::draw_on(const trigger& when, std::uint16_t node, fault_type type, duration length) {
  switch (type) {
    case fault_type::crash: return {when, node, crash_fault{.down = length}};
    case fault_type::stop: return {when, node, stop_fault{length}};
    case fault_type::pause: return {when, node, pause_fault{length}};
    case fault_type::link: return {when, 0, draw_link(node)};
    case fault_type::slow_disk: return {when, node, slow_disk_fault{length, {20ms, random_.log_time(50ms, 1500ms)}}};
    case fault_type::disk_full: return {when, node, disk_full_fault{length}};
    case fault_type::disk_error: return {when, node, disk_error_fault{length}};
    case fault_type::clock: {
      const duration jump_max = target_.where.has_regions() ? 1s : 10s;
      clock_fault jump;
      jump.to.ahead_by = random_.time(-jump_max, jump_max);
      jump.to.drift_ppm = random_.one_of<std::int64_t>({0, 500, -500});
      return {when, node, jump};
    }
    case fault_type::service: break;
  }
  processor_fault misbehaviour;
  misbehaviour.behaviour =
      random_.percent(40) ? sagas::mock_response::approve : static_cast<sagas::mock_response>(random_.number(0, 3));
  // Half of the delays exceed the usual timeouts of calls.
  const auto delay_max = random_.percent(50) ? random_.log_time(1ms, 5s) : random_.log_time(8s, 60s);
  misbehaviour.answer_after = {delay_max / 2, delay_max};
  misbehaviour.lasts = length;
  return {when, 0, misbehaviour};
}

void fault_source::add_for_service(duration time) {
  if (!domains_.built_in) return;
  target_.faults.push_back(draw_on(at_time(time), 0, fault_type::service, random_.log_time(300ms, 10s)));
}

fault fault_source::draw_for(const trigger& when) {
  const auto node = draw_node(when);
  const auto type =
      when.on_write
          ? random_.one_of({fault_type::crash, fault_type::crash, fault_type::disk_full, fault_type::disk_error})
          : random_.element(types_);
  return draw_on(when, node, type, draw_length());
}

void fault_source::add_at(duration time) { target_.faults.push_back(draw_for(at_time(time))); }

void fault_source::add_burst(duration time) {
  enum class pattern : std::uint8_t { repeated, each_node, same_node, mixed };
  const auto shape = random_.one_of({pattern::repeated, pattern::each_node, pattern::same_node, pattern::mixed});
  const auto type = random_.element(types_);
  const auto first = random_.node(target_.where.nodes);
  const auto count = random_.number(2, 4);
  for (std::uint32_t i = 0; i < count; ++i) {
    const auto when = at_time(time);
    const auto next = static_cast<std::uint16_t>((first + i) % target_.where.nodes);
    const auto length = draw_length();
    const auto added = shape == pattern::repeated    ? draw_on(when, first, type, length)
                       : shape == pattern::each_node ? draw_on(when, next, type, length)
                       : shape == pattern::same_node ? draw_on(when, first, random_.element(types_), length)
                                                     : draw_for(when);
    if (shape != pattern::each_node && random_.percent(60)) time += std::min<duration>(down_time(added.what), 5s);
    time += draw_delay(random_);
    target_.faults.push_back(added);
  }
}

void fault_source::add_on_probe() {
  const auto probes = reachable_probes(target_, domains_);
  trigger::probe_match match;
  match.name = random_.element(probes);
  match.nth = draw_occurrence(random_);
  trigger when;
  when.on_probe = std::move(match);
  when.then_after = draw_delay(random_);
  target_.faults.push_back(draw_for(when));
}

void fault_source::add_on_event() {
  const auto when = draw_event_trigger(target_, domains_, random_);
  target_.faults.push_back(draw_for(when));
}

void fault_source::add_on_write() {
  trigger::journal_write write_point;
  write_point.number = random_.number(1, 80);
  write_point.moment = static_cast<trigger::write_moment>(random_.number(0, 2));
  trigger when;
  when.on_write = write_point;
  target_.faults.push_back(draw_for(when));
}

void fault_source::add_several(duration from, duration until) {
  auto requests = request_times(target_);
  std::erase_if(requests, [&](duration time) { return time < from || time > until; });
  const auto draw_time = [&]() -> duration {
    if (requests.empty() || random_.percent(40)) return random_.time(from, until);
    const auto request = random_.element(requests);
    return std::max<duration>(from, request + random_.time(-20ms, 30ms));
  };
  add_at(draw_time());
  for (auto left = random_.one_of<std::uint32_t>({1, 2, 3, 5, 8}); left > 0; --left) {
    const auto choice = random_.number(1, 100);
    if (choice <= 30)
      add_at(draw_time());
    else if (choice <= 45)
      add_burst(draw_time());
    else if (choice <= 75)
      add_on_probe();
    else if (choice <= 92)
      add_on_event();
    else
      add_on_write();
  }
}

}  // namespace bv::sim::space
