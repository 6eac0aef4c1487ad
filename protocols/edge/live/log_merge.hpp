#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "protocols/edge/live/event_page.hpp"

namespace bv::edge {

/// How far the logs of all shards were at two moments, one after the other, with
/// when_causes_are_here() between them. An event was committed before whatever it
/// caused was decided, so the causes of all that is settled are among what was seen.
struct log_horizon {
  runtime::log_cursor settled, seen;
  friend bool operator==(const log_horizon&, const log_horizon&) = default;
};

/// Calls `then`, at once or on some thread, when this node has what caused the events
/// that it has now: in a cluster the log of another shard may be on its way. If a shard
/// has no leader that can't be known, and `then` is called after a quarter of a second.
void when_causes_are_here(const event_source& around, std::function<void()> then);

/// Reads the logs of all shards as one, in the order of their stamps, so that an effect does not come before its cause.
/// It does not wait for a closed time, so two readers may see independent events in different orders.
class log_merge {
 public:
  /// Null: enough was read for now.
  using page_reader =
      std::function<result<std::shared_ptr<shown_page>>(storage::shard_id, storage::event_offset after)>;

  /// `at` and `filter` must outlive it. `at` moves past what was passed, and past what the filter holds back.
  log_merge(log_horizon until, runtime::log_cursor& at, const event_filter& filter, page_reader read);

  struct place {
    std::shared_ptr<shown_page> page;
    std::size_t index = 0;
  };
  /// The next event that is wanted, the same until it is passed; nothing if there is none up to the horizon.
  /// After a deferred read, it can be called again.
  result<std::optional<place>> next();
  void pass();
  [[nodiscard]] const log_horizon& until() const { return until_; }

 private:
  struct lane {
    std::shared_ptr<shown_page> page;
    std::size_t index = 0;
    timestamp latest;    ///< earlier versions stored a wall time that could step back
    bool ready = false;  ///< `index` is at an event that is wanted
    bool dry = false;
  };

  result<void> fill(std::uint16_t shard);

  const log_horizon until_;
  runtime::log_cursor& at_;
  const event_filter& filter_;
  const page_reader read_;
  std::vector<lane> lanes_;
  std::size_t first_ = 0;  ///< the lane of the next event
  bool enough_ = false;
};

}  // namespace bv::edge
