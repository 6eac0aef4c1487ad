#include "runtime/order/stored_stamps.hpp"

#include "base/mutation.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {
namespace {

/// In shard 0, in nanoseconds. A restore erases it.
constexpr std::string_view stamp_floor_cursor = "replication/stamp_floor";

struct stamped_prefix {
  storage::log_index last;
  timestamp stamp;  ///< of its last batch with records; 0 if there is none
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
    if (batch.written_at() <= time) return stamped_prefix{last, batch.written_at()};
    last.value = index.value - 1;
  }
  return stamped_prefix{last, {}};
}

}  // namespace

void note_stamp_floor(storage::journal& journal, timestamp time) {
  journal.write_cursor(stamp_floor_cursor, {}, storage::event_offset{static_cast<std::uint64_t>(time.ns)});
}

timestamp newest_stamp(storage::journal& journal, storage::shard_id shard) {
  return prefix_until(journal, shard, journal.bounds(shard).last, end_of_time).value_or(stamped_prefix{}).stamp;
}

void load_stamps(stamp_tracker& stamps, storage::store& store) {
  if (const auto floor = store.log->read_cursor(stamp_floor_cursor, {}))
    stamps.clock().observe({static_cast<std::int64_t>(floor->value)});
  const auto shard_count = stamps.committed().last.size();
  for (std::size_t i = 0; i < shard_count; ++i) {
    const storage::shard_id shard{static_cast<std::uint16_t>(i)};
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

log_cut read_closed_cut(const stamp_tracker& stamps, storage::journal& journal) {
  const auto closed = stamps.closed();
  auto committed = stamps.committed();
  if (closed == end_of_time || (closed == timestamp{} && committed.time > closed)) return committed;
  log_cut cut{.time = closed, .last = committed.last};
  for (std::size_t i = 0; i < cut.last.size() && !mutated("backup-cut-not-closed"); ++i) {
    const auto prefix = prefix_until(journal, storage::shard_id{static_cast<std::uint16_t>(i)}, cut.last[i], closed);
    if (!prefix) return committed;
    cut.last[i] = prefix->last;
  }
  return cut;
}

}  // namespace bv::runtime
