#include "storage/backup/epoch.hpp"

#include <algorithm>

#include "storage/log_rules.hpp"

namespace bv::storage {

term_number term_after_restore(term_number highest, timestamp now) {
  constexpr std::uint64_t millisecond_ns = 1'000'000;
  const auto now_ns = static_cast<std::uint64_t>(std::max<std::int64_t>(now.ns, 0));
  const auto lowest = std::max(epoch_of(highest) + 1, restore_epoch_min);
  auto epoch = now_ns / millisecond_ns;
  // Two restores of one backup must differ even if the clock is behind the previous restore.
  if (epoch < lowest) epoch = lowest + hash64(std::to_string(now_ns)) % (std::uint64_t{1} << 24);
  return term_number{(epoch << election_bits) + 1};
}

term_number stored_term(journal& log, shard_id shard) {
  return std::max(log.bounds(shard).last_term, log.read_hard_state(shard).value_or(hard_state{}).term);
}

error foreign_epoch(std::uint64_t epoch) {
  return {error_kind::invalid, "bad_cursor",
          "the cursor is from restore epoch " + std::to_string(epoch) +
              ", which is not part of this log; use a cursor from before that restore, or none"};
}

epoch_index::epoch_index(journal& log, std::uint16_t shard_count)
    : log_(log), shard_count_(shard_count), epoch_at_start_(epoch_of(stored_term(log, shard_id{0}))) {}

/// A node that started empty learns the epoch from the batches that it receives.
std::uint64_t epoch_index::current() const {
  return std::max(epoch_at_start_, epoch_of(log_.bounds(shard_id{0}).last_term));
}

result<event_offset> epoch_index::end_of(shard_id shard, std::uint64_t epoch) {
  bool known = epoch == 0;
  for (std::uint16_t i = 0; i < shard_count_ && !known; ++i) {
    BV_ASSIGN(const auto other, boundary_after(shard_id{i}, epoch));
    known = other.epoch_before == epoch;
  }
  if (!known) return failure(foreign_epoch(epoch));
  BV_ASSIGN(const auto found, boundary_after(shard, epoch));
  return found.last_before;
}

result<epoch_index::boundary> epoch_index::boundary_after(shard_id shard, std::uint64_t epoch) {
  const auto bounds = log_.bounds(shard);
  if (epoch_of(bounds.last_term) <= epoch) return boundary{shard, epoch_of(bounds.last_term), 0, bounds.last_offset};
  const std::lock_guard lock(mutex_);
  for (const auto& known : boundaries_)
    if (known.shard == shard && known.epoch_before <= epoch && epoch < known.epoch_after) return known;
  boundary found{shard, 0, 0, {}};
  for (auto low = bounds.first, high = bounds.last.next(); low < high;) {
    const log_index middle{low.value + (high.value - low.value) / 2};
    BV_ASSIGN(const auto page, log_.read(shard, middle, 1));
    if (page.empty()) return missing_batch(shard, middle);
    BV_ASSIGN(const auto batch, batch_reader::open(page.front().data));
    if (epoch_of(batch.term()) <= epoch) {
      found.epoch_before = epoch_of(batch.term());
      low = middle.next();
    } else {
      found.epoch_after = epoch_of(batch.term());
      found.last_before = event_offset{batch.first_offset().value - 1};
      high = middle;
    }
  }
  return boundaries_.emplace_back(found);
}

}  // namespace bv::storage
