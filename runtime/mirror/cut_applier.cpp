#include "runtime/mirror/cut_applier.hpp"

#include <optional>
#include <utility>

#include "base/schema/contract.hpp"
#include "runtime/entities/remote_type.hpp"
#include "runtime/mirror/mirror_cut.hpp"
#include "runtime/shard_of.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {

result<void> cut_applier::begin() {
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
    auto& state = shards_[shard.value];
    state.applied = around_.store.derived->through(shard);
    BV_ASSIGN(const auto position, read_position(*around_.store.log, shard, state.applied));
    state.term = position.term;
    around_.on_term(state.term);
    BV_TRY(report_begin(*around_.store.log, around_.committed, shard, state.applied));
  }
  return {};
}

result<void> cut_applier::read_page(storage::shard_id shard, storage::log_index through) {
  auto& state = shards_[shard.value];
  BV_ASSIGN(auto page, around_.store.log->read(shard, state.applied.next(), pages_size_bytes_max / shards_.size()));
  if (page.empty()) return storage::missing_batch(shard, state.applied.next());
  for (auto& entry : page) {
    if (entry.index > through) break;
    auto data = std::make_shared<const bytes>(std::move(entry.data));
    BV_ASSIGN(const auto batch, storage::batch_reader::open(*data));
    state.page.push_back({entry.index, std::move(data), batch.term(), batch.written_at()});
  }
  if (state.page.empty()) return storage::splits_range(shard, through.next());
  return {};
}

result<bool> cut_applier::advance(const log_cut& cut) {
  for (std::size_t count = 0; count < batches_per_step_max; ++count) {
    std::optional<storage::shard_id> oldest;
    for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
      const auto& state = shards_[shard.value];
      if (state.applied >= cut.last[shard.value]) continue;
      if (state.page.empty()) BV_TRY(read_page(shard, cut.last[shard.value]));
      if (!oldest || state.page.front().stamp < shards_[oldest->value].page.front().stamp) oldest = shard;
    }
    if (!oldest) return true;
    BV_TRY(apply_next(*oldest));
  }
  return false;
}

result<void> cut_applier::apply_next(storage::shard_id shard) {
  auto& state = shards_[shard.value];
  auto batch = std::move(state.page.front());
  state.page.pop_front();
  state.applied = batch.index;
  state.term = batch.term;
  around_.on_term(batch.term);
  return take_in_batch(*around_.store.derived, around_.committed, {shard, state.applied, std::move(batch.data)},
                       [this](const storage::entity_update& update, std::size_t count) { note_update(update, count); });
}

std::vector<storage::term_number> cut_applier::terms() const {
  std::vector<storage::term_number> terms;
  terms.reserve(shards_.size());
  for (const auto& state : shards_) terms.push_back(state.term);
  return terms;
}

/// A snapshot is due when the version passes a multiple of the contract's interval, which needs no state per entity.
void cut_applier::note_update(const storage::entity_update& update, std::size_t event_count) {
  const auto type = around_.types.find(update.entity.type());
  if (type == around_.types.end() || due_.size() == due_snapshots_max) return;
  const std::uint64_t interval = std::max<std::uint64_t>(type->second->contract().snapshot_every(), 1);
  if (update.version / interval == (update.version - event_count) / interval) return;
  if (dynamic_cast<const remote_type*>(type->second.get()) != nullptr) return;  // only its handler can evolve it
  if (is_due_.insert(update.entity).second) due_.push_back(update.entity);
}

void cut_applier::take_snapshots() {
  for (std::size_t count = 0; count < snapshots_per_step_max && !due_.empty(); ++count) {
    take_snapshot(due_.front());
    is_due_.erase(due_.front());
    due_.pop_front();
  }
}

void cut_applier::take_snapshot(const entity_key& key) {
  const auto shard = shard_of(key, shards_.size());
  const auto& type = *around_.types.find(key.type())->second;
  auto found = recover_entity(around_.store, shard, key, type, around_.bounds, &around_.memory);
  if (!found) return;  // a view of the entity reports the error
  entity loaded;
  loaded.key = key;
  loaded.type = &type;
  loaded.state = std::move(found->state);
  loaded.remembered = std::move(found->remembered);
  loaded.version = found->version;
  loaded.deleted = found->deleted;
  std::vector<storage::entity_update> updates;
  updates.push_back({.entity = key,
                     .version = found->version,
                     .index = found->last,
                     .wake_before = found->wake_registered,
                     .wake_after = found->wake_registered,
                     .taken = storage::snapshot{found->version, found->last, encode_snapshot(loaded)}});
  around_.store.derived->apply(shard, shards_[shard.value].applied, std::move(updates));
}

}  // namespace bv::runtime
