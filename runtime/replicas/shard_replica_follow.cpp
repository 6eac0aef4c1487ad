// The half of a replica that runs while another node leads: what is committed takes effect.
#include <utility>

#include "runtime/replicas/shard_replica.hpp"

namespace bv::runtime {

using storage::log_index;

void shard_replica::take_in() {
  if (reading_ || failed_ || role_ != role::following || (!group_ && !quarantined_)) return;
  for (std::size_t taken = 0; taken_in_ < committed_; ++taken) {
    if (taken == batches_per_turn_max) {
      reading_ = true;
      return around_.host.post([this] {
        reading_ = false;
        take_in();
      });
    }
    auto batch = group_ ? group_->find(taken_in_.next()) : nullptr;
    if (!batch) return read_on();
    if (auto done = take(taken_in_.next(), std::move(batch)); !done) return fail(done.error());
  }
  if (started_ && !joining_ && taken_in_ >= level_at_) {
    level_once_ = true;
    std::exchange(started_, nullptr)(around_.integrity.check());
  }
  serve_when_level();
}

void shard_replica::read_on() {
  reading_ = true;
  around_.host.in_background(
      [this, &log = *around_.store.log, &host = around_.host, shard = shard_, from = taken_in_.next()] {
        auto page = std::make_shared<result<std::vector<storage::log_entry>>>(log.read(shard, from, page_bytes));
        host.post([this, page] {
          reading_ = false;
          if (failed_ || role_ != role::following) return;
          if (!*page) return fail_unless_repaired(page->error());
          for (auto& one : **page) {
            if (one.index > committed_) break;
            if (auto done = take(one.index, std::make_shared<const bytes>(std::move(one.data))); !done)
              return fail(done.error());
          }
          take_in();
        });
      });
}

result<void> shard_replica::take(log_index index, shared_bytes batch) {
  if (index <= taken_in_) return {};
  BV_TRY(served_->take_in(index, std::move(batch), snapshots_of(index)));
  taken_in_ = index;
  around_.on_applied(index);
  return {};
}

void shard_replica::receive(frames::snapshot what) {
  const log_index index{what.index};
  auto entity = entity_key::parse(what.entity);
  if (!entity || index <= taken_in_ || snapshot_bytes_ + what.data.size() > snapshot_bytes_max) return;
  const auto size_bytes = what.data.size();
  const bool added = snapshots_[index]
                         .try_emplace(*std::move(entity), storage::snapshot{what.version, index, std::move(what.data)})
                         .second;
  if (added) snapshot_bytes_ += size_bytes;
}

taken_snapshots shard_replica::snapshots_of(log_index index) {
  taken_snapshots found;
  while (!snapshots_.empty() && snapshots_.begin()->first <= index) {
    found = std::move(snapshots_.begin()->second);
    const bool wanted = snapshots_.begin()->first == index;
    snapshots_.erase(snapshots_.begin());
    for (const auto& [entity, one] : found) snapshot_bytes_ -= one.data.size();
    if (!wanted) found.clear();
  }
  return found;
}

}  // namespace bv::runtime
