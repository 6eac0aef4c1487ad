#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/partial/event_coding.hpp"

namespace bv::runtime {

/// The newest parts of one shard's feed, and the filter that its readers need.
///
/// Readers do not register. One that misses events here twice within a lease has its interests added to the filter,
/// until it has not read for as long. So a single request, or a reader of rare events, adds nothing to the feed.
/// Threads: any.
class feed_tail {
 public:
  /// With more shards, each has fewer events. The lease of a reader with interests then grows in proportion, or it would
  /// end between two of them, and each event would cost a call and two subscriptions.
  static constexpr std::uint64_t lease_ms = 5'000, shards_per_lease = 8;
  /// The events of a deleted entity stay in memory for at most this long.
  static constexpr std::uint64_t part_age_ms_max = 60'000;

  /// `first_filter_number` must differ between the processes of a node.
  feed_tail(storage::shard_id shard, std::size_t size_bytes_max, std::uint64_t first_filter_number,
            std::size_t shard_count = 1);

  /// Parts come in order, and may overlap. If the events cannot be read, the part counts as one that skips.
  void add(frames::feed_part part);
  void clear();
  /// Ends leases and forgets old parts. Call it about once a second.
  void expire(std::uint64_t now_ms);

  /// The wanted events after `after`, up to `end` at most. Nothing if they have to be fetched.
  /// `is_prompt`: a client may be waiting for this reader.
  std::optional<borrowed_page> read(storage::event_offset after, storage::event_offset end, std::size_t size_bytes_max,
                                    std::span<const event_interest> wanted, bool is_prompt);

  [[nodiscard]] std::shared_ptr<const feed_filter> filter() const;

 private:
  static constexpr std::size_t leases_max = 256, filters_max = 8;

  struct payload {
    bytes data;
    std::vector<borrowed_event> events;  ///< refer to `data`
  };
  struct stored_part {
    storage::event_offset after, through;
    event_kinds kinds;
    std::shared_ptr<const feed_filter> filter;  ///< null if it skips
    std::shared_ptr<const payload> content;     ///< null without events
    std::size_t size_bytes = 0;
    std::uint64_t added_ms = 0;
  };
  struct lease {
    std::vector<event_interest> wanted;
    event_kinds kinds;
    std::uint64_t used_ms = 0;
    unsigned misses = 0;
    bool is_prompt = false;
    std::uint64_t checked_filter = 0;  ///< `is_included` is about this one
    bool is_included = false;

    [[nodiscard]] bool is_in_filter() const { return misses >= 2; }
  };

  lease& lease_of(std::span<const event_interest> wanted);
  static bool has_wanted_events(const stored_part& part, lease& reader);
  void update_filter();
  void drop_oldest();

  const storage::shard_id shard_;
  const std::size_t size_bytes_max_;
  const std::uint64_t long_lease_ms_;
  mutable std::mutex mutex_;
  std::deque<stored_part> parts_;
  std::size_t size_bytes_ = 0;
  std::vector<lease> leases_;
  std::deque<std::shared_ptr<const feed_filter>> filters_;  ///< the current one last; parts in transit have the others
  std::uint64_t now_ms_ = 0;
};

}  // namespace bv::runtime
