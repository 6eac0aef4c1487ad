#include "base/mutation.hpp"
#include "storage/expiry.hpp"
#include "storage/memory/memory_state.hpp"

namespace bv::storage {
namespace {

void prune_rows(memory_rows& rows, const bytes& name, log_index through) {
  auto waypoint = rows.waypoints.lower_bound({name, 0});
  while (waypoint != rows.waypoints.end() && waypoint->first.first == name && waypoint->second <= through)
    waypoint = rows.waypoints.erase(waypoint);
  const auto row = rows.entities.find(name);
  if (row == rows.entities.end() || row->second.last > through) return;
  rows.timers.erase({row->second.wake.ns, name});
  rows.states.erase(name);
  rows.entities.erase(row);
}

class memory_derived final : public derived_store {
 public:
  explicit memory_derived(std::shared_ptr<memory_state> state)
      : state_(std::move(state)), generation_(state_->generation) {}

  void apply(shard_id shard, log_index through, std::vector<entity_update> updates) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return;
    auto& rows = own(state_->current.shards.at(shard.value));
    for (auto& update : updates) {
      const auto& name = update.entity.text();
      if (const auto stored = rows.entities.find(name); stored != rows.entities.end()) {
        if (update.is_first)
          prune_rows(rows, name, stored->second.last);
        else if (may_leave_timer(update) && !mutated("moved-timer-kept"))
          rows.timers.erase({stored->second.wake.ns, name});
      }
      if (update.wake_before.ns != 0 && !update.same_timer) rows.timers.erase({update.wake_before.ns, name});
      if (update.wake_after.ns != 0 && !update.same_timer) rows.timers.insert({update.wake_after.ns, name});
      for (const auto& [version, index] : update.waypoints) rows.waypoints[{name, version}] = index;
      auto& row = rows.entities[name];
      row.version = update.version;
      row.last = update.index;
      row.wake = update.wake_after;
      if (update.taken) row.newest_snapshot = std::move(update.taken);
      if (update.state_at.value > 0) rows.states[name] = update.state_at;
    }
    rows.through = std::max(rows.through, through);
  }

  result<void> prune(shard_id shard, std::span<const entity_key> entities, log_index through) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    for (auto* image : {&state_->current, &state_->durable})
      for (const auto& entity : entities) prune_rows(own(image->shards.at(shard.value)), entity.text(), through);
    return {};
  }

  result<void> replace_snapshot(shard_id shard, const entity_key& entity, const snapshot& smaller) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    for (auto* image : {&state_->current, &state_->durable}) {
      auto& entities = own(image->shards.at(shard.value)).entities;
      const auto row = entities.find(entity.text());
      if (row == entities.end()) continue;
      auto& taken = row->second.newest_snapshot;
      if (taken && taken->index == smaller.index && taken->version == smaller.version) taken = smaller;
    }
    return {};
  }

  result<void> drop_shard(shard_id shard) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    for (auto* image : {&state_->current, &state_->durable})
      image->shards.at(shard.value) = std::make_shared<memory_rows>();
    return {};
  }

  result<std::optional<entity_row>> find(shard_id shard, const entity_key& entity) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const auto& entities = state_->current.shards.at(shard.value)->entities;
    const auto found = entities.find(entity.text());
    if (found == entities.end()) return std::optional<entity_row>{};
    return std::optional{found->second};
  }

  result<log_index> state_at(shard_id shard, const entity_key& entity) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const auto& states = state_->current.shards.at(shard.value)->states;
    const auto found = states.find(entity.text());
    return found == states.end() ? log_index{} : found->second;
  }

  result<log_index> waypoint_at(shard_id shard, const entity_key& entity, std::uint64_t version) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const auto& all = state_->current.shards.at(shard.value)->waypoints;
    const auto found = all.lower_bound({entity.text(), version});
    return found == all.end() || found->first.first != entity.text() ? log_index{} : found->second;
  }

  bool certainly_absent(shard_id shard, const entity_key& entity) override {
    const std::lock_guard lock(state_->mutex);
    return alive() && !state_->current.shards.at(shard.value)->entities.contains(entity.text());
  }

  result<std::vector<due_entity>> due(shard_id shard, const due_entity& after, timestamp until,
                                      std::size_t count_max) override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const auto& timers = state_->current.shards.at(shard.value)->timers;
    std::vector<due_entity> found;
    auto at = timers.upper_bound({after.due.ns, after.entity.text()});
    for (; at != timers.end() && at->first <= until.ns && found.size() < count_max; ++at) {
      BV_ASSIGN(auto entity, entity_key::parse(at->second));
      found.push_back({timestamp{at->first}, std::move(entity)});
    }
    return found;
  }

  result<std::vector<entity_key>> list(shard_id shard, std::string_view tenant, std::string_view type,
                                       std::string_view after_id, std::size_t count_max) override {
    return keys_with(shard, std::string(tenant) + "/" + std::string(type) + "/", after_id, count_max);
  }

  result<std::vector<entity_key>> scan(shard_id shard, std::string_view after, std::size_t count_max) override {
    return keys_with(shard, {}, after, count_max);
  }

  result<std::vector<entity_key>> keys_with(shard_id shard, const std::string& prefix, std::string_view after,
                                            std::size_t count_max) {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    const auto& entities = state_->current.shards.at(shard.value)->entities;
    std::vector<entity_key> found;
    auto at = entities.upper_bound(prefix + std::string(after));
    for (; at != entities.end() && at->first.starts_with(prefix) && found.size() < count_max; ++at) {
      BV_ASSIGN(auto entity, entity_key::parse(at->first));
      found.push_back(std::move(entity));
    }
    return found;
  }

  log_index through(shard_id shard) const override {
    const std::lock_guard lock(state_->mutex);
    return state_->current.shards.at(shard.value)->through;
  }

  log_index durable_through(shard_id shard) const override {
    const std::lock_guard lock(state_->mutex);
    return state_->durable.shards.at(shard.value)->through;
  }

  result<void> flush() override {
    const std::lock_guard lock(state_->mutex);
    if (!alive()) return store_closed();
    state_->durable = state_->current;
    return {};
  }

 private:
  bool alive() const { return state_->generation == generation_; }

  std::shared_ptr<memory_state> state_;
  const std::uint64_t generation_;
};

}  // namespace

std::unique_ptr<derived_store> make_memory_derived(std::shared_ptr<memory_state> state) {
  return std::make_unique<memory_derived>(std::move(state));
}

}  // namespace bv::storage
