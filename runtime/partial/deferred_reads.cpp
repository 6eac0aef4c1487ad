#include "runtime/partial/deferred_reads.hpp"

namespace bv::runtime {

result<available_read> read_available(event_log& log, log_cursor& at, std::size_t size_bytes_max,
                                      std::span<const event_interest> wanted,
                                      const std::function<result<void>(event_page&)>& take, bool skips_dropped) {
  available_read outcome;
  for (storage::shard_id shard{0}; shard.value < at.offsets.size(); shard = shard.next()) {
    auto& offset = at.offsets[shard.value];
    const auto before = offset;
    if (before >= log.end(shard)) continue;
    auto page = without_waiting([&] {
      return skips_dropped ? log.read_kept(shard, before, size_bytes_max, wanted)
                           : log.read(shard, before, size_bytes_max, wanted);
    });
    if (page) offset = page->through;
    const result<void> taken = page ? take(*page) : failure(page.error());
    if (is_deferred(taken)) {
      offset = before;
      outcome.deferred.push_back(shard);
      continue;
    }
    if (!taken) return failure(taken.error());
    outcome.more = outcome.more || !page->at_end;
  }
  return outcome;
}

result<void> move_to_current_epoch(event_log& log, log_cursor& cursor) {
  if (cursor.epoch == log.epoch()) return {};
  BV_ASSIGN(cursor, resume_cursor(log, to_text(cursor)));
  return {};
}

bool holds_all_shards(const event_log& log) {
  for (storage::shard_id shard{0}; shard.value < log.shard_count(); shard = shard.next())
    if (!log.holds(shard)) return false;
  return true;
}

}  // namespace bv::runtime
