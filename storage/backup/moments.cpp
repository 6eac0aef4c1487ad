#include "storage/backup/moments.hpp"

namespace bv::storage {

result<std::optional<timestamp>> first_written(log_db& log, shard_id shard, log_index from, log_index through) {
  bytes data;
  for (auto at = from; at <= through; at = at.next()) {
    BV_ASSIGN(const auto batch, log.batch_at(shard, at, data));
    // Of the later batches of a range record, only this bound is known.
    const duration later{at > batch.first_index() ? 1 : 0};
    if (!batch.is_control()) return std::optional(batch.range().first_written_at + later);
  }
  return std::optional<timestamp>();
}

result<std::optional<timestamp>> first_left_out(log_db& log, const std::vector<left_out>& stretches) {
  std::optional<timestamp> earliest;
  for (std::uint16_t i = 0; i < stretches.size(); ++i) {
    BV_ASSIGN(const auto written, first_written(log, shard_id{i}, stretches[i].from, stretches[i].through));
    if (written && (!earliest || *written < *earliest)) earliest = written;
  }
  return earliest;
}

result<std::optional<timestamp>> first_beyond(log_db& log, const std::vector<restored_shard>& ends) {
  std::vector<left_out> tails;
  for (std::uint16_t i = 0; i < log.shards(); ++i) tails.push_back({ends[i].last.next(), log.bounds(shard_id{i}).last});
  return first_left_out(log, tails);
}

result<restored_shard> ending_at(log_db& log, shard_id shard, log_index last) {
  if (last < log.bounds(shard).first) return restored_shard{};
  bytes data;
  BV_ASSIGN(const auto batch, log.batch_at(shard, last, data));
  // The offset of an end within a range record is unknown. Such a log cannot be restored (dropped_records).
  const auto next_offset = batch.index() == last ? batch.next_offset() : batch.first_offset();
  return restored_shard{last, event_offset{next_offset.value - 1}, batch.term()};
}

result<void> cut_before(log_db& log, std::vector<restored_shard>& ends, timestamp time) {
  bytes data;
  for (std::uint16_t i = 0; i < log.shards(); ++i) {
    const shard_id shard{i};
    const auto first = log.bounds(shard).first;
    auto last = ends[i].last;
    for (auto at = last; at >= first; at = log_index{at.value - 1}) {
      BV_ASSIGN(const auto batch, log.batch_at(shard, at, data));
      if (batch.is_control()) continue;
      if (batch.written_at() < time) break;
      at = batch.first_index();
      last = batch.range().first_written_at < time ? at : log_index{at.value - 1};
      if (last == at) break;
    }
    BV_ASSIGN(ends[i], ending_at(log, shard, last));
  }
  return {};
}

}  // namespace bv::storage
