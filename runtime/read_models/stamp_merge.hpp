#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "runtime/order/hybrid_clock.hpp"

namespace bv::runtime {

/// The place of a batch in the causal order. Two nodes can issue the same stamp, but not in the same shard.
using order_key = std::pair<timestamp, std::uint16_t>;

/// Reads the logs of all shards as one sequence: the next event is always the first in its shard with the smallest
/// order_key. Up to a closed time the sequence does not depend on when, or in how many steps, it is read.
class stamp_merge {
 public:
  /// Not copyable, because `events` points into `pages`.
  struct step {
    step() = default;
    step(step&&) = default;
    step& operator=(step&&) = default;

    std::vector<const borrowed_event*> events;
    std::vector<borrowed_page> pages;    ///< own the events, together with the merge
    bool more = false;                   ///< the size limit ended the step
    std::optional<timestamp> waits_for;  ///< the stamp of the next event, which is not closed
    bool is_pending = false;             ///< a page is on its way from another node; the log's followers are woken
  };

  stamp_merge(event_log& log, const hybrid_clock& clock, std::vector<event_interest> wanted,
              bool passes_dropped = false)
      : log_(log), clock_(clock), wanted_(std::move(wanted)), passes_dropped_(passes_dropped) {}

  /// Continues after `cursor`. Must be called first, and after an error.
  void seek(log_cursor cursor);
  /// By shard: whether next() reads it. Empty: all.
  void read_only(std::vector<bool> shards) { selected_ = std::move(shards); }
  /// The next events stamped up to `closed`; reads and returns about `size_bytes_max` at most.
  result<step> next(timestamp closed, std::size_t size_bytes_max);
  /// Past all returned events, and past unwanted events that follow them.
  [[nodiscard]] const log_cursor& cursor() const { return cursor_; }

  /// Versions without stamps stored wall time, which may be far in the future. Such a batch gets the stamp 0, so that it
  /// does not hold back the rest of its shard.
  [[nodiscard]] order_key key_of(const borrowed_event& event) const {
    return {event.stamp > clock_.latest() ? timestamp{} : event.stamp, event.shard.value};
  }

 private:
  /// All shards' pages together are about this many times the size limit.
  static constexpr std::size_t pages_held = 4;
  static constexpr std::size_t page_bytes_min = std::size_t{16} << 10;

  struct shard_position {
    std::optional<borrowed_page> page;
    std::size_t index = 0;
  };

  /// The next wanted event of the shard. Null at its end, if its page is pending, or if enough was read.
  result<const borrowed_event*> head(std::uint16_t shard, step& current, std::size_t size_bytes_max);

  event_log& log_;
  const hybrid_clock& clock_;
  const std::vector<event_interest> wanted_;
  const bool passes_dropped_;  ///< events that retention has dropped are skipped, and no error
  log_cursor cursor_, ends_;
  std::vector<bool> selected_;
  std::vector<shard_position> positions_;
  std::size_t read_bytes_ = 0;  ///< in the current step
};

}  // namespace bv::runtime
