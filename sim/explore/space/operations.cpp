#include "sim/explore/space/operations.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/features.hpp"
#include "sim/explore/space/clients.hpp"
#include "sim/explore/space/conditions.hpp"
#include "sim/explore/space/faults.hpp"
#include "sim/plan/primary_service.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t plan_outages_max = 2, region_commands_max = 6;

template <class Action>
std::size_t count_faults(const plan& source) {
  std::size_t count = 0;
  for (const auto& candidate : source.faults) count += std::holds_alternative<Action>(candidate.what) ? 1 : 0;
  return count;
}

bool tolerates_node_loss(const topology& where) { return where.nodes >= 3 && where.replicas >= 3; }

duration draw_outage_length(const std::string& subject, const inventory& domains, chooser& random) {
  if (subject == outage_fault::all_nodes) return random.log_time(10s, std::chrono::days{40});
  // Nodes keep running. An application's periodic timer could exceed steps_max within days, and a compensation with
  // the default retry policy can give up after half an hour.
  if (!domains.built_in) return random.log_time(10s, 15min);
  return random.percent(60) ? random.log_time(10s, 1h) : random.log_time(25h, std::chrono::days{10});
}

void add_outage(plan& target, const inventory& domains, duration time, chooser& random) {
  std::vector<std::string> subjects{std::string(outage_fault::all_nodes)};
  // If only some shards lost their quorum, sagas on the others would use up their attempts.
  if (tolerates_node_loss(target.where) && count_faults<outage_fault>(target) == 0)
    subjects.emplace_back(outage_fault::one_node);
  if (domains.built_in) subjects.emplace_back(outage_fault::processor_name);
  for (const auto& response : target.responses)
    if (response.service != primary_service_name(domains.hosted) && std::ranges::count(subjects, response.service) == 0)
      subjects.push_back(response.service);
  outage_fault outage;
  outage.target = random.element(subjects);
  // Whole seconds are easier to read in a scenario file.
  outage.lasts = std::chrono::floor<std::chrono::seconds>(draw_outage_length(outage.target, domains, random));
  outage.hangs = random.percent(40);
  const auto node = random.node(target.where.nodes);
  if (random.percent(50)) {
    target.faults.push_back({draw_event_trigger(target, domains, random), node, outage});
    return;
  }
  target.faults.push_back({at_time(time), node, outage});
  add_client_group(target, domains, time + outage.lasts, random);
}

/// The backup names a node, because a fault of the leader is skipped while there is none.
void add_restore(plan& target, const inventory& domains, duration time, chooser& random) {
  target.faults.push_back({at_time(time), random.node(target.where.nodes), backup_fault{}});
  time += random.log_time(10ms, 4s);
  const auto down = random.log_time(10ms, 2s);
  target.faults.push_back({at_time(time), random.node(target.where.nodes), restore_fault{down}});
  add_client_group(target, domains, time + down, random);
}

/// Only one: two corrupted copies of a batch may be all that exist.
void add_corruption(plan& target, duration time, chooser& random) {
  target.faults.push_back({at_time(time), random.node(target.where.nodes), bit_rot_fault{}});
}

/// The cluster rejects a change that it cannot survive, so any sequence is allowed.
void add_member_change(plan& target, duration time, chooser& random) {
  const auto& where = target.where;
  auto introduced = where.bootstrap_nodes();
  for (const auto& earlier : target.faults)
    if (const auto* sent = std::get_if<command_fault>(&earlier.what))
      if (sent->what.command == "join" || sent->what.command == "replace") ++introduced;
  ask_step ask;
  ask.entity = "cluster/members";
  ask.optional = true;
  std::string fields = R"("name":")" + target_name(random.node(introduced)) + "\"";
  if (introduced < where.nodes && (introduced == where.bootstrap_nodes() || random.percent(50))) {
    const auto name = target_name(introduced);
    const auto newcomer = R"("node":{"id":)" + std::to_string(introduced + 1) + R"(,"name":")" + name +
                          R"(","address":")" + name + R"(","featureLevel":)" +
                          std::to_string(runtime::own_feature_level()) + "}";
    ask.command = random.percent(60) ? "join" : "replace";
    fields = ask.command == "join" ? newcomer : fields + "," + newcomer;
  } else {
    const bool has_spare_node = introduced > where.replicas;
    ask.command = has_spare_node && random.percent(50)
                      ? "remove"
                      : random.one_of<const char*>({"prefer", "prefer", "drain", "drain", "resume", "remove"});
    if (ask.command == "prefer") fields += R"(,"shard":)" + std::to_string(random.number(0, where.shards - 1U));
    if (ask.command == "remove" && has_partial_groups(where)) fields += R"(,"fewerReplicas":true)";
  }
  ask.body = "{" + fields + "}";
  target.faults.push_back({at_time(time), 0, command_fault{std::move(ask)}});
}

