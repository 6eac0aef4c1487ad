#include "sim/explore/enumeration/recipes.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/explore/space/clients.hpp"
#include "sim/explore/space/faults.hpp"
#include "sim/explore/space/operations.hpp"
#include "sim/plan/scenario/services.hpp"

namespace bv::sim::explorer {
namespace {

using namespace std::chrono_literals;
using space::inventory;

/// Longer than all attempts of a step with the default policy, and shorter than those of a compensation.
constexpr duration unanswered_time = 3min;
/// Likewise.
constexpr std::uint32_t failed_attempts = 12;
/// A compensation with the default policy can give up after half an hour.
constexpr duration user_service_outage_max = 15min;
constexpr duration built_in_service_outage_max = std::chrono::days{10};
constexpr duration pause_max = 40s;
/// An idle cluster is expensive, so only the start of a plan moves to one.
constexpr duration cluster_time_max = 20s;

duration time_of(const fault_point& point) { return std::chrono::ceil<std::chrono::milliseconds>(point.at); }

trigger at_point(const fault_point& point, duration delay = {}) {
  if (!point.is_event()) return space::at_time(time_of(point) + delay);
  trigger when;
  when.on_event = trigger::event_match{point.event, point.entity_id, {}, {}, point.nth};
  when.then_after = delay;
  return when;
}

void add(faulted_plan& target, std::uint16_t node, fault_action action, duration delay = {}) {
  target.what.faults.push_back({at_point(target.point, delay), node, std::move(action)});
}

std::uint16_t leader_in(const plan& base) { return base.where.clustered() ? the_leader : std::uint16_t{0}; }

/// Each attempt takes the next of the timeouts up to `longest`.
duration beyond_timeout(const faulted_plan& target, duration longest = duration::max()) {
  auto timeouts = target.timeouts;
  std::erase_if(timeouts, [&](duration timeout) { return timeout > longest; });
  const auto timeout = timeouts.empty() ? 1s : timeouts[target.attempt % timeouts.size()];
  return std::chrono::ceil<std::chrono::seconds>(timeout + std::min<duration>(timeout / 20, 1min));
}

/// Replaces the requests after `cut` by a live workload that begins at `from`.
void continue_live(faulted_plan& target, duration cut, duration from, bool is_burst) {
  if (!target.domains.generates_requests()) return;
  if (target.domains.workloads.empty())
    std::erase_if(target.what.clients, [&](const client_script& client) { return client.start > cut; });
  target.live = {from, target.random.one_of({2U, 4U, 8U}), target.random.seed(), is_burst};
}

/// After a delay, the rest of a generated script may no longer fit.
void sometimes_continue_after(faulted_plan& target, duration delay) {
  const auto at = time_of(target.point);
  if (target.random.percent(60)) continue_live(target, at, at + delay + 1s, false);
}

/// A table for this call alone, with the service's usual response.
service_response& response_to_call(faulted_plan& target) {
  auto& tables = target.what.responses;
  const auto& call = target.point;
  const auto first = std::ranges::find_if(tables, [&](const service_response& table) {
    return table.service == call.service && table.key.empty() &&
           request_matches(table.method, table.path, call.method, call.path);
  });
  service_response own;
  for (const auto& table : tables)
    if (first != tables.end() && same_sequence(table, *first)) own = table;
  if (first != tables.end()) own.deduplicate = first->deduplicate;
  own.service = call.service;
  own.key = call.call_id;
  own.times = 1;
  std::erase_if(tables, [&](const service_response& table) { return table.key == own.key; });
  return *tables.insert(tables.begin(), std::move(own));
}

void delay_response(faulted_plan& target, duration delay) { response_to_call(target).answer_after = {delay, delay}; }

// Conditions.

bool at_event(const plan&, const fault_point& point, const inventory&) { return point.is_event(); }
bool at_call(const plan&, const fault_point& point, const inventory&) { return point.is_call(); }
bool at_failing_call(const plan&, const fault_point& point, const inventory&) { return point.may_fail; }
bool at_running_saga(const plan&, const fault_point& point, const inventory& domains) {
  return !point.run.empty() && !domains.built_in;
}
bool at_early_saga_event(const plan& base, const fault_point& point, const inventory& domains) {
  return at_running_saga(base, point, domains) && point.is_event() && point.at < cluster_time_max &&
         base.faults.empty();
}
bool is_cluster(const plan& base) { return base.where.nodes > 1 && !base.where.has_regions(); }
bool on_one_node(const plan& base, const fault_point& point, const inventory&) {
  return base.where.nodes == 1 && !point.is_request();
}
bool before_request_on_one_node(const plan& base, const fault_point& point, const inventory& domains) {
  return base.where.nodes == 1 && point.is_request() && !point.was_rejected && !domains.generates_requests();
}
/// A cluster's runs are expensive, and a saga's own events lie between those of the entities that it calls.
bool in_cluster(const plan& base, const fault_point& point, const inventory&) {
  return is_cluster(base) && point.is_event() && !point.event.starts_with("saga.");
}
bool at_request_in_cluster(const plan& base, const fault_point& point, const inventory&) {
  return is_cluster(base) && point.is_request();
}
bool at_rejection_in_cluster(const plan& base, const fault_point& point, const inventory&) {
  return is_cluster(base) && point.was_rejected;
}
bool in_regions(const plan& base, const fault_point& point, const inventory&) {
  return base.where.has_regions() && point.is_event();
}
bool with_several_followers(const plan& base, const fault_point& point, const inventory&) {
  return base.where.regions.west_nodes >= 3 && point.is_request();
}
bool with_live_workload(const plan& base, const fault_point& point, const inventory& domains) {
  return domains.generates_requests() && on_one_node(base, point, domains);
}
bool at_timer(const plan& base, const fault_point& point, const inventory& domains) {
  return point.ends_timer && with_live_workload(base, point, domains);
}
bool at_generated_request(const plan&, const fault_point& point, const inventory& domains) {
  return point.is_request() && domains.generates_requests() && domains.workloads.empty();
}
bool with_scripts(const plan& base, const fault_point& point, const inventory& domains) {
  return point.is_event() && !domains.generates_requests() && !base.where.has_regions();
}
bool allows_outage(const plan& base, const fault_point& point, const inventory& domains) {
  return on_one_node(base, point, domains) && space::allows_outages(base);
}
bool allows_service_outage(const plan& base, const fault_point& point, const inventory& domains) {
  return allows_outage(base, point, domains) && (point.is_call() || space::calls_primary_service(base, domains));
}
bool allows_cluster_outage(const plan& base, const fault_point& point, const inventory& domains) {
  return in_cluster(base, point, domains) && space::allows_outages(base);
}
bool allows_restore(const plan& base, const fault_point& point, const inventory& domains) {
  return allows_cluster_outage(base, point, domains) && base.where.shards > 1 && base.call_expectations.empty();
}

// Faults of a call.

void reject_call(faulted_plan& target) {
  auto& response = response_to_call(target);
  response.body = target.point.method.empty() ? "" : "{}";
  response.body_base64.clear();
  if (target.point.method.empty())
    response.behaviour = sagas::mock_response::decline;
  else
    response.status = target.random.one_of<std::uint16_t>({402, 402, 404, 409, 422});
  sometimes_continue_after(target, {});
}

/// The service recovers, because a compensation that needs the call's result repeats the call.
void fail_call(faulted_plan& target) {
  auto failing = response_to_call(target);
  failing.behaviour = sagas::mock_response::fail;
  failing.times = failed_attempts;
  target.what.responses.insert(target.what.responses.begin(), std::move(failing));
  sometimes_continue_after(target, 5s);
}

/// The request takes effect, but its saga does not learn that in time.
void withhold_response(faulted_plan& target) {
  const bool only_once = target.attempt % 3 == 2;
  if (only_once) response_to_call(target).lost_percent = 100;
  if (!only_once) delay_response(target, unanswered_time);
  sometimes_continue_after(target, only_once ? 11s : target.random.one_of<duration>({11s, 70s, unanswered_time}));
}

// Faults at any point.

void cancel_run(faulted_plan& target) {
  if (target.point.is_call()) delay_response(target, 2s);
  add(target, 0, command_fault{{"saga/" + target.point.run, "cancel", "{}", 1, true}});
  sometimes_continue_after(target, 2s);
}

/// A single node takes a saga from one command to the next at once. In a cluster, a cancellation can come between.
void cancel_run_in_cluster(faulted_plan& target) {
  auto& moved = target.what;
  const auto at = time_of(target.point);
  moved.where = {.nodes = 3, .shards = 1, .replicas = 3};
  moved.journal_write = {10ms, 20ms};
  std::erase_if(moved.clients, [&](const client_script& client) { return client.start > at; });
  moved.time.chaos = at + 2s;
  add(target, 0, command_fault{{"saga/" + target.point.run, "cancel", "{}", 1, true}},
      target.random.one_of<duration>({0ms, 0ms, 15ms}));
}

void interleave_requests(faulted_plan& target) {
  if (target.point.is_call()) delay_response(target, target.random.one_of<duration>({200ms, 2s}));
  const auto at = std::chrono::floor<std::chrono::milliseconds>(target.point.at);
  continue_live(target, at, at, true);
}

/// Limits are often checked against one request, and not against the sum of several.
void vary_request(faulted_plan& target) {
  const auto at = time_of(target.point);
  const bool overlaps = target.random.percent(40);
  continue_live(target, at, at + (overlaps ? target.random.time(0ms, 10ms) : 1s), overlaps);
  target.live->focus = target.point.client;
}

void repeat_requests(faulted_plan& target) {
  const auto start = std::max<duration>(time_of(target.point) - target.random.time(0ms, 10ms), {});
  space::add_client_group(target.what, target.domains, start, target.random);
}

void crash_node(faulted_plan& target) {
  const auto down = target.random.log_time(10ms, 1s);
  if (target.random.percent(80)) return add(target, leader_in(target.what), crash_fault{down});
  add(target, leader_in(target.what), stop_fault{down});
}

/// The crash loses writes on which the node has already acted. Often no client retries them.
void crash_on_slow_disk(faulted_plan& target) {
  auto& random = target.random;
  const auto write = random.time(100ms, 250ms);
  target.what.journal_write = {write, write + write / 2};
  add(target, 0, crash_fault{random.log_time(10ms, 500ms), unsynced::lost}, random.time(write / 5, 3 * write));
  target.what.time.chaos += 40 * write;
  if (random.percent(50)) target.what.clients_patience.attempts_max = 1;
  if (random.percent(50)) target.what.bounds.batches_in_flight_max = 16;
}

client_script& client_of(faulted_plan& target) {
  return *std::ranges::find(target.what.clients, target.point.client, &client_script::name);
}

/// The crash loses a long queue of writes, and the request then gets one of their places in the log.
void lose_writes_before_request(faulted_plan& target) {
  constexpr duration load_time = 1s, down = 10ms;
  auto& steps = client_of(target).steps;
  steps.insert(steps.begin() + target.point.step, wait_step{load_time + 5 * down});
  const auto at = time_of(target.point);
  target.what.bounds.batches_in_flight_max = 16;
  target.what.where.shards = 1;
  target.what.faults.push_back({space::at_time(at), 0, slow_disk_fault{load_time, {150ms, 250ms}}});
  target.what.faults.push_back({space::at_time(at + load_time), 0, crash_fault{down, unsynced::lost}});
  space::add_writing_clients(target.what, target.domains, at, load_time, target.random);
}

void pause_node(faulted_plan& target) {
  const auto length = beyond_timeout(target, pause_max);
  target.what.time.chaos += length;
  add(target, 0, pause_fault{length});
}

/// The clock jumps past the timer, and commands for its entity arrive before it fires. After a pause or a restart, the
/// timer would come first.
void overtake_timer(faulted_plan& target) {
  const auto lead = std::chrono::ceil<std::chrono::milliseconds>(2 * target.what.journal_write.max) + 100ms;
  const auto before = std::max<duration>(time_of(target.point) - lead, 1ms);
  target.what.faults.push_back({space::at_time(before), 0, clock_fault{{.ahead_by = 3s}}});
  continue_live(target, before, before + 1ms, true);
  const auto type = target.point.event.substr(0, target.point.event.find('.'));
  target.live->target = entity_key::trusted(entity_key::default_tenant, type, target.point.entity_id);
}

void stop_all_nodes(faulted_plan& target) {
  const auto length = beyond_timeout(target);
  if (target.point.is_call()) delay_response(target, 100ms);
  add(target, 0, outage_fault{std::string(outage_fault::all_nodes), length});
  sometimes_continue_after(target, length);
}

void stop_service(faulted_plan& target) {
  const bool is_call = target.point.is_call();
  const auto length =
      beyond_timeout(target, target.domains.built_in ? built_in_service_outage_max : user_service_outage_max);
  const outage_fault outage{is_call ? target.point.service : std::string(outage_fault::processor_name), length};
  // The outage must begin before the call arrives.
  const auto before = space::at_time(std::max<duration>(time_of(target.point) - 1ms, {}));
  target.what.faults.push_back({is_call ? before : at_point(target.point), 0, outage});
  sometimes_continue_after(target, length);
}

// Faults of a cluster.

link_fault link_between(std::string_view from, std::string_view to, link_conditions conditions, duration lasts) {
  return {.a = std::string(from), .b = std::string(to), .conditions = conditions, .lasts = lasts};
}

void isolate_leader(faulted_plan& target) {
  add(target, 0, link_between(leader_name, others_name, {.cut = true}, target.random.time(1s, 3s)));
}

/// The first attempt of a request reaches the leader long after its retry through another node.
void delay_request(faulted_plan& target) {
  auto& random = target.random;
  target.what.clients_patience.answer_within = random.one_of<duration>({30ms, 100ms});
  target.what.clients_patience.pause = {5ms, 20ms};
  const auto delay = random.time(200ms, 700ms);
  const auto node = client_of(target).node;
  const auto when = space::at_time(std::chrono::floor<std::chrono::milliseconds>(target.point.at));
  auto link = link_between(target_name(node), others_name, {.delay = {delay, delay}}, 5ms);
  link.one_way = true;
  target.what.faults.push_back(target.attempt % 2 == 0 ? fault{when, node, pause_fault{delay}} : fault{when, 0, link});
}

/// The node that takes the backup has the event, but lags behind in the shards that another node leads.
void restore_backup(faulted_plan& target) {
  auto& random = target.random;
  const auto nodes = target.what.where.nodes;
  const auto node = static_cast<std::uint16_t>(target.point.shard % nodes);  // the preferred leader
  const auto other = static_cast<std::uint16_t>((node + random.number(1, 2)) % nodes);
  auto link = link_between(target_name(other), target_name(node), {.delay = {50ms, 100ms}}, 1s);
  link.one_way = true;
  const auto at = time_of(target.point);
  target.what.faults.push_back({space::at_time(std::max<duration>(at - 30ms, {})), 0, link});
  target.what.faults.push_back({space::at_time(at + random.time(5ms, 30ms)), node, backup_fault{}});
  target.what.faults.push_back({space::at_time(at + 1s), node, restore_fault{100ms}});
}

/// The promotion starts on a node of the follower that lacks what the others have.
void promote_lagging_node(faulted_plan& target) {
  using step = region_fault::operation;
  const auto& where = target.what.where;
  const auto node = static_cast<std::uint16_t>(where.nodes - target.random.number(1, where.regions.west_nodes));
  const auto at = time_of(target.point);
  auto& faults = target.what.faults;
  faults.push_back({space::at_time(at), node, slow_disk_fault{700ms, {700ms, 800ms}}});
  faults.push_back(
      {space::at_time(at + 500ms), 0, link_between(region_layout::east, region_layout::west, {.cut = true}, 1s)});
  faults.push_back({space::at_time(at + 600ms), node, region_fault{step::promote, true}});
  if (target.random.percent(50)) {
    const auto other = static_cast<std::uint16_t>(where.nodes - target.random.number(1, where.regions.west_nodes));
    if (other != node) faults.push_back({space::at_time(at + 599ms), other, crash_fault{500ms}});
  }
  faults.push_back({space::at_time(at + 2s), 0, region_fault{step::rejoin}});
}

void change_primary(faulted_plan& target) {
  space::add_operation(target.what, target.domains, time_of(target.point), target.random);
}

constexpr std::array all_recipes{
    recipe{"reject_call", 2, at_failing_call, reject_call},
    recipe{"fail_call", 1, at_failing_call, fail_call},
    recipe{"withhold_response", 3, at_call, withhold_response},
    recipe{"cancel_run", 3, at_running_saga, cancel_run},
    recipe{"cancel_run_in_cluster", 2, at_early_saga_event, cancel_run_in_cluster},
    recipe{"interleave_requests", 6, with_live_workload, interleave_requests},
    recipe{"vary_request", 10, at_generated_request, vary_request},
    recipe{"repeat_requests", 1, with_scripts, repeat_requests},
    recipe{"crash_node", 1, at_event, crash_node},
    recipe{"crash_on_slow_disk", 2, on_one_node, crash_on_slow_disk},
    recipe{"pause_node", 2, on_one_node, pause_node},
    recipe{"overtake_timer", 2, at_timer, overtake_timer},
    recipe{"stop_all_nodes", 4, allows_outage, stop_all_nodes},
    recipe{"stop_service", 4, allows_service_outage, stop_service},
    recipe{"isolate_leader", 1, in_cluster, isolate_leader},
    recipe{"stop_cluster", 4, allows_cluster_outage, stop_all_nodes},
    recipe{"delay_request", 1, at_request_in_cluster, delay_request},
    recipe{"delay_rejected_request", 3, at_rejection_in_cluster, delay_request},
    recipe{"lose_writes_before_request", 2, before_request_on_one_node, lose_writes_before_request},
    recipe{"promote_lagging_node", 2, with_several_followers, promote_lagging_node},
    recipe{"restore_backup", 4, allows_restore, restore_backup},
    recipe{"change_primary", 2, in_regions, change_primary}};

}  // namespace

std::span<const recipe> recipes() { return all_recipes; }

}  // namespace bv::sim::explorer
