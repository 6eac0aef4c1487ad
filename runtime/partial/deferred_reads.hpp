// For readers that serve many clients on one thread, and so must not wait for a shard that is on another node.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/threads/nonblocking.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// Whether a read failed only because its shard is on other nodes. The reader keeps its position and repeats it.
inline bool is_deferred(const error& why) { return is_pending(why) || why.code == "shard_unavailable"; }
template <class T>
bool is_deferred(const result<T>& outcome) {
  return !outcome && is_deferred(outcome.error());
}

/// After so long, a reader repeats a deferred read even if the log has not woken it.
inline constexpr duration deferred_read_delay = std::chrono::milliseconds{100};

/// Runs `read` so that the log fails with `log_pending` where it would wait for another node.
template <class Read>
auto without_waiting(const Read& read) {
  const nonblocking_scope scope;
  return read();
}

struct available_read {
  bool more = false;                             ///< some shard has another page now
  std::vector<storage::shard_id> deferred = {};  ///< these have kept their offsets

  /// When to read again, unless the log wakes the reader before.
  [[nodiscard]] std::optional<timestamp> next_at(timestamp now) const {
    if (more) return now;
    return deferred.empty() ? std::nullopt : std::optional(now + deferred_read_delay);
  }
};

/// As read_on(), but a deferred shard does not hold up the others. If `take` is deferred, it gets the page again later.
result<available_read> read_available(event_log& log, log_cursor& at, std::size_t size_bytes_max,
                                      std::span<const event_interest> wanted,
                                      const std::function<result<void>(event_page&)>& take, bool skips_dropped = false);

/// As resume_cursor(), for a cursor that is parsed already.
result<void> move_to_current_epoch(event_log& log, log_cursor& cursor);

bool holds_all_shards(const event_log& log);

}  // namespace bv::runtime
