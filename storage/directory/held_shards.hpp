#pragma once

#include <algorithm>
#include <compare>
#include <string>
#include <string_view>

#include "storage/journal.hpp"

namespace bv::storage {

/// A cursor that is not 0 while a node follows the shard through a feed (ADR 0064). The shard's log in that directory
/// is then empty or incomplete.
inline constexpr std::string_view feed_cursor = "replication/feed/index";
/// The end of the feed, plus 1. It stays when the shard is held again, so it also shows that the shard once had a feed.
inline constexpr std::string_view feed_end_cursor = "replication/feed/end";

/// Whether the journal has the shard's log, as opposed to a feed's position.
inline result<bool> holds_shard(journal& log, shard_id shard) {
  BV_ASSIGN(const auto fed, log.read_cursor(feed_cursor, shard));
  return fed.value == 0;
}

/// For whatever needs the whole log. Error `shard_not_held`.
template <class Log>
result<void> check_holds_all_shards(Log& log, std::uint16_t shards) {
  for (shard_id shard{0}; shard.value < shards; shard = shard.next()) {
    BV_ASSIGN(const auto fed, log.read_cursor(feed_cursor, shard));
    if (fed.value != 0)
      return failure(error_kind::conflict, "shard_not_held",
                     "this data directory does not have shard " + std::to_string(shard.value) +
                         ", because its cluster keeps each shard only on its replicas; restore a backup of the "
                         "cluster, and use that directory");
  }
  return {};
}

/// Whether journal::drop_shard() removes a cursor.
inline bool is_dropped_with_shard(std::string_view cursor) {
  return (cursor.starts_with("replication/") || cursor.starts_with("retention/")) &&
         !cursor.starts_with("replication/feed/") && !cursor.starts_with("replication/stamp_");
}

/// The last entry of a log, in Raft's order of how up to date logs are.
struct log_end {
  std::uint64_t term = 0, index = 0;
  friend auto operator<=>(const log_end&, const log_end&) = default;
};

inline log_end end_of_log(const log_bounds& bounds) { return {bounds.last_term.value, bounds.last.value}; }

/// The latest end that the shard's log had when it was dropped. Raft relies on a server's memory of what it has
/// acknowledged, so the server takes no part in elections until its new copy has reached that end.
inline constexpr std::string_view dropped_term_cursor = "replication/feed/dropped_term",
                                  dropped_index_cursor = "replication/feed/dropped_index";

inline result<log_end> read_dropped_end(journal& log, shard_id shard) {
  BV_ASSIGN(const auto term, log.read_cursor(dropped_term_cursor, shard));
  BV_ASSIGN(const auto index, log.read_cursor(dropped_index_cursor, shard));
  return log_end{term.value, index.value};
}

inline void write_dropped_end(journal& log, shard_id shard, const log_end& end) {
  log.write_cursor(dropped_index_cursor, shard, event_offset{end.index});
  log.write_cursor(dropped_term_cursor, shard, event_offset{end.term});
}

/// The first step of journal::drop_shard().
inline result<void> note_dropped_end(journal& log, shard_id shard) {
  BV_ASSIGN(const auto earlier, read_dropped_end(log, shard));
  write_dropped_end(log, shard, std::max(earlier, end_of_log(log.bounds(shard))));
  return {};
}

}  // namespace bv::storage
