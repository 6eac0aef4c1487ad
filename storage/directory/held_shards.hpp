#pragma once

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

}  // namespace bv::storage