void add_region_command(plan& target, duration time, bool in_east, region_fault::operation command, chooser& random) {
  const auto west_nodes = target.where.regions.west_nodes;
  const auto east_nodes = static_cast<std::uint16_t>(target.where.nodes - west_nodes);
  const auto node =
      static_cast<std::uint16_t>(in_east ? random.node(east_nodes) : east_nodes + random.node(west_nodes));
  const bool force = command == region_fault::operation::promote;
  target.faults.push_back({at_time(time), node, region_fault{.command = command, .force = force}});
}

/// Each command is repeated until it succeeds, so it must follow the earlier ones and fit the roles that they leave.
void add_region_change(plan& target, const inventory& domains, duration time, chooser& random) {
  using step = region_fault::operation;
  bool east_is_primary = true;
  for (const auto& earlier : target.faults)
    if (const auto* sent = std::get_if<region_fault>(&earlier.what)) {
      time = std::max<duration>(time, earlier.when.at.value_or(time) + 500ms);
      if (sent->command != step::rejoin) east_is_primary = !east_is_primary;
    }
  if (random.percent(40)) {
    const bool in_east = random.percent(50);
    return add_region_command(target, time, in_east, step::switch_over, random);
  }

  const auto length = random.log_time(200ms, 8s);
  if (random.percent(50)) {
    outage_fault outage;
    outage.target = east_is_primary ? region_layout::east : region_layout::west;
    outage.lasts = length;
    target.faults.push_back({at_time(time), 0, outage});
  } else {
    link_fault partition;
    partition.a = region_layout::east;
    partition.b = region_layout::west;
    partition.conditions.cut = true;
    partition.lasts = length;
    target.faults.push_back({at_time(time), 0, partition});
  }
  add_client_group(target, domains, time, random);
  time += random.log_time(10ms, 1s);
  add_region_command(target, time, !east_is_primary, step::promote, random);
  time += random.log_time(200ms, 4s);
  add_region_command(target, time, east_is_primary, step::rejoin, random);
}

enum class operation_kind : std::uint8_t { outage, restore, corruption, members, regions };

/// An entry is repeated to make it more likely.
std::vector<operation_kind> possible_operations(const plan& source) {
  using option = operation_kind;
  const auto& where = source.where;
  if (where.has_regions())
    return std::vector<option>(count_faults<region_fault>(source) < region_commands_max ? 1 : 0, option::regions);
  if (needs_operations(where) || count_faults<command_fault>(source) > 0) return {option::members};
  if (const auto outages = count_faults<outage_fault>(source); outages > 0)
    return std::vector<option>(outages < plan_outages_max ? 1 : 0, option::outage);
  if (std::ranges::any_of(source.faults, is_operation) || has_coded_clients(source) || source.trace_percent > 0)
    return {};
  std::vector<option> options;
  if (where.nodes > 1) options.insert(options.end(), where.nodes > where.replicas ? 6 : 1, option::members);
  if (source.ends != short_log{}) return options;  // the checks of the others need the whole log
  options.insert(options.end(), 3, option::outage);
  // A service is not restored, so the calls of a lost run would count too.
  if (source.call_expectations.empty()) options.insert(options.end(), 2, option::restore);
  if (tolerates_node_loss(where)) options.push_back(option::corruption);
  return options;
}

}  // namespace

bool is_operation(const fault& candidate) {
  const auto& action = candidate.what;
  return std::holds_alternative<outage_fault>(action) || std::holds_alternative<backup_fault>(action) ||
         std::holds_alternative<restore_fault>(action) || std::holds_alternative<bit_rot_fault>(action) ||
         std::holds_alternative<command_fault>(action) || std::holds_alternative<region_fault>(action);
}

bool needs_operations(const topology& where) { return where.has_regions() || where.bootstrap_nodes() < where.nodes; }

bool allows_outages(const plan& source) {
  return std::ranges::count(possible_operations(source), operation_kind::outage) > 0;
}

bool add_operation(plan& target, const inventory& domains, duration time, chooser& random) {
  const auto options = possible_operations(target);
  if (options.empty()) return false;
  switch (random.element(options)) {
    case operation_kind::outage: add_outage(target, domains, time, random); break;
    case operation_kind::restore: add_restore(target, domains, time, random); break;
    case operation_kind::corruption: add_corruption(target, time, random); break;
    case operation_kind::members: add_member_change(target, time, random); break;
    case operation_kind::regions: add_region_change(target, domains, time, random); break;
  }
  return true;
}

}  // namespace bv::sim::space
