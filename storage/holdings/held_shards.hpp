#pragma once

#include <string>
#include <string_view>

#include "storage/journal.hpp"

namespace bv::storage {

/// A cursor that is not 0 while a node follows the shard through a feed (ADR 0064). The shard's log in that directory
/// is then empty or incomplete.
inline constexpr std::string_view feed_cursor = "replication/feed/index";
/// The end of the feed, plus 1. It stays when the shard is held again, so it also shows that the shard once had a feed.
inline constexpr std::string_view feed_end_cursor = "replication/feed/end";
/// The stamp of the event at that end.
inline constexpr std::string_view feed_stamp_cursor = "replication/feed/stamp";
/// Not 0 if the feed had events that the replicas have lost, until the read models were discarded.
inline constexpr std::string_view feed_diverged_cursor = "replication/feed/diverged";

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

}  // namespace bv::storage
