#include "runtime/order/stored_stamps.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "runtime/order/stamp_bound.hpp"
#include "storage/backup/restore_point.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {
namespace {

/// In nanoseconds. A restore erases it.
constexpr std::string_view stamp_floor_cursor = "replication/stamp_floor";

struct stamped_prefix {
  storage::log_index last;
  timestamp stamp;                  ///< of its last batch with records; 0 if there is none
  storage::log_index stamped = {};  ///< that batch
};

/// The log up to `last`, without the batches at its end that are stamped after `time`.
result<stamped_prefix> prefix_until(storage::journal& journal, storage::shard_id shard, storage::log_index last,
                                    timestamp time) {
  const auto first = journal.bounds(shard).first;
  for (auto index = last; index >= first && index.value > 0; --index.value) {
    BV_ASSIGN(const auto page, journal.read(shard, index, 1));
    if (page.empty()) continue;
    BV_ASSIGN(const auto batch, storage::batch_reader::open(page.front().data));
    if (batch.is_control()) continue;
    if (batch.written_at() <= time) return stamped_prefix{last, batch.written_at(), index};
    index = batch.first_index();
    last.value = index.value - 1;
  }
  return stamped_prefix{last, {}};
}

}  // namespace

void note_stamp_floor(storage::journal& journal, timestamp time, storage::shard_id shard) {
  journal.write_cursor(stamp_floor_cursor, shard, storage::event_offset{static_cast<std::uint64_t>(time.ns)});
}

timestamp newest_stamp(storage::journal& journal, storage::shard_id shard) {
  return prefix_until(journal, shard, journal.bounds(shard).last, end_of_time).value_or(stamped_prefix{}).stamp;
}

timestamp last_write_time(storage::journal& journal, std::uint16_t shard_count) {
  stamped_prefix newest;
  storage::shard_id newest_shard;
  for (std::uint16_t i = 0; i < shard_count; ++i) {
    const storage::shard_id shard{i};
    const auto whole = prefix_until(journal, shard, journal.bounds(shard).last, end_of_time);
    if (!whole || whole->stamp <= newest.stamp) continue;
    newest = *whole;
    newest_shard = shard;
  }
  if (newest.stamp == timestamp{}) return {};
  const auto page = journal.read(newest_shard, newest.stamped, 1);
  if (!page || page->empty()) return {};
  const auto batch = storage::batch_reader::open(page->front().data);
  return batch ? storage::wall_time_of(*batch) : timestamp{};
}

timestamp aging_since(storage::journal& journal, storage::shard_id shard, const storage::batch_reader& batch,
                      timestamp now) {
  const auto possible_max = now + std::chrono::minutes{1};
  if (batch.written_at() <= possible_max) return batch.written_at();
  const auto last = journal.bounds(shard).last;
  auto index = batch.index();
  auto time = storage::wall_time_of(batch);
  // Any later batch gives an upper bound, so the steps can double.
  for (std::uint64_t step = 1; time == timestamp{} || time > possible_max; step *= 2) {
    if (index >= last) return batch.written_at();
    index.value = std::min(index.value + step, last.value);
    const auto page = journal.read(shard, index, 1);
    if (!page || page->empty()) continue;
    if (const auto later = storage::batch_reader::open(page->front().data)) time = storage::wall_time_of(*later);
  }
  return time;
}

void load_stamps(stamp_tracker& stamps, storage::store& store) {
  stamps.clock().observe(read_stamp_bound(*store.log));
  const auto shard_count = stamps.committed().last.size();
  for (std::size_t i = 0; i < shard_count; ++i) {
    const storage::shard_id shard{static_cast<std::uint16_t>(i)};
    if (const auto floor = store.log->read_cursor(stamp_floor_cursor, shard))
      stamps.clock().observe({static_cast<std::int64_t>(floor->value)});
    const auto observe = [&](storage::log_index index) {
      const auto stamp = prefix_until(*store.log, shard, index, end_of_time).value_or(stamped_prefix{}).stamp;
      stamps.clock().observe(stamp);
      return stamp;
    };
    const auto stored = store.log->bounds(shard).last;
    const auto committed = stamps.clustered() ? std::min(store.derived->through(shard), stored) : stored;
    if (stored != committed) observe(stored);
    stamps.commit(shard, committed, observe(committed));
    if (const auto raft = store.log->read_hard_state(shard)) stamps.set_term(shard, raft->term);
  }
}

log_cut read_closed_cut(const stamp_tracker& stamps, storage::journal& journal,
                        std::span<const storage::shard_id> skipped) {
  const auto closed = stamps.closed();
  auto committed = stamps.committed();
  if (closed == end_of_time || (closed == timestamp{} && committed.time > closed)) return committed;
  log_cut cut{.time = closed, .last = committed.last};
  for (std::size_t i = 0; i < cut.last.size() && !mutated("backup-cut-not-closed"); ++i) {
    const storage::shard_id shard{static_cast<std::uint16_t>(i)};
    if (std::ranges::binary_search(skipped, shard)) continue;
    const auto prefix = prefix_until(journal, shard, cut.last[i], closed);
    if (!prefix) return committed;
    cut.last[i] = prefix->last;
  }
  return cut;
}

}  // namespace bv::runtime
