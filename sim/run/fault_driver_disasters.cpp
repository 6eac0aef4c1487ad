// The faults that the end of the chaos phase does not cut short: backups, restores and outages.
#include <algorithm>
#include <chrono>
#include <utility>

#include "sim/plan/times.hpp"
#include "sim/run/fault_driver.hpp"
#include "sim/world/region/node_region.hpp"

namespace bv::sim {
namespace {

constexpr duration backup_attempt_max = std::chrono::seconds{15};
/// After an outage begins, a cluster runs this much longer than `lost_after` before idle time is skipped.
constexpr duration failover_margin = std::chrono::seconds{30};

}  // namespace

bool fault_driver::busy() const {
  return std::ranges::any_of(backups_, [](const auto& entry) { return entry.second.running; });
}

void fault_driver::keep_down(sim_node& node, duration down) {
  auto& until = down_until_[node.number()];
  until = std::max(until, around_.in.time().now() + down);
  outages_end_ = std::max(outages_end_, until);
  node.crash(unsynced::drawn);
  around_.in.time().at(until, [this, &node] {
    if (!node.up()) start(node);
  });
}

void fault_driver::begin(const outage_fault& outage, sim_node& node) {
  const auto now = around_.in.time().now();
  const bool one_node = outage.target == outage_fault::one_node;
  begin_lasting(one_node ? node.name() : outage.target, "outage of " + to_text(outage.lasts), outage.lasts, [] {});
  outages_end_ = std::max(outages_end_, now + outage.lasts);
  if (one_node)
    keep_down(node, outage.lasts);
  else if (outage.target == outage_fault::all_nodes)
    for (const auto& member : around_.in.nodes()) keep_down(*member, outage.lasts);
  else if (const auto members = nodes_of_region(outage.target); !members.empty())
    for (auto* const member : members) keep_down(*member, outage.lasts);
  else
    around_.in.service(outage.target).begin_outage(outage);
  if (const auto& where = around_.what.where; where.clustered() || around_.what.time.skip_idle_eagerly)
    around_.in.skip_idle_time(now + failover_margin + (one_node ? where.lost_after : duration{}), now + outage.lasts);
}

std::vector<sim_node*> fault_driver::nodes_of_region(std::string_view name) const {
  std::vector<sim_node*> members;
  for (const auto& node : around_.in.nodes())
    if (node->region() && around_.what.where.region_of(node->number()) == name) members.push_back(node.get());
  return members;
}

void fault_driver::begin(const region_fault& command, sim_node& node) {
  if (!node.region()) return tell("world", "no regions, so the fault is skipped");
  node.region()->operate(command);
}

void fault_driver::begin(const backup_fault&, sim_node& node) {
  if (!std::exchange(backups_[around_.what.where.system_of(node.number())].running, true)) attempt_backup(node);
}

void fault_driver::attempt_backup(sim_node& node) {
  auto& state = backups_[around_.what.where.system_of(node.number())];
  const auto current = [&state, attempt = ++state.attempt] { return state.running && state.attempt == attempt; };
  const bool available = node.serving();
  around_.in.time().after(available ? backup_attempt_max : std::chrono::seconds{1}, [this, current, &node] {
    // Any node of a cluster can take the backup.
    const auto& nodes = around_.in.nodes();
    if (current()) attempt_backup(around_.what.where.clustered() ? *nodes[(node.number() + 1U) % nodes.size()] : node);
  });
  if (!available) return;
  tell(node.name(), "backup begins");
  node.back_up([this, current, &state, &node, begun = around_.in.time().now()](result<backup_image> backup) {
    if (!current()) return;
    if (!backup) return tell(node.name(), "backup failed: " + backup.error().code);
    tell(node.name(), "backup is complete");
    state.latest = *std::move(backup);
    state.begun = begun;
    state.running = false;
    if (const auto restore = std::exchange(state.waiting_restore, {})) restore();
  });
}

void fault_driver::begin(const restore_fault& restore, sim_node& node) {
  const auto& where = around_.what.where;
  const auto system = where.system_of(node.number());
  auto& state = backups_[system];
  if (state.running) {
    state.waiting_restore = [this, restore, &node] { begin(restore, node); };
    return;
  }
  if (!state.latest)
    return around_.restore_failed(node.name() + " has no backup to restore: add an earlier fault with do = \"backup\"");
  tell(node.name(), "restore from the backup of " + to_rfc3339(state.begun));
  // Only a founder can bring its log into the new cluster.
  const auto seed = node.number() < where.bootstrap_nodes() ? node.number() : system;
  for (const auto& member : around_.in.nodes()) {
    if (where.system_of(member->number()) != system) continue;
    keep_down(*member, restore.down);
    if (const auto restored = member->restore(*state.latest, seed); !restored)
      around_.restore_failed(member->name() + ": " + bv::describe(restored.error()));
  }
  std::vector<storage::log_index> cut;
  for (const auto& log : state.latest->logs) cut.emplace_back(log.size());
  around_.in.replicas().restored(cut);
  around_.restored(system, *state.latest, state.begun);
}

}  // namespace bv::sim
