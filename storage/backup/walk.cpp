#include "storage/backup/walk.hpp"

#include <algorithm>

#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

tl::unexpected<error> does_not_join(shard_id shard, const batch_reader& batch, event_offset expected) {
  return corrupt_at(shard, batch.index(),
                    {error_kind::internal, "journal_corrupt",
                     "the batch begins with offset " + std::to_string(batch.first_offset().value) +
                         ", but the one before leads to " + std::to_string(expected.value)});
}

}  // namespace

shard_walk::shard_walk(shard_id shard, const log_bounds& bounds)
    : shard_(shard),
      seen_{bounds.first, {}, bounds.first_offset, event_offset{bounds.first_offset.value - 1}, {}, {}} {}

result<batch_reader> shard_walk::add(const log_entry& entry) {
  auto batch = batch_reader::open(entry.data);
  if (!batch) return corrupt_at(shard_, entry.index, batch.error());
  if (!batch->follows(std::max(seen_.last, log_index{seen_.first.value - 1}), seen_.last_offset.next()))
    return does_not_join(shard_, *batch, seen_.last_offset.next());
  digest_.add(entry.data);
  seen_.last = entry.index;
  seen_.last_term = batch->term();
  seen_.last_offset = event_offset{batch->next_offset().value - 1};
  return batch;
}

shard_extent shard_walk::extent() const {
  auto whole = seen_;
  whole.digest = digest_.value();
  return whole;
}

result<shard_extent> walk_shard(log_db& log, shard_id shard, log_index through, pace& at,
                                const std::function<void(const batch_reader&)>& see) {
  const auto bounds = log.bounds(shard);
  const auto last = std::min(bounds.last, through);
  shard_walk walk(shard, bounds);
  for (auto next = bounds.first; next <= last;) {
    BV_ASSIGN(const auto page, log.read(shard, next, log_page_size_bytes));
    if (page.empty()) return missing_batch(shard, next);
    for (const auto& entry : page) {
      if (entry.index > last) break;
      BV_ASSIGN(const auto batch, walk.add(entry));
      BV_TRY(at.take(entry.data.size()));
      see(batch);
    }
    next = page.back().index.next();
  }
  return walk.extent();
}

}  // namespace bv::storage
